# Unit tests of the alert rules, for "promtool test rules". Samples are a minute apart. Each check lists all firing alerts, so it also
# shows that the other rules and the other nodes are quiet.
rule_files: [../../../deploy/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a Node is not Ready, unless it is a kubelet or another alert names the cause
    interval: 1m
    input_series:
      - {series: 'kube_node_info{node="gone", kubelet_version="v1.37.0-tombolo.v1.0.0"}', values: 1x30}
      - {series: 'kube_node_status_condition{node="gone", condition="Ready", status="unknown"}', values: 1x5 0x5}
      - {series: 'kube_node_info{node="good", kubelet_version="v1.37.0-tombolo.v1.0.0"}', values: 1x30}
      - {series: 'kube_node_status_condition{node="good", condition="Ready", status="true"}', values: 1x30}
      - {series: 'kube_node_info{node="kubelet", kubelet_version="v1.37.0"}', values: 1x30}
      - {series: 'kube_node_status_condition{node="kubelet", condition="Ready", status="false"}', values: 1x30}
      - {series: 'kube_node_info{node="cut", kubelet_version="v1.37.0-tombolo.v1.0.0"}', values: 1x30}
      - {series: 'kube_node_status_condition{node="cut", condition="Ready", status="false"}', values: 1x5 0x5}
      - {series: 'kubelet_node_name{job="tombolo", instance="cut", node="cut"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="cut"}', values: 0x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloNodeNotReady", severity="critical", node="gone"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []

  - name: pods cannot start on a host, until its fault is resolved
    interval: 1m
    input_series:
      - {series: 'kube_node_info{node="bad", kubelet_version="v1.37.0-tombolo.v1.0.0"}', values: 1x30}
      - {series: 'kube_node_status_condition{node="bad", condition="PodStartBlocked", status="true"}', values: 1x9 0x9}
      - {series: 'kube_node_status_condition{node="bad", condition="PodStartBlocked", status="false"}', values: 0x9 1x9}
      - {series: 'kube_node_info{node="old", kubelet_version="v1.37.0-tombolo.v1.0.0"}', values: 1x30}
      - {series: 'kube_node_status_condition{node="old", condition="HostOutdated", status="true"}', values: 1x9 0x9}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPodStartBlocked", severity="warning", node="bad"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPodStartBlocked", severity="warning", node="old"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples: []

  - name: a node cannot be scraped, and a kubelet neither
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1 stale}
      - {series: 'kubelet_node_name{job="tombolo", instance="kubelet", node="kubelet"}', values: 1 stale}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'tombolo_host_up{job="tombolo", instance="bad"}', values: 1 stale}
      - {series: 'tombolo_host_up{job="tombolo", instance="good"}', values: 1x30}
      - {series: 'up{job="tombolo", instance="bad"}', values: 1 0x19 1x5}
      - {series: 'up{job="tombolo", instance="kubelet"}', values: 1 0x30}
      - {series: 'up{job="tombolo", instance="good"}', values: 1x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloNodeUnreachable", severity="warning", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloNodeUnreachable", severity="warning", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 21m
        exp_samples: []

  - name: a link that is down raises one alert, also with two scrapes of the node
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="brief", node="brief"}', values: 1x30}
      - {series: 'kubelet_node_name{job="kubelet", instance="bad", node="bad"}', values: 1x30}
      - {series: 'tombolo_host_up{job="tombolo", instance="bad"}', values: 0x24 1x5}
      - {series: 'tombolo_host_up{job="kubelet", instance="bad"}', values: 0x24 1x5}
      - {series: 'tombolo_host_up{job="tombolo", instance="brief"}', values: 0 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="bad"}', values: 0x24 stale}
      - {series: 'kubelet_pleg_last_seen_seconds{job="tombolo", instance="bad"}', values: 0x30}
      - {series: 'tombolo_pleg_stale_pods{job="tombolo", instance="bad"}', values: 2x30}
      - {series: 'kubelet_runtime_operations_total{job="tombolo", instance="bad", operation_type="status"}', values: 0+10x30}
      - {series: 'kubelet_runtime_operations_errors_total{job="tombolo", instance="bad", operation_type="status"}', values: 0+10x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 0m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloLinkDown", severity="critical", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 24m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloLinkDown", severity="critical", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 25m
        exp_samples: []

  - name: a link is lost seven times, and another only in an upgrade and a rollback
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x70}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x70}
      - {series: 'tombolo_node_link_losses_total{job="tombolo", instance="bad"}', values: 0 0 1 2 3 7x65}
      - {series: 'tombolo_node_link_losses_total{job="tombolo", instance="good"}', values: 0 0 3 6x67}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloLinkFlapping", severity="warning", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 66m
        exp_samples: []

  - name: containerd is down behind a working link
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'tombolo_host_up{job="tombolo", instance="bad"}', values: 1x30}
      - {series: 'tombolo_host_up{job="tombolo", instance="good"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="bad"}', values: 0x3 1x5}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="good"}', values: 0 1x10}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 0m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloRuntimeDown", severity="critical", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []

  - name: the PLEG stalls
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="kubelet", node="kubelet"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="bad"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="good"}', values: 1x30}
      - {series: 'kubelet_pleg_last_seen_seconds{job="tombolo", instance="bad"}', values: 0x9 600+60x5}
      - {series: 'kubelet_pleg_last_seen_seconds{job="tombolo", instance="good"}', values: 0+60x30}
      - {series: 'kubelet_pleg_last_seen_seconds{job="tombolo", instance="kubelet"}', values: 0x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="old", node="old"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="old"}', values: 1x30}
      - {series: 'kubelet_pleg_last_seen_seconds{job="tombolo", instance="old"}', values: 0x30}
      - {series: 'kube_node_status_condition{node="old", condition="HostOutdated", status="true"}', values: 1x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPLEGStalled", severity="warning", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: pod statuses stay stale
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="bad"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="good"}', values: 1x30}
      - {series: 'tombolo_pleg_stale_pods{job="tombolo", instance="bad"}', values: 1x6 0x5}
      - {series: 'tombolo_pleg_stale_pods{job="tombolo", instance="good"}', values: 1x3 0x10}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPodStatusStale", severity="warning", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples: []

  - name: many CRI calls fail, other than pulls and exec probes
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="kubelet", node="kubelet"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="bad"}', values: 1x30}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="good"}', values: 1x30}
      - {series: 'kubelet_runtime_operations_total{job="tombolo", instance="bad", operation_type="run_podsandbox"}', values: 0+100x30}
      - {series: 'kubelet_runtime_operations_errors_total{job="tombolo", instance="bad", operation_type="run_podsandbox"}', values: 0+11x30}
      - {series: 'kubelet_runtime_operations_total{job="tombolo", instance="good", operation_type="run_podsandbox"}', values: 0+100x30}
      - {series: 'kubelet_runtime_operations_errors_total{job="tombolo", instance="good", operation_type="run_podsandbox"}', values: 0+9x30}
      - {series: 'kubelet_runtime_operations_total{job="tombolo", instance="good", operation_type="pull_image"}', values: 0+100x30}
      - {series: 'kubelet_runtime_operations_errors_total{job="tombolo", instance="good", operation_type="pull_image"}', values: 0+100x30}
      - {series: 'kubelet_runtime_operations_total{job="tombolo", instance="good", operation_type="exec_sync"}', values: 0+100x30}
      - {series: 'kubelet_runtime_operations_errors_total{job="tombolo", instance="good", operation_type="exec_sync"}', values: 0+100x30}
      - {series: 'kubelet_runtime_operations_total{job="tombolo", instance="kubelet", operation_type="run_podsandbox"}', values: 0+100x30}
      - {series: 'kubelet_runtime_operations_errors_total{job="tombolo", instance="kubelet", operation_type="run_podsandbox"}', values: 0+100x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloRuntimeErrors", severity="warning", node="bad", operation_type="run_podsandbox"}', value: 1}

  - name: status updates fail, beyond occasional conflicts
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'tombolo_pod_status_api_errors_total{job="tombolo", instance="bad", operation="get"}', values: 0+2x30}
      - {series: 'tombolo_pod_status_api_errors_total{job="tombolo", instance="bad", operation="patch"}', values: 0+2x30}
      - {series: 'kubelet_pod_status_sync_duration_seconds_count{job="tombolo", instance="bad"}', values: 0+3x30}
      - {series: 'tombolo_pod_status_api_errors_total{job="tombolo", instance="good", operation="patch"}', values: 0+2x30}
      - {series: 'kubelet_pod_status_sync_duration_seconds_count{job="tombolo", instance="good"}', values: 0+3x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloStatusUpdatesFailing", severity="warning", node="bad"}', value: 1}

  - name: clocks differ in either direction
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="ahead", node="ahead"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="behind", node="behind"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'tombolo_host_clock_offset_seconds{job="tombolo", instance="ahead"}', values: 6x30}
      - {series: 'tombolo_host_clock_offset_seconds{job="tombolo", instance="behind"}', values: -6x30}
      - {series: 'tombolo_host_clock_offset_seconds{job="tombolo", instance="good"}', values: 5x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 9m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloClockSkew", severity="warning", node="ahead"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloClockSkew", severity="warning", node="behind"}', value: 1}

  - name: flows are reset at a limit, and by their peers
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'tombolo_network_flow_resets_total{job="tombolo", instance="bad", reason="flow_limit"}', values: 0 0 1x30}
      - {series: 'tombolo_network_flow_resets_total{job="tombolo", instance="bad", reason="memory_limit"}', values: 0 0 1x30}
      - {series: 'tombolo_network_flow_resets_total{job="tombolo", instance="good", reason="reset"}', values: 0+5x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloNetworkLimitReached", severity="warning", node="bad", reason="flow_limit"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloNetworkLimitReached", severity="warning", node="bad", reason="memory_limit"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 18m
        exp_samples: []

  - name: pods run although a policy of another kind may select them
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x5}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x5}
      - {series: 'tombolo_network_unenforced_policy_pods{job="tombolo", instance="bad"}', values: 0 0 2x3}
      - {series: 'tombolo_network_unenforced_policy_pods{job="tombolo", instance="good"}', values: 0x5}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloNetworkPolicyNotEnforced", severity="warning", node="bad"}', value: 1}

  - name: a client certificate expires within a day
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="kubelet", node="kubelet"}', values: 1x30}
      - {series: 'tombolo_host_up{job="tombolo", instance="bad"}', values: 1x30}
      - {series: 'tombolo_host_up{job="tombolo", instance="good"}', values: 1x30}
      - {series: 'kubelet_certificate_manager_client_ttl_seconds{job="tombolo", instance="bad"}', values: 86000-60x30}
      - {series: 'kubelet_certificate_manager_client_ttl_seconds{job="tombolo", instance="good"}', values: 90000-60x30}
      - {series: 'kubelet_certificate_manager_client_ttl_seconds{job="tombolo", instance="kubelet"}', values: 86000-60x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloClientCertificateExpiring", severity="warning", node="bad"}', value: 1}

  - name: one link certificate has 14 days and 5 minutes left, and is then renewed
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x30}
      - {series: 'tombolo_node_link_certificate_expiration_timestamp_seconds{job="tombolo", instance="bad", end="host"}', values: 1209900x9 31536000x5}
      - {series: 'tombolo_node_link_certificate_expiration_timestamp_seconds{job="tombolo", instance="bad", end="node"}', values: 31536000x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloLinkCertificateExpiring", severity="warning", node="bad", end="host"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []
    alert_rule_test:
      - alertname: TomboloLinkCertificateExpiring
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, node: bad, end: host}
            exp_annotations:
              summary: A link certificate needs renewal.
              description: The host certificate of the link of node bad expires in 13d 23h 59m 0s. Issue a new one with "tombolo pki host".
              runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-certificate-or-key-is-rejected

  - name: the CA of a pool has 13 days left
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x5}
      - {series: 'tombolo_node_link_certificate_expiration_timestamp_seconds{job="tombolo", instance="bad", end="ca"}', values: 1123260x5}
    alert_rule_test:
      - alertname: TomboloLinkCertificateExpiring
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, node: bad, end: ca}
            exp_annotations:
              summary: A link certificate needs renewal.
              description: The ca certificate of the link of node bad expires in 13d 0h 0m 0s. The pool has failed to extend its CA, and the node pod's log has the cause.
              runbook_url: https://tombolo-dev.github.io/tombolo/troubleshooting/#a-certificate-or-key-is-rejected

  - name: a host rejects a client
    interval: 1m
    input_series:
      - {series: 'tombolo_host_connections_refused_total{job="tombolo", instance="bad"}', values: 0 0 1x70}
      - {series: 'tombolo_host_connections_refused_total{job="tombolo", instance="good"}', values: 3x70}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloHostRejectedClient", severity="warning", instance="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 63m
        exp_samples: []

  - name: a node rejects an SSH host key
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x70}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x70}
      - {series: 'tombolo_node_host_keys_refused_total{job="tombolo", instance="bad"}', values: 0 0 1x70}
      - {series: 'tombolo_node_host_keys_refused_total{job="tombolo", instance="good"}', values: 3x70}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloHostKeyRejected", severity="critical", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 63m
        exp_samples: []

  - name: a node rejects a host certificate
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x70}
      - {series: 'kubelet_node_name{job="tombolo", instance="good", node="good"}', values: 1x70}
      - {series: 'tombolo_node_host_certificates_refused_total{job="tombolo", instance="bad"}', values: 0 0 1x70}
      - {series: 'tombolo_node_host_certificates_refused_total{job="tombolo", instance="good"}', values: 3x70}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloHostCertificateRejected", severity="critical", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 63m
        exp_samples: []

  - name: a free slot raises no alert, also after its node is gone and while its pod is down
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="never", pool="spot"}', values: 0x30}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="never", pool="spot"}', values: 0x30}
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="released", pool="spot"}', values: 1 0x9 stale}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="released", pool="spot"}', values: 1 0x9 stale}
      - {series: 'kubelet_node_name{job="tombolo", instance="released", node="released"}', values: 1 stale}
      - {series: 'tombolo_host_up{job="tombolo", instance="released"}', values: 1 stale}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="released"}', values: 1 stale}
      - {series: 'up{job="tombolo", instance="never"}', values: 1x30}
      - {series: 'up{job="tombolo", instance="released"}', values: 1x10 0x20}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="never", pool="spot", result="refused_token"}', values: 0x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples: []

  - name: a pool rejects joins, apart from its routine requests
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="refused_token"}', values: 0 0 1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="refused_full"}', values: 0 0 1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="refused_request"}', values: 0 0 1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="failed"}', values: 0 0 1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="joined"}', values: 0+1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="deferred"}', values: 0+1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="renewed"}', values: 0+1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="leaving"}', values: 0+1x30}
      - {series: 'tombolo_pool_requests_total{job="tombolo", instance="a", pool="spot", result="refused_certificate"}', values: 0+1x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPoolJoinsRejected", severity="warning", pool="spot", result="refused_token"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPoolJoinsRejected", severity="warning", pool="spot", result="refused_full"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPoolJoinsRejected", severity="warning", pool="spot", result="refused_request"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPoolJoinsRejected", severity="warning", pool="spot", result="failed"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 18m
        exp_samples: []

  - name: the loss of all sites of a full pool after their upgrade raises one alert, and the site that stays away another
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="0", pool="edge"}', values: 1x22}
      - {series: 'tombolo_pool_release_blocked{job="tombolo", instance="0", pool="edge", node="edge-0"}', values: 0x22}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="0", pool="edge"}', values: 1 1 0x20}
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="1", pool="edge"}', values: 1x22}
      - {series: 'tombolo_pool_release_blocked{job="tombolo", instance="1", pool="edge", node="edge-1"}', values: 0x22}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="1", pool="edge"}', values: 1 1 0x8 1x11}
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="2", pool="edge"}', values: 1x22}
      - {series: 'tombolo_pool_release_blocked{job="tombolo", instance="2", pool="edge", node="edge-2"}', values: 0x22}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="2", pool="edge"}', values: 1 1 0x8 1x11}
      - {series: 'kubelet_node_name{job="tombolo", instance="0", node="edge-0"}', values: 1x22}
      - {series: 'tombolo_host_up{job="tombolo", instance="0"}', values: 1 1 0x20}
      - {series: 'tombolo_node_link_losses_total{job="tombolo", instance="0"}', values: 0 3 4x20}
      - {series: 'tombolo_host_upgrade_state{job="tombolo", instance="0", state="Failed"}', values: 0 0 0 1x19}
      - {series: 'tombolo_autoscaler_paused{job="tombolo", instance="scaler", pool="edge", cause="disconnected"}', values: 0 0 0 1x7 0x11}
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="free", pool="empty"}', values: 0x22}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="free", pool="empty"}', values: 0x22}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: max_over_time(ALERTS{alertstate="firing"}[10m])
        eval_time: 10m
        exp_samples:
          - {labels: '{alertstate="firing", alertname="TomboloPoolDown", severity="critical", pool="edge"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPoolHostAbsent", severity="warning", pool="edge", node="edge-0"}', value: 1}

  - name: the loss of a pool's only host raises one alert, which names its Node
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="0", pool="edge"}', values: 1x22}
      - {series: 'tombolo_pool_release_blocked{job="tombolo", instance="0", pool="edge", node="edge-0"}', values: 0x22}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="0", pool="edge"}', values: 1 1 0x20}
      - {series: 'kubelet_node_name{job="tombolo", instance="0", node="edge-0"}', values: 1x22}
      - {series: 'tombolo_host_up{job="tombolo", instance="0"}', values: 1 1 0x20}
      - {series: 'tombolo_host_upgrade_state{job="tombolo", instance="0", state="Stopped"}', values: 0 0 1x20}
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples:
          - {labels: '{alertstate="firing", alertname="TomboloPoolDown", severity="critical", pool="edge", node="edge-0"}', value: 1}

  - name: a Node that is kept for a StatefulSet's pod is named
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_release_blocked{job="tombolo", instance="a", pool="spot", node="spot-0"}', values: 0 0 1 1 0}
      - {series: 'tombolo_pool_release_blocked{job="tombolo", instance="b", pool="spot", node="spot-1"}', values: 0 0 0 0 0}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPoolReleaseBlocked", severity="critical", pool="spot", node="spot-0"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []

  - name: the absent host of a claimed slot raises one alert until the slot is released
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="bad", pool="spot"}', values: 1x9 0x5}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="bad", pool="spot"}', values: 0x30}
      - {series: 'tombolo_pool_release_blocked{job="tombolo", instance="bad", pool="spot", node="bad"}', values: 0x30}
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="good", pool="spot"}', values: 1x30}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="good", pool="spot"}', values: 1x30}
      - {series: 'tombolo_pool_slot_claimed{job="tombolo", instance="free", pool="spot"}', values: 0x30}
      - {series: 'tombolo_pool_host_connected{job="tombolo", instance="free", pool="spot"}', values: 0x30}
      - {series: 'kubelet_node_name{job="tombolo", instance="bad", node="bad"}', values: 1x9 stale}
      - {series: 'tombolo_host_up{job="tombolo", instance="bad"}', values: 0x9 stale}
      - {series: 'tombolo_runtime_up{job="tombolo", instance="bad"}', values: 0x9 stale}
      - {series: 'kube_node_info{node="bad", kubelet_version="v1.37.0-tombolo.v1.0.0"}', values: 1x30}
      - {series: 'kube_node_status_condition{node="bad", condition="Ready", status="false"}', values: 1x9 stale}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloPoolHostAbsent", severity="warning", pool="spot", node="bad"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: an autoscaler that stops answering raises an alert
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="slot", pool="bad"}', values: 1x20}
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="a", pool="bad"}', values: 0 60 stale}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerStalled", severity="warning", pool="bad"}', value: 1}

  - name: an autoscaler that has never started raises an alert for its pool only
    interval: 1m
    input_series:
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="a", pool="mistyped"}', values: 1x30}
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="b", pool="mistyped"}', values: 1x30}
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="c", pool="manual"}', values: 0x30}
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="d", pool="good"}', values: 1x30}
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="e", pool="good"}', values: 0+60x30}
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="standby", pool="good"}', values: 0x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 9m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerStalled", severity="warning", pool="mistyped"}', value: 1}

  - name: an autoscaler whose steps fail or that is gone raises an alert, and one that restarts or was removed from the values does not
    interval: 1m
    input_series:
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="a", pool="no-configmap"}', values: 0+60x10 600x30}
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="b", pool="gone"}', values: 1x40}
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="c", pool="gone"}', values: 0+60x10 stale}
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="d", pool="restarted"}', values: 1x40}
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="e", pool="restarted"}', values: 0+60x10 stale _x3 0 960+60x24}
      - {series: 'tombolo_pool_autoscaled{job="tombolo", instance="f", pool="removed"}', values: 1x10 0x30}
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="g", pool="removed"}', values: 0+60x10 stale}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerStalled", severity="warning", pool="gone"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerStalled", severity="warning", pool="no-configmap"}', value: 1}

  - name: a verb that keeps failing raises an alert, and a single failure does not
    interval: 1m
    input_series:
      - {series: 'tombolo_autoscaler_driver_calls_total{job="tombolo", instance="a", pool="spot", verb="create"}', values: 0 1 2x5 3x20}
      - {series: 'tombolo_autoscaler_driver_errors_total{job="tombolo", instance="a", pool="spot", verb="create"}', values: 0 1 2x5 3x20}
      - {series: 'tombolo_autoscaler_driver_calls_total{job="tombolo", instance="a", pool="spot", verb="list"}', values: 0+1x30}
      - {series: 'tombolo_autoscaler_driver_errors_total{job="tombolo", instance="a", pool="spot", verb="list"}', values: 0 1x30}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerDriverFailing", severity="warning", pool="spot", verb="create"}', value: 1}

  - name: a machine that never joins raises an alert for an hour
    interval: 1m
    input_series:
      - {series: 'tombolo_autoscaler_join_failures_total{job="tombolo", instance="a", pool="spot"}', values: 0 0 1x70}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerMachinesNotJoining", severity="warning", pool="spot"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 63m
        exp_samples: []

  - name: a pause raises an alert soon, and a stranded machine raises one that names it
    interval: 1m
    input_series:
      - {series: 'tombolo_autoscaler_paused{job="tombolo", instance="a", pool="down", cause="hosts_absent"}', values: 1x10 0x30}
      - {series: 'tombolo_autoscaler_paused{job="tombolo", instance="a", pool="down", cause="nodes_not_ready"}', values: 0x40}
      - {series: 'tombolo_autoscaler_stranded_machine{job="tombolo", instance="b", pool="spot", machine="m-1", cause="not_ready"}', values: 1x40}
      - {series: 'tombolo_autoscaler_stranded_machine{job="tombolo", instance="b", pool="spot", machine="m-2", cause="not_ready"}', values: 1x5 stale}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerPaused", severity="critical", pool="down", cause="hosts_absent"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerMachineStranded", severity="warning", pool="spot", machine="m-1", cause="not_ready"}', value: 1}

  - name: an autoscaler that crashes in a loop still names a stranded machine, and one that runs withdraws it at once
    interval: 1m
    input_series:
      - {series: 'tombolo_autoscaler_stranded_machine{job="tombolo", instance="a", pool="loop", machine="m-1", cause="unproven"}', values: 1 stale _x6 1 stale _x6 1 stale _x6 1 stale _x6 1}
      - {series: 'tombolo_autoscaler_stranded_machine{job="tombolo", instance="b", pool="spot", machine="m-2", cause="unproven"}', values: 1x28 stale}
      - {series: 'tombolo_autoscaler_last_success_timestamp_seconds{job="tombolo", instance="b", pool="spot"}', values: 1+60x40}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerMachineStranded", severity="warning", pool="loop", machine="m-1", cause="unproven"}', value: 1}

  - name: only a deletion that lasts an hour raises an alert
    interval: 1m
    input_series:
      - {series: 'tombolo_autoscaler_machines{job="tombolo", instance="a", pool="bad", state="deleting"}', values: 1x70}
      - {series: 'tombolo_autoscaler_machines{job="tombolo", instance="b", pool="good", state="deleting"}', values: 1x5 0x65}
      - {series: 'tombolo_autoscaler_machines{job="tombolo", instance="b", pool="good", state="ready"}', values: 1x70}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloAutoscalerDeletionStuck", severity="warning", pool="bad"}', value: 1}

  - name: a failed host upgrade raises an alert, and the stopped ones raise a single alert later
    interval: 1m
    input_series:
      - {series: 'kubelet_node_name{job="tombolo", instance="a", node="edge-1"}', values: 1x20}
      - {series: 'kubelet_node_name{job="tombolo", instance="b", node="edge-2"}', values: 1x20}
      - {series: 'kubelet_node_name{job="tombolo", instance="c", node="edge-3"}', values: 1x20}
      - {series: 'tombolo_host_up{job="tombolo", instance="a"}', values: 1x20}
      - {series: 'tombolo_host_up{job="tombolo", instance="b"}', values: 1x20}
      - {series: 'tombolo_host_upgrade_state{job="tombolo", instance="a", state="Failed"}', values: 0 1x19}
      - {series: 'tombolo_host_upgrade_state{job="tombolo", instance="a", state="Stopped"}', values: 0x20}
      - {series: 'tombolo_host_upgrade_state{job="tombolo", instance="b", state="Stopped"}', values: 0 1x19}
      - {series: 'tombolo_host_upgrade_state{job="tombolo", instance="c", state="Stopped"}', values: 0 1x19}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 0m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloHostUpgradeFailed", severity="warning", node="edge-1"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloHostUpgradeFailed", severity="warning", node="edge-1"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="TomboloHostUpgradesStopped", severity="warning"}', value: 1}
