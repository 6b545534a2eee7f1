# The intended differences between the chart of the last release and this one, as TestChartBehavior prints them: "-" is removed, "+" is
# added, and "!" is a failure to render. "*" matches any text. "only" and "except" name scenarios.
# Empty this list with each release.

- reason: >-
    In a full cluster, a pod without a priority stays Pending after a drain or a failover. The values keep their meaning where they name
    a class or none, or bring their own RBAC.
  except: &unchanged [reused-values, reused-digest, own-rbac]
  changes:
    - + PriorityClass shore-tombolo-tombolo-critical
    - + * .spec.template.spec.priorityClassName="shore-tombolo-tombolo-critical"

- reason: >-
    On a busy worker, the former CPU requests left a host a few requests per second. The former memory requests were below the use with
    the profile, so memory pressure evicted these pods first. An upgrade keeps them where the larger pods might find no room.
  except: *unchanged
  changes:
    - '- StatefulSet *[node].resources.requests.cpu="5m"'
    - '- StatefulSet *[node].resources.requests.memory="48Mi"'
    - '- Deployment *[node].resources.requests.cpu="50m"'
    - '- Deployment *[node].resources.requests.memory="96Mi"'
    - + *[node].resources.requests.cpu="100m"
    - + *[node].resources.requests.memory="128Mi"
    - '- *[gateway].resources.requests.cpu="20m"'
    - '- *[gateway].resources.requests.memory="48Mi"'
    - + *[gateway].resources.requests.cpu="100m"
    - + *[gateway].resources.requests.memory="96Mi"
    - '- *[failover].resources.requests.cpu="5m"'
    - '- *[failover].resources.requests.memory="32Mi"'
    - + *[failover].resources.requests.cpu="25m"
    - + *[failover].resources.requests.memory="64Mi"
    - '- *[approver].resources.requests.cpu="10m"'
    - '- *[approver].resources.requests.memory="32Mi"'
    - + *[approver].resources.requests.cpu="25m"
    - + *[approver].resources.requests.memory="64Mi"

- reason: These defaults let the chart distinguish its own choice from an explicit value, which always wins.
  changes:
    - '- default .priorityClassName=""'
    - + default .priorityClassName=null
    - '- default .poolDefaults.resources.requests.cpu="5m"'
    - '- default .poolDefaults.resources.requests.memory="48Mi"'
    - + default .poolDefaults.resources.requests.*="auto"
    - '- default .nodeDefaults.resources.requests.cpu="50m"'
    - '- default .nodeDefaults.resources.requests.memory="96Mi"'
    - + default .nodeDefaults.resources.requests.*="auto"
    - '- default .gateway.resources.requests.cpu="20m"'
    - '- default .gateway.resources.requests.memory="48Mi"'
    - + default .gateway.resources.requests.*="auto"
    - '- default .failover.resources.requests.cpu="5m"'
    - '- default .failover.resources.requests.memory="32Mi"'
    - + default .failover.resources.requests.*="auto"

- reason: The autoscaler's init container has the driver's resources, so that values can set them. The pod needs no more than before.
  changes:
    - "* Deployment *-autoscaler *.initContainers[copy-binary].resources.*"

- reason: The test pods have resources like all others. They request no CPU, so that they still fit on a full host.
  changes:
    - + test hook Pod *.resources.limits.memory="256Mi"
    - + test hook Pod *.resources.requests.memory="32Mi"

- reason: With Calico's eBPF data plane, other nodes could lose the node pod, so the node reads whether to report another type of address.
  changes:
    - + ClusterRole *:address-type
    - + ClusterRoleBinding *:address-type

- reason: The annotation lets kubectl tombolo add name a missing preset.
  changes:
    - + Secret *tombolo.dev/platform*

- reason: The failover controller and the pools read only the kubelets' Leases, but could read all.
  changes:
    - + Role kube-node-lease/*:leases
    - + RoleBinding kube-node-lease/*:leases
    - '- ClusterRole *"resources":["leases"],"verbs":["get"]}'

- reason: The autoscaler's account could set labels that attract pods, and evict a pod that replaced one of its own.
  changes:
    - + ValidatingAdmissionPolicy* *-autoscaler-patch-*
    - + ValidatingAdmissionPolicy *-eviction-* .spec.validations*UID precondition*

- reason: Unset, the value creates the policy only for pools with the new profile edge. An explicit value keeps its meaning.
  changes:
    - '- default .offline.admissionPolicy=false'
    - + default .offline.admissionPolicy=null
