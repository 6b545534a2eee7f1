// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"encoding/base64"
	"strings"
	"sync"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
)

// pulls holds the CRI calls that use the mirror. The zero value is ready to use.
type pulls struct {
	mu      sync.Mutex
	running map[*pull]struct{}
}

type pull struct {
	token, repository string
	// login is set if containerd gets the pod's own credentials instead of the token.
	login   *login
	abandon func()
}

// login is a pod's pull secret. The zero value stands for none.
type login struct{ user, password string }

// ownLogin returns the credentials that the node has sent for the owner's mirrors, or nil.
func ownLogin(routed *runtimeapi.AuthConfig) *login {
	decoded, err := base64.StdEncoding.DecodeString(routed.GetAuth())
	user, password, found := strings.Cut(string(decoded), ":")
	if err != nil || !found {
		return nil
	}
	return &login{user: user, password: password}
}

// auth returns the credentials for containerd.
func (p *pull) auth(mirror endpoint) *runtimeapi.AuthConfig {
	switch {
	case p.login == nil: // with an address, containerd sends the token nowhere else
		return &runtimeapi.AuthConfig{Username: imagemirror.TokenUser, Password: p.token, ServerAddress: mirror.url}
	case *p.login == login{}: // any other value would hide the credential providers and containerd's config
		return nil
	}
	return &runtimeapi.AuthConfig{Username: p.login.user, Password: p.login.password}
}

func (p *pulls) add(added *pull) (remove func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running == nil {
		p.running = map[*pull]struct{}{}
	}
	p.running[added] = struct{}{}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.running, added)
	}
}

// abandon cancels the calls with a token. containerd would otherwise wait for a registry that the host may be unable to reach.
func (p *pulls) abandon(token string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for running := range p.running {
		if running.token == token {
			running.abandon()
		}
	}
}

// tokenFor returns the token of the pull to which a request with these credentials belongs, or "".
func (p *pulls) tokenFor(repository string, presented login) string {
	if presented.user == imagemirror.TokenUser {
		return presented.password
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for running := range p.running {
		if running.repository == repository && running.login != nil && *running.login == presented {
			return running.token
		}
	}
	return ""
}
