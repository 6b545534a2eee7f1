// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	diskSize   = 1 << 30
	fillerName = "filler"

	// ext4Shutdown is EXT4_IOC_SHUTDOWN, and ext4NoLogFlush is its flag that discards everything that was not synced.
	ext4Shutdown   = 0x8004587d
	ext4NoLogFlush = 2
)

// A disk is an ext4 file system on a loop device, which is mounted only on its host. It has Tombolo's binary, root directory and pod logs.
type disk struct{ host *testbed.Host }

func (d disk) image() string { return filepath.Join(d.host.Dir(), "disk.img") }

// path is the path of a file as the host sees it.
func (d disk) path(name ...string) string {
	return filepath.Join(append([]string{d.host.Dir(), "disk"}, name...)...)
}

func (d disk) format(ctx context.Context) error {
	if err := os.Mkdir(d.path(), 0o755); err != nil {
		return err
	}
	_, err := d.host.Exec(ctx, "mkfs.ext4", "-q", "-m", "0", d.image(), fmt.Sprint(diskSize>>10, "k"))
	return err
}

func (d disk) mount(ctx context.Context) error {
	_, err := d.host.Exec(ctx, "mount", "-o", "loop", d.image(), d.path())
	return err
}

// open returns the top directory of the mounted disk. It verifies the device, so that no fault reaches a file system of the machine.
func (d disk) open() (*os.File, error) {
	root, err := d.host.Root()
	if err != nil {
		return nil, err
	}
	dir, err := os.Open(filepath.Join(root, d.path()))
	if err != nil {
		return nil, err
	}
	var stat unix.Stat_t
	if err := unix.Fstat(int(dir.Fd()), &stat); err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	if !d.backs(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(stat.Dev), unix.Minor(stat.Dev))) {
		return nil, errors.Join(fmt.Errorf("%s is not the mount of %s", dir.Name(), d.image()), dir.Close())
	}
	return dir, nil
}

// backs reports whether a block device, given as its directory in /sys, is a loop device of the image.
func (d disk) backs(device string) bool {
	file, err := os.ReadFile(filepath.Join(device, "loop", "backing_file"))
	return err == nil && strings.TrimSpace(string(file)) == d.image()
}

// fill allocates all free blocks.
func (d disk) fill() error {
	dir, err := d.open()
	if err != nil {
		return err
	}
	defer dir.Close()
	fd, err := unix.Openat(int(dir.Fd()), fillerName, unix.O_CREAT|unix.O_WRONLY|unix.O_CLOEXEC, 0o600)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	// A failed allocation keeps the blocks that it got.
	if err := unix.Fallocate(fd, 0, 0, diskSize); !errors.Is(err, unix.ENOSPC) {
		return errors.Join(errors.New("the disk is not full"), err)
	}
	return nil
}

// free undoes fill.
func (d disk) free() error {
	dir, err := d.open()
	if err != nil {
		return err
	}
	defer dir.Close()
	if err := unix.Unlinkat(int(dir.Fd()), fillerName, 0); !errors.Is(err, unix.ENOENT) {
		return err
	}
	return nil
}

// losePower calls powerOff, and then discards the writes that were not synced.
func (d disk) losePower(powerOff func() error) error {
	dir, err := d.open()
	if err != nil {
		return err
	}
	// The open directory keeps the kernel from unmounting the disk, which would sync it.
	defer dir.Close()
	if err := powerOff(); err != nil {
		return err
	}
	return unix.IoctlSetPointerInt(int(dir.Fd()), ext4Shutdown, ext4NoLogFlush)
}

// awaitDetached waits until no loop device uses the image, because a second mount would corrupt it.
func (d disk) awaitDetached(ctx context.Context) error {
	return await(ctx, time.Minute, func() error {
		devices, err := exec.CommandContext(ctx, "losetup", "--associated", d.image()).Output()
		if len(devices) > 0 {
			return fmt.Errorf("the disk is still attached: %s", devices)
		}
		return err
	})
}
