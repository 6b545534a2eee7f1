// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"strings"
	"sync"
)

// maxOutput is the number of bytes of a remote command's output that are examined.
const maxOutput = 64 << 10

// resultPrefix distinguishes the result lines of a bootstrap script from anything that the login shell prints.
const resultPrefix = "tombolo: "

// scriptResult is one result line of a bootstrap script: a keyword and the rest of the line.
type scriptResult struct{ word, rest string }

// parseResults extracts the result lines from a script's output.
func parseResults(output []byte) []scriptResult {
	var results []scriptResult
	for line := range bytes.Lines(output) {
		if a, ok := parseResult(string(line)); ok {
			results = append(results, a)
		}
	}
	return results
}

func parseResult(line string) (scriptResult, bool) {
	text, ok := strings.CutPrefix(strings.TrimRight(line, "\r\n"), resultPrefix)
	if !ok {
		return scriptResult{}, false
	}
	word, rest, _ := strings.Cut(text, " ")
	return scriptResult{word, rest}, true
}

// platform holds the facts about a host that are needed to install the binary.
type platform struct {
	// arch is a GOARCH value.
	arch string
	// cache is the absolute path of the binary cache directory.
	cache string
	// gzip and zstd report whether the host can decompress an upload in that format.
	gzip, zstd bool
}

// architectures maps the output of uname -m to GOARCH.
var architectures = map[string]string{
	"x86_64": "amd64", "amd64": "amd64", "aarch64": "arm64", "arm64": "arm64", "armv6l": "arm", "armv7l": "arm", "armv8l": "arm",
	"i386": "386", "i486": "386", "i586": "386", "i686": "386", "riscv64": "riscv64", "s390x": "s390x", "ppc64le": "ppc64le",
	"loongarch64": "loong64", "mips64": "mips64", "ppc64": "ppc64",
}

// parsePlatform parses the results of detectScript.
func parsePlatform(results []scriptResult) (platform, error) {
	var p platform
	for _, a := range results {
		switch a.word {
		case "machine":
			system, hardware, _ := strings.Cut(a.rest, " ")
			if system != "Linux" {
				return platform{}, fmt.Errorf("the host runs %q: only Linux hosts are supported", system)
			}
			if p.arch = architectures[hardware]; p.arch == "" {
				return platform{}, fmt.Errorf("unsupported host architecture %q", hardware)
			}
		case "cache":
			if !path.IsAbs(a.rest) || path.Clean(a.rest) == "/" {
				return platform{}, fmt.Errorf("the cache directory on the host resolves to %q: set --host-ssh-cache-dir to an absolute path other than /", a.rest)
			}
			p.cache = path.Clean(a.rest)
		case "gzip":
			p.gzip = true
		case "zstd":
			p.zstd = true
		}
	}
	if p.arch == "" || p.cache == "" {
		return platform{}, errors.New("the host did not report the output of uname -sm: check for a restricted shell, " +
			"or a command that is forced in authorized_keys or sshd_config")
	}
	return p, nil
}

// scriptOutput collects the output of a remote command.
type scriptOutput struct{ stdout, stderr limitedBuffer }

func (o *scriptOutput) results() []scriptResult { return parseResults([]byte(o.stdout.text())) }

// messages returns all output except blank lines and result lines. It includes stdout, where forced commands and nologin explain
// themselves, but after stderr, so that the output of a login script cannot displace an error.
func (o *scriptOutput) messages() string {
	var lines []string
	for line := range strings.Lines(o.stderr.text() + "\n" + o.stdout.text()) {
		if _, isResult := parseResult(line); !isResult && strings.TrimSpace(line) != "" {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return strings.Join(lines, "\n")
}

// annotate appends the messages, if any, to a non-nil error.
func (o *scriptOutput) annotate(err error) error {
	if text := printable(o.messages()); err != nil && text != "" {
		return fmt.Errorf("%w; output of the host: %s", err, text)
	}
	return err
}

// limitedBuffer keeps the first maxOutput bytes written to it and discards the rest.
type limitedBuffer struct {
	mu   sync.Mutex
	data []byte
}

// Write never fails.
func (b *limitedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.data = append(b.data, p[:min(len(p), maxOutput-len(b.data))]...)
	return len(p), nil
}

func (b *limitedBuffer) text() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return string(b.data)
}
