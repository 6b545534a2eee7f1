#!/bin/bash
# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0

# Provides the suite's Debian packages without installing any, and prints their directory. It has node.tar, the base of the node image,
# and podman, the unpacked packages that this machine lacks to run podman.
set -euo pipefail
suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
out=$TOMBOLO_KIND_CACHE/$suite-$(sha256sum <"$0" | cut -c -12)
echo "$out"
[[ ! -d $out ]] || exit 0

exec >&2
work=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$work"' EXIT
mapfile -t sources < <(grep -lsw "$suite" /etc/apt/sources.list /etc/apt/sources.list.d/*)
unshare --mount --pid --fork --kill-child --mount-proc mmdebstrap --quiet --mode=root --variant=essential \
	--include=systemd-sysv,ca-certificates,curl,iproute2,iptables,kmod,mount,nftables,procps \
	--dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt=force-unsafe-io \
	"$suite" "$work/node.tar" "${sources[@]}"

# kind mounts /lib/modules, which a kernel without modules lacks.
mkdir -p "$work"/debs/partial "$work"/podman/{etc,usr/lib/modules}
ln -s usr/lib "$work/podman/lib"
apt-get -qq update
apt-get -qq install --reinstall --download-only --no-install-recommends -o Dir::Cache::archives="$work/debs" podman netavark aardvark-dns
for package in "$work"/debs/*.deb; do
	dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$work/podman"
done
rm -r "$work/debs"
mv -T "$work" "$out"
