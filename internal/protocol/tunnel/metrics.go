// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// DNSResult is where the answer to a pod's DNS query came from.
type DNSResult string

// The values of the label "result" of tombolo_network_dns_queries_total.
const (
	DNSCached       DNSResult = "cached"
	DNSForwarded    DNSResult = "forwarded"
	DNSLocal        DNSResult = "local"
	DNSStale        DNSResult = "stale"
	DNSHostResolver DNSResult = "host_resolver"
	DNSFailed       DNSResult = "failed"
)

// DropReason is why a datagram was dropped.
type DropReason string

// The values of the label "reason" of dropped datagrams.
const (
	// DropQueueFull means that the flow's backlog or the shared memory was exhausted.
	DropQueueFull DropReason = "queue_full"
	// DropSocketFull means that the kernel dropped the datagram at a relay's socket.
	DropSocketFull DropReason = "socket_full"
	// DropUndeliverable means that the flow was rejected or had ended, or that the link was down.
	DropUndeliverable DropReason = "undeliverable"
	// DropRateLimit means that an ICMP echo request exceeded the rate limit.
	DropRateLimit DropReason = "rate_limit"
)

var (
	dropReasons    = []DropReason{DropQueueFull, DropSocketFull, DropUndeliverable, DropRateLimit}
	dnsResults     = []DNSResult{DNSCached, DNSForwarded, DNSLocal, DNSStale, DNSHostResolver, DNSFailed}
	protocolLabels = map[networkpb.Protocol]string{
		networkpb.Protocol_PROTOCOL_TCP:  "tcp",
		networkpb.Protocol_PROTOCOL_UDP:  "udp",
		networkpb.Protocol_PROTOCOL_ICMP: "icmp",
	}
)

// maxWarnings limits the warnings that the host buffers until it can report them to the node. The oldest are dropped first.
const maxWarnings = 16

// Metrics counts the traffic of all tunnels of a process. The host also reports DNS queries and flow limit resets to the node,
// because a host behind ssh:// or NAT cannot be scraped.
type Metrics struct {
	// Warned is set when the host reports a warning. The node then fetches the host's warnings, and clears the flag.
	Warned atomic.Bool
	// ReportDrops includes the counts of dropped datagrams in the reports to the node. The host sets it before it uses the Metrics.
	ReportDrops bool
	// Denials has some of the connections that NetworkPolicy has denied, in this process or at its peer.
	Denials chan Target

	flows                                *prometheus.GaugeVec
	total, resets, dials, queries, bytes *prometheus.CounterVec
	drops                                *prometheus.CounterVec
	sent, received, resumptions          prometheus.Counter
	packetDrops                          prometheus.Counter
	lanes                                prometheus.Gauge

	mu     sync.Mutex
	report *networkpb.Report // counts and warnings not yet sent to the peer; nil if there are none
}

// NewMetrics returns the metrics and registers them, unless registerer is nil.
func NewMetrics(registerer prometheus.Registerer) *Metrics {
	counter := func(name, label, help string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, []string{label})
	}
	bytes := counter("tombolo_network_bytes_total", "direction", "Payload bytes of pod traffic that this process sent or received over the link.")
	m := &Metrics{
		Denials: make(chan Target, maxWarnings),
		flows: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "tombolo_network_flows", Help: "Number of open pod flows on the link, by protocol.",
		}, []string{"protocol"}),
		total:   counter("tombolo_network_flows_total", "protocol", "Number of pod flows opened on the link, by protocol."),
		resets:  counter("tombolo_network_flow_resets_total", "reason", "Number of pod flows that were reset after they were established or because of a limit, by reason."),
		dials:   counter("tombolo_network_dial_errors_total", "reason", "Number of pod flows that were rejected or failed to connect, by reason."),
		queries: counter("tombolo_network_dns_queries_total", "result", "Number of pod queries to the cluster DNS address, by source of the answer."),
		drops:   counter("tombolo_network_dropped_datagrams_total", "reason", "Number of pod datagrams that the relays dropped, by reason. A node includes those of its host."),
		bytes:   bytes, sent: bytes.WithLabelValues("sent"), received: bytes.WithLabelValues("received"),
		resumptions: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "tombolo_network_tunnel_resumptions_total",
			Help: "Number of times that the TCP or the UDP tunnel continued with its flows after the link's main connection was replaced.",
		}),
		packetDrops: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "tombolo_network_dropped_packets_total", Help: "Number of pod packets that this process dropped because a tunnel was congested.",
		}),
		lanes: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "tombolo_network_lanes", Help: "Number of TCP connections that carry pod traffic in addition to the link's main connection.",
		}),
	}
	// A series must start at zero, or an alert on increase() misses the first burst of resets.
	for _, reason := range []networkpb.Reason{networkpb.Reason_REASON_FLOW_LIMIT, networkpb.Reason_REASON_MEMORY_LIMIT} {
		m.resets.WithLabelValues(reasonLabel(reason))
	}
	for _, reason := range dropReasons {
		m.drops.WithLabelValues(string(reason))
	}
	m.Register(registerer)
	return m
}

// DropsOnly returns Metrics that add only dropped datagrams and packets to m. It is for a tunnel that forwards flows that m already counts, so that
// they are not counted twice.
func (m *Metrics) DropsOnly() *Metrics {
	hop := NewMetrics(nil)
	hop.drops, hop.packetDrops = m.drops, m.packetDrops
	return hop
}

