// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
)

// WriteText prints the status as a summary and a table of pods.
func (s *Status) WriteText(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "Link:\t%s\nNode:\t%s\n", s.Link.State, cmp.Or(s.Link.Node, Unknown))
	switch {
	case s.Link.Error != "":
		fmt.Fprintf(w, "Error:\t%s\n", s.Link.Error)
	case !s.Link.LastSeen.IsZero():
		fmt.Fprintf(w, "Last seen:\t%s\n", s.Link.LastSeen.Format(time.RFC3339))
	case s.Link.State == LinkDisconnected:
		fmt.Fprint(w, "Last seen:\tNot since the host process started\n")
	}
	if s.Link.State == LinkDisconnected && s.Link.OfflineSeconds != nil {
		fmt.Fprintf(w, "Offline for:\t%s\n", seconds(*s.Link.OfflineSeconds))
	}
	for _, address := range s.Link.Addresses {
		fmt.Fprintf(w, "Address:\t%s\n", address.Address)
		if address.LastError != "" {
			fmt.Fprintf(w, "Last error:\t%s\n", address.LastError)
		}
	}
	if s.Protection != nil {
		fmt.Fprintf(w, "Protected:\tThe machine does not power itself off, because %s\n", s.Protection.Because)
	}
	fmt.Fprintf(w, "Standby:\t%s\n", s.OfflineEngine.text())
	if s.Checkpoint.Exists {
		fmt.Fprintf(w, "Checkpoint:\t%d pod(s)\n", s.Checkpoint.Pods)
	} else {
		fmt.Fprint(w, "Checkpoint:\tNone\n")
	}
	if s.Policy != "" {
		fmt.Fprintf(w, "Policy:\t%s\n", s.Policy)
	}
	fmt.Fprint(w, "\nNAMESPACE\tNAME\tSTATE\tRESTARTS\tIN CHECKPOINT\n")
	for _, pod := range s.Pods {
		restarts, stored := strconv.FormatInt(pod.Restarts, 10), "no"
		if pod.State == Unknown {
			restarts = "-"
		}
		if pod.InCheckpoint {
			stored = "yes"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", pod.Namespace, pod.Name, pod.stateText(), restarts, stored)
	}
	for _, pod := range s.Pods {
		if pod.Problem != "" {
			fmt.Fprintf(w, "\nPod %s/%s: %s\n", pod.Namespace, pod.Name, pod.Problem)
		}
	}
	for _, warning := range s.Warnings {
		fmt.Fprintf(w, "\nWarning: %s\n", warning)
	}
	return w.Flush()
}

func seconds(n int64) time.Duration { return time.Duration(n) * time.Second }

func (s OfflineEngine) text() string {
	switch s.State {
	case EngineDisabled:
		return s.State + " (--offline-max is not set)"
	case EngineRunning:
		return fmt.Sprintf("%s for another %s, until %s", s.State, seconds(s.RemainingSeconds), s.Until.Format(time.RFC3339))
	case EngineIdle, EngineExpired:
		return fmt.Sprintf("%s (--offline-max is %s)", s.State, seconds(s.MaxSeconds))
	}
	return s.State
}

// stateText names the failed containers, which a running sidecar would otherwise hide.
func (p Pod) stateText() string {
	var failed []string
	for _, c := range p.Containers {
		if c.failed() {
			failed = append(failed, fmt.Sprintf("%s exited with %d", c.Name, *c.ExitCode))
		}
	}
	if len(failed) == 0 {
		return p.State
	}
	return p.State + " (" + strings.Join(failed, ", ") + ")"
}
