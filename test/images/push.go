// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// Push uploads an image of the archive. repository is the URL that ends in /v2/NAME, and may have a username and a password.
func (r *Registry) Push(ctx context.Context, image string, repository *url.URL, tag string) error {
	root, ok := r.digests[image]
	if !ok {
		return fmt.Errorf("pushing %s: the archive has no such image", image)
	}
	var m manifest
	if err := json.NewDecoder(r.content(root)).Decode(&m); err != nil {
		return fmt.Errorf("pushing %s: %w", image, err)
	}
	for _, blob := range append(m.Layers, m.Config) {
		location, err := upload(ctx, http.MethodPost, repository.JoinPath("blobs", "uploads/"), "", io.NewSectionReader(nil, 0, 0))
		if err != nil {
			return fmt.Errorf("pushing %s: %w", image, err)
		}
		query := location.Query()
		query.Set("digest", blob.Digest)
		location.RawQuery, location.User = query.Encode(), repository.User
		if _, err := upload(ctx, http.MethodPut, location, "application/octet-stream", r.content(blob)); err != nil {
			return fmt.Errorf("pushing %s: %w", image, err)
		}
	}
	if _, err := upload(ctx, http.MethodPut, repository.JoinPath("manifests", url.PathEscape(tag)), root.MediaType, r.content(root)); err != nil {
		return fmt.Errorf("pushing %s: %w", image, err)
	}
	return nil
}

func (r *Registry) content(d descriptor) *io.SectionReader {
	return io.NewSectionReader(r.entries["blobs/"+strings.Replace(d.Digest, ":", "/", 1)], 0, d.Size)
}

// upload sends one request of a push, and returns the Location of its response.
func upload(ctx context.Context, method string, to *url.URL, mediaType string, body *io.SectionReader) (*url.URL, error) {
	request, err := http.NewRequestWithContext(ctx, method, to.String(), body)
	if err != nil {
		return nil, err
	}
	request.ContentLength = body.Size()
	request.Header.Set("Content-Type", mediaType)
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}} // without the machine's proxy
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		text, _ := io.ReadAll(response.Body)
		return nil, fmt.Errorf("%s %s: %s: %s", method, to.Path, response.Status, text)
	}
	return response.Location()
}
