#!/bin/sh
# Makes the disk, the kernel, the initial RAM disk, the apt repository and the container files of the virtual machine in the folder OUT:
#   build.sh OUT SUITE ARCH PACKAGES INIT SOURCES...
# SOURCES are files in the format of apt's sources.list. One line for each step goes to standard output, the rest to standard error.
set -eu
out=$1 suite=$2 arch=$3 packages=$4 init=$5
shift 5
root=$out/root
kernel=linux-image-cloud-$arch

# The packages' scripts need qemu-user-static, which only systemd registers by itself.
if [ "$arch" = arm64 ] && ! arch-test arm64 >&2; then
	mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
	cat /usr/lib/binfmt.d/qemu-aarch64.conf > /proc/sys/fs/binfmt_misc/register
	trap 'echo -1 > /proc/sys/fs/binfmt_misc/qemu-aarch64' EXIT
fi

echo "userland of Debian $suite for $arch"
mkdir -p "$out/apt/partial"
# The other packages are fetched while mmdebstrap has its lists of packages. The package $kernel is empty and depends on the newest one.
mmdebstrap --mode=root --variant=essential --arch="$arch" --include="$packages" \
	--dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt=force-unsafe-io \
	--customize-hook='export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG"; cd "'"$out"'" && apt-get download busybox-static nginx \
		"$(apt-cache depends '"$kernel"' | sed -n "s/^ *Depends: \(linux-image-[0-9].*\)/\1/p" | head -n 1)" >&2' \
	--customize-hook='APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" apt-get install --yes --download-only \
		-o Dir::Cache::archives="'"$out"'/apt" containerd >&2' \
	"$suite" "$root" "$@"
(cd "$out/apt" && rm -rf partial lock && dpkg-scanpackages . > Packages)
# The machine uses neither the package sources nor the resolver of the machine that builds it.
rm -f "$root"/etc/apt/sources.list "$root"/etc/apt/sources.list.d/*
: > "$root/etc/resolv.conf"
# As on any installed system, dpkg syncs the files that it unpacks.
sed -i /force-unsafe-io/d "$root/etc/dpkg/dpkg.cfg.d/99mmdebstrap"
# There is no udev, which a terminal would wait for, and no file system but the root.
for unit in getty@tty1 getty-static serial-getty@ttyS0 serial-getty@ttyAMA0; do
	ln -s /dev/null "$root/etc/systemd/system/$unit.service"
done
ln -s /lib/systemd/system/multi-user.target "$root/etc/systemd/system/default.target"
: > "$root/etc/fstab"

echo "kernel"
dpkg-deb -x "$out"/linux-image-*.deb "$out/kernel"
# Debian 13 has the modules below /usr, and compresses them.
cp -a "$(find "$out/kernel" -path '*/lib/modules')" "$root/usr/lib/"
version=$(ls "$root/usr/lib/modules")
chroot "$root" depmod "$version"
mv "$out/kernel/boot/vmlinuz-$version" "$out/vmlinuz"

echo "busybox and nginx for containers"
for package in busybox-static nginx; do
	dpkg-deb -x "$out/$package"_*.deb "$root/unpacked"
done
install -D "$(find "$root/unpacked" -path '*/bin/busybox')" "$out/container/bin/busybox"
install -D "$root/unpacked/usr/sbin/nginx" "$out/container/usr/sbin/nginx"
for library in $(chroot "$root" ldd /unpacked/usr/sbin/nginx | grep -o '/[^ ]*'); do
	install -D "$root$(chroot "$root" realpath "$library")" "$out/container$library"
done
rm -r "$root/unpacked"

echo "initial RAM disk"
initrd=$out/initrd.d
mkdir -p "$initrd/bin" "$initrd/dev" "$initrd/proc" "$initrd/new" "$initrd/modules"
cp "$out/container/bin/busybox" "$initrd/bin/busybox"
install -m 755 "$init" "$initrd/init"
for module in virtio_pci virtio_blk virtio_net virtio_rng crc32c_generic ext4; do
	chroot "$root" modprobe --set-version "$version" --show-depends "$module"
done | awk '$1 == "insmod" && !seen[$2]++ {print $2}' > "$out/modules"
number=10
while read -r file; do
	xz --decompress --force --stdout "$root/$file" > "$initrd/modules/$number-$(basename "$file" .xz)"
	number=$((number + 1))
done < "$out/modules"
(cd "$initrd" && find . | busybox cpio -o -H newc) | gzip > "$out/initrd"

echo "disk"
truncate -s 8G "$out/disk.ext4"
mkfs.ext4 -q -F -d "$root" "$out/disk.ext4" >&2
rm -rf "$root" "$out/kernel" "$initrd" "$out/modules" "$out"/*.deb
