// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/singleflight"
	"k8s.io/apimachinery/pkg/util/cache"
	configv1 "k8s.io/kubelet/config/v1"
	pluginv1 "k8s.io/kubelet/pkg/apis/credentialprovider/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

const (
	// execTimeout is the kubelet's limit on one execution.
	execTimeout = time.Minute
	// pipeTimeout is how long to wait for a plugin's children to close its output after it has exited.
	pipeTimeout = time.Second
	// maxOutputBytes limits stdout and stderr each.
	maxOutputBytes = 1 << 20

	responseKind = "CredentialProviderResponse"
)

// cacheKeyTypes lists the cache scopes from the most specific to the least.
var cacheKeyTypes = []pluginv1.PluginCacheKeyType{
	pluginv1.ImagePluginCacheKeyType, pluginv1.RegistryPluginCacheKeyType, pluginv1.GlobalPluginCacheKeyType,
}

// plugin is one configured provider.
type plugin struct {
	config  configv1.CredentialProvider
	program string
	timeout time.Duration

	executions singleflight.Group
	cache      *cache.Expiring // maps a cacheKey to []keyring.Entry
	// lastSecrets holds the passwords of the last valid response, which a later failure may print.
	lastSecrets atomic.Pointer[[]string]
}

func cacheKey(scope pluginv1.PluginCacheKeyType, repository string) string {
	switch scope {
	case pluginv1.ImagePluginCacheKeyType:
		return repository
	case pluginv1.RegistryPluginCacheKeyType:
		registry, _, _ := strings.Cut(repository, "/")
		return registry
	default:
		return ""
	}
}

func (p *plugin) cached(repository string) ([]keyring.Entry, bool) {
	for _, scope := range cacheKeyTypes {
		if value, found := p.cache.Get(cacheKey(scope, repository)); found {
			entries, ok := value.([]keyring.Entry)
			return entries, ok
		}
	}
	return nil, false
}

// fetch executes the plugin and caches its response. The error contains no credentials.
func (p *plugin) fetch(ctx context.Context, repository string) ([]keyring.Entry, error) {
	var stdout, stderr boundedBuffer
	runErr := p.run(ctx, repository, &stdout, &stderr)
	response, err := p.decode(stdout.data)
	var entries []keyring.Entry
	var secrets []string
	for _, registry := range slices.Sorted(maps.Keys(response.Auth)) {
		auth := response.Auth[registry]
		credential := keyring.Credential{Username: auth.Username, Password: auth.Password, Source: keyring.Source{Name: p.config.Name}}
		entries, secrets = append(entries, keyring.Entry{
			Registry:   registry,
			Credential: credential,
		}), append(secrets, secretsOf(credential)...)
	}
	if runErr != nil {
		err = runErr
	}
	if err != nil {
		if text := sanitizeStderr(stderr.completeLines(), append(secrets, p.knownSecrets()...)); text != "" {
			err = fmt.Errorf("%w; stderr: %s", err, text)
		}
		return nil, err
	}
	p.lastSecrets.Store(&secrets)
	ttl := p.config.DefaultCacheDuration.Duration
	if response.CacheDuration != nil {
		ttl = response.CacheDuration.Duration
	}
	if ttl > 0 {
		p.cache.Set(cacheKey(response.CacheKeyType, repository), entries, ttl)
	}
	return entries, nil
}

func (p *plugin) run(ctx context.Context, repository string, stdout, stderr *boundedBuffer) error {
	request, err := json.Marshal(&pluginv1.CredentialProviderRequest{
		APIVersion: p.config.APIVersion, Kind: "CredentialProviderRequest", Image: repository,
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	stdout.onOverflow = cancel
	cmd := exec.CommandContext(ctx, p.program, p.config.Args...) //nolint:gosec // both come from the host's own config
	cmd.Env = os.Environ()
	for _, variable := range p.config.Env {
		cmd.Env = append(cmd.Env, variable.Name+"="+variable.Value)
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(append(request, '\n')), stdout, stderr
	// A process group lets a timeout kill the children of a plugin that is a script.
	cmd.SysProcAttr, cmd.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, pipeTimeout
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	switch err := cmd.Run(); {
	case stdout.overflowed:
		return errors.New("the response is larger than 1 MiB")
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		return nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("timed out after %v", p.timeout)
	default:
		return err
	}
}

// decode validates a response. It returns what it could decode even on error, so that the caller can redact the passwords. Its
// errors quote nothing from the response.
func (p *plugin) decode(stdout []byte) (*pluginv1.CredentialProviderResponse, error) {
	response := &pluginv1.CredentialProviderResponse{}
	switch {
	case len(bytes.TrimSpace(stdout)) == 0:
		return response, errors.New("the plugin wrote no response to stdout")
	case json.Unmarshal(stdout, response) != nil:
		return response, errors.New("stdout is not a " + responseKind + " in JSON")
	case response.Kind != responseKind:
		return response, errors.New("the response's kind must be " + responseKind)
	case response.APIVersion != p.config.APIVersion:
		return response, fmt.Errorf("the response's apiVersion must be %s, as in the provider's config", p.config.APIVersion)
	case !slices.Contains(cacheKeyTypes, response.CacheKeyType):
		return response, errors.New("the response's cacheKeyType must be Image, Registry or Global")
	}
	return response, nil
}

// boundedBuffer keeps the first maxOutputBytes that are written to it and discards the rest.
type boundedBuffer struct {
	data       []byte
	overflowed bool
	onOverflow func() // optional
}

func (b *boundedBuffer) Write(p []byte) (int, error) {
	room := maxOutputBytes - len(b.data)
	b.data = append(b.data, p[:min(len(p), room)]...)
	if len(p) > room {
		b.overflowed = true
		if b.onOverflow != nil {
			b.onOverflow()
		}
	}
	return len(p), nil
}

// completeLines omits a line that the limit has cut, because redaction would not recognize a partial secret.
func (b *boundedBuffer) completeLines() string {
	if b.overflowed {
		return string(b.data[:bytes.LastIndexByte(b.data, '\n')+1])
	}
	return string(b.data)
}
