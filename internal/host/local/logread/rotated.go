// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package logread

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// rotatedSuffix matches what rotation appends to a log's name: a time that sorts chronologically, and later the sign of compression.
var rotatedSuffix = regexp.MustCompile(`^(\.\d{8}-\d{6})(\.gz)?$`)

// headBytes is the length of the prefix that identifies a log file. It includes the first record's timestamp in nanoseconds.
const headBytes = 64

// rotated returns the names of the log's rotated files, oldest first and as they were before compression.
func (l *Log) rotated() ([]string, error) {
	entries, err := fs.ReadDir(l.Dir().FS(), path.Dir(l.Name))
	var names []string
	for _, entry := range entries {
		suffix, ok := strings.CutPrefix(entry.Name(), path.Base(l.Name))
		if match := rotatedSuffix.FindStringSubmatch(suffix); ok && match != nil {
			names = append(names, l.Name+match[1])
		}
	}
	return slices.Compact(names), err
}

// isCurrent reports whether the log's name still refers to file.
func (l *Log) isCurrent(file *os.File) bool {
	current, err := l.Dir().Stat(l.Name)
	if err != nil {
		return false
	}
	opened, err := file.Stat()
	return err == nil && os.SameFile(opened, current)
}

// catchUp finishes the reader's file, and processes the other files that have been rotated since it was opened. It recognizes its own
// file by the content, because compression replaces the inode.
func (r *reader) catchUp(rotated []string) error {
	if err := r.out.flush(); err != nil {
		return err
	}
	ownHead, err := io.ReadAll(io.NewSectionReader(r.file, 0, headBytes))
	if err != nil {
		return err
	}
	for _, name := range rotated {
		if slices.Contains(r.older, name) {
			continue
		}
		if err := r.drainRotated(name, ownHead); err != nil {
			return err
		}
	}
	return nil
}

// drainRotated processes a rotated file, unless it starts with skipHead. A file that has been pruned is not an error.
func (r *reader) drainRotated(name string, skipHead []byte) error {
	file, err := r.log.open(name)
	compressed := errors.Is(err, fs.ErrNotExist)
	if compressed {
		file, err = r.log.open(name + ".gz")
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	var content io.Reader = file
	if compressed {
		if content, err = gzip.NewReader(file); err != nil {
			return err
		}
	}
	records := bufio.NewReader(content)
	if head, _ := records.Peek(headBytes); bytes.Equal(head, skipHead) { // drain meets a read error again
		return nil
	}
	if err := r.drain(records); err != nil {
		return err
	}
	return r.out.flush()
}
