// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"errors"
	"net/url"
	"regexp"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// RedactURL returns a manifest URL without the parts that may hold credentials: user, password, query and fragment.
func RedactURL(text string) string {
	u, err := url.Parse(text)
	if err != nil || u.Opaque != "" {
		return "(invalid URL)"
	}
	return (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path, RawPath: u.RawPath}).String()
}

// displayName returns a manifest's path or URL for use in messages.
func displayName(origin string) string {
	if !strings.HasPrefix(origin, "/") && strings.Contains(origin, "://") {
		return RedactURL(origin)
	}
	return safetext.Escape(origin)
}

// quoted matches the strings in which net/http repeats a URL or a response, such as a malformed Location header.
var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*[?@](?:[^"\\]|\\.)*"`)

// redactError returns the message of a failed request without the URL, and without quoted text that has a query or a password.
func redactError(err error) string {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err
	}
	return quoted.ReplaceAllString(err.Error(), `"…"`)
}
