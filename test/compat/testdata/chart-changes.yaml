# The intended differences between the chart of the last release and this one, as TestChartBehavior prints them: "-" is removed, "+" is
# added, and "!" is a failure to render. "*" matches any text. "only" and "except" name scenarios.
# Empty this list with each release.

- reason: Where the runtime enforces SELinux, the default type does not let the gateway load its kernel modules.
  changes:
    - '+ DaemonSet *--gateway .spec.template.spec.securityContext.seLinuxOptions.type="spc_t"'

- reason: A server-side apply without the type leaves a patched StatefulSet on OnDelete. Both fields have the API server's defaults.
  changes:
    - '+ StatefulSet * .spec.updateStrategy.type="RollingUpdate"'
    - '+ StatefulSet * .spec.updateStrategy.rollingUpdate={}'

- reason: A Node whose pods cannot start stays Ready, so no other alert reports it.
  only: [monitoring]
  changes:
    - '+ PrometheusRule * .spec.groups[tombolo-availability].rules[TomboloPodStartBlocked].*'

- reason: A pool with slots on demand has fewer pods than slots. For any other pool, the metric of the size equals the number of pods.
  only: [monitoring]
  changes:
    - '- PrometheusRule * .spec.groups[tombolo-pools].rules[TomboloPoolNearlyFull].expr=*'
    - '+ PrometheusRule * .spec.groups[tombolo-pools].rules[TomboloPoolNearlyFull].expr=*tombolo_pool_size*'
