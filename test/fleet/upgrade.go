// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

// SetBinary selects the binary for later commands, and for the pods and hosts that start later. Running processes keep theirs.
// It must not be called concurrently with another method of the pool or its hosts.
func (p *Pool) SetBinary(binary string) { p.options.Binary = binary }
