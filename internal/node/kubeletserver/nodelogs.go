// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"

	nodelogspb "github.com/tombolo-dev/tombolo/internal/feature/nodelogs/pb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/internal/util/logtail"
)

// nodeLogHandler serves /logs and the log of the host process.
type nodeLogHandler struct {
	conn        grpc.ClientConnInterface
	caller      hostCaller
	reserveCall func() (release func(), ok bool)
}

// serveNodeLogs serves the host's /var/log. Like a kubelet without enableSystemLogQuery, it ignores the query.
func (h *nodeLogHandler) serveNodeLogs(w http.ResponseWriter, r *http.Request) {
	client, name := nodelogspb.NewNodeLogsServiceClient(h.conn), r.PathValue("path")
	info, err := callHost(r.Context(), h.caller, "reading the host's logs", func(ctx context.Context) (*nodelogspb.StatResponse, error) {
		info, err := client.Stat(ctx, &nodelogspb.StatRequest{Path: []byte(name)})
		return info, grpcutil.ToNative(ctx, err)
	})
	switch {
	case err != nil:
		writeHostError(w, err)
	case !info.GetDirectory():
		file := &hostFile{client: client, reserveCall: h.reserveCall, name: name, size: info.GetSize()}
		serveHostFile(w, r, file, time.Unix(info.GetModified(), 0))
	case !strings.HasSuffix(r.URL.Path, "/"):
		// The location is relative, so that it also works through the API server's proxy.
		w.Header().Set("Location", relativeURL(path.Base(r.URL.Path)+"/"))
		w.WriteHeader(http.StatusMovedPermanently)
	default:
		writeListing(w, info.GetEntries())
	}
}

// serveHostLog serves the end of the host process's own log.
func (h *nodeLogHandler) serveHostLog(w http.ResponseWriter, r *http.Request) {
	data, err := callHost(r.Context(), h.caller, "reading the host's log", func(ctx context.Context) ([]byte, error) {
		resp, err := nodelogspb.NewNodeLogsServiceClient(h.conn).ReadHostLog(ctx, &nodelogspb.ReadHostLogRequest{},
			grpc.MaxCallRecvMsgSize(2*logtail.MaxBytes))
		return resp.GetData(), grpcutil.ToNative(ctx, err)
	})
	if err != nil {
		writeHostError(w, err)
		return
	}
	writeText(w, http.StatusOK, string(data))
}

func writeHostError(w http.ResponseWriter, err error) {
	if errdefs.IsPermissionDenied(err) {
		writeText(w, http.StatusForbidden, err.Error())
		return
	}
	writeText(w, streamStatus(err), err.Error())
}

func relativeURL(name string) string { return (&url.URL{Path: name}).String() }

// writeListing writes a directory in the format of the kubelet, which is that of http.FileServer.
func writeListing(w http.ResponseWriter, entries [][]byte) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = io.WriteString(w, "<!doctype html>\n<meta name=\"viewport\" content=\"width=device-width\">\n<pre>\n")
	for _, entry := range entries {
		_, _ = fmt.Fprintf(w, "<a href=\"%s\">%s</a>\n", html.EscapeString(relativeURL(string(entry))), html.EscapeString(string(entry)))
	}
	_, _ = io.WriteString(w, "</pre>\n")
}

// serveHostFile serves a file with support for ranges. A failed transfer ends before Content-Length, so the client notices it.
func serveHostFile(w http.ResponseWriter, r *http.Request, file *hostFile, modified time.Time) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	file.ctx = ctx
	// The type is never detected from the content, which a pod can choose.
	contentType := "text/plain; charset=utf-8"
	if strings.HasSuffix(file.name, ".gz") {
		contentType = "application/gzip"
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	http.ServeContent(w, r, "", modified, file)
}
