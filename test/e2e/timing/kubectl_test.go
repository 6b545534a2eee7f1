// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// A timedRequest is the result of a client's request.
type timedRequest struct {
	name string
	// startup is how long the client's process took to start, which took does not include.
	startup, took time.Duration
	err           error
}

func (r timedRequest) String() string {
	return fmt.Sprintf("%s took %.2f s after a startup of %.2f s", r.name, r.took.Seconds(), r.startup.Seconds())
}

// timeKubectl runs kubectl, and measures from its first log line. With -v=6, kubectl logs when it has loaded the kubeconfig, which
// precedes its first request.
func timeKubectl(f *framework.Fixture, args ...string) timedRequest {
	ctx, cancel := context.WithTimeout(f.Context(), framework.Timeout)
	defer cancel()
	log := &stampedLog{}
	cmd := f.KubectlCommand(ctx, append([]string{"-v=6"}, args...)...)
	cmd.Stderr = log
	began := time.Now()
	err := cmd.Run()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, log.text.String())
	}
	started := log.firstWrite
	if !strings.Contains(log.text.String(), "Config loaded") { // the first line may then follow the requests
		started = began
	}
	return timedRequest{name: "kubectl " + strings.Join(args, " "), startup: started.Sub(began), took: time.Since(started), err: err}
}

// A stampedLog is a writer that records when its text began.
type stampedLog struct {
	text       strings.Builder
	firstWrite time.Time
}

func (l *stampedLog) Write(data []byte) (int, error) {
	if l.firstWrite.IsZero() {
		l.firstWrite = time.Now()
	}
	return l.text.Write(data)
}
