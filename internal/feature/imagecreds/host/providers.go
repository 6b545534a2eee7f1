// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"
	"log/slog"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"

	"github.com/distribution/reference"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/clock"

	imagecredspb "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/pb"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

const (
	configFlag = "--image-credential-provider-config"
	binDirFlag = "--image-credential-provider-bin-dir"
)

// Options configure the providers. The zero value configures none.
type Options struct {
	// Config is a CredentialProviderConfig file or a directory of such files. BinDir contains the plugins. Both or neither are set.
	Config, BinDir string
	// Policy, if set, is the host policy, which must not let pods modify the config or the plugins.
	Policy *policy.Policy
	// Registerer, if set, receives the plugin metrics.
	Registerer prometheus.Registerer
}

// Providers holds the configured plugins and their cached credentials.
type Providers struct {
	imagecredspb.UnimplementedImageCredentialServiceServer
	plugins []*plugin
	clock   clock.Clock
	log     *slog.Logger
	metrics *metrics

	// lifetime is canceled by Close. running is read-locked by each execution, so that Close can wait for all of them.
	lifetime context.Context
	cancel   context.CancelFunc
	running  sync.RWMutex
}

// Load reads and validates the config. It runs no plugin. The caller must call Close.
func Load(ctx context.Context, o Options, clk clock.Clock, logger *slog.Logger) (*Providers, error) {
	p := &Providers{clock: clk, log: logger}
	if o.Config != "" || o.BinDir != "" {
		if err := p.load(ctx, o); err != nil {
			return nil, safetext.ExcerptError(err)
		}
	}
	p.lifetime, p.cancel = context.WithCancel(context.Background())
	return p, nil
}

func (p *Providers) load(ctx context.Context, o Options) error {
	if o.Config == "" || o.BinDir == "" {
		return fmt.Errorf("%s and %s must be used together: set both or neither", configFlag, binDirFlag)
	}
	files, err := configFiles(o.Config)
	if err != nil {
		return fmt.Errorf("%s: %w", configFlag, err)
	}
	configs, err := readConfig(files)
	if err != nil {
		return fmt.Errorf("%s: %w", configFlag, err)
	}
	binDir, err := filepath.Abs(o.BinDir) // a bare file name would be looked up in $PATH
	if err != nil {
		return fmt.Errorf("%s: %w", binDirFlag, err)
	}
	var names []string
	for _, config := range configs {
		program := filepath.Join(binDir, config.Name)
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%s: provider %q: %w: install the plugin on the host as an executable file with the provider's name", binDirFlag, config.Name, err)
		}
		for _, pattern := range config.MatchImages {
			if neverMatches(pattern) {
				p.log.Warn("A matchImages pattern matches no image; use host[:port][/path] with wildcards only in the host", "provider", config.Name, "pattern", pattern)
			}
		}
		p.plugins = append(p.plugins, &plugin{
			config:  config,
			program: program,
			timeout: execTimeout,
			cache:   cache.NewExpiringWithClock(p.clock),
		})
		files, names = append(files, program), append(names, config.Name)
	}
	if err := checkProtected(ctx, o.Policy, files); err != nil {
		return err
	}
	p.metrics = newMetrics(o.Registerer)
	p.log.Info("Loaded image credential providers", "config", o.Config, "providers", names)
	return nil
}

// checkProtected fails if the policy lets a pod replace one of the files, which would let the node run any program on the host.
// A policy that allows writing to / already permits that.
func checkProtected(ctx context.Context, rules *policy.Policy, files []string) error {
	writable := func(path string) bool {
		_, err := rules.Volume(ctx, host.Volume{HostPath: path, HostPathType: "DirectoryOrCreate"})
		return err == nil
	}
	if rules == nil || writable("/") {
		return nil
	}
	for _, file := range files {
		path, err := filepath.Abs(file)
		if err != nil {
			return err
		}
		for ; path != "/"; path = filepath.Dir(path) { // a symlink in a writable directory can be replaced, wherever it points
			if writable(path) {
				return fmt.Errorf("the host policy lets pods write to %s, so a pod could replace the credential provider file %s: move the file, or make the entry in allow.hostPaths readOnly", path, file)
			}
		}
	}
	return nil
}

// Close kills the running plugins and waits for them.
func (p *Providers) Close() {
	p.cancel()
	p.running.Lock()
	defer p.running.Unlock()
}

// matching returns the image's fully qualified repository and the plugins that are configured for it.
func (p *Providers) matching(image string) (repository string, plugins []*plugin) {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return "", nil
	}
	for _, candidate := range p.plugins {
		if slices.ContainsFunc(candidate.config.MatchImages, func(pattern string) bool { return keyring.Matches(pattern, named.Name()) }) {
			plugins = append(plugins, candidate)
		}
	}
	return named.Name(), plugins
}

// lookUp returns the credentials for an image in the order to try them, and a message for each matching provider that supplied
// none. The Source.Name of a credential is its provider's name.
func (p *Providers) lookUp(ctx context.Context, image string) (credentials []keyring.Credential, problems []string) {
	repository, plugins := p.matching(image)
	var all []keyring.Entry
	for _, plugin := range plugins {
		entries, err := p.provide(ctx, plugin, repository)
		if err != nil {
			problems = append(problems, fmt.Sprintf("credential provider %q failed: %v", plugin.config.Name, err))
		} else if len(keyring.FromEntries(entries).Lookup(repository)) == 0 {
			problems = append(problems, fmt.Sprintf("credential provider %q returned no credentials for %s", plugin.config.Name, repository))
		}
		all = append(all, entries...)
	}
	return keyring.FromEntries(all).Lookup(repository), problems
}

// provide returns a plugin's cached credentials, or executes it. Canceling ctx leaves the execution to the other callers.
func (p *Providers) provide(ctx context.Context, plugin *plugin, repository string) ([]keyring.Entry, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	done := plugin.executions.DoChan(repository, func() (any, error) {
		if entries, found := plugin.cached(repository); found {
			return entries, nil
		}
		return p.execute(plugin, repository)
	})
	select {
	case result := <-done:
		entries, _ := result.Val.([]keyring.Entry)
		return entries, result.Err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (p *Providers) execute(plugin *plugin, repository string) ([]keyring.Entry, error) {
	p.running.RLock()
	defer p.running.RUnlock()
	began := p.clock.Now()
	entries, err := plugin.fetch(p.lifetime, repository)
	p.metrics.duration.WithLabelValues(plugin.config.Name).Observe(p.clock.Since(began).Seconds())
	if err != nil && p.lifetime.Err() == nil {
		p.metrics.errors.WithLabelValues(plugin.config.Name).Inc()
		p.log.Warn("Failed to get image credentials", "provider", plugin.config.Name, "image", repository, "error", err)
	}
	return entries, err
}
