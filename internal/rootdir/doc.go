// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package rootdir names the entries of a host's root directory that both their writer and "tombolo host reset" need, and that belong
// to no feature. The names are a stored format (docs/compatibility.md).
//
// # Stored formats
//
// These are all entries of the root directory. These have no format version:
//
//   - pods/UID has the volumes, etc-hosts and termination messages, in the kubelet's layout. Its entries userns and plugins are the user
//     namespace ID range and the local volume records, in JSON. Its directory hooks has the hook records in JSON, and the responses that
//     the connection holder saved, as a status byte and protobuf.
//   - images has the image pull records, in JSON.
//   - leader names the node and the processes that own the host, in four lines of text.
//   - link has the identity from a join: ca.crt and host.pem in PEM, and the token's ID as text in token.
//
// In the other entries, JSON has "version: 1" unless stated otherwise:
//
//   - pods/UID/volumes/kubernetes.io~csi, pods/UID/volumeDevices and plugins/kubernetes.io/csi have the CSI mount points and vol_data.json,
//     in the kubelet's layout.
//   - plugin-records/KIND has the records of the kinds claims, devices, extended-resources, pod-resources and volumes, in JSON with a
//     checksum. A file of another version counts as damaged. The file .reserve holds 1 MiB for writes on a full disk.
//   - link/pool.json has the address of the host's pool, and the proxy. With another version, "tombolo host leave" needs --connect.
//   - network-policy marks that the pods' traffic is filtered. Only its existence is read.
//   - offline and pods/UID/plugins/checkpoint have the files of package checkpoint. Their JSON is encrypted for persisted Secrets, and a
//     newer version is skipped.
//   - site-addresses has the address of each pod in the built-in pod network. A damaged file reserves nothing.
//   - network-lists.json has the addresses of headless endpoints and of other nodes' pods, and the Services' names. Without it or with
//     another version, the offline engine runs without these lists.
//   - link/machine.json has the IDs of the machine that joined, which its clones lack. Without it, the host records its own machine when it
//     starts. The ALPN entry tombolo-machine/1/... carries them to the node.
//   - link/endpoints.json has the addresses of the host's pool. Without it, the host uses only --connect.
//   - link/power-off.json marks a leave at a power-off, after which the host joins again at boot. A damaged file, or one of another
//     version, counts as missing.
//   - link/protection.json has the reason why an autoscaled machine is protected. A damaged file, or one of another version, protects it.
package rootdir
