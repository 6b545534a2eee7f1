// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/protocol/rejection"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// Protocol is the ALPN name of a reverse link. After the handshake, the node sends a greeting line and then acts as the HTTP/2
// client.
const Protocol = "tombolo-link/1"

const (
	greetingPrefix   = "tombolo-node 1 "
	greetingAccepted = "welcome"
	greetingRejected = "refused "
	// codeSeparator precedes a code at the end of a rejection. A reason contains no tab, so a name that it quotes cannot add a code.
	codeSeparator = "\tcode="
	codeRevoked   = "revoked"
	// noticeSeparator precedes Options.Notice in an acceptance.
	noticeSeparator = "\tnotice="
	// maxGreeting is the size limit of a greeting in bytes, including the newline.
	maxGreeting = 1024
)

// rejectedError is the node's reason for rejecting the host. kind is an error of package rejection, or nil.
type rejectedError struct {
	reason string
	kind   error
}

func (e rejectedError) Error() string { return "the node rejected this host: " + e.reason }

func (e rejectedError) Unwrap() error { return e.kind }

// IsRevoked reports whether err is a greeting from ReadGreeting that rejects the host because its certificate was revoked.
func IsRevoked(err error) bool {
	rejected, ok := errors.AsType[rejectedError](err)
	return ok && errors.Is(rejected, rejection.ErrRevoked)
}

// welcome accepts the host, with a notice unless that is empty.
func welcome(w io.Writer, notice string) error {
	line := greetingPrefix + greetingAccepted
	if notice != "" {
		line += noticeSeparator + notice
	}
	_, err := io.WriteString(w, line+"\n")
	return err
}

// refuse rejects the host with a reason.
func refuse(w io.Writer, refusal error) error {
	text, end := greetingRejected+safetext.Printable(refusal.Error()), "\n"
	if errors.Is(refusal, rejection.ErrRevoked) {
		end = codeSeparator + codeRevoked + end
	}
	line := greetingPrefix + text
	_, err := io.WriteString(w, line[:min(len(line), maxGreeting-len(end))]+end)
	return err
}

// ReadGreeting reads the node's greeting without consuming any later bytes, and returns the result of Options.Notice. If the node rejects
// the host, the error has the reason.
func ReadGreeting(r io.Reader) (string, error) {
	line, err := readLine(r)
	if err != nil {
		return "", err
	}
	text, ok := strings.CutPrefix(line, greetingPrefix)
	if !ok {
		return "", fmt.Errorf("the peer is not a compatible tombolo node: unexpected greeting %q", line[:min(len(line), 100)])
	}
	if why, rejected := strings.CutPrefix(text, greetingRejected); rejected {
		return "", parseRejection(why)
	}
	_, notice, _ := strings.Cut(text, noticeSeparator)
	return notice, nil
}

// parseRejection classifies a rejection by its code or, if it has none, by its text. The host only retries after an unknown code.
func parseRejection(text string) rejectedError {
	reason, code, hasCode := strings.Cut(text, codeSeparator)
	rejected := rejectedError{reason: safetext.Printable(reason)}
	switch {
	case code == codeRevoked && strings.Contains(reason, rejection.ErrReplaced.Error()):
		rejected.kind = rejection.ErrReplaced
	case code == codeRevoked:
		rejected.kind = rejection.ErrRevoked
	case !hasCode && strings.HasSuffix(reason, rejection.ErrExpired.Error()):
		rejected.kind = rejection.ErrExpired
	}
	return rejected
}

// readLine returns the next line without its newline.
func readLine(r io.Reader) (string, error) {
	var line strings.Builder
	for one := make([]byte, 1); ; {
		if _, err := io.ReadFull(r, one); err != nil {
			if errors.Is(err, io.EOF) {
				return "", errors.New("the node closed the connection without a greeting")
			}
			return "", err
		}
		if one[0] == '\n' {
			return line.String(), nil
		}
		if line.Len() == maxGreeting {
			return "", errors.New("the peer is not a tombolo node: its greeting is too long")
		}
		line.WriteByte(one[0])
	}
}
