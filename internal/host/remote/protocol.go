// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"bytes"
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/internal/util/ratelog"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// The protocol version covers the semantics of HostService and of the forwarded CRI calls. Increment it only for a change that
// would make an unaware peer misbehave, not for an optional field or method. Peers interoperate if their ranges overlap.
const (
	oldestProtocol = 1
	newestProtocol = 1
)

// protocolHeader is the gRPC metadata key for the node's protocol range and Tombolo version, such as "1-2 v1.2.3".
const protocolHeader = "tombolo-protocol"

// maxVersion limits the length of a version string in bytes.
const maxVersion = 100

// protocolRange is a peer's Tombolo version and the protocol versions that it supports.
type protocolRange struct {
	version        string
	oldest, newest uint32
}

func supportedProtocols(version string) protocolRange {
	return protocolRange{version: version, oldest: oldestProtocol, newest: newestProtocol}
}

// String formats the range for error messages.
func (t protocolRange) String() string {
	if t.oldest == t.newest {
		return fmt.Sprintf("tombolo %s with protocol %d", t.version, t.newest)
	}
	return fmt.Sprintf("tombolo %s with protocols %d to %d", t.version, t.oldest, t.newest)
}

// header formats the range as a value of protocolHeader.
func (t protocolRange) header() string {
	return fmt.Sprintf("%d-%d %s", t.oldest, t.newest, sanitizeVersion(t.version))
}

// parseProtocolRange parses a value of protocolHeader. A malformed value yields the range 0-0, which no release supports.
func parseProtocolRange(header string) protocolRange {
	span, version, _ := strings.Cut(header, " ")
	first, last, _ := strings.Cut(span, "-")
	t := protocolRange{version: sanitizeVersion(version)}
	oldest, errOldest := strconv.ParseUint(first, 10, 32)
	newest, errNewest := strconv.ParseUint(last, 10, 32)
	if errOldest == nil && errNewest == nil {
		t.oldest, t.newest = uint32(oldest), uint32(newest)
	}
	return t
}

// sanitizeVersion truncates an untrusted version string and makes it printable ASCII.
func sanitizeVersion(version string) string {
	return safetext.ASCII(version[:min(len(version), maxVersion)])
}

// SkewError reports that node and host have no protocol version in common. It names both versions, the older side and the remedy.
type SkewError struct {
	Reason, Remedy string
}

// Error returns the reason followed by the remedy.
func (e *SkewError) Error() string { return e.Reason + "; " + e.Remedy }

// skew returns nil if the protocol ranges of node and host overlap.
func skew(node, host protocolRange) *SkewError {
	switch {
	case node.newest < host.oldest:
		return tooOld("node", node, host, host.version)
	case host.newest < node.oldest:
		return tooOld("host", node, host, node.version)
	}
	return nil
}

func tooOld(which string, node, host protocolRange, target string) *SkewError {
	return &SkewError{
		Reason: fmt.Sprintf("unsupported version skew, the %s is too old: the node runs %s, the host runs %s", which, node, host),
		Remedy: fmt.Sprintf("upgrade tombolo %s to %s or a compatible version", which, target),
	}
}

// versionGate rejects calls from a node whose protocol range does not overlap the host's.
type versionGate struct {
	own protocolRange
	log *ratelog.Logger

	mu         sync.Mutex
	lastReason string // of the last logged rejection
}

// admit rejects with Unavailable, so that the node treats it as a link failure and not as a pod failure. Hello is always admitted,
// because it reports the host's range. The skew is still logged, since an incompatible node makes no call after Hello.
func (g *versionGate) admit(ctx context.Context, method string) error {
	values := metadata.ValueFromIncomingContext(ctx, protocolHeader)
	if len(values) == 0 { // the offline engine, or a tool such as crictl
		return nil
	}
	reason := skew(parseProtocolRange(values[0]), g.own)
	if reason == nil {
		return nil
	}
	g.logRejection(ctx, reason.Error())
	if method == hostpb.HostService_Hello_FullMethodName {
		return nil
	}
	return status.Error(codes.Unavailable, reason.Error())
}

// logRejection logs a rejection unless it repeats the previous one.
func (g *versionGate) logRejection(ctx context.Context, reason string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.lastReason != reason {
		g.lastReason = reason
		g.log.Warn("Rejected a node with an incompatible version", "from", grpcutil.PeerAddress(ctx), "reason", reason)
	}
}

// settingsHeader is the header of an HTTP/2 server's first frame after its three length bytes: type SETTINGS, no flags, stream 0.
var settingsHeader = []byte{4, 0, 0, 0, 0, 0}

// CheckServerPreface checks that the first bytes from a server, at least nine, are the HTTP/2 preface that a gRPC server sends.
// The error quotes the start of data.
func CheckServerPreface(data []byte) error {
	if len(data) >= 3 && bytes.HasPrefix(data[3:], settingsHeader) {
		return nil
	}
	return fmt.Errorf("not a gRPC server: received %+.40q", data)
}
