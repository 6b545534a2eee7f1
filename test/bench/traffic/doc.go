// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command traffic counts the bytes that an idle host exchanges with its node, and fails if a day's traffic exceeds 10 MB. It needs
// root and takes about 15 minutes, but no quiet machine.
//
// Two hosts behind NAT connect over reverse:// links, with the pod network and offline operation. One has no pods. The other has ten,
// each with a readiness probe, a liveness probe and a service account token. The kernel's counters of each host's uplink are read
// around two windows of five minutes. The first is idle. In the second, each token is renewed once, because the tokens have the shortest
// lifetime that the API allows. The difference is the cost of a renewal, which is scaled to the default lifetime of one hour.
//
// The command also reports two costs that the limit excludes: a scrape of /metrics/resource, and an unused Service with both local and
// remote backends, which may add 5 MB.
//
// These are not measured:
//
//   - One probe of the link per poll, for five minutes after the pods' last traffic.
//   - One ping per second with such a Service, until 10 s after the pods' last traffic.
//   - Failing probes, and the check every 10 s of each pod with an ephemeral storage limit.
//   - The framing of WebSocket or SSH, IPv6's larger headers, and retransmissions.
//
// A busy CPU adds packets, because calls and responses that are late travel alone.
package main
