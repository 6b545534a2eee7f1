// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	vkerrdefs "github.com/virtual-kubelet/virtual-kubelet/errdefs"
	"github.com/virtual-kubelet/virtual-kubelet/node/api"
	"google.golang.org/grpc/test/bufconn"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"
)

const (
	// bufferBytes is the buffer of one direction of a connection.
	bufferBytes = 64 << 10
	// maxErrorBytes limits the response body that becomes an error message.
	maxErrorBytes = 64 << 10
)

// Client calls the handler that is passed to Serve.
type Client struct {
	listener  *bufconn.Listener
	transport *http.Transport
}

// New returns a Client.
func New() *Client {
	listener := bufconn.Listen(bufferBytes)
	return &Client{listener: listener, transport: &http.Transport{
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return listener.DialContext(ctx) },
		DisableKeepAlives: true, DisableCompression: true,
	}}
}

// Serve serves the Client's requests with kubeletAPI until ctx is canceled, which also ends all streams. It must be called only once.
func (c *Client) Serve(ctx context.Context, kubeletAPI http.Handler) error {
	server := &http.Server{ //nolint:gosec // the only peer is the Client, so headers need no timeout
		Handler: kubeletAPI, BaseContext: func(net.Listener) context.Context { return ctx },
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.Serve(c.listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// GetContainerLogs returns a container's log. A Tail of zero means all lines, because virtual-kubelet passes zero if it is unset.
func (c *Client) GetContainerLogs(ctx context.Context, namespace, pod, container string, o api.ContainerLogOpts) (io.ReadCloser, error) {
	query := url.Values{}
	for name, set := range map[string]bool{"follow": o.Follow, "previous": o.Previous, "timestamps": o.Timestamps} {
		query.Set(name, strconv.FormatBool(set))
	}
	for name, n := range map[string]int{"tailLines": o.Tail, "limitBytes": o.LimitBytes, "sinceSeconds": o.SinceSeconds} {
		if n != 0 {
			query.Set(name, strconv.Itoa(n))
		}
	}
	if !o.SinceTime.IsZero() {
		query.Set("sinceTime", o.SinceTime.Format(time.RFC3339Nano))
	}
	return c.get(ctx, location(query, "containerLogs", namespace, pod, container), "text/plain")
}

// GetStatsSummary returns the node's /stats/summary.
func (c *Client) GetStatsSummary(ctx context.Context) (*stats.Summary, error) {
	body, err := c.get(ctx, location(nil, "stats", "summary"), "application/json")
	if err != nil {
		return nil, err
	}
	defer body.Close()
	summary := &stats.Summary{}
	if err := json.NewDecoder(body).Decode(summary); err != nil {
		return nil, fmt.Errorf("decoding the stats summary: %w", err)
	}
	return summary, nil
}

// GetMetricsResource returns the node's /metrics/resource.
func (c *Client) GetMetricsResource(ctx context.Context) ([]*dto.MetricFamily, error) {
	format := expfmt.NewFormat(expfmt.TypeProtoDelim)
	body, err := c.get(ctx, location(nil, "metrics", "resource"), string(format))
	if err != nil {
		return nil, err
	}
	defer body.Close()
	var families []*dto.MetricFamily
	for decoder := expfmt.NewDecoder(body, format); ; {
		family := &dto.MetricFamily{}
		if err := decoder.Decode(family); errors.Is(err, io.EOF) {
			return families, nil
		} else if err != nil {
			return nil, fmt.Errorf("decoding the resource metrics: %w", err)
		}
		families = append(families, family)
	}
}

// get returns the body of a successful response. Errors have the class from which virtual-kubelet derives its status code.
func (c *Client) get(ctx context.Context, u *url.URL, accept string) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Accept", accept)
	response, err := c.transport.RoundTrip(req)
	if err != nil {
		return nil, fmt.Errorf("calling the node's kubelet API: %w", err)
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBytes))
	message := strings.TrimSpace(string(body))
	switch response.StatusCode {
	case http.StatusNotFound:
		return nil, vkerrdefs.NotFound(message)
	case http.StatusBadRequest, http.StatusUnprocessableEntity:
		return nil, vkerrdefs.InvalidInput(message)
	default:
		return nil, errors.New(message)
	}
}

func location(query url.Values, segments ...string) *url.URL {
	u := &url.URL{Scheme: "http", Host: "kubelet.invalid", RawQuery: query.Encode()}
	for _, segment := range segments {
		u.Path += "/" + segment
		u.RawPath += "/" + url.PathEscape(segment)
	}
	return u
}
