// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

// podRules cover the fields of the pod spec.
var podRules = []rule{
	{path: "spec.volumes", verdict: nested},
	{path: "spec.initContainers", verdict: nested},
	{path: "spec.containers", verdict: nested},
	{path: "spec.ephemeralContainers", verdict: nested},
	{path: "spec.ephemeralContainers[].targetContainerName", verdict: supported},
	{path: "spec.restartPolicy", verdict: supported},
	{path: "spec.terminationGracePeriodSeconds", verdict: supported},
	{path: "spec.activeDeadlineSeconds", verdict: supported},
	{
		path:    "spec.dnsPolicy",
		verdict: supported,
		note: "`ClusterFirst` needs the address of the cluster's DNS. Tombolo discovers it if the [cluster " +
			"network](network.md#the-cluster-network) is on, or takes it from `--cluster-dns` of `tombolo node`. If neither " +
			"provides it, the pod gets the host's `resolv.conf`.",
	},
	{path: "spec.nodeSelector", verdict: controlPlane},
	{path: "spec.serviceAccountName", verdict: controlPlane},
	{path: "spec.serviceAccount", verdict: controlPlane},
	{path: "spec.automountServiceAccountToken", verdict: controlPlane},
	{path: "spec.nodeName", verdict: controlPlane},
	{path: "spec.hostNetwork", verdict: supported, note: "the host's network namespace"},
	{path: "spec.podNetwork", verdict: limited, values: []string{"Default"}, note: "must be `Default`; isolate the pod with a NetworkPolicy"},
	{path: "spec.hostPID", verdict: supported, note: "the host's PID namespace"},
	{path: "spec.hostIPC", verdict: supported, note: "the host's IPC namespace"},
	{path: "spec.shareProcessNamespace", verdict: supported},
	{path: "spec.securityContext", verdict: nested},
	{path: "spec.imagePullSecrets", verdict: supported, note: "the API server adds the service account's pull secrets"},
	{path: "spec.hostname", verdict: supported},
	{path: "spec.subdomain", verdict: supported, note: "under `--cluster-domain`"},
	{path: "spec.affinity", verdict: controlPlane},
	{path: "spec.schedulerName", verdict: controlPlane},
	{path: "spec.tolerations", verdict: controlPlane},
	{path: "spec.hostAliases", verdict: supported},
	{path: "spec.priorityClassName", verdict: controlPlane},
	{
		path:    "spec.priority",
		verdict: controlPlane,
		note: "Like the kubelet, Tombolo stops less important pods if a critical pod does not fit on the host. It also uses the " +
			"priority to choose pods for [eviction](eviction.md).",
	},
	{path: "spec.dnsConfig", verdict: supported},
	{path: "spec.readinessGates", verdict: supported},
	{path: "spec.runtimeClassName", verdict: supported, note: "the handler must be configured in the host's containerd"},
	{path: "spec.enableServiceLinks", verdict: supported},
	{path: "spec.preemptionPolicy", verdict: controlPlane},
	{path: "spec.overhead", verdict: supported},
	{path: "spec.topologySpreadConstraints", verdict: controlPlane},
	{path: "spec.setHostnameAsFQDN", verdict: supported},
	{path: "spec.os", verdict: supported, note: "`linux` only"},
	{path: "spec.hostUsers", verdict: supported, note: "requires a runtime and volume filesystems that support ID mapping"},
	{path: "spec.schedulingGates", verdict: controlPlane},
	{path: "spec.resourceClaims", verdict: needsPlugins, note: withDRA},
	{path: "spec.resources", verdict: nested},
	{path: "spec.resources.limits", verdict: nested},
	{path: "spec.resources.limits[cpu]", verdict: supported},
	{path: "spec.resources.limits[memory]", verdict: supported},
	{path: "spec.resources.limits[hugepages-*]", verdict: supported, note: hugePages},
	{path: "spec.resources.limits[swap]", note: noSwapLimit},
	{path: "spec.resources.limits[pids]", note: noPIDLimit},
	{path: "spec.resources.limits[*]", note: "the node has no such resource; remove it"},
	{path: "spec.resources.requests", verdict: nested},
	{path: "spec.resources.requests[cpu]", verdict: supported},
	{path: "spec.resources.requests[memory]", verdict: supported},
	{path: "spec.resources.requests[hugepages-*]", verdict: supported, note: hugePages},
	{path: "spec.resources.requests[*]", note: "the node has no such resource; remove it"},
	{path: "spec.resources.claims", note: "Kubernetes does not support pod-level claims; list them in a container's resources"},
	{path: "spec.hostnameOverride", verdict: supported},
	{path: "spec.schedulingGroup", verdict: controlPlane},
	{path: "spec.evictionResponders", verdict: controlPlane},
}

