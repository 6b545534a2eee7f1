// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"

	imagemirrorpb "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/pb"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

const maxErrorBytes = 8 << 10

// source fetches from one repository with one list of credentials.
type source struct {
	repository  string
	base        url.URL
	credentials []keyring.Credential
	// clients has one client per credential, or an anonymous one. accepted is the index of the first that is worth trying.
	clients  []*auth.Client
	accepted atomic.Int64
	// anonymous responds to the challenges of a redirect's target.
	anonymous *auth.Client
	retries   *retries
	// problem is why the node's own files could not be used. It may explain a failure.
	problem error
}

func newSource(repository string, base url.URL, shared *http.Client, credentials []keyring.Credential, clk clock.Clock) *source {
	s := &source{repository: repository, base: base, credentials: credentials, retries: &retries{clock: clk, byKey: map[string]retry{}}}
	client := &http.Client{CheckRedirect: shared.CheckRedirect, Transport: transientErrors{next: shared.Transport, source: s}}
	newClient := func(credential auth.Credential) *auth.Client {
		return &auth.Client{
			Client:     client,
			Header:     http.Header{"User-Agent": {"tombolo"}},
			Cache:      auth.NewCache(), // never shared, because it holds the credential's tokens
			Credential: auth.StaticCredential(base.Host, credential),
			// The guard rejects the same addresses when it connects, which needs no second lookup and also stops DNS rebinding.
			BlockedRealmPrefixes: []netip.Prefix{},
		}
	}
	s.anonymous = newClient(auth.EmptyCredential)
	for _, c := range credentials {
		s.clients = append(s.clients, newClient(authCredential(c)))
	}
	if len(credentials) == 0 {
		s.clients = []*auth.Client{s.anonymous}
	}
	return s
}

// authCredential follows containerd, to which a password without a username is an OAuth refresh token.
func authCredential(c keyring.Credential) auth.Credential {
	if c.Username == "" {
		return auth.Credential{RefreshToken: c.Password}
	}
	return auth.Credential{Username: c.Username, Password: c.Password}
}

// fetch returns a successful response, whose body the caller must close. It repeats the request after a transient failure, and returns
// errPostponed if the next attempt is not due within maxWait.
func (s *source) fetch(ctx context.Context, request *imagemirrorpb.FetchRequest, maxWait time.Duration) (*http.Response, error) {
	var response *http.Response
	err := s.retries.do(ctx, request.GetReference(), maxWait, func(repeated bool) (err error) {
		response, err = s.fetchOnce(ctx, request, repeated) //nolint:bodyclose // the caller closes it
		return err
	})
	if err != nil && !errors.Is(err, errPostponed) {
		return nil, s.describe(err)
	}
	return response, err
}

// pendingFailure returns the error of a request that is being repeated, or nil.
func (s *source) pendingFailure() error {
	if err := s.retries.pending(); err != nil {
		return viaCluster(s.describe(err))
	}
	return nil
}

// fetchOnce tries the credentials until the registry accepts one.
func (s *source) fetchOnce(ctx context.Context, request *imagemirrorpb.FetchRequest, repeated bool) (response *http.Response, err error) {
	ctx = auth.WithScopes(ctx, auth.ScopeRepository(strings.TrimPrefix(s.base.Path, "/v2/"), auth.ActionPull))
	for i := s.accepted.Load(); i < int64(len(s.clients)); i++ {
		if response, err = s.fetchWith(ctx, s.clients[i], request, repeated); err == nil {
			s.accepted.Store(i)
			return response, nil
		}
		// Some registries hide a private repository behind 404.
		if !slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound}, statusOf(err)) {
			break
		}
	}
	return nil, err
}

// fetchWith replaces a HEAD request that has failed with GET, because only that response has the registry's message.
func (s *source) fetchWith(
	ctx context.Context, client *auth.Client, request *imagemirrorpb.FetchRequest, repeated bool,
) (*http.Response, error) {
	if request.GetHead() && !repeated {
		response, err := s.send(ctx, client, http.MethodHead, request)
		if err != nil || succeeded(response) {
			return response, err
		}
		response.Body.Close()
	}
	response, err := s.send(ctx, client, http.MethodGet, request)
	if err != nil {
		return nil, err
	}
	if !succeeded(response) {
		defer response.Body.Close()
		return nil, s.readFailure(response)
	}
	if request.GetHead() {
		response.Body.Close()
		response.Body = http.NoBody
	}
	return response, nil
}

