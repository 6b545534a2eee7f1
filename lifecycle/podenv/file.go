// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// Files reads env files from a pod's volumes for fileKeyRef.
type Files interface {
	// ReadFile reads a file from one of the pod's volumes. Unavailable means that the host was unreachable. Any other error
	// concerns the file: it is missing, too large, not a regular file, or outside the volume.
	ReadFile(ctx context.Context, pod *v1.Pod, volume, path string) ([]byte, error)
}

// HostError means that an env file could not be read because the host was unreachable, which is not the pod's fault. Its
// class is Unavailable.
type HostError struct{ cause error }

// Error returns the text of the cause.
func (e *HostError) Error() string { return e.cause.Error() }

// Unwrap returns errdefs.ErrUnavailable and the cause.
func (e *HostError) Unwrap() []error { return []error{errdefs.ErrUnavailable, e.cause} }

// fileKey resolves a fileKeyRef. found is false if an optional file or key is missing. Error messages match the kubelet's.
func (r *resolver) fileKey(ctx context.Context, ref *v1.FileKeySelector) (value string, found bool, err error) {
	text, read := r.files[[2]string{ref.VolumeName, ref.Path}]
	if !read {
		data, err := r.Files.ReadFile(ctx, r.Pod, ref.VolumeName, ref.Path)
		if errdefs.IsUnavailable(err) || errdefs.IsDeadlineExceeded(err) || ctx.Err() != nil {
			return "", false, &HostError{err}
		}
		if errdefs.IsInvalidArgument(err) {
			return "", false, fmt.Errorf("cannot find the volume %q referenced by FileKeyRef", ref.VolumeName)
		}
		if errdefs.IsNotFound(err) && ptr.Deref(ref.Optional, false) {
			return "", false, nil
		}
		if err != nil {
			return "", false, errUnreadable
		}
		if err := r.Meter.Add(len(data)); err != nil {
			return "", false, err
		}
		text = string(data)
		r.files[[2]string{ref.VolumeName, ref.Path}] = text
	}
	value, err = parseFile(text, ref.Key)
	switch {
	case err != nil:
		return "", false, errUnreadable
	case value == "" && !ptr.Deref(ref.Optional, false):
		return "", false, fmt.Errorf("environment variable key %q not found in file %q", ref.Key, ref.Path)
	default:
		return value, value != "", nil
	}
}

// errUnreadable is the kubelet's error for a missing or malformed env file. It has no details, because the file may be secret.
var errUnreadable = errors.New("couldn't parse env file")

// parseFile returns the first value of key in an env file, or "" if there is none, and does not parse beyond it. Each entry is
// NAME='value', with optional leading whitespace and a trailing comment; a value may span lines. Whitespace after "NAME=" means
// an empty value. Blank lines and lines that start with "#" are ignored.
func parseFile(text, key string) (string, error) {
	for number := 1; text != ""; number++ {
		var line string
		line, text, _ = strings.Cut(text, "\n")
		line = strings.TrimLeft(strings.TrimSuffix(line, "\r"), blanks)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		name, rest, ok := strings.Cut(line, "=")
		if !ok || name == "" || strings.TrimRight(name, blanks) != name {
			return "", fmt.Errorf("line %d does not start with NAME=", number)
		}
		value, after, lines, err := quoted(rest, text)
		if err != nil {
			return "", fmt.Errorf("line %d: %w", number, err)
		}
		if name == key {
			return value, nil
		}
		text = after
		number += lines
	}
	return "", nil
}

const blanks = " \t"

// quoted parses a single-quoted value that starts in rest and may continue in the lines below. It also returns the text after
// the value and the number of extra lines consumed.
func quoted(rest, below string) (value, after string, lines int, err error) {
	if strings.TrimLeft(rest, blanks) != rest {
		return "", below, 0, nil
	}
	inside, ok := strings.CutPrefix(rest, "'")
	if !ok {
		return "", "", 0, errors.New("a value must be in single quotes")
	}
	var out strings.Builder
	for {
		part, tail, closed := strings.Cut(inside, "'")
		out.WriteString(part)
		if closed {
			tail = strings.TrimLeft(tail, blanks)
			if tail != "" && !strings.HasPrefix(tail, "#") {
				return "", "", 0, errors.New("unexpected text after the closing quote")
			}
			return out.String(), below, lines, nil
		}
		if below == "" {
			return "", "", 0, errors.New("the closing quote is missing")
		}
		out.WriteByte('\n')
		inside, below, _ = strings.Cut(below, "\n")
		inside = strings.TrimSuffix(inside, "\r")
		lines++
	}
}
