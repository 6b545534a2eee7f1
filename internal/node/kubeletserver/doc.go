// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package kubeletserver serves the kubelet's HTTPS API (port 10250), which backs `kubectl logs`, `exec`, `attach`, `cp` and
// `port-forward`, the API server's node proxy, and metrics scraping.
//
// Every request is authenticated by client certificate or TokenReview and authorized by SubjectAccessReview. Logs are read over
// the host link. Interactive streams are proxied to the runtime's streaming server frame by frame, so the runtime handles terminal
// resizing, stdin EOF and exit codes.
//
// The package must not depend on how the host is reached (package link) or how pods are run (it has only a read-only view of
// package lifecycle), and it never modifies cluster state.
//
// virtual-kubelet's handlers are not used: they terminate streams in their own copy of the streaming server, close idle streams
// after 30 seconds, and cannot distinguish `--tail=0` from an unset tail.
//
// # Authentication and authorization
//
// A TokenReview is cached for 2 minutes, an allowed SubjectAccessReview for 5 minutes and a denied one for 30 seconds. An unknown route
// needs the HTTP method's verb on nodes/proxy. The minimum TLS version is 1.2.
//
// While the API server is unreachable, a caller without a cached decision is rejected. --enable-debugging-handlers=false also disables
// /runningpods/, /tombolo/checks and the restarts of containerd and the machine.
//
// # Configuration
//
// /configz returns {"kubeletconfig": …} in version kubelet.config.k8s.io/v1beta1, including discovered values such as the cgroup driver and
// the cluster DNS address. A field without a counterpart in Tombolo is absent or zero. Over tls:// and reverse://, the settings for log
// rotation and image garbage collection are absent too, because they are flags of "tombolo host".
//
// The credentials for static pod manifests are never served. /configz omits the headers and the URL's user and query, /flagz shows
// CLASSIFIED for both flags, and /debug/pprof/cmdline omits all arguments.
//
// # Stats
//
// Container CPU and memory usage comes from containerd. The host adds what containerd lacks: the usage of volumes and logs, the other
// counters of the cgroups, and those of the network. It measures storage only for scrapes, which get the cached result. Unlike with a
// kubelet, a claim that is bound to a hostPath volume reports its usage too.
//
// With cgroup v2, container_memory_failcnt is always 0, and so is container_memory_max_usage_bytes before Linux 5.19. memory.availableBytes
// appears only for a pod or container with a memory limit.
//
// # Logs
//
// sinceSeconds uses the host's clock, which also timestamps the lines. The log of a container that containerd has removed is available for
// as long as its file exists. A log record rarely reaches the size limit, because containerd splits long lines into records of 16 KiB,
// unless its max_container_log_line_size is changed.
//
// sinceTime is a time by the host's clock too. An interrupted log ends with an error line, except with follow and timestamps, where that
// line would make log collectors skip lines when they resume.
//
// # Substituted pods
//
// A pod that the node reports as Running without running it (podrules.Substituted) is listed like an idle pod. Its pod and log directories
// on the host are empty, and are created only while the host is connected.
//
// # Streams
//
// Streams are proxied without the client's credentials. containerd speaks SPDY up to v4 and WebSocket v4. The server translates kubectl's
// WebSocket protocols to SPDY: v5 for commands, and the tunnel for port forwarding.
//
// A command whose stream ends without the runtime's exit status fails at the client, even if the node process is killed. A WebSocket then
// lacks its close frame, and a SPDY v4 client has received the start of a status that it cannot parse (exitStatusWriter).
//
// The server queues nothing for a stalled client beyond one chunk and maxUnsentBytes. What the host has sent ahead counts against the budget
// of Options.Streams, ReadLog and ReserveCall. Without room in that budget, a file of /logs is read in small parts.
//
// While the host is unreachable, /pods, /healthz/ping and /metrics keep working, the last without its claim and log metrics.
//
// # Differences from the kubelet
//
//   - When a log is rotated while kubectl logs -f lags behind, the kubelet sends nothing more, or one file twice. Tombolo sends the rest of
//     the old file, then each newer file that still exists. A slow link must not end the log.
//
// # Structure
//
// Server owns the listener and the requests in flight. It passes each request through accessControl to the router, whose routes (routes.go)
// have one handler per concern.
//
// # Concurrency
//
// A Server handles requests concurrently, and each request waits for the goroutines it starts. Storage measurements outlive the scrape that
// starts them, and Run cancels and waits for them too.
package kubeletserver
