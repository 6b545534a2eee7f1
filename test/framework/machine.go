// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	hugePagesDir = "/sys/kernel/mm/hugepages/hugepages-2048kB"
	// hugePages is how many huge pages the tests use.
	hugePages = 2
)

// PrepareMachine removes the testbeds of interrupted runs, and changes the kernel settings that all hosts share until restore is called.
// It must precede all suites that run together, because huge pages change the allocatable memory of every node.
func PrepareMachine(ctx context.Context) (restore func() error, err error) {
	if os.Geteuid() != 0 {
		return nil, errors.New("the end-to-end tests create network namespaces and run containerd: run them as root")
	}
	if err := testbed.CleanAbandoned(ctx, os.Stdout); err != nil {
		fmt.Println(err)
	}
	restoreInotify, err := testbed.AllowManyContainers()
	if err != nil {
		return nil, err
	}
	before, err := readHugePages("nr_hugepages")
	if err == nil {
		err = reserveHugePages(before + hugePages)
	}
	if err != nil {
		fmt.Printf("reserving huge pages: %v\n", err) // RequireHugePages skips the test that needs them
		return restoreInotify, nil
	}
	return func() error { return errors.Join(reserveHugePages(before), restoreInotify()) }, nil
}

// RequireHugePages skips the test if the kernel had no huge pages to spare.
func RequireHugePages(t *testing.T) {
	t.Helper()
	if free, err := readHugePages("free_hugepages"); free < hugePages {
		t.Skipf("the kernel has %d free huge pages, want %d: %v", free, hugePages, err)
	}
}

func readHugePages(counter string) (int, error) {
	text, err := os.ReadFile(filepath.Join(hugePagesDir, counter))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(string(text)))
}

func reserveHugePages(count int) error {
	return os.WriteFile(filepath.Join(hugePagesDir, "nr_hugepages"), []byte(strconv.Itoa(count)), 0)
}
