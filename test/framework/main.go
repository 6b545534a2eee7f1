// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// PreparedVariable tells a suite that make e2e has prepared the machine and built the artifacts.
const PreparedVariable = "TOMBOLO_E2E_PREPARED"

// RequiredVariable is set while only the required tests run. The optional artifacts are then not built.
const RequiredVariable = "TOMBOLO_E2E_REQUIRED"

// current is the suite of this process.
var current Suite

// Main is the TestMain of a suite, which has the name of its directory.
func Main(m *testing.M) {
	flag.Parse()
	if !testbed.Enabled() {
		os.Exit(m.Run()) // each test skips with a hint on how to run it
	}
	code, err := runSuite(m)
	if err != nil {
		fmt.Println("the suite has failed outside its tests:", err)
		code = 1
	}
	os.Exit(code)
}

func runSuite(m *testing.M) (code int, err error) {
	dir, err := os.Getwd()
	if err != nil {
		return 0, err
	}
	if current, err = SuiteNamed(filepath.Base(dir)); err != nil {
		return 0, err
	}
	if os.Getenv(PreparedVariable) == "" {
		var restore func() error
		if restore, err = PrepareMachine(context.Background()); err != nil {
			return 0, err
		}
		defer func() { err = errors.Join(err, restore()) }()
		if err := BuildArtifacts(context.Background(), []Suite{current}, false); err != nil {
			return 0, err
		}
	}
	if err := errors.Join(applyParallel(), resetDiagnostics()); err != nil {
		return 0, err
	}
	code = m.Run()
	return code, errors.Join(printDiagnostics(), stopShared(code != 0))
}

// applyParallel makes the suite's limit the default of -parallel.
func applyParallel() error {
	const name = "test.parallel"
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	if given {
		return nil
	}
	return flag.Set(name, strconv.Itoa(current.Parallel))
}
