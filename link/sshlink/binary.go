// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshlink

import (
	"cmp"
	"crypto/sha256"
	"debug/elf"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"sync"
)

// ownExecutable refers to the running binary, even after its file has been replaced.
const ownExecutable = "/proc/self/exe"

// Binaries locates the tombolo binaries to upload to hosts.
type Binaries struct {
	// Dir contains one binary per architecture, named tombolo-linux-GOARCH. For this process's own architecture, the running
	// binary is the fallback.
	Dir string

	own   string // overrides ownExecutable in tests
	mu    sync.Mutex
	known map[string]*binary // checksum cache by path, valid until the file changes
}

// binary is a tombolo binary for one architecture.
type binary struct {
	path string
	size int64
	sum  string // hex-encoded SHA-256
	info os.FileInfo
}

// file returns the binary's path on the host.
func (b *binary) file(plat platform) string { return path.Join(plat.cache, b.sum, "tombolo") }

// find returns the binary for a host's platform.
func (b *Binaries) find(plat platform) (*binary, error) {
	own := plat.arch == runtime.GOARCH
	if b.Dir != "" {
		name := filepath.Join(b.Dir, "tombolo-linux-"+plat.arch)
		found, err := b.read(name, plat.arch)
		if err == nil || !errors.Is(err, fs.ErrNotExist) {
			return found, err
		}
		if !own {
			return nil, fmt.Errorf("the host is linux/%s but this binary is linux/%s: install tombolo for linux/%s as %s (GOOS=linux GOARCH=%s make build)",
				plat.arch, runtime.GOARCH, plat.arch, name, plat.arch)
		}
	}
	if !own {
		return nil, fmt.Errorf("the host is linux/%s but this binary is linux/%s: set --host-ssh-binary-dir to a directory that contains tombolo for linux/%s as tombolo-linux-%s "+
			"(GOOS=linux GOARCH=%s make build)", plat.arch, runtime.GOARCH, plat.arch, plat.arch, plat.arch)
	}
	return b.read(cmp.Or(b.own, ownExecutable), "")
}

// read computes a file's checksum. Unless arch is empty, the file must be an ELF binary for arch.
func (b *Binaries) read(name, arch string) (*binary, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	file, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("opening the binary for the host: %w", err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, fmt.Errorf("opening the binary for the host: %w", err)
	}
	if known := b.known[name]; known != nil && os.SameFile(known.info, info) && known.info.ModTime().Equal(info.ModTime()) && known.size == info.Size() {
		return known, nil
	}
	if arch != "" {
		if err := checkMachine(file, arch); err != nil {
			return nil, fmt.Errorf("%s is not a binary for linux/%s: %w", name, arch, err)
		}
	}
	digest := sha256.New()
	size, err := io.Copy(digest, file)
	if err != nil {
		return nil, fmt.Errorf("reading the binary for the host: %w", err)
	}
	read := &binary{path: name, size: size, sum: hex.EncodeToString(digest.Sum(nil)), info: info}
	if b.known == nil {
		b.known = map[string]*binary{}
	}
	b.known[name] = read
	return read, nil
}

// machines maps GOARCH to the ELF machine type.
var machines = map[string]elf.Machine{
	"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64, "arm": elf.EM_ARM, "386": elf.EM_386, "riscv64": elf.EM_RISCV,
	"s390x": elf.EM_S390, "ppc64le": elf.EM_PPC64, "ppc64": elf.EM_PPC64, "loong64": elf.EM_LOONGARCH, "mips64": elf.EM_MIPS,
}

func checkMachine(file *os.File, arch string) error {
	bin, err := elf.NewFile(file)
	if err != nil {
		return err
	}
	if bin.Machine != machines[arch] {
		return fmt.Errorf("its ELF machine type is %s", bin.Machine)
	}
	_, err = file.Seek(0, io.SeekStart)
	return err
}
