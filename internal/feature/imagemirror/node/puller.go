// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/distribution/reference"
	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	imagemirrorpb "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/pb"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
)

// resolveTimeout limits the node's own request for a manifest, with all of its credentials and attempts.
const resolveTimeout = time.Minute + retryWindow

// manifestTypes are the media types that containerd accepts for a manifest.
var manifestTypes = []string{
	"application/vnd.docker.distribution.manifest.v2+json, application/vnd.docker.distribution.manifest.list.v2+json, " +
		"application/vnd.oci.image.manifest.v1+json, application/vnd.oci.image.index.v1+json, */*",
}

// runtime has the CRI calls that pull images.
type runtime interface {
	PullImage(ctx context.Context, request *runtimeapi.PullImageRequest) (string, error)
}

// puller routes the pulls from the listed registries through the mirror.
type puller struct {
	runtime    runtime
	registries imagemirror.Registries
	// pause holds the pause repositories that are in a listed registry.
	pause    []reference.Named
	sources  *sources
	grants   *grants
	link     *link
	metrics  *metrics
	reporter reporter
}

// listed parses an image name, and reports whether its registry is listed.
func (p *puller) listed(image string) (reference.Named, bool) {
	named, err := reference.ParseDockerRef(image)
	return named, err == nil && p.registries.Contains(reference.Domain(named))
}

func (p *puller) pullImage(ctx context.Context, request *runtimeapi.PullImageRequest) (string, error) {
	named, listed := p.listed(request.GetImage().GetImage())
	if !listed {
		return p.runtime.PullImage(ctx, request)
	}
	ref, tryDirect, err := p.pullViaCluster(ctx, named, request)
	if err != nil && interrupted(ctx, err) {
		return "", err
	}
	p.metrics.pulled(routeCluster, err)
	if !tryDirect {
		return ref, err
	}
	stop := p.reporter.watch(ctx, request.GetSandboxConfig(), named.String(), "trying directly from the host", func() error { return err })
	ref, directErr := p.runtime.PullImage(ctx, request)
	stop()
	if directErr != nil && interrupted(ctx, directErr) {
		return "", directErr
	}
	p.metrics.pulled(routeDirect, directErr)
	if directErr != nil {
		return "", fmt.Errorf("%s; directly from the host: %w", err.Error(), directErr)
	}
	return ref, nil
}

// pullViaCluster makes containerd pull through the mirror. tryDirect is set if it failed in a way that the host alone may not.
func (p *puller) pullViaCluster(
	ctx context.Context, named reference.Named, request *runtimeapi.PullImageRequest,
) (ref string, tryDirect bool, _ error) {
	if err := p.link.await(ctx); err != nil {
		return "", true, viaCluster(err)
	}
	ownerMirrors, err := p.link.ownerMirrors(ctx, reference.Domain(named))
	if err != nil {
		return "", true, viaCluster(err)
	}
	source := p.sources.open(named, request.GetAuth())
	stop := p.reporter.watch(ctx, request.GetSandboxConfig(), named.String(), "retrying", source.pendingFailure)
	err = resolve(ctx, source, named)
	stop()
	if err != nil {
		rejectedSecret := request.GetAuth() != nil && statusOf(err) == http.StatusUnauthorized
		return "", ownerMirrors || !rejectedSecret, viaCluster(err)
	}
	token := p.grants.token(source)
	hold := p.grants.acquire(token, source)
	routed := proto.CloneOf(request)
	// The host fills in the mirror's address. With this one, a host without a mirror sends the token to no registry.
	routed.Auth = &runtimeapi.AuthConfig{Username: imagemirror.TokenUser, Password: token, ServerAddress: "http://mirror.invalid"}
	if ownerMirrors {
		routed.Auth.Auth = encodeLogin(request.GetAuth())
	}
	stop = p.watchHold(ctx, request.GetSandboxConfig(), named, hold)
	ref, err = p.runtime.PullImage(ctx, routed)
	stop()
	used, failure := hold.release(linkLost(ctx, err))
	switch {
	case err == nil || interrupted(ctx, err):
		return ref, false, err
	case errdefs.IsFailedPrecondition(err) && !used: // the host could not add the mirror
		return "", true, viaCluster(err)
	case !used:
		return "", true, viaCluster(errors.New("containerd did not use the mirror: set its config_path to the host's --registry-config-dir"))
	}
	// The host may reach a server that the node cannot, such as the one to which the blobs are redirected.
	return "", failure != nil, explain(err, failure)
}