// Dropped counts dropped datagrams.
func (m *Metrics) Dropped(reason DropReason, count int) {
	if count <= 0 {
		return
	}
	m.drops.WithLabelValues(string(reason)).Add(float64(count))
	if m.ReportDrops {
		m.updateReport(func(r *networkpb.Report) { r.DroppedDatagrams[string(reason)] += uint64(count) }) //nolint:gosec // count is positive
	}
}

func (m *Metrics) droppedPackets(count int) {
	if count > 0 {
		m.packetDrops.Add(float64(count))
	}
}

// Register registers the metrics, unless registerer is nil.
func (m *Metrics) Register(registerer prometheus.Registerer) {
	if registerer != nil {
		registerer.MustRegister(m.flows, m.total, m.resets, m.dials, m.queries, m.resumptions, m.lanes, m.bytes, m.drops, m.packetDrops)
	}
}

// DNSQuery counts a query that the host answered.
func (m *Metrics) DNSQuery(result DNSResult) {
	m.queries.WithLabelValues(string(result)).Inc()
	m.updateReport(func(r *networkpb.Report) { r.DnsQueries[string(result)]++ })
}

// ReportWarning adds a warning to the host's next report to the node. If a link failure loses the report, the node gets the warning from
// its next Configure RPC.
func (m *Metrics) ReportWarning(w *networkpb.Warning) {
	m.updateReport(func(r *networkpb.Report) {
		r.Warnings = append(r.Warnings[max(len(r.Warnings)-maxWarnings+1, 0):], w)
	})
}

// ReportDenial counts a connection that the host's filter has rejected, and adds it to the next report.
func (m *Metrics) ReportDenial(t Target) {
	m.aborted(networkpb.Reason_REASON_NETWORK_POLICY, false)
	m.updateReport(func(r *networkpb.Report) {
		r.Denied++
		if len(r.Denials) < maxWarnings {
			r.Denials = append(r.Denials, &networkpb.Open{Protocol: t.Protocol, Source: t.Source.String(), Destination: t.Destination.String()})
		}
	})
}

// OfferDenial adds a connection to Denials if there is room.
func (m *Metrics) OfferDenial(t Target) {
	select {
	case m.Denials <- t:
	default:
	}
}

func (m *Metrics) reportOverLimit() { m.updateReport(func(r *networkpb.Report) { r.OverLimit++ }) }

func (m *Metrics) updateReport(update func(*networkpb.Report)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.report == nil {
		m.report = &networkpb.Report{DnsQueries: map[string]uint64{}, DroppedDatagrams: map[string]uint64{}}
	}
	update(m.report)
}

func (m *Metrics) takeReport() (report *networkpb.Report) {
	m.mu.Lock()
	defer m.mu.Unlock()
	report, m.report = m.report, nil
	return report
}

// addReport adds the peer's counts. It ignores unknown labels, so that the peer cannot create time series.
func (m *Metrics) addReport(report *networkpb.Report) {
	for result, count := range report.GetDnsQueries() {
		if slices.Contains(dnsResults, DNSResult(result)) {
			m.queries.WithLabelValues(result).Add(float64(count))
		}
	}
	for _, reason := range dropReasons {
		m.drops.WithLabelValues(string(reason)).Add(float64(report.GetDroppedDatagrams()[string(reason)]))
	}
	if len(report.GetWarnings()) > 0 {
		m.Warned.Store(true)
	}
	if count := report.GetDenied(); count > 0 {
		m.dials.WithLabelValues(reasonLabel(networkpb.Reason_REASON_NETWORK_POLICY)).Add(float64(count))
	}
	for _, open := range report.GetDenials() {
		source, sourceErr := netip.ParseAddrPort(open.GetSource())
		destination, destinationErr := netip.ParseAddrPort(open.GetDestination())
		if sourceErr == nil && destinationErr == nil && source.Addr().Zone()+destination.Addr().Zone() == "" { // a zone is free text
			m.OfferDenial(Target{Protocol: open.GetProtocol(), Source: source, Destination: destination})
		}
	}
	if count := report.GetOverLimit(); count > 0 {
		m.resets.WithLabelValues(reasonLabel(networkpb.Reason_REASON_FLOW_LIMIT)).Add(float64(count))
	}
}

func (m *Metrics) opened(protocol networkpb.Protocol) {
	m.flows.WithLabelValues(protocolLabels[protocol]).Inc()
	m.total.WithLabelValues(protocolLabels[protocol]).Inc()
}

func (m *Metrics) closed(protocol networkpb.Protocol) {
	m.flows.WithLabelValues(protocolLabels[protocol]).Dec()
}

func (m *Metrics) aborted(reason networkpb.Reason, established bool) {
	switch {
	case reason == networkpb.Reason_REASON_UNSPECIFIED, reason == networkpb.Reason_REASON_PACKETS:
	case established || reason == networkpb.Reason_REASON_FLOW_LIMIT:
		m.resets.WithLabelValues(reasonLabel(reason)).Inc()
	default:
		m.dials.WithLabelValues(reasonLabel(reason)).Inc()
	}
}

func reasonLabel(reason networkpb.Reason) string {
	name, known := networkpb.Reason_name[int32(reason)]
	if !known {
		return "unknown"
	}
	return strings.ToLower(strings.TrimPrefix(name, "REASON_"))
}
