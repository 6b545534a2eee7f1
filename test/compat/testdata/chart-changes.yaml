# The intended differences between the chart of the last release and this one, as TestChartBehavior prints them: "-" is removed, "+" is
# added, and "!" is a failure to render. "*" matches any text. "only" and "except" name scenarios.
# Empty this list with each release.

- reason: Without a load balancer, a pool's hosts must learn which nodes serve its node port.
  changes:
    - '+ ClusterRole *:pool-* .rules[]={"apiGroups":[""],"resources":["nodes"],"verbs":["list","watch"]}'
- reason: The gateway opens raw sockets for pings and ICMP errors, and drops the capability before it handles traffic.
  changes:
    - '+ DaemonSet *--gateway .spec.template.spec.containers[gateway].securityContext.capabilities.add[]="NET_RAW"'
- reason: A pool's pod annotates itself while its host runs a protected pod, and a policy denies every other change.
  changes:
    - '+ Role *:pool-* .rules[]={"apiGroups":[""],"resourceNames":[*],"resources":["pods"],"verbs":["patch"]}'
    - '+ ValidatingAdmissionPolicy *-pods-*'
    - '+ ValidatingAdmissionPolicyBinding *-pods-*'
- reason: Argo CD applies the PriorityClass before the workloads, whose pods the API server would otherwise reject at first.
  changes:
    - '+ PriorityClass *sync-wave*="-1"'
- reason: The offline policy also tolerates the taint that a cloud's route controller causes.
  changes:
    - '+ MutatingAdmissionPolicy *-offline .spec.variables[toleratesNetworkUnavailable]*'
    - '- MutatingAdmissionPolicy *-offline .spec.mutations*'
    - '+ MutatingAdmissionPolicy *-offline .spec.mutations*network-unavailable*'
