# The intended differences between the chart of the last release and this one, as TestChartBehavior prints them: "-" is removed, "+" is
# added, and "!" is a failure to render. "*" matches any text. "only" and "except" name scenarios.
# Empty this list with each release.

- reason: >-
    Without a cluster, the same values gave no scheme in 0.3 and a public one in 0.4. Either default would make AWS replace some
    installation's load balancer, so the chart names the value to set.
  only: [eks-without-scheme]
  changes:
    - "! * the chart cannot determine the scheme of the load balancer *"

- reason: >-
    Failover is on by default, because a lost cluster machine otherwise costs hosts their workloads. It stays off where the values
    bring their own RBAC or an older image.
  except: [own-rbac, old-image, reused-digest]
  changes:
    - + Deployment tombolo/shore-tombolo--failover
    - + NetworkPolicy tombolo/shore-tombolo--failover
    - + ServiceAccount tombolo/shore-tombolo--failover
    - + ClusterRole* shore-tombolo-tombolo:failover
    - + Role* tombolo/shore-tombolo-tombolo:failover
    - + Role* tombolo/shore-tombolo-tombolo:own-pod
    - + ValidatingAdmissionPolicy* shore-tombolo-tombolo-failover
    - + ClusterRole *:pool-burst .rules[]={"apiGroups":["coordination.k8s.io"],"resources":["leases"],"verbs":["get"]}
    - + Role *:pool-burst .rules[]={"apiGroups":[""],"resourceNames":[*],"resources":["pods"],"verbs":["list","watch"]}
    - + *.containers[node].env[OWN_POD_NAME].*
    - + *.containers[node].env[OWN_POD_UID].*
    - + *.containers[node].env[TOMBOLO_OWN_POD].*

- reason: The burst policy leaves the failover controller's pods alone, like the release's other pods.
  changes:
    - '- MutatingAdmissionPolicy *"NotIn","values":["tombolo","tombolo-approver","tombolo-autoscaler","tombolo-gateway","tombolo-test","tombolo-uninstall"]}'
    - '+ MutatingAdmissionPolicy *"NotIn","values":["tombolo","tombolo-approver","tombolo-autoscaler","tombolo-failover","tombolo-gateway","tombolo-test","tombolo-uninstall"]}'

- reason: The controllers leave a lost machine after 30 s instead of 5 minutes, like the node pods. Tolerations in the values still win.
  changes:
    - + Deployment *--approver *.tolerations[]={"effect":"NoExecute","key":"node.kubernetes.io/*","tolerationSeconds":30}
    - + Deployment *-autoscaler *.tolerations[]={"effect":"NoExecute","key":"node.kubernetes.io/*","tolerationSeconds":30}
    - + pre-delete hook Job *.tolerations[]={"effect":"NoExecute","key":"node.kubernetes.io/*","tolerationSeconds":30}

- reason: >-
    From Kubernetes 1.37, a pool of 20 or more slots is upgraded a tenth at a time, because one pod at a time outlasts Helm's timeout.
    More hosts are disconnected at once, but no container restarts. The pool's maxUnavailable restores the former pace.
  only: [kubernetes-1.37]
  changes:
    - + StatefulSet * .spec.updateStrategy.rollingUpdate.maxUnavailable=2
    - + StatefulSet * .spec.updateStrategy.type="RollingUpdate"

- reason: A slot's pod learns its revision, to distinguish a rollout from a restart. Older images ignore the variable.
  changes:
    - + StatefulSet *.containers[node].env[POD_REVISION].*

- reason: A gateway that stops reads its own DaemonSet, to make clients wait for its successor.
  changes:
    - + Role *:gateway-account .rules[]={"apiGroups":["apps"],"resourceNames":["shore-tombolo--gateway"],"resources":["daemonsets"],"verbs":["get"]}

- reason: The autoscaler may evict only the pods on its pool's nodes. It has never evicted others.
  changes:
    - + ValidatingAdmissionPolicy* shore-tombolo-tombolo-eviction-node-burst

- reason: The autoscaler must label its evictions, so that the policy on their nodes applies. Older images set no label.
  except: [old-image, reused-digest]
  changes:
    - + ValidatingAdmissionPolicy* shore-tombolo-tombolo-eviction-label-burst

- reason: The wording of alerts follows the product, and is not covered by the promises.
  changes:
    - "* PrometheusRule *].annotations.description=*"

- reason: These switches follow the new value profile. Without a profile, null means false.
  changes:
    - "- default .cluster.enforceNetworkPolicy=false"
    - "+ default .cluster.enforceNetworkPolicy=null"
    - "- default .cluster.hostNetworkInbound=false"
    - "+ default .cluster.hostNetworkInbound=null"
    - "- default .cluster.hostNetworkRoutes=false"
    - "+ default .cluster.hostNetworkRoutes=null"
    - "- default .cluster.podToPod=false"
    - "+ default .cluster.podToPod=null"
    - "- default .gateway.enabled=false"
    - "+ default .gateway.enabled=null"
    - "- default .identity.approver.enabled=false"
    - "+ default .identity.approver.enabled=null"
