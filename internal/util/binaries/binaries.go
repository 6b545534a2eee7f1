// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package binaries

import (
	"crypto/sha256"
	"debug/elf"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"
)

const (
	// Own refers to the running binary, even after its file has been replaced.
	Own = "/proc/self/exe"
	// ImageDir is where the image holds the binaries for the other architectures.
	ImageDir = "/usr/local/lib/tombolo"
)

// ErrMissing means that no binary exists for an architecture.
var ErrMissing = errors.New("no binary for this architecture")

// Name returns the file name of the binary for a GOARCH.
func Name(arch string) string { return "tombolo-linux-" + arch }

// Binary is the binary for one architecture.
type Binary struct {
	Path string
	Size int64
	// Sum is the hex-encoded SHA-256 hash.
	Sum string

	info os.FileInfo
}

// Finder caches each file's checksum until the file changes. The zero value is ready to use.
type Finder struct {
	mu    sync.Mutex
	known map[string]*Binary // by path
}

// Find returns the binary for arch in dir, which may be empty. For this process's architecture, the file own is the fallback.
func (f *Finder) Find(dir, own, arch string) (*Binary, error) {
	if dir != "" {
		if found, err := f.read(filepath.Join(dir, Name(arch)), arch); !errors.Is(err, fs.ErrNotExist) {
			return found, err
		}
	}
	if arch != runtime.GOARCH {
		return nil, ErrMissing
	}
	return f.read(own, "")
}

// read computes a file's checksum. Unless arch is empty, the file must be an ELF binary for arch.
func (f *Finder) read(name, arch string) (*Binary, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	file, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("opening the binary for the host: %w", err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, fmt.Errorf("opening the binary for the host: %w", err)
	}
	if known := f.known[name]; known != nil && os.SameFile(known.info, info) && known.info.ModTime().Equal(info.ModTime()) && known.Size == info.Size() {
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
	read := &Binary{Path: name, Size: size, Sum: hex.EncodeToString(digest.Sum(nil)), info: info}
	if f.known == nil {
		f.known = map[string]*Binary{}
	}
	f.known[name] = read
	return read, nil
}

// Machines maps GOARCH to the ELF machine type.
var Machines = map[string]elf.Machine{
	"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64, "arm": elf.EM_ARM, "386": elf.EM_386, "riscv64": elf.EM_RISCV,
	"s390x": elf.EM_S390, "ppc64le": elf.EM_PPC64, "ppc64": elf.EM_PPC64, "loong64": elf.EM_LOONGARCH, "mips64": elf.EM_MIPS,
}

func checkMachine(file *os.File, arch string) error {
	bin, err := elf.NewFile(file)
	if err != nil {
		return err
	}
	if bin.Machine != Machines[arch] {
		return fmt.Errorf("its ELF machine type is %s", bin.Machine)
	}
	_, err = file.Seek(0, io.SeekStart)
	return err
}
