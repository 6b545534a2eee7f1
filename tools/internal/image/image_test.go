// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var programs = map[string][]byte{"amd64": []byte("program"), "arm64": []byte("other program")}

var licenses = Licenses{License: []byte("ours"), ThirdPartyLicenses: []byte("theirs")}

func TestImageIsReproducible(t *testing.T) {
	created := time.Unix(1700000000, 0)
	var archives [2][]byte
	for i := range archives {
		index, err := Assemble(programs, licenses, "v1.2.3", created)
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(t.TempDir(), "image.tar")
		if err := Write(index, "ghcr.io/tombolo-dev/tombolo:v1.2.3", file); err != nil {
			t.Fatal(err)
		}
		if archives[i], err = os.ReadFile(file); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(archives[0], archives[1]) {
		t.Error("two archives of the same programs differ")
	}
}

func TestImageConfigAndContents(t *testing.T) {
	index, err := Assemble(programs, licenses, "v1.2.3", time.Unix(1700000000, 0))
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	var platforms []string
	for _, m := range manifest.Manifests {
		platforms = append(platforms, m.Platform.String())
		img, err := index.Image(m.Digest)
		if err != nil {
			t.Fatal(err)
		}
		config, err := img.ConfigFile()
		if err != nil {
			t.Fatal(err)
		}
		if config.Config.User != User || config.Config.Labels["org.opencontainers.image.version"] != "v1.2.3" || len(config.RootFS.DiffIDs) != 1 ||
			config.Architecture != m.Platform.Architecture || config.Created.Unix() != 1700000000 {
			t.Errorf("%s: %+v", m.Platform, config)
		}
		files, err := listing(img)
		if err != nil {
			t.Fatal(err)
		}
		other := map[string]string{"amd64": "arm64", "arm64": "amd64"}[config.Architecture]
		for name, program := range map[string][]byte{Program: programs[config.Architecture], Others + "/tombolo-linux-" + other: programs[other]} {
			if want := fmt.Sprintf("0 755 0:0  %x", sha256.Sum256(program)); files[name] != want {
				t.Errorf("%s: %s is %q, want %q", m.Platform, name, files[name], want)
			}
		}
		for name, text := range licenses {
			if got, want := files[licenseDir+"/"+name], fmt.Sprintf("0 644 0:0  %x", sha256.Sum256(text)); got != want {
				t.Errorf("%s: %s is %q, want %q", m.Platform, name, got, want)
			}
		}
		if len(files) != 12 { // four files and eight directories
			t.Errorf("%s: there are %v", m.Platform, files)
		}
	}
	if got := strings.Join(platforms, " "); got != "linux/amd64 linux/arm64" {
		t.Errorf("platforms %s", got)
	}
}

// TestDockerfileMatchesAssembledImage: two descriptions of one image must not drift apart.
func TestDockerfileMatchesAssembledImage(t *testing.T) {
	data, err := os.ReadFile("../../../Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"USER " + User + "\n", fmt.Sprintf("ENTRYPOINT [%q]", Program), " " + Program + "\n", " " + Others + "/\n"}
	want = append(want, fmt.Sprintf("--chmod=644 %s %s /out/\n", License, ThirdPartyLicenses),
		fmt.Sprintf(" /out/%s /out/%s %s/\n", License, ThirdPartyLicenses, licenseDir))
	for key, value := range Labels("${VERSION}") {
		want = append(want, fmt.Sprintf("%s=%q", key, value))
	}
	for _, text := range want {
		if !strings.Contains(string(data), text) {
			t.Errorf("Dockerfile has no %q", text)
		}
	}
}