// podSecurityRules cover the fields of the pod's securityContext.
var podSecurityRules = []rule{
	{path: "seLinuxOptions", verdict: supported, note: "applied if the host has SELinux and its containerd sets `enable_selinux`, which is off by default"},
	{path: "windowsOptions", note: "the node runs Linux; remove it"},
	{path: "runAsUser", verdict: supported},
	{path: "runAsGroup", verdict: supported},
	{path: "runAsNonRoot", verdict: supported, note: "checked against the image's user if `runAsUser` is unset"},
	{path: "supplementalGroups", verdict: supported},
	{path: "supplementalGroupsPolicy", verdict: supported, note: "`Strict` requires support in the host's containerd"},
	{path: "fsGroup", verdict: supported},
	{path: "sysctls", verdict: supported, note: "the kubelet's safe sysctls, plus `--allowed-unsafe-sysctls`"},
	{path: "fsGroupChangePolicy", verdict: supported},
	{path: "seccompProfile", verdict: nested},
	{path: "seccompProfile.type", verdict: limited, values: seccompTypes, note: noOCISeccomp},
	{path: "seccompProfile.oci", note: noOCISeccomp},
	{path: "seccompProfile.localhostProfile", verdict: supported, note: seccompOnHost},
	{path: "appArmorProfile", verdict: supported, note: appArmorOnHost},
	{
		path:    "seLinuxChangePolicy",
		verdict: supported,
		note:    "`MountOption` applies to CSI drivers with `seLinuxMount`; the runtime relabels other volumes recursively",
	},
}

