# The intended differences between the chart of the last release and this one, as TestChartBehavior prints them: "-" is removed, "+" is
# added, and "!" is a failure to render. "*" matches any text. "only" and "except" name scenarios.
# Empty this list with each release.

- reason: A pool's test pod must avoid a Node whose pods cannot start, which has a label instead of zero allocatable pods.
  changes:
    - '+ test hook Pod * .spec.affinity*'

- reason: The CA, the slots and the record of an autoscaled pool's machines must survive the prune of a GitOps tool.
  changes:
    - '+ * .metadata.annotations.argocd.argoproj.io/sync-options="Prune=false,Delete=false"'
    - '+ * .metadata.annotations.kustomize.toolkit.fluxcd.io/prune="disabled"'

- reason: The autoscaler reads the UID of its Deployment, to take over the machines of a pool that was pruned and put back.
  changes:
    - '+ Role *:autoscaler-* .rules[]={"apiGroups":["apps"],"resourceNames":[*],"resources":["deployments"],"verbs":["get"]}'

- reason: The uninstall hook records why it is blocked, and removes the limits of its Job under Argo CD.
  changes:
    - '+ pre-delete hook Role * .rules[]={"apiGroups":[""],"resources":["events"],"verbs":["create"]}'
    - '- pre-delete hook Role * .rules[]={*"resources":["jobs"],"verbs":["get"]}'
    - '+ pre-delete hook Role * .rules[]={*"resources":["jobs"],"verbs":["get","patch"]}'
