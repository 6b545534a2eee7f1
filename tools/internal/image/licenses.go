// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"fmt"
	"os"
	"path/filepath"
)

const (
	// License is the name of Tombolo's license, in the repository's root and in each artifact.
	License = "LICENSE"
	// ThirdPartyLicenses is the name of the generated file with the licenses of the modules that are linked into the binaries.
	ThirdPartyLicenses = "THIRD_PARTY_LICENSES"
	// licenseDir is the image's directory for both files.
	licenseDir = "/usr/share/doc/tombolo"
)

// Licenses holds the license files that accompany every binary, by file name.
type Licenses map[string][]byte

// ReadLicenses reads the license files of the repository in dir.
func ReadLicenses(dir string) (Licenses, error) {
	licenses := Licenses{}
	for _, name := range []string{License, ThirdPartyLicenses} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, fmt.Errorf("reading the licenses: %w", err)
		}
		licenses[name] = text
	}
	return licenses, nil
}
