apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ quote .Release.Name }}
  # The wave is not in the pod template, so a site changes its wave without a restart.
  labels: {app: shop, location: {{ quote .Values.site }}, wave: {{ quote .Values.wave }}}
spec:
  selector:
    matchLabels: {app: shop, location: {{ quote .Values.site }}}
  minReadySeconds: 60
  template:
    metadata:
      labels: {app: shop, location: {{ quote .Values.site }}}
      annotations:
        tombolo.dev/pull-before-stop: "true"
        # A change replaces the pod, because most applications read their files only at startup.
        checksum/settings: {{ include (print .Template.BasePath "/configmap.yaml") . | sha256sum | quote }}
        checksum/secrets: {{ include (print .Template.BasePath "/secret.yaml") . | sha256sum | quote }}
    spec:
      nodeSelector: {tombolo.dev/pool: {{ quote .Values.pool }}, location: {{ quote .Values.site }}}
      # A DaemonSet's pod tolerates an outage without further tolerations.
      tolerations: [{key: virtual-kubelet.io/provider, value: tombolo, effect: NoSchedule}]
      volumes:
        - {name: settings, configMap: {name: {{ quote .Release.Name }}}}
        - {name: secrets, secret: {secretName: {{ quote .Release.Name }}}}
      containers:
        - name: shop
          image: {{ quote .Values.image }}
          readinessProbe: {httpGet: {port: 8080, path: /healthz}}
          volumeMounts:
            - {name: settings, mountPath: /etc/shop/settings}
            - {name: secrets, mountPath: /etc/shop/secrets}
