#!/bin/bash
# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0

# Provides the suite's Debian packages without installing any, and prints their directory. It has node.tar, the base of the node image,
# podman, the unpacked packages that this machine lacks to run podman, and docker, the unpacked Docker Engine of Debian 13.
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
apt-get -qq install --reinstall --download-only --no-install-recommends -o Dir::Cache::archives="$work/debs" \
	podman netavark aardvark-dns iptables
for package in "$work"/debs/*.deb; do
	dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$work/podman"
done
rm -r "$work/debs"

# Debian 12 has only Docker 20.10. The binaries of Debian 13 run on both releases.
mkdir -p "$work"/trixie/{lists/partial,sources} "$work/docker"
for source in "${sources[@]}"; do
	sed "s/$suite/trixie/g" "$source" >"$work/trixie/sources/${source##*/}"
done
trixie=(-qq -o Dir::Etc::sourcelist=/dev/null -o Dir::Etc::sourceparts="$work/trixie/sources"
	-o Dir::State::lists="$work/trixie/lists" -o Dir::Cache="$work/trixie" -o APT::Sandbox::User=root)
apt-get "${trixie[@]}" update
(cd "$work/trixie" && apt-get "${trixie[@]}" download docker.io/trixie docker-cli/trixie containerd/trixie)
for package in "$work"/trixie/*.deb; do
	dpkg-deb --extract "$package" "$work/docker"
done
rm -r "$work/trixie"
mv -T "$work" "$out"
