// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package selfshutdown

import (
	_ "embed" // for the script
	"fmt"
	"strings"
	"time"
)

// MinLimit outlasts a machine's installation, and an upgrade or a failover in the cluster.
const MinLimit = time.Hour

//go:embed timer.sh
var timer string

// startTimer must not block, because cloud-init runs it before systemd starts any service.
const startTimer = `systemd-run --no-block --unit=tombolo-self-shutdown --property=Restart=always --property=RestartSec=60 \
  --property=WorkingDirectory=/var/lib/cloud/instance /bin/sh /run/tombolo-self-shutdown.sh`

// CloudConfig returns the text to append to a cloud-config that has no bootcmd, or "" if limit is 0.
func CloudConfig(limit time.Duration) string {
	if limit == 0 {
		return ""
	}
	commands := fmt.Sprintf("cat >/run/tombolo-self-shutdown.sh <<'END'\nlimit=%.0f\n%sEND\n%s", limit.Seconds(), timer, startTimer)
	return "bootcmd:\n  - |\n    " + strings.ReplaceAll(commands, "\n", "\n    ") + "\n"
}