// watchHold reports the errors of containerd's requests. After one that has failed for good, containerd tries the registry directly.
func (p *puller) watchHold(ctx context.Context, sandbox *runtimeapi.PodSandboxConfig, image reference.Named, h hold) (stop func()) {
	return p.reporter.watch(ctx, sandbox, image.String(), "the pull continues", func() error { return cmp.Or(h.failures()) })
}

// encodeLogin returns a pod's credentials, which may be nil, for the owner's mirrors. It returns "" for those that containerd cannot
// present to the node's mirror with basic authentication.
func encodeLogin(pod *runtimeapi.AuthConfig) string {
	user, password := pod.GetUsername(), pod.GetPassword()
	if pod != nil && (user == "" || password == "" || strings.Contains(user, ":")) {
		return ""
	}
	return base64.StdEncoding.EncodeToString([]byte(user + ":" + password))
}

// resolve requests an image's manifest, so that a registry's failure is known before the host is involved.
func resolve(ctx context.Context, source *source, named reference.Named) error {
	request := &imagemirrorpb.FetchRequest{Head: true, Accept: manifestTypes}
	switch named := named.(type) {
	case reference.Digested:
		request.Reference = named.Digest().String()
	case reference.Tagged:
		request.Reference = named.Tag()
	}
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	response, err := source.fetch(ctx, request, resolveTimeout)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

// withPauseGrants grants the pause repositories for the duration of runSandbox, in which containerd pulls a missing sandbox image.
func (p *puller) withPauseGrants(ctx context.Context, config *runtimeapi.PodSandboxConfig, runSandbox func() error) error {
	if len(p.pause) == 0 {
		return runSandbox()
	}
	_ = p.link.await(ctx) // without the mirror, the image is present or containerd pulls it directly
	var holds []hold
	for _, repository := range p.pause {
		hold := p.grants.acquire(sandboxGrant(repository.Name()), p.sources.open(repository, nil))
		holds = append(holds, hold)
		stop := p.watchHold(ctx, config, repository, hold)
		defer stop()
	}
	err := runSandbox()
	lost := linkLost(ctx, err)
	for _, hold := range holds {
		if _, failure := hold.release(lost); err != nil {
			err = explain(err, failure)
		}
	}
	return err
}

func viaCluster(err error) error { return fmt.Errorf("through the cluster: %w", err) }

// explain puts the node's failure, if any, before the runtime's error, which has only the mirror's status code.
func explain(err, failure error) error {
	if failure == nil {
		return err
	}
	return fmt.Errorf("%w; containerd: %w", viaCluster(failure), err)
}

// interrupted reports whether the engine repeats a call without counting a failure.
func interrupted(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errdefs.IsUnavailable(err) || errdefs.IsCanceled(err)
}

// linkLost reports whether the host may still be working on a call that its pod still needs.
func linkLost(ctx context.Context, err error) bool { return ctx.Err() == nil && interrupted(ctx, err) }

// providers counts the cluster's credentials as a credential provider, so that the engine tries them after a pod's pull secrets.
type providers struct {
	host   image.CredentialProviders
	puller *puller
}

func (p providers) MatchImage(ctx context.Context, image string) (bool, error) {
	if named, listed := p.puller.listed(image); listed {
		if credentials, _ := p.puller.sources.clusterCredentials(named); len(credentials) > 0 {
			return true, nil
		}
	}
	return p.host.MatchImage(ctx, image)
}
