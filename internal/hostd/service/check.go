// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package service

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Check returns the reason why Install would fail, if it is known in advance. It changes nothing.
func (m System) Check() error {
	systemctl, err := exec.LookPath(m.Systemctl)
	if err != nil {
		return fmt.Errorf("this machine has no systemd (%w): run tombolo host join without --install-service, and start tombolo host with its init system", err)
	}
	// A 64-bit kernel runs this binary, but a 32-bit systemd would kill the service because of SystemCallArchitectures=native.
	if is32Bit(systemctl) {
		return errors.New("this machine runs a 32-bit OS on a 64-bit kernel: install a 64-bit OS, such as Raspberry Pi OS (64-bit)")
	}
	dir := filepath.Join(m.Root, unitDir)
	if err := unix.Access(dir, unix.W_OK); errors.Is(err, unix.EROFS) {
		return fmt.Errorf("cannot write to %s (%w): run tombolo host join without --install-service, and add the unit to the machine's image", dir, err)
	} else if err != nil {
		return fmt.Errorf("cannot write to %s (%w): run the command as root", dir, err)
	}
	for _, path := range []string{environmentPath, dropInPath} {
		if _, err := m.writableDir(path); err != nil {
			return fmt.Errorf("%w: make it a writable directory, or run tombolo host join without --install-service", err)
		}
	}
	_, err = m.chooseBinaryPath()
	return err
}

// is32Bit reports whether a file starts with the ELF magic number and ELFCLASS32.
func is32Bit(path string) bool {
	content, err := os.ReadFile(path)
	return err == nil && bytes.HasPrefix(content, []byte("\x7fELF\x01"))
}

// chooseBinaryPath returns the first location at which the binary can be written and executed.
func (m System) chooseBinaryPath() (string, error) {
	var problems []error
	for _, path := range []string{binaryPath, fallbackBinaryPath} {
		err := m.CheckExecutable(path)
		if err == nil {
			return path, nil
		}
		problems = append(problems, err)
	}
	return "", fmt.Errorf("the binary cannot be installed: %w; %w: make one of them a writable directory, or run tombolo host join without --install-service", problems[0], problems[1])
}

// CheckWritable returns the reason why a file cannot be created at path, which is relative to Root.
func (m System) CheckWritable(path string) error {
	_, err := m.writableDir(path)
	return err
}

// CheckExecutable returns the reason why a binary cannot be created and executed at path, which is relative to Root.
func (m System) CheckExecutable(path string) error {
	dir, err := m.writableDir(path)
	if err == nil && isNoExec(dir) {
		return fmt.Errorf("%s is on a noexec mount", dir)
	}
	return err
}

// writableDir returns the nearest existing directory above a file, or the reason why the file cannot be created.
func (m System) writableDir(file string) (string, error) {
	parent := filepath.Dir(filepath.Join(m.Root, file))
	dir := parent
	for {
		if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir)
	}
	if err := unix.Access(dir+"/.", unix.W_OK); err != nil { // the suffix rejects a regular file
		return "", fmt.Errorf("cannot write to %s (%w)", parent, err)
	}
	return dir, nil
}

func isNoExec(dir string) bool {
	var stat unix.Statfs_t
	return unix.Statfs(dir, &stat) == nil && stat.Flags&unix.ST_NOEXEC != 0
}
