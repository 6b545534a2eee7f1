// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host runs the kubelet's image credential provider plugins on the host.
//
// The host adds a provider's credentials to each CRI PullImage request that has none, so the credentials never cross the link.
// The node chooses only the image name. It calls ImageCredentialService to learn whether such a request is worth sending after
// the registry has rejected the pod's pull secrets.
//
// Errors reach the pod's events. They never quote a plugin's stdout, and secrets are redacted from its stderr and from the
// runtime's messages.
//
// If the registry rejects the pod's pull secrets and the matching providers return nothing, the host also tries an anonymous pull, unlike
// the kubelet. With unix:// the node exports the providers' metrics, and over ssh:// they are not available.
//
// A plugin that needs HOME must get it from the provider's env.
//
// # Concurrency
//
// Providers is safe for concurrent use. Concurrent pulls from one repository share one execution of each plugin,
// which runs until it exits, times out or Providers.Close is called.
package host
