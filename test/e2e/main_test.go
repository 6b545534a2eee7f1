// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	setUpTimeout    = 15 * time.Minute // building tombolo without a cache takes most of it
	tearDownTimeout = time.Minute
	// parallelTests is how many tests run at the same time. Most of the time they wait, but more tests would compete for CPU.
	parallelTests = 5
)

// suite is the environment that all tests share, or nil if end-to-end tests are disabled.
var suite *environment

// environment is the cluster with its sites.
type environment struct {
	cluster *testbed.Cluster
	binary  string
	pki     string // directory of the link's CA and certificates

	calm, storm, squall, shore *site

	// releaseHugePages releases the reserved huge pages, and noHugePages is the reason if none could be reserved.
	releaseHugePages func() error
	noHugePages      error
	// restoreInotify restores the inotify limit.
	restoreInotify func() error
}

func TestMain(m *testing.M) {
	if port := os.Getenv(hangingRegistryVariable); port != "" {
		serveHangingRegistry(port)
	}
	if archive := os.Getenv(privateVariable); archive != "" {
		servePrivateRegistry(archive)
	}
	flag.Parse()
	os.Exit(run(m))
}

func run(m *testing.M) int {
	if os.Getenv("TOMBOLO_E2E") == "" {
		return m.Run() // each test skips with a hint on how to run it
	}
	if os.Geteuid() != 0 {
		fmt.Println("TOMBOLO_E2E is set, but the end-to-end tests make network namespaces and run containerd: run them as root")
		return 1
	}
	if n := flag.Lookup("test.parallel"); n.Value.String() == fmt.Sprint(runtime.GOMAXPROCS(0)) {
		_ = n.Value.Set(fmt.Sprint(parallelTests))
	}
	if err := testbed.CleanAbandoned(context.Background(), os.Stdout); err != nil { // of a run that was interrupted
		fmt.Println(err)
	}
	e, err := setUp()
	if err != nil {
		fmt.Printf("setting up the end-to-end tests: %v\n", err)
		if e != nil && e.cluster != nil {
			fmt.Printf("logs: %s\n", e.cluster.LogDir())
			_ = e.tearDown()
		}
		return 1
	}
	suite = e
	code := m.Run()
	e.printDiagnostics()
	if err := e.tearDown(); err != nil {
		fmt.Printf("tearing down the end-to-end tests: %v\n", err)
		code = 1
	}
	if code != 0 {
		fmt.Printf("logs of every part: %s\n", e.cluster.LogDir())
		return code
	}
	if err := os.RemoveAll(e.cluster.StateDir()); err != nil {
		fmt.Println(err)
		return 1
	}
	return 0
}

// setUp starts the cluster and the sites. After an error it also returns what it has started.
func setUp() (*environment, error) {
	ctx, cancel := context.WithTimeout(context.Background(), setUpTimeout)
	defer cancel()
	begin := time.Now()
	e := &environment{}
	options := testbed.Options{
		Log:                    os.Stdout,
		ControllerManagerFlags: []string{"--cluster-signing-duration=" + certificateLife.String()},
		Images:                 images.Set(os.Getenv(imagesVariable)),
		SaveCPU:                true,
	}
	if os.Getenv(updatesVariable) != "" { // that many 1 MiB revisions exceed etcd's quota
		options.APIServerFlags = []string{"--etcd-compaction-interval=1m"}
	}
	cluster, err := testbed.Start(ctx, options)
	if err != nil {
		return e, err
	}
	e.cluster = cluster
	if e.binary, err = buildTombolo(ctx, cluster); err != nil {
		return e, err
	}
	e.pki = filepath.Join(cluster.StateDir(), "link")
	if err := e.tombolo(ctx, "pki", "init", "--dir", e.pki); err != nil {
		return e, err
	}
	if e.restoreInotify, err = testbed.AllowManyContainers(); err != nil {
		return e, err
	}
	e.releaseHugePages, e.noHugePages = reserveHugePages()
	e.calm, e.storm, e.squall, e.shore = e.newSite("calm"), e.newSite("storm"), e.newSite("squall"), e.newSite("shore")
	e.calm.hostArgs = []string{"--node-name", e.calm.name}
	e.shore.inProcess = true
	for _, s := range []*site{e.calm, e.storm, e.squall} {
		if err := s.reachBy(os.Getenv(linkVariable)); err != nil {
			return e, err
		}
	}
	var group errgroup.Group
	for _, s := range []*site{e.calm, e.storm, e.squall, e.shore} {
		group.Go(func() error {
			if err := s.start(ctx); err != nil {
				return fmt.Errorf("starting site %s: %w", s.name, err)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return e, err
	}
	fmt.Printf("four nodes are Ready (%.1f s)\n", time.Since(begin).Seconds())
	return e, nil
}

// imagesVariable names the image set of the shared cluster. make test selects the minimal one, which needs only the demo's parts.
const imagesVariable = "TOMBOLO_E2E_IMAGES"

// binaryVariable names a binary to test instead of one built for the occasion.
const binaryVariable = "TOMBOLO_E2E_BINARY"

// buildTombolo builds the binary under test like a release.
func buildTombolo(ctx context.Context, cluster *testbed.Cluster) (string, error) {
	if binary := os.Getenv(binaryVariable); binary != "" {
		return filepath.Abs(binary)
	}
	begin := time.Now()
	binary := filepath.Join(cluster.StateDir(), "tombolo")
	cmd := cluster.Command(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", binary, "../../cmd/tombolo")
	cmd.Env = append(cmd.Env, "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building tombolo: %w\n%s", err, out)
	}
	fmt.Printf("built tombolo (%.1f s)\n", time.Since(begin).Seconds())
	return binary, nil
}

// tombolo runs a subcommand that exits by itself.
func (e *environment) tombolo(ctx context.Context, args ...string) error {
	return e.runBinary(ctx, e.binary, args...)
}

// runBinary is like tombolo, for a binary of another version.
func (e *environment) runBinary(ctx context.Context, binary string, args ...string) error {
	if out, err := e.cluster.Command(ctx, binary, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("tombolo %v: %w\n%s", args, err, out)
	}
	return nil
}

func (e *environment) tearDown() error {
	ctx, cancel := context.WithTimeout(context.Background(), tearDownTimeout)
	defer cancel()
	var errs []error
	for _, s := range []*site{e.calm, e.storm, e.squall, e.shore} {
		if s != nil {
			errs = append(errs, s.close())
		}
	}
	if e.releaseHugePages != nil {
		errs = append(errs, e.releaseHugePages())
	}
	if e.restoreInotify != nil {
		errs = append(errs, e.restoreInotify())
	}
	return errors.Join(append(errs, e.cluster.Stop(ctx))...)
}

// require skips the test if there is no cluster to run it on.
func require(t *testing.T) *environment {
	t.Helper()
	testbed.RequireE2E(t)
	if suite == nil {
		t.Fatal("the environment was not set up")
	}
	return suite
}
