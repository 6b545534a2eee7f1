// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// NodeMetrics returns the metrics of tombolo node, through the API server.
func (f *Fixture) NodeMetrics() string {
	f.Helper()
	return f.Kubectl("get", "--raw", "/api/v1/nodes/"+f.NodeName+"/proxy/metrics")
}

// HostMetrics returns the metrics of tombolo host.
func (f *Fixture) HostMetrics() string {
	f.Helper()
	ctx, cancel := context.WithTimeout(f.Context(), Timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+net.JoinHostPort(f.Host.Address().String(), nodes.HostMetricsPort)+"/metrics", nil)
	Must(f.T, err)
	request.Close = true
	return f.readMetrics(request)
}

// ScrapeNode returns the metrics of a node that has --metrics-address.
func ScrapeNode(f *Fixture) string {
	f.Helper()
	request, err := http.NewRequestWithContext(f.Context(), http.MethodGet, "http://"+f.MetricsAddress+"/metrics", nil)
	Must(f.T, err)
	return f.readMetrics(request)
}

// readMetrics stops the test unless the request succeeds, because every series would count as zero in an error page.
func (f *Fixture) readMetrics(request *http.Request) string {
	f.Helper()
	response, err := http.DefaultClient.Do(request)
	Must(f.T, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	Must(f.T, err)
	if response.StatusCode != http.StatusOK {
		f.Fatalf("GET %s returned %s: %s", request.URL, response.Status, body)
	}
	return string(body)
}

// MetricSum adds up the series that start with prefix.
func MetricSum(t *testing.T, metrics, prefix string) (sum float64) {
	t.Helper()
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, prefix) {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
			Must(t, err)
			sum += value
		}
	}
	return sum
}

// AwaitMetrics waits until each series is positive.
func AwaitMetrics(f *Fixture, scrape func() string, series ...string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, "positive metrics", func() error {
		metrics := scrape()
		for _, prefix := range series {
			if MetricSum(f.T, metrics, prefix) <= 0 {
				return fmt.Errorf("%s is zero or missing", prefix)
			}
		}
		return nil
	})
}
