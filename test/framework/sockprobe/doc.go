// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command sockprobe records what a socket observes, so that tests can compare an ordinary node's network with Tombolo's.
//
//	serve                                      serve TCP and UDP on port 8080
//	record POD SERVICE HOST UNUSED EMPTY       run all probes, and print one line "NAME: OBSERVATION" for each
//	probe NAME ADDRESS                         run one probe, and print its observation
//	lookup NAME                                print the addresses of a name, or why it has none
//	time NAME                                  print the mean time of a repeated lookup
//
// POD, SERVICE and HOST are the addresses and ports of one server, of its Service and of its hostPort. The next port of each is closed.
// UNUSED is an address in the server's pod CIDR that no pod has, and EMPTY is a Service without endpoints.
//
// An observation has no address and no time, so equal networks give equal records. Both ends need CAP_NET_ADMIN and CAP_NET_RAW.
// The command must not depend on Tombolo.
package main
