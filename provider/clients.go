// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// The kubelet's default client rate limits: kubeAPIQPS, kubeAPIBurst, eventRecordQPS and eventBurst.
const (
	apiQPS     = 50
	apiBurst   = 100
	eventQPS   = 50
	eventBurst = 100
)

// heartbeatTimeout is the kubelet's timeout for node status and lease updates.
const heartbeatTimeout = 10 * time.Second

// clients are the node's API clients. Each has its own rate limiter, so a burst of one kind of request cannot delay another.
type clients struct {
	// objects reads the ConfigMaps, Secrets and other objects that pods reference, which may start many watches at once.
	objects kubernetes.Interface
	// general handles pods, pod statuses, watches, and SubjectAccessReviews, which only authenticated callers can trigger.
	general kubernetes.Interface
	// tokens sends TokenReviews, which any unauthenticated peer of the kubelet API can trigger in unlimited numbers.
	tokens kubernetes.Interface
	// heartbeat updates the Node and its Lease. It has a request timeout and no rate limit.
	heartbeat kubernetes.Interface
	events    kubernetes.Interface
	// account has the credentials from before TLS bootstrapping or impersonation. It is nil if those are the node's own.
	account kubernetes.Interface
}

func newClients(base *rest.Config, version string) (*clients, error) {
	var c clients
	for _, part := range []struct {
		name   string
		client *kubernetes.Interface
		set    func(*rest.Config)
	}{
		{"pods", &c.general, func(config *rest.Config) { config.QPS, config.Burst = apiQPS, apiBurst }},
		{"tokens", &c.tokens, func(config *rest.Config) { config.QPS, config.Burst = apiQPS, apiBurst }},
		{"objects", &c.objects, func(config *rest.Config) { config.QPS, config.Burst = apiQPS, apiBurst }},
		{"heartbeat", &c.heartbeat, func(config *rest.Config) { config.QPS, config.Timeout = -1, heartbeatTimeout }},
		{"events", &c.events, func(config *rest.Config) { config.QPS, config.Burst = eventQPS, eventBurst }},
	} {
		client, err := newClient(base, version, part.name, part.set)
		if err != nil {
			return nil, err
		}
		*part.client = client
	}
	return &c, nil
}

func newClient(base *rest.Config, version, part string, set func(*rest.Config)) (kubernetes.Interface, error) {
	config := rest.CopyConfig(base)
	config.UserAgent = userAgent(version, part)
	config.ContentType = runtime.ContentTypeProtobuf
	config.AcceptContentTypes = runtime.ContentTypeProtobuf + "," + runtime.ContentTypeJSON
	set(config)
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("creating a Kubernetes API client: %w", err)
	}
	return client, nil
}

func userAgent(version, part string) string { return "tombolo-node/" + version + " " + part }