// volumeRules cover the fields of a volume.
var volumeRules = []rule{
	{path: "name", verdict: supported},
	{path: "emptyDir", verdict: nested},
	{path: "emptyDir.medium", verdict: supported, note: "`HugePages` requires huge pages on the host"},
	{path: "emptyDir.sizeLimit", verdict: supported, note: "a pod that exceeds the limit of a disk-backed volume is evicted"},
	{path: "emptyDir.mode", verdict: supported},
	{path: "hostPath", verdict: supported, note: "a path on the host"},
	{path: "configMap", verdict: supported, note: "updates propagate within seconds"},
	{path: "secret", verdict: supported, note: "stored in tmpfs; updates propagate within seconds"},
	{path: "downwardAPI", verdict: supported, note: "stored in tmpfs"},
	{path: "projected", verdict: nested},
	{path: "projected.sources", verdict: nested},
	{path: "projected.sources[].secret", verdict: supported},
	{path: "projected.sources[].downwardAPI", verdict: supported},
	{path: "projected.sources[].configMap", verdict: supported},
	{path: "projected.sources[].serviceAccountToken", verdict: supported, note: "Tombolo renews the token before it expires."},
	{path: "projected.sources[].clusterTrustBundle", verdict: supported, note: "requires ClusterTrustBundles in `certificates.k8s.io/v1`"},
	{path: "projected.sources[].podCertificate", verdict: nested},
	{
		path:    "projected.sources[].podCertificate.signerName",
		verdict: supported,
		note: "The API server must serve PodCertificateRequests in `certificates.k8s.io/v1` (Kubernetes 1.37). Tombolo renews " +
			"the certificate before it expires.",
	},
	{
		path:    "projected.sources[].podCertificate.keyType",
		verdict: limited,
		values:  []string{"RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"},
		note:    "ML-DSA keys are not supported; use an RSA, ECDSA or Ed25519 key",
	},
	{path: "projected.sources[].podCertificate.maxExpirationSeconds", verdict: supported},
	{path: "projected.sources[].podCertificate.credentialBundlePath", verdict: supported},
	{path: "projected.sources[].podCertificate.keyPath", verdict: supported},
	{path: "projected.sources[].podCertificate.certificateChainPath", verdict: supported},
	{path: "projected.sources[].podCertificate.userAnnotations", verdict: supported},
	{path: "projected.sources[].podCertificate.user", verdict: supported},
	{path: "projected.defaultMode", verdict: supported},
	{path: "projected.defaultUser", verdict: supported},
	{path: "persistentVolumeClaim", verdict: supported, note: claimsNote},
	{path: "ephemeral", verdict: supported, note: claimsNote},
	{path: "csi", verdict: needsPlugins, note: "requires a [CSI driver](storage.md) on the node"},
	{path: "image", verdict: supported, note: "requires containerd 2.1 or later, and 2.2 or later for `subPath`"},
	{path: "nfs", verdict: supported, note: "requires [`mount.nfs` on the host](storage.md#nfs)"},
	{path: "iscsi", note: "mount it on the host and use a hostPath"},
	{path: "fc", note: "mount it on the host and use a hostPath"},
	{path: "gitRepo", note: "clone the repository into an emptyDir from an init container"},
	{path: "flexVolume", note: noStorage},
	{path: "awsElasticBlockStore", note: noStorage},
	{path: "azureDisk", note: noStorage},
	{path: "azureFile", note: noStorage},
	{path: "cephfs", note: noStorage},
	{path: "cinder", note: noStorage},
	{path: "flocker", note: noStorage},
	{path: "gcePersistentDisk", note: noStorage},
	{path: "glusterfs", note: noStorage},
	{path: "photonPersistentDisk", note: noStorage},
	{path: "portworxVolume", note: noStorage},
	{path: "quobyte", note: noStorage},
	{path: "rbd", note: noStorage},
	{path: "scaleIO", note: noStorage},
	{path: "storageos", note: noStorage},
	{path: "vsphereVolume", note: noStorage},
}

