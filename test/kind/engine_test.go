// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kind

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// engineDisk is where isolate.sh mounts the disk of both engines.
const engineDisk = "/var/lib/containers"

// A privateEngine runs in the namespaces of isolate.sh.
type privateEngine struct {
	// dockerd is nil for podman, which has no daemon.
	dockerd *exec.Cmd
	// log may be read only while dockerd is stopped.
	log strings.Builder
}

func startEngine(t *testing.T, name string) *privateEngine {
	t.Helper()
	if os.Getenv("TOMBOLO_KIND_PACKAGES") == "" {
		t.Fatal("the test must run under isolate.sh: run make e2e-kind")
	}
	e := &privateEngine{}
	if name == "docker" {
		t.Cleanup(func() {
			if t.Failed() {
				t.Log("The log of dockerd:\n" + e.log.String())
			}
		})
		t.Cleanup(func() { e.stopDocker(t) })
		e.startDocker(t)
	}
	return e
}

func (e *privateEngine) startDocker(t *testing.T) {
	t.Helper()
	usr := filepath.Join(os.Getenv("TOMBOLO_KIND_PACKAGES"), "docker", "usr")
	dockerd := exec.Command(filepath.Join(usr, "sbin", "dockerd")) // no context: stopDocker stops it gracefully
	dockerd.Env = append(os.Environ(), "PATH="+usr+"/sbin:"+usr+"/bin:"+os.Getenv("PATH"))
	dockerd.Stderr = &e.log
	dockerd.WaitDelay = 10 * time.Second // the children of a crashed daemon keep its log open
	must(t, dockerd.Start())
	e.dockerd = dockerd
	poll.Eventually(t, 2*time.Minute, "the start of dockerd", func() error { return exec.CommandContext(t.Context(), "docker", "info").Run() })
}

func (e *privateEngine) stopDocker(t *testing.T) {
	t.Helper()
	if e.dockerd == nil {
		return
	}
	must(t, e.dockerd.Process.Signal(syscall.SIGTERM))
	must(t, e.dockerd.Wait())
	e.dockerd = nil
}

// fillDisk leaves 4% of the engine's disk free, which is below every default threshold of a node.
func (e *privateEngine) fillDisk(t *testing.T) {
	t.Helper()
	var disk syscall.Statfs_t
	must(t, syscall.Statfs(engineDisk, &disk))
	blocks := disk.Bavail - disk.Blocks*4/100
	output(t, "fallocate", "--length", strconv.FormatUint(blocks*uint64(disk.Bsize), 10), filepath.Join(engineDisk, "ballast"))
}
