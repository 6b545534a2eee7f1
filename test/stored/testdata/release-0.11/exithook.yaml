# Written by TestCapture with release 0.11. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","echo x
      \u003e\u003e /marks/job-hook; echo \"cleaning up after $JOB\"; sleep 3\nwhile
      [ -e /marks/job-hold ]; do sleep 0.1; done; echo x \u003e\u003e /marks/job-cleaned"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799456940949561696
  id: 6e905b448e72aa1e740647275449429859a99875e6610aa304ceed714292f058
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: job
    io.kubernetes.pod.namespace: e2e-wnpkh
    io.kubernetes.pod.uid: e5e74d13-3ccd-4713-82be-7220441a2e70
    tombolo.dev/cluster: 7b6fd182-5c5d-4a86-a8cf-69b87cb0b692
    tombolo.dev/node: exithook
  metadata:
    name: main
  pod_sandbox_id: bc7300f34c67c8198bb4a1470d2404f999e83085508d0846cac311372347555a
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: ""
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
    tombolo.dev/hook-of: main
  created_at: 1799456956206641659
  id: 268e939d62c67ee1bfdeabe3f5048500da7353c35f2c7eef115dde3378f27c9d
  image:
    image: docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main.exit-hook
    io.kubernetes.pod.name: job
    io.kubernetes.pod.namespace: e2e-wnpkh
    io.kubernetes.pod.uid: e5e74d13-3ccd-4713-82be-7220441a2e70
    tombolo.dev/cluster: 7b6fd182-5c5d-4a86-a8cf-69b87cb0b692
    tombolo.dev/container-kind: exit-hook
    tombolo.dev/node: exithook
  metadata:
    name: main.exit-hook
  pod_sandbox_id: bc7300f34c67c8198bb4a1470d2404f999e83085508d0846cac311372347555a
  state: 1
sandboxes:
- annotations:
    tombolo.dev/prestop-on-exit: "true"
  created_at: 1799456929566663978
  id: bc7300f34c67c8198bb4a1470d2404f999e83085508d0846cac311372347555a
  labels:
    io.kubernetes.pod.name: job
    io.kubernetes.pod.namespace: e2e-wnpkh
    io.kubernetes.pod.uid: e5e74d13-3ccd-4713-82be-7220441a2e70
    tombolo.dev/cluster: 7b6fd182-5c5d-4a86-a8cf-69b87cb0b692
    tombolo.dev/node: exithook
  metadata:
    name: job
    namespace: e2e-wnpkh
    uid: e5e74d13-3ccd-4713-82be-7220441a2e70
