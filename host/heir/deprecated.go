// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package heir keeps in-flight CRI calls alive when the calling process exits.
//
// Deprecated: Tombolo no longer uses this package, which remains for existing importers. Package provider/hostconn starts the
// connection holder itself.
package heir

import (
	"io"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/hostd/connholder"
)

const (
	// Name is os.Args[0] of the connection holder process.
	Name = connholder.Name
	// Self is the path of the running binary.
	Self = connholder.Self
)

// Options configures a Heir.
type Options connholder.Options

type holder = connholder.Holder

// Heir manages the connection holder process.
type Heir struct{ *holder }

// New returns a Heir.
func New(o Options) *Heir { return &Heir{connholder.New(connholder.Options(o))} }

// Main runs the connection holder process. A binary calls it when os.Args[0] is Name.
func Main() { connholder.Main() }

// ReadAnswer reads the ExecSync response that the connection holder saved in file.
func ReadAnswer(file io.Reader) (answer *runtimeapi.ExecSyncResponse, isLost bool, err error) {
	return connholder.ReadResponse(file)
}
