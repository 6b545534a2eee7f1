// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"os"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// holdStarts replaces runc with a script that delays the result of a start for as long as the file %[1]s exists.
const holdStarts = `cp "$BIN/runc" "$DIR/real-runc"
cat > "$DIR/slow-runc" <<EOF
#!/bin/sh
case " \$* " in *" start "*) ;; *) exec "$DIR/real-runc" "\$@" ;; esac
"$DIR/real-runc" "\$@" || exit
while [ -e "%[1]s" ]; do sleep 0.1; done
EOF
chmod +x "$DIR/slow-runc"
mount --bind "$DIR/slow-runc" "$BIN/runc"`

func TestStartThatContainerdDidNotSurviveCountsAsARestart(t *testing.T) {
	t.Parallel()
	f := framework.NewFixture(t, framework.SharedEnvironment(t).StartNode(t))
	framework.Must(t, onMachine(f, fmt.Sprintf(holdStarts, f.MarkPath("hold"))))
	pod := f.CreatePod(f.NewPod("job", "echo x >> /marks/runs", framework.WithRestartPolicy(v1.RestartPolicyNever),
		framework.WithInitContainer("init", "until [ -e /marks/hold ]; do sleep 0.1; done")))
	f.AwaitEvent(pod, "Started", "")
	f.PutMark("hold")
	f.AwaitMark("runs")
	framework.Must(t, f.Host.KillContainerd())
	framework.Must(t, os.Remove(f.MarkPath("hold")))
	framework.Must(t, f.Host.StartContainerd(t.Context()))

	pod = f.AwaitPhase(pod, v1.PodSucceeded)
	runs, restarts := f.MarkLines("runs"), int(pod.Status.ContainerStatuses[0].RestartCount)
	if runs != 2 || restarts != 1 {
		t.Fatalf("the command ran %d times, and the restart count is %d; want 2 and 1", runs, restarts)
	}
	f.AwaitEvent(pod, "StartInterrupted", "may have run")
}
