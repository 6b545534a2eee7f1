// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package warn

import "github.com/prometheus/client_golang/prometheus"

// siteMetrics describe the direct traffic within a site network, as of the host's last response.
type siteMetrics struct{ peers, blocked prometheus.Gauge }

// newSiteMetrics registers the metrics, unless registerer is nil.
func newSiteMetrics(registerer prometheus.Registerer) siteMetrics {
	m := siteMetrics{
		peers: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "tombolo_network_site_peers", Help: "Number of other hosts in this host's site, which is the group of hosts that " +
				"exchange pod traffic directly over a LAN.",
		}),
		blocked: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "tombolo_network_site_blocked",
			Help: "1 if pod traffic to another host of the same site (LAN) takes the detour through the cluster, because direct traffic " +
				"between the two hosts is blocked.",
		}),
	}
	if registerer != nil {
		registerer.MustRegister(m.peers, m.blocked)
	}
	return m
}
