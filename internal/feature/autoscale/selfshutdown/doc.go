// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package selfshutdown renders the user data with which an autoscaled machine powers itself off after it has lost its pool.
//
// The timer is a shell script, because a machine whose download fails has no tombolo binary. It reads the fields offlineSeconds and
// protectedBy of "tombolo host status" once a minute, so every later release must keep them. A host that does not run, or that the pool
// rejects, has no link. The count stands still while the command fails and the host's service is active. When the limit is reached, the
// script runs "tombolo host stop-pods", and powers off even if that fails, as it does with a binary of release 0.8. No Go code powers a
// machine off.
//
// cloud-init starts the timer at each boot from the current user data, and no unit is installed. A reused server or a copied disk
// therefore inherits neither the timer nor its count.
//
// # Stored format
//
// /var/lib/cloud/instance/tombolo-seconds-without-link-v1 has the count as a decimal number. The file exists only while the link is
// down, and any other content counts as 0.
//
// The package has no effects.
package selfshutdown
