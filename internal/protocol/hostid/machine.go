// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostid

import "strings"

// The ALPN entry is one of these prefixes, followed by the ID.
const (
	joinedPrefix = "tombolo-machine/1/joined/"
	copiedPrefix = "tombolo-machine/1/copied/"
)

// Machine is a host's description of its machine. The zero value is an unknown machine, such as that of a host that has not joined.
type Machine struct {
	// ID is opaque, and is sent unencrypted.
	ID string
	// Copied is set if another machine joined: this one is a clone, or the original with new hardware or a new machine ID.
	Copied bool
}

// Protocols returns the ALPN entries that describe m.
func (m Machine) Protocols() []string {
	switch {
	case m.ID == "":
		return nil
	case m.Copied:
		return []string{copiedPrefix + m.ID}
	}
	return []string{joinedPrefix + m.ID}
}

// Parse returns the machine that the ALPN entries of a ClientHello describe.
func Parse(protocols []string) Machine {
	for _, protocol := range protocols {
		if id, ok := strings.CutPrefix(protocol, joinedPrefix); ok {
			return Machine{ID: id}
		}
		if id, ok := strings.CutPrefix(protocol, copiedPrefix); ok && id != "" {
			return Machine{ID: id, Copied: true}
		}
	}
	return Machine{}
}

// Differs reports whether m and other are known to be two machines.
func (m Machine) Differs(other Machine) bool {
	bothKnown := m.ID != "" && other.ID != ""
	return m.ID != other.ID && (bothKnown || m.Copied || other.Copied)
}

// ReasonCloned is the reason of the Node's event for two machines that share its host's certificate.
const ReasonCloned = "HostCloned"
