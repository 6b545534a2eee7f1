// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

// CloudDriver is an autoscaler driver that forwards each call to the test's HTTP server at $CLOUD. It needs only busybox.
const CloudDriver = `#!/bin/sh
set -eu
data=none
if [ "$1" = create ]; then data=$(cat); fi
exec wget -q -O - --post-data "$data" "$CLOUD/$1?name=${2:-}"
`
