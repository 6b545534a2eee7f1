// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node fetches images for the host's registry mirror.
//
// A pull from a listed registry starts with a request for the manifest, which selects the credentials and yields the registry's own
// error. The node then grants the repository to the host, and sends the CRI call with a token in place of the credentials. containerd
// presents that token to the mirror, so concurrent pulls never borrow each other's credentials. The pause repositories need no token,
// because containerd pulls the sandbox image without credentials; they are granted while a sandbox is being created, and until the
// host's test sandbox has started.
//
// If the node cannot fetch the image, or containerd does not use the mirror, the original CRI call follows. The host's credential
// providers and site-local registries therefore keep working under "*". Only a pull secret that the registry has rejected is not repeated,
// unless the host's owner has mirrors, which may accept it.
//
// containerd repeats few failed requests to a mirror, so the node does it: after 408, 429, 5xx or a broken connection, whether from the
// registry, its token server or a redirect's target. The node honors Retry-After for about a minute. The challenge of a redirect's target
// gets an anonymous response.
//
// Retries and a direct attempt can take minutes, so a registry's error that lasts for a few seconds becomes an event of the pod at once.
//
// Pods choose the image names, and registries the redirects and token realms. Every connection is therefore checked after name
// resolution, and plain HTTP needs an entry for that host. Errors reach pod events without credentials or signed URLs, and never the host.
//
// A hostname that only the proxy of HTTPS_PROXY can resolve cannot be checked. The sandbox image comes through the node only if its
// registry is listed.
//
// A pull survives a replaced link connection, except over ssh://, and is repeated after a restart of either process, with the data that
// the host has kept. During offline operation, all pulls are direct.
//
// # Concurrency
//
// All types are safe for concurrent use. The tunnel opens on first use, and each flow has its own goroutine.
package node