func succeeded(response *http.Response) bool {
	return response.StatusCode == http.StatusOK || response.StatusCode == http.StatusPartialContent
}

func (s *source) send(ctx context.Context, client *auth.Client, method string, request *imagemirrorpb.FetchRequest) (*http.Response, error) {
	kind := "manifests"
	if request.GetBlob() {
		kind = "blobs"
	}
	to := s.base.JoinPath(kind, request.GetReference()) //nolint:gosec // the server has checked that it is a tag or a digest
	for range maxRedirects {
		response, err := sendTo(ctx, client, method, to, request)
		if err != nil || response.StatusCode != http.StatusUnauthorized || response.Request.URL.Host == to.Host {
			return response, err
		}
		// The target of a redirect has sent its own challenge, and must not get the registry's credentials.
		response.Body.Close()
		client = s.anonymous
		to = response.Request.URL
	}
	return nil, fmt.Errorf("stopped after %d redirects", maxRedirects)
}

func sendTo(
	ctx context.Context, client *auth.Client, method string, to *url.URL, request *imagemirrorpb.FetchRequest,
) (*http.Response, error) {
	out, err := http.NewRequestWithContext(ctx, method, to.String(), nil)
	if err != nil {
		return nil, err
	}
	out.Header["Accept"] = request.GetAccept()
	if request.GetRange() != "" {
		out.Header.Set("Range", request.GetRange())
	}
	response, err := client.Do(out)
	if errors.Is(err, auth.ErrBasicCredentialNotFound) { // the client has discarded the registry's response
		return client.Client.Do(out)
	}
	return response, err
}

// fetchError is a failed request. It wraps nothing, because the engine would take a registry's timeout or outage for the link's.
type fetchError struct {
	// status is the HTTP status code, or zero if there was no response.
	status int
	text   string
	// retryAfter is the delay that the server has requested, or zero.
	retryAfter time.Duration
}

func (e *fetchError) Error() string { return e.text }

// statusOf returns the status code with which a registry or its token server failed, or zero.
func statusOf(err error) int {
	if failure, ok := errors.AsType[*fetchError](err); ok {
		return failure.status
	}
	if failure, ok := errors.AsType[*errcode.ErrorResponse](err); ok {
		return failure.StatusCode
	}
	return 0
}

// readFailure returns the error in a response. It quotes free text only from the URL that the node chose, so that a redirect cannot
// copy another server's pages into a pod's events.
func (s *source) readFailure(response *http.Response) error {
	parts := []string{fmt.Sprintf("%s responded %d %s", response.Request.URL.Host, response.StatusCode, http.StatusText(response.StatusCode))}
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBytes)) // the status is enough
	var document struct {
		Errors []struct{ Code, Message string }
	}
	chosen := response.Request.Response == nil && strings.HasPrefix(response.Request.URL.String(), s.base.String()+"/")
	if json.Unmarshal(body, &document) == nil {
		for _, e := range document.Errors {
			parts = append(parts, e.Code, e.Message)
		}
	} else if chosen && strings.HasPrefix(response.Header.Get("Content-Type"), "text/plain") {
		parts = append(parts, strings.TrimSpace(string(body)))
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	delay := retryAfter(response.Header, s.retries.clock.Now())
	return &fetchError{status: response.StatusCode, text: strings.Join(parts, ": "), retryAfter: delay}
}

// urlQuery matches a URL up to the end of its query, which can hold a signature.
var urlQuery = regexp.MustCompile(`(https?://[^\s"?]*)\?[^\s"]*`)

// describe returns an error that is fit for a pod's event.
func (s *source) describe(err error) error {
	if failure, ok := errors.AsType[*fetchError](err); ok {
		err = failure // without the URL that net/http has added
	}
	status, text := statusOf(err), urlQuery.ReplaceAllString(err.Error(), "$1")
	for _, c := range s.credentials { // a registry's message may echo them
		for _, secret := range []string{base64.StdEncoding.EncodeToString([]byte(c.Username + ":" + c.Password)), c.Password} {
			if secret != "" {
				text = strings.ReplaceAll(text, secret, "[redacted]")
			}
		}
	}
	switch text = safetext.Excerpt(text); {
	case s.problem != nil:
		text += " (" + safetext.Printable(s.problem.Error()) + ")"
	case status == http.StatusUnauthorized && len(s.credentials) == 0:
		text += " (the node has no credentials for " + s.repository + ")"
	}
	return &fetchError{status: status, text: text}
}
