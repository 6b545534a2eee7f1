# A pool whose autoscaler runs a script in a stock image.
pools:
  - name: burst
    size: 2
    autoscale:
      resources: {cpu: 4, memory: 15Gi}
      driver:
        image: docker.io/amazon/aws-cli
        envFrom: [{secretRef: {name: cloud-credentials}}]
        script: "#!/bin/sh\n---\n\techo '{{ . }}' \"$(a <b)\" && exit  \n"
metrics:
  service:
    enabled: true
