#!/bin/bash
# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0

# Builds a node image for kind from Debian's packages, the files in kind's module and the parts on the PATH, and imports it into an engine.
# Usage: node-image.sh ENGINE NAME MIRROR PAUSE, where MIRROR is the URL that serves all pulls, and PAUSE is the sandbox image.
set -euo pipefail
engine=$1 name=$2 mirror=$3 pause=$4
here=$(realpath "$(dirname "$0")")
kind=$(go list -C "$here/../../tools/parts/kind" -m -f '{{.Dir}}' sigs.k8s.io/kind)
parts=$(dirname "$(command -v kubeadm)")
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
cd "$root"

tar -xf "$TOMBOLO_KIND_PACKAGES/node.tar" --exclude './dev/*'
cp -r --no-preserve=mode "$kind"/images/base/files/* .
chmod +x usr/local/bin/* kind/bin/*
install -t usr/local/bin "$parts"/{containerd,containerd-shim-runc-v2,crictl,ctr,runc}
install -t usr/bin "$parts"/{kubeadm,kubectl,kubelet}
install -D -t opt/cni/bin "$parts"/{host-local,loopback,portmap,ptp}
mkdir -p etc/kubernetes/manifests etc/containerd/certs.d/_default
kubeadm version --output=short >kind/version

rm -f etc/systemd/system/*.wants/*
chroot . systemctl --quiet enable containerd kubelet undo-mount-hacks
# In a privileged container, these units would change this machine's kernel or use its terminals.
chroot . systemctl --quiet mask systemd-sysctl systemd-binfmt systemd-modules-load systemd-journald-audit.socket getty.target
echo ReadKMsg=no >>etc/systemd/journald.conf

# Lowering an OOM score needs CAP_SYS_RESOURCE. The base spec only adds a hook that fakes the DMI files.
sed -i -e '/restrict_oom_score_adj =/s/false/true/' -e '/base_runtime_spec/d' -e "/sandbox_image/s|\".*\"|\"$pause\"|" etc/containerd/config.toml
printf '[plugins."io.containerd.grpc.v1.cri".registry]\nconfig_path = "/etc/containerd/certs.d"\n' >>etc/containerd/config.toml
printf 'server = "%s"\n[host."%s"]\n' "$mirror" "$mirror" >etc/containerd/certs.d/_default/hosts.toml

# kind's module lacks kindnetd. As with kindnetd, only a node whose kubelet runs gets a CNI configuration.
install -D -m 644 "$here/testdata/dns.yaml" kind/manifests/default-cni.yaml
cp "$here/testdata/pods.conflist" kind/
printf '[Service]\nExecStartPre=install -D -t /etc/cni/net.d /kind/pods.conflist\n' >etc/systemd/system/kubelet.service.d/20-cni.conf

tar -c . | "$engine" import --change 'ENTRYPOINT ["/usr/local/bin/entrypoint", "/sbin/init"]' --change 'STOPSIGNAL 37' \
	--change 'ENV container=docker' --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' - "$name"