// containerRules cover the fields of regular, init and ephemeral containers.
var containerRules = []rule{
	{path: "name", verdict: supported},
	{path: "image", verdict: supported, note: "can be updated on a running pod"},
	{path: "command", verdict: supported},
	{path: "args", verdict: supported},
	{path: "workingDir", verdict: supported},
	{path: "ports", verdict: nested},
	{path: "ports[].name", verdict: supported},
	{path: "ports[].containerPort", verdict: supported},
	{path: "ports[].protocol", verdict: supported},
	{
		path:    "ports[].hostPort",
		verdict: supported,
		note:    "with the host's own CNI configuration, requires `portmap` or an equivalent plugin",
	},
	{path: "ports[].hostIP", verdict: supported, note: "an address of the host"},
	{path: "envFrom", verdict: supported},
	{path: "env", verdict: nested},
	{path: "env[].name", verdict: supported},
	{path: "env[].value", verdict: supported, note: "`$(NAME)` references are expanded"},
	{path: "env[].valueFrom", verdict: nested},
	{path: "env[].valueFrom.fieldRef", verdict: supported},
	{path: "env[].valueFrom.resourceFieldRef", verdict: supported},
	{path: "env[].valueFrom.configMapKeyRef", verdict: supported},
	{path: "env[].valueFrom.secretKeyRef", verdict: supported},
	{path: "env[].valueFrom.fileKeyRef", verdict: supported},
	{path: "resources", verdict: nested},
	{path: "resources.limits", verdict: nested},
	{path: "resources.limits[cpu]", verdict: supported},
	{path: "resources.limits[memory]", verdict: supported},
	{path: "resources.limits[ephemeral-storage]", verdict: supported, note: "a pod that exceeds the limit is evicted"},
	{path: "resources.limits[hugepages-*]", verdict: supported, note: hugePages},
	{path: "resources.limits[swap]", note: noSwapLimit},
	{path: "resources.limits[pids]", note: noPIDLimit},
	{path: "resources.limits[*]", verdict: supported, note: extended},
	{path: "resources.requests", verdict: nested},
	{path: "resources.requests[cpu]", verdict: supported},
	{path: "resources.requests[memory]", verdict: supported},
	{path: "resources.requests[ephemeral-storage]", verdict: supported},
	{path: "resources.requests[hugepages-*]", verdict: supported, note: hugePages},
	{path: "resources.requests[*]", verdict: supported, note: extended},
	{path: "resources.claims", verdict: needsPlugins, note: withDRA},
	{path: "resizePolicy", verdict: supported},
	{path: "restartPolicy", verdict: supported, note: "`Always` makes an init container a sidecar"},
	{path: "restartPolicyRules", verdict: supported},
	{path: "volumeMounts", verdict: nested},
	{path: "volumeMounts[].name", verdict: supported},
	{path: "volumeMounts[].mountPath", verdict: supported},
	{path: "volumeMounts[].readOnly", verdict: supported},
	{path: "volumeMounts[].mountPropagation", verdict: supported},
	{path: "volumeMounts[].recursiveReadOnly", verdict: supported, note: "requires support in the host's runtime and kernel"},
	{path: "volumeMounts[].subPath", verdict: supported},
	{path: "volumeMounts[].subPathExpr", verdict: supported},
	{path: "volumeMounts[].bindMountOptions", note: "bind mount options are not supported; remove them"},
	{path: "volumeDevices", verdict: supported, note: "`csi` and `local` PersistentVolumes"},
	{path: "livenessProbe", verdict: supported, note: probedByHost},
	{path: "readinessProbe", verdict: supported, note: probedByHost},
	{path: "startupProbe", verdict: supported, note: probedByHost},
	{path: "lifecycle", verdict: nested},
	{path: "lifecycle.postStart", verdict: nested},
	{path: "lifecycle.postStart.exec", verdict: supported},
	{path: "lifecycle.postStart.httpGet", verdict: supported, note: "the host sends the request"},
	{path: "lifecycle.postStart.tcpSocket", note: "Kubernetes does not support tcpSocket hooks; use exec or httpGet"},
	{path: "lifecycle.postStart.sleep", verdict: supported},
	{path: "lifecycle.preStop", verdict: nested},
	{path: "lifecycle.preStop.exec", verdict: supported},
	{path: "lifecycle.preStop.httpGet", verdict: supported, note: "the host sends the request"},
	{path: "lifecycle.preStop.tcpSocket", note: "Kubernetes does not support tcpSocket hooks; use exec or httpGet"},
	{path: "lifecycle.preStop.sleep", verdict: supported},
	{
		path:    "lifecycle.stopSignal",
		verdict: supported,
		note:    "requires containerd 2.3 or later; older versions use the image's stop signal",
	},
	{path: "terminationMessagePath", verdict: supported},
	{path: "terminationMessagePolicy", verdict: supported},
	{path: "imagePullPolicy", verdict: supported},
	{path: "securityContext", verdict: nested},
	{path: "hostCgroupNamespace", note: "containerd chooses the cgroup namespace; remove it"},
	{path: "stdin", verdict: supported},
	{path: "stdinOnce", verdict: supported},
	{path: "tty", verdict: supported},
}

