// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/monitoring"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// prometheusServer is a real Prometheus that evaluates the rules in deploy/monitoring.
type prometheusServer struct{ url string }

// startPrometheus scrapes the targets every second. It also scrapes the kubelet APIs as the job "kubelet", as kube-prometheus does.
func startPrometheus(t *testing.T, c *testbed.Cluster, targets, kubeletAPIs []string) prometheusServer {
	t.Helper()
	const config = `global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [%q]
scrape_configs:
  - job_name: fleet
    static_configs: [{targets: ["%s"]}]
  - job_name: kubelet
    scheme: https
    tls_config: {cert_file: %q, key_file: %q, insecure_skip_verify: true}
    static_configs: [{targets: ["%s"]}]
`
	rules, err := filepath.Abs(monitoring.AlertsFile)
	framework.Must(t, err)
	dir, admin := t.TempDir(), c.RESTConfig()
	text := fmt.Appendf(nil, config, rules, strings.Join(targets, `", "`), admin.CertFile, admin.KeyFile, strings.Join(kubeletAPIs, `", "`))
	framework.Must(t, os.WriteFile(filepath.Join(dir, "prometheus.yaml"), text, 0o600))
	port, err := c.FreePort()
	framework.Must(t, err)
	address := "127.0.0.1:" + strconv.Itoa(port)
	process, err := c.Run("prometheus", c.Command(context.Background(), "prometheus", "--web.listen-address", address,
		"--config.file", filepath.Join(dir, "prometheus.yaml"), "--storage.tsdb.path", filepath.Join(dir, "data")))
	framework.Must(t, err)
	t.Cleanup(func() { framework.Must(t, process.Kill()) })
	return prometheusServer{url: "http://" + address}
}

// promSeries is one series of a query result. An instant query sets Value, and a range query sets Values.
type promSeries struct {
	Labels map[string]string `json:"metric"`
	Value  [2]json.RawMessage
	Values [][2]json.RawMessage
}

// promRule is the state of an alerting rule.
type promRule struct {
	Name, Health, LastError string
	Alerts                  []struct {
		State               string
		Labels, Annotations map[string]string
	}
}

// promData has the fields of the responses to queries and to the list of rules.
type promData struct {
	Result []promSeries
	Groups []struct{ Rules []promRule }
}

func (p prometheusServer) get(ctx context.Context, endpoint string, parameters url.Values) (promData, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.url+"/api/v1/"+endpoint+"?"+parameters.Encode(), nil)
	if err != nil {
		return promData{}, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return promData{}, err
	}
	defer response.Body.Close()
	var body struct {
		Status, Error string
		Data          promData
	}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil {
		return promData{}, fmt.Errorf("decoding a response with status %s: %w", response.Status, err)
	}
	if body.Status != "success" {
		return promData{}, fmt.Errorf("%s: %s", response.Status, body.Error)
	}
	return body.Data, nil
}

func (p prometheusServer) query(ctx context.Context, expr string) ([]promSeries, error) {
	data, err := p.get(ctx, "query", url.Values{"query": {expr}})
	return data.Result, err
}

// queryRange evaluates expr over the last ten minutes.
func (p prometheusServer) queryRange(ctx context.Context, expr string) ([]promSeries, error) {
	now := time.Now()
	data, err := p.get(ctx, "query_range", url.Values{
		"query": {expr}, "start": {now.Add(-10 * time.Minute).Format(time.RFC3339)}, "end": {now.Format(time.RFC3339)}, "step": {"10s"},
	})
	return data.Result, err
}

func (p prometheusServer) rules(ctx context.Context) (rules []promRule, err error) {
	data, err := p.get(ctx, "rules", nil)
	for _, group := range data.Groups {
		rules = append(rules, group.Rules...)
	}
	return rules, err
}

// awaitValue waits until expr returns one series with the given value.
func (p prometheusServer) awaitValue(t *testing.T, expr, want string) {
	t.Helper()
	poll.Eventually(t, framework.Timeout, expr+" is "+want, func() error {
		result, err := p.query(t.Context(), expr)
		if err == nil && (len(result) != 1 || string(result[0].Value[1]) != strconv.Quote(want)) {
			err = fmt.Errorf("the result is %s", result)
		}
		return err
	})
}
