# Copied from charts/tombolo/monitoring: go test ./test/chart -update
# Prometheus alert rules for Tombolo. docs/operations.md describes them.
#
# The rules depend on no job name. The join with kubelet_node_name adds the label "node", and "max by (node)" merges the two copies
# of a node that is scraped both at --metrics-address and through its kubelet API. Real kubelets export no tombolo_ metric, so a
# condition on one excludes them.
groups:
  - name: tombolo-availability
    rules:
      # Needs kube-state-metrics. The alerts about links, pools and the runtime cover tombolo_runtime_up == 0.
      - alert: TomboloNodeNotReady
        expr: |
          max by (node) (kube_node_status_condition{condition="Ready", status!="true"}) == 1
          and on (node) kube_node_info{kubelet_version=~".+-tombolo.*"}
          unless on (node) (kubelet_node_name and on (job, instance) tombolo_runtime_up == 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A Tombolo node is not Ready.
          description: Node {{ $labels.node }} is not Ready. Run "kubectl describe node {{ $labels.node }}", and check its node process.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-node-process-fails
      - alert: TomboloNodeUnreachable
        expr: |
          max by (node) (
            last_over_time(kubelet_node_name[1d])
            and on (job, instance, pod) last_over_time(tombolo_host_up[1d])
            and on (job, instance, pod) up == 0
            unless on (job, instance, pod) last_over_time(tombolo_pool_slot_claimed[1d]) == 0
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape a Tombolo node.
          description: The process of node {{ $labels.node }} is down or unreachable, so the alerts on its metrics cannot fire.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-node-process-fails
      - alert: TomboloLinkDown
        expr: |
          max by (node) (tombolo_host_up * on (job, instance, pod) group_left (node) kubelet_node_name) == 0
          unless on (node) (kubelet_node_name and on (job, instance) tombolo_pool_host_connected == 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The link to a host is down.
          description: Node {{ $labels.node }} cannot reach its host. The message of the Node's Ready condition states the cause.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-link-is-down
      # An upgrade or a rollback of the host costs up to three connections.
      - alert: TomboloLinkFlapping
        expr: |
          max by (node) (increase(tombolo_node_link_losses_total[1h]) * on (job, instance, pod) group_left (node) kubelet_node_name) > 6
        labels: {severity: warning}
        annotations:
          summary: The link to a host is flapping.
          description: Node {{ $labels.node }} lost its link {{ $value | printf "%.0f" }} times within an hour. Check the host's network, and that no clone of the host runs.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-link-is-down
      - alert: TomboloRuntimeDown
        expr: |
          max by (node) (
            (tombolo_runtime_up and tombolo_host_up == 1) * on (job, instance, pod) group_left (node) kubelet_node_name
          ) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: containerd is not responding.
          description: The link of node {{ $labels.node }} is up, but containerd is not responding. Run "kubectl tombolo status {{ $labels.node }}" to read its journal.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-runtime-is-down
      # Needs kube-state-metrics. Such a Node stays Ready, so no other alert reports it.
      - alert: TomboloPodStartBlocked
        expr: |
          max by (node) (kube_node_status_condition{condition=~"PodStartBlocked|HostOutdated", status="true"}) == 1
          and on (node) kube_node_info{kubelet_version=~".+-tombolo.*"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Pods cannot start on a host.
          description: Node {{ $labels.node }} takes no new pods. The message of its condition PodStartBlocked or HostOutdated states the cause.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-ready-host-has-a-fault
      - alert: TomboloPLEGStalled
        expr: |
          max by (node) (
            (time() - kubelet_pleg_last_seen_seconds and tombolo_runtime_up == 1)
            * on (job, instance, pod) group_left (node) kubelet_node_name
          ) > 180
          unless on (node) kube_node_status_condition{condition="HostOutdated", status="true"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The PLEG does not observe the runtime.
          description: Node {{ $labels.node }} has not listed its containers for more than three minutes, so its pod statuses are outdated.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-connected-host-is-not-ready
      - alert: TomboloPodStatusStale
        expr: |
          max by (node) (
            (tombolo_pleg_stale_pods and tombolo_runtime_up == 1) * on (job, instance, pod) group_left (node) kubelet_node_name
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: containerd is not responding for some pods.
          description: Node {{ $labels.node }} cannot inspect {{ $value }} of its pods. Look for hung shims or filesystems on the host.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-ready-host-has-a-fault
      # A wrong image name fails pull_image, and a slow exec probe fails exec_sync. Neither is a fault of the node.
      # The errors of an outage stay in the rate for five minutes, and do not count.
      - alert: TomboloRuntimeErrors
        expr: |
          max by (node, operation_type) (
            (
              rate(kubelet_runtime_operations_errors_total{operation_type!~"pull_image|exec_sync"}[5m])
              / rate(kubelet_runtime_operations_total[5m])
              and on (job, instance) min_over_time(tombolo_runtime_up[6m]) == 1
            ) * on (job, instance, pod) group_left (node) kubelet_node_name
          ) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: CRI calls are failing.
          description: On node {{ $labels.node }}, {{ $value | humanizePercentage }} of {{ $labels.operation_type }} calls fail. Check the pods' events.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-ready-host-has-a-fault
      # The errors include conflicts, which are routine and succeed on a retry.
      - alert: TomboloStatusUpdatesFailing
        expr: |
          max by (node) (
            (sum without (operation) (rate(tombolo_pod_status_api_errors_total[5m])) > rate(kubelet_pod_status_sync_duration_seconds_count[5m]))
            * on (job, instance, pod) group_left (node) kubelet_node_name
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Pod status updates are failing.
          description: The API server rejects most pod status updates from node {{ $labels.node }}, or is unreachable. Read the node's log.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-node-process-fails
      - alert: TomboloClockSkew
        expr: |
          max by (node) (abs(tombolo_host_clock_offset_seconds) * on (job, instance, pod) group_left (node) kubelet_node_name) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A host's clock is wrong.
          description: The clocks of node {{ $labels.node }} and its host differ by {{ $value | humanizeDuration }}. Check NTP on both machines.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-ready-host-has-a-fault
      - alert: TomboloNetworkLimitReached
        expr: |
          max by (node, reason) (
            increase(tombolo_network_flow_resets_total{reason=~"flow_limit|memory_limit"}[15m])
            * on (job, instance, pod) group_left (node) kubelet_node_name
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: The cluster network resets connections at a limit.
          description: Node {{ $labels.node }} reset pod connections with the reason {{ $labels.reason }}. Look for a pod that leaks connections or does not read them.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-pod-has-no-connectivity

  - name: tombolo-security
    rules:
      - alert: TomboloNetworkPolicyNotEnforced
        expr: |
          max by (node) (tombolo_network_unenforced_policy_pods * on (job, instance, pod) group_left (node) kubelet_node_name) > 0
        labels: {severity: warning}
        annotations:
          summary: Pods run on a host that does not enforce their network policies.
          description: A Calico, Cilium or Admin policy may select {{ $value }} pods on node {{ $labels.node }}. Their event NetworkPolicyNotEnforced has the remedy.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-pod-has-no-connectivity
      - alert: TomboloClientCertificateExpiring
        expr: |
          min by (node) (
            (kubelet_certificate_manager_client_ttl_seconds and tombolo_host_up) * on (job, instance, pod) group_left (node) kubelet_node_name
          ) < 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A node's client certificate is not being renewed.
          description: The client certificate of node {{ $labels.node }} expires in {{ $value | humanizeDuration }}. Check for a pending CSR.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-node-process-fails
      - alert: TomboloLinkCertificateExpiring
        expr: |
          min by (node, end) (
            (tombolo_node_link_certificate_expiration_timestamp_seconds - time()) * on (job, instance, pod) group_left (node) kubelet_node_name
          ) < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A link certificate needs renewal.
          description: The {{ $labels.end }} certificate of the link of node {{ $labels.node }} expires in {{ $value | humanizeDuration }}. {{ if eq $labels.end "ca" }}The pool has failed to extend its CA, and the node pod's log has the cause.{{ else }}Issue a new one with "tombolo pki {{ $labels.end }}".{{ end }}
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-certificate-or-key-is-rejected
      # Needs a scrape of tombolo host, which does not know the node's name.
      - alert: TomboloHostRejectedClient
        expr: |
          max by (instance) (increase(tombolo_host_connections_refused_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: A client connected to a host without a valid certificate.
          description: The host {{ $labels.instance }} rejected a TLS handshake. Its log has the client's address.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-certificate-or-key-is-rejected
      - alert: TomboloHostKeyRejected
        expr: |
          max by (node) (increase(tombolo_node_host_keys_refused_total[1h]) * on (job, instance, pod) group_left (node) kubelet_node_name) > 0
        labels: {severity: critical}
        annotations:
          summary: An SSH host presented the wrong host key.
          description: Node {{ $labels.node }} rejected its host's SSH key. Unless the host was reinstalled, suspect a man-in-the-middle attack.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-certificate-or-key-is-rejected
      - alert: TomboloHostCertificateRejected
        expr: |
          max by (node) (increase(tombolo_node_host_certificates_refused_total[1h]) * on (job, instance, pod) group_left (node) kubelet_node_name) > 0
        labels: {severity: critical}
        annotations:
          summary: A TLS host presented an expired or wrong certificate.
          description: Node {{ $labels.node }} rejected its host's certificate. Unless the certificate has expired, suspect a man-in-the-middle attack.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-certificate-or-key-is-rejected

  - name: tombolo-host-upgrades
    rules:
      # A host that is disconnected soon after its upgrade has this state too, but the alerts about its link report that.
      - alert: TomboloHostUpgradeFailed
        expr: |
          max by (node) (
            (tombolo_host_upgrade_state{state="Failed"} and on (job, instance) tombolo_host_up == 1)
            * on (job, instance, pod) group_left (node) kubelet_node_name
          ) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A host's upgrade failed.
          description: The host of {{ $labels.node }} rejected or reverted the node's binary, or is not ready with it. The Node's annotation tombolo.dev/host-upgrade-message has the cause and the remedy.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-host-keeps-its-old-version
      # One failure stops every node of a Helm release, so the alert counts them.
      - alert: TomboloHostUpgradesStopped
        expr: |
          count(max by (node) (
            (tombolo_host_upgrade_state{state="Stopped"} and on (job, instance) tombolo_host_up == 1)
            * on (job, instance, pod) group_left (node) kubelet_node_name
          ) == 1)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Host upgrades have stopped.
          description: '{{ $value }} hosts are not being upgraded. The annotation tombolo.dev/host-upgrade-message of their Nodes has the cause and the remedy.'
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-host-keeps-its-old-version

  - name: tombolo-pools
    rules:
      # For a pool's only host, the alert has the Node's name.
      - alert: TomboloPoolDown
        expr: |
          count by (pool) (tombolo_pool_slot_claimed == 1 and tombolo_pool_host_connected == 0)
          > (sum by (pool) (tombolo_pool_slot_claimed) > 1) / 2
          or group by (pool, node) (
            tombolo_pool_release_blocked and on (job, instance) (tombolo_pool_slot_claimed == 1 and tombolo_pool_host_connected == 0)
          ) and on (pool) sum by (pool) (tombolo_pool_slot_claimed) == 1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: Most hosts of a pool are disconnected.
          description: Pool {{ $labels.pool }} has lost {{ $value }} of its hosts{{ with $labels.node }}, that of node {{ . }}{{ end }}. Check its load balancer, and run "kubectl tombolo status --pool {{ $labels.pool }}".
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#most-hosts-of-a-pool-are-down
      # refused_certificate is routine, because a host whose slot was freed gets it. So is deferred, after which the host tries again.
      - alert: TomboloPoolJoinsRejected
        expr: |
          sum by (pool, result) (increase(tombolo_pool_requests_total{result=~"refused_token|refused_full|refused_request|failed"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Hosts cannot join a pool.
          description: Requests to pool {{ $labels.pool }} ended with the result {{ $labels.result }}. The logs of the pool's pods have the cause.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-host-cannot-join
      # Only tombolo_pool_release_blocked has the Node's name before the host has ever connected.
      - alert: TomboloPoolHostAbsent
        expr: |
          group by (pool, node) (
            tombolo_pool_release_blocked and on (job, instance) (tombolo_pool_slot_claimed == 1 and tombolo_pool_host_connected == 0)
          )
          unless on (pool) ALERTS{alertname="TomboloPoolDown"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A host of a pool is disconnected.
          description: The host of node {{ $labels.node }} in pool {{ $labels.pool }} is not connected. Run "kubectl tombolo status {{ $labels.node }}".
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-link-is-down
      - alert: TomboloPoolReleaseBlocked
        expr: |
          max by (pool, node) (tombolo_pool_release_blocked) > 0
        labels: {severity: critical}
        annotations:
          summary: An absent host may still run a StatefulSet's pod, so that pod is not replaced.
          description: Pool {{ $labels.pool }} keeps node {{ $labels.node }}, whose host is absent. If its machine is gone, run "kubectl tombolo token revoke {{ $labels.node }}".
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-link-is-down

  - name: tombolo-autoscaling
    rules:
      # The slots' pods report that an autoscaler should exist, because one that has never started has no series.
      - alert: TomboloAutoscalerStalled
        expr: |
          group by (pool) (tombolo_pool_autoscaled == 1 or tombolo_autoscaler_last_success_timestamp_seconds)
          unless on (pool) time() - tombolo_autoscaler_last_success_timestamp_seconds < 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A pool is not being scaled.
          description: The autoscaler of pool {{ $labels.pool }} completes no step, so no machine is created or deleted. Check its pod and its log.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-autoscaler-fails
      # The window is long, because the autoscaler backs off after a failure.
      - alert: TomboloAutoscalerDriverFailing
        expr: |
          sum by (pool, verb) (increase(tombolo_autoscaler_driver_errors_total[30m]))
          / sum by (pool, verb) (increase(tombolo_autoscaler_driver_calls_total[30m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: An autoscaler's driver is failing.
          description: Most {{ $labels.verb }} calls of the driver of pool {{ $labels.pool }} fail. The autoscaler's events and log have the driver's stderr.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-autoscaler-fails
      - alert: TomboloAutoscalerMachinesNotJoining
        expr: |
          sum by (pool) (increase(tombolo_autoscaler_join_failures_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: New machines do not become nodes.
          description: A machine of pool {{ $labels.pool }} did not become a Ready node in time. Read a new machine's cloud-init log, and check that it reaches the pool.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-autoscaler-fails
      - alert: TomboloAutoscalerPaused
        expr: |
          max by (pool, cause) (tombolo_autoscaler_paused) > 0
          unless on (pool) ALERTS{alertname="TomboloPoolDown"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Most hosts of an autoscaled pool have failed, so scaling is paused.
          description: Pool {{ $labels.pool }} deletes no machine for up to 6 hours ({{ $labels.cause }}). Check its endpoint and its pods, and that autoscale.max leaves room for one machine to test them.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#most-hosts-of-a-pool-are-down
      # While no leader has completed a step, the last report counts, so that the restarts of a crash loop do not reset the alert.
      - alert: TomboloAutoscalerMachineStranded
        expr: |
          max by (pool, machine, cause) (
            tombolo_autoscaler_stranded_machine
            or last_over_time(tombolo_autoscaler_stranded_machine[15m]) unless on (pool) tombolo_autoscaler_last_success_timestamp_seconds > 0
          ) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: A machine does no work, and is not being deleted.
          description: Machine {{ $labels.machine }} of pool {{ $labels.pool }} may still be billed ({{ $labels.cause }}). Run "kubectl tombolo machines" for the reason.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-autoscaler-fails
      - alert: TomboloAutoscalerDeletionStuck
        expr: |
          max by (pool) (tombolo_autoscaler_machines{state="deleting"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Machines are not being deleted.
          description: Pool {{ $labels.pool }} has been deleting machines for an hour, and they may still be billed. Check them in the cloud.
          runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#the-autoscaler-fails