// containerSecurityRules cover the fields of a container's securityContext.
var containerSecurityRules = []rule{
	{path: "capabilities", verdict: supported},
	{path: "privileged", verdict: supported},
	{path: "seLinuxOptions", verdict: supported, note: "applied if the host has SELinux and its containerd sets `enable_selinux`, which is off by default"},
	{path: "windowsOptions", note: "the node runs Linux; remove it"},
	{path: "runAsUser", verdict: supported},
	{path: "runAsGroup", verdict: supported},
	{path: "runAsNonRoot", verdict: supported, note: "checked against the image's user if `runAsUser` is unset"},
	{path: "readOnlyRootFilesystem", verdict: supported},
	{path: "allowPrivilegeEscalation", verdict: supported},
	{path: "cgroupOptions", verdict: nested},
	{path: "cgroupOptions.mountMode", note: "containerd chooses how the cgroup filesystem is mounted; remove it"},
	{path: "procMount", verdict: supported},
	{path: "seccompProfile", verdict: nested},
	{path: "seccompProfile.type", verdict: limited, values: seccompTypes, note: noOCISeccomp},
	{path: "seccompProfile.oci", note: noOCISeccomp},
	{path: "seccompProfile.localhostProfile", verdict: supported, note: seccompOnHost},
	{path: "appArmorProfile", verdict: supported, note: appArmorOnHost},
}

var seccompTypes = []string{"RuntimeDefault", "Localhost", "Unconfined"}

// extraResourcesRule covers the resources that the scheduler adds to a pod for its devices, which the node's cgroups would lack.
var extraResourcesRule = rule{
	path: "status.extraNodeAllocatableResources",
	note: "devices that add CPU, memory or storage to a pod are not supported; request these resources in the pod's spec",
}

// annotationRules cover the annotations that change how a pod runs; admission ignores all others.
var annotationRules = []rule{
	{
		path:    "tombolo.dev/prestop-on-exit",
		verdict: limited,
		values:  []string{"true", "false"},
		note:    "must be true or false; if true, preStop also runs after a container exits on its own",
	},
	{
		path:    "tombolo.dev/pull-before-stop",
		verdict: supported,
		note:    "if true, [a rollout stops the pod](pull-before-stop.md) only once the new images are on the host",
	},
}

const (
	hugePages = "uses the host's huge pages; limits are enforced if the host has the hugetlb cgroup controller"
	extended  = "`[*]` stands for an extended resource, such as `nvidia.com/gpu`. A [device plugin or DRA driver](gpus.md) " +
		"provides its devices. If you only declare the resource in the Node's capacity, Tombolo checks that the pods' " +
		"requests fit that capacity. If the Node does not have the resource, Tombolo ignores the request and runs the " +
		"pod."
	probedByHost = "Probes run on the machine that runs the pod. While that machine is disconnected from the cluster, they count as " +
		"neither successes nor failures, unless the machine has [offline operation](offline.md) enabled."
	seccompOnHost = "Tombolo first looks for a `Localhost` profile in `--seccomp-profile-dir` of `tombolo node`, and copies it from " +
		"there to the host. Any other profile must be on the host, by default in `/var/lib/tombolo/seccomp`."
	noOCISeccomp   = "OCI profiles are not supported; use a Localhost profile"
	noSwapLimit    = "swap limits are not supported; remove it"
	noPIDLimit     = "set `--pod-max-pids` of `tombolo node` instead"
	appArmorOnHost = "`Localhost` profiles must be loaded on the host; the pod is rejected if the host has no AppArmor"
	noStorage      = "volume type not supported; use a CSI driver, a hostPath volume, or a claim bound to a local or hostPath PersistentVolume"
	claimsNote     = "must be bound to a [`csi`](storage.md), `nfs`, `local` or `hostPath` PersistentVolume; other types produce a `FailedMount` event with the remedy"
	withDRA        = "requires a [DRA driver](gpus.md) on the node"
)
