// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"regexp"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

const pingTimeout = 30 * time.Second

// installFlags follow the chart and its version in the helm install command. A test compares them with the README.
const installFlags = "--namespace tombolo --create-namespace --values deploy/pool.yaml"

// Publish pushes the image, and then the chart that names it. It writes their references and the command that installs them to out.
// Credentials come from the Docker config. Publish can be repeated.
func (r *Release) Publish(ctx context.Context, out io.Writer) error {
	if r.Repository.RegistryStr() == name.DefaultRegistry || r.host() == "registry-1.docker.io" {
		return errors.New("REGISTRY names Docker Hub, which has no nested repositories such as charts/tombolo: use another registry, for example ghcr.io")
	}
	plainHTTP, err := r.checkRegistry(ctx)
	if err != nil {
		return err
	}
	built, err := r.buildImage(ctx)
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "tombolo-publish-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	chart, err := r.packageChart(ctx, built, work)
	if err != nil {
		return err
	}

	tag := r.Repository.Tag(r.Stamp.Tag())
	fmt.Fprintf(r.Progress, "Pushing %s\n", tag)
	if err := remote.WriteIndex(tag, built.index, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
		return fmt.Errorf("pushing %s: %w", tag, err)
	}
	charts := "oci://" + path.Join(r.host(), path.Dir(r.Repository.RepositoryStr()), "charts")
	fmt.Fprintf(r.Progress, "Pushing %s/tombolo\n", charts)
	push, flags := []string{"push", chart, charts}, ""
	if plainHTTP {
		push, flags = append(push, "--plain-http"), " --plain-http"
	}
	pushOutput, err := helm(ctx, push...)
	if err != nil {
		return err
	}
	if err := r.writeDigests(built, pushOutput); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, `Published the image %s@%s and its chart. To install it with a pool, run in this repository:

  helm install tombolo %s/tombolo --version %s%s \
    %s
`, tag, built.digest, charts, bare(r.Stamp.Version), flags, installFlags)
	return err
}

// pushedDigest matches the digest of the chart's manifest in the output of helm push.
var pushedDigest = regexp.MustCompile(`(?m)^Digest: (sha256:[0-9a-f]{64})$`)

// writeDigests writes DigestFile. The digests are those that were pushed, because another client could move a tag before it is resolved.
func (r *Release) writeDigests(built builtImage, pushOutput string) error {
	if r.DigestFile == "" {
		return nil
	}
	match := pushedDigest.FindStringSubmatch(pushOutput)
	if match == nil {
		return fmt.Errorf("helm push reported no digest: %s", pushOutput)
	}
	return os.WriteFile(r.DigestFile, fmt.Appendf(nil, "image=%s\nchart=%s\n", built.digest, match[1]), 0o644)
}

// checkRegistry fails before the build if the push would be rejected. It reports whether the registry serves only plain HTTP, which
// go-containerregistry tries for loopback and private addresses.
func (r *Release) checkRegistry(ctx context.Context) (plainHTTP bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	challenge, err := transport.Ping(ctx, r.Repository.Registry, remote.DefaultTransport)
	if err != nil {
		return false, fmt.Errorf("connecting to the registry %s (check REGISTRY, and set PLAIN_HTTP=1 if it has no TLS): %w", r.host(), err)
	}
	// CheckPushPermission takes no context, so a signal or a stalled registry must not wait for it.
	checked := make(chan error, 1)
	go func() {
		checked <- remote.CheckPushPermission(r.Repository.Tag(r.Stamp.Tag()), authn.DefaultKeychain, remote.DefaultTransport)
	}()
	select {
	case err = <-checked:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		return false, fmt.Errorf("checking the permission to push to %s (credentials come from the Docker config; add them with "+
			"helm registry login %s --registry-config ~/.docker/config.json): %w", r.Repository, r.host(), err)
	}
	return challenge.Insecure, nil
}
