// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// PullImage pulls an image and returns the reference to create containers from. The call has no deadline; canceling ctx stops
// the pull. If the runtime abandons a pull for lack of progress, the error is Aborted.
func (c *Client) PullImage(ctx context.Context, req *runtimeapi.PullImageRequest) (string, error) {
	resp, err := Call(ctx, c, "pull_image", noDeadline, c.pullImage, req)
	if err != nil {
		return "", err
	}
	if resp.GetImageRef() == "" {
		return "", fmt.Errorf("%w: runtime returned no reference for image %q", errdefs.ErrInternal, req.GetImage().GetImage())
	}
	return resp.GetImageRef(), nil
}

// pullImage maps a pull that the runtime canceled (containerd's progress timeout) to Aborted. gRPC reports both that and a
// closed connection as Canceled.
func (c *Client) pullImage(
	ctx context.Context, req *runtimeapi.PullImageRequest, opts ...grpc.CallOption,
) (*runtimeapi.PullImageResponse, error) {
	resp, err := c.images.PullImage(ctx, req, opts...)
	if s := status.Convert(err); s.Code() == codes.Canceled && ctx.Err() == nil && !fromTransport(s.Message()) {
		return nil, status.Error(codes.Aborted, s.Message())
	}
	return resp, err
}

// ImageStatus returns the image with the given name or reference, or nil and no error if the image is not present.
func (c *Client) ImageStatus(ctx context.Context, image string) (*runtimeapi.Image, error) {
	req := &runtimeapi.ImageStatusRequest{Image: &runtimeapi.ImageSpec{Image: image}}
	resp, err := Call(ctx, c, "image_status", DefaultTimeout, c.images.ImageStatus, req)
	if err != nil {
		return nil, ignoreNotFound(err)
	}
	if resp.GetImage() != nil && resp.GetImage().GetId() == "" {
		return nil, fmt.Errorf("%w: runtime returned no ID for image %q", errdefs.ErrInternal, image)
	}
	return resp.GetImage(), nil
}

// ListImages returns all of the runtime's images, including those pulled by other clients.
func (c *Client) ListImages(ctx context.Context) ([]*runtimeapi.Image, error) {
	resp, err := Call(ctx, c, "list_images", DefaultTimeout, c.images.ListImages, &runtimeapi.ListImagesRequest{})
	return resp.GetImages(), err
}

// ImageFsInfo returns the usage of the filesystems that hold images and writable layers.
func (c *Client) ImageFsInfo(ctx context.Context) (*runtimeapi.ImageFsInfoResponse, error) {
	return Call(ctx, c, "image_fs_info", DefaultTimeout, c.images.ImageFsInfo, &runtimeapi.ImageFsInfoRequest{})
}

// RemoveImage removes an image and all its tags. Removing a missing image succeeds.
func (c *Client) RemoveImage(ctx context.Context, id string) error {
	req := &runtimeapi.RemoveImageRequest{Image: &runtimeapi.ImageSpec{Image: id}}
	_, err := Call(ctx, c, "remove_image", DefaultTimeout, c.images.RemoveImage, req)
	return ignoreNotFound(err)
}
