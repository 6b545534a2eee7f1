// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"bytes"
	"context"

	v1 "k8s.io/api/core/v1"
)

// certificate collects the files of a podCertificate projection: a credential bundle, or a separate key and chain.
func (c *collector) certificate(ctx context.Context, source int, want *v1.PodCertificateProjection) error {
	key, chain, err := c.opts.Objects.PodCertificate(ctx, c.pod, c.volume, source, want)
	if err != nil {
		return err
	}
	user, mode := c.credentialOwner(want.User)
	for _, file := range []struct {
		path    string
		content []byte
	}{
		{want.CredentialBundlePath, bytes.Join([][]byte{key, chain}, nil)}, {want.KeyPath, key}, {want.CertificateChainPath, chain},
	} {
		if file.path != "" {
			add(c, file.path, file.content, &mode, user)
		}
	}
	return nil
}
