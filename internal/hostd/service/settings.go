// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package service

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Environment returns the Service.Environment that Install wrote last. It is empty if there is none, or if only root may read it.
func (m System) Environment() (map[string]string, error) { return m.readEnvironment(environmentPath) }

// OwnerEnvironment returns the settings that the machine's owner has added for the units. It is empty if there are none.
func (m System) OwnerEnvironment() (map[string]string, error) {
	return m.readEnvironment("etc/tombolo/environment")
}

func (m System) readEnvironment(path string) (map[string]string, error) {
	text, err := m.readSetting(path)
	environment := map[string]string{}
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && !strings.HasPrefix(name, "#") {
			environment[name] = unquote(value)
		}
	}
	return environment, err
}

// LeavesOnShutdown reports whether Install has installed PoolUnit.
func (m System) LeavesOnShutdown() bool { return m.Installed() && m.HasUnit(PoolUnit) }

// Invitation returns the Service.Invitation that Install wrote last, or "".
func (m System) Invitation() (string, error) {
	if !m.LeavesOnShutdown() {
		return "", nil
	}
	return m.readSetting(tokenPath)
}

func (m System) readSetting(path string) (string, error) {
	data, err := os.ReadFile(filepath.Join(m.Root, path))
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
		return "", fmt.Errorf("reading the settings of the installed service: %w", err)
	}
	return strings.TrimSpace(string(data)), nil
}

// unquote reverses quote.
func unquote(word string) string {
	return strings.NewReplacer(`\\`, `\`, `\"`, `"`, `"`, "").Replace(word)
}
