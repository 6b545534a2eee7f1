// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/containerd/errdefs"
	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// trust collects the file of a clusterTrustBundle projection. Error messages match the kubelet's.
func (c *collector) trust(ctx context.Context, source *v1.ClusterTrustBundleProjection) error {
	bundles, err := c.bundles(ctx, source)
	if err != nil || c.meter.Err() != nil {
		return err
	}
	user, mode := c.credentialOwner(source.User)
	add(c, source.Path, anchors(bundles), &mode, user)
	return nil
}

// bundles returns the ClusterTrustBundles that a projection selects. Finding none is an error unless the projection is optional.
func (c *collector) bundles(ctx context.Context, source *v1.ClusterTrustBundleProjection) ([]*certificatesv1.ClusterTrustBundle, error) {
	optional := ptr.Deref(source.Optional, false)
	switch {
	case source.Name != nil:
		bundle, err := c.opts.Objects.TrustBundle(ctx, c.pod, *source.Name)
		if errdefs.IsNotFound(err) && optional {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("while getting ClusterTrustBundle: %w", err)
		}
		return []*certificatesv1.ClusterTrustBundle{bundle}, nil
	case source.SignerName != nil:
		wanted, err := metav1.LabelSelectorAsSelector(source.LabelSelector) // a nil selector matches nothing
		if err != nil {
			return nil, fmt.Errorf("while parsing label selector: %w", err)
		}
		bundles, err := c.opts.Objects.TrustBundles(ctx, c.pod, *source.SignerName, wanted)
		if err == nil && len(bundles) == 0 && !optional {
			err = errors.New("combination of signerName and labelSelector matched zero ClusterTrustBundles")
		}
		return bundles, err
	default:
		return nil, errors.New("ClusterTrustBundle projection requires either name or signerName to be set")
	}
}

// anchors returns the bundles' certificates as PEM, deduplicated and sorted so that the output is deterministic.
func anchors(bundles []*certificatesv1.ClusterTrustBundle) []byte {
	found := map[string]struct{}{}
	for _, bundle := range bundles {
		block, rest := pem.Decode([]byte(bundle.Spec.TrustBundle))
		for block != nil {
			found[string(block.Bytes)] = struct{}{}
			block, rest = pem.Decode(rest)
		}
	}
	var out bytes.Buffer
	for _, der := range slices.Sorted(maps.Keys(found)) {
		out.Grow(len(der) * 3 / 2) // base64, with line breaks
		// Writing to a buffer cannot fail.
		_ = pem.Encode(&out, &pem.Block{Type: "CERTIFICATE", Bytes: []byte(der)})
	}
	return out.Bytes()
}
