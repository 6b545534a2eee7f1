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
// # Behavior
//
//   - The config and the plugin protocol may be v1, v1beta1 or v1alpha1. Concurrent pulls from one repository share one execution.
//   - A plugin is killed after one minute. A config file and a response are limited to 1 MiB each.
//   - In stderr, the host redacts the plugin's passwords, the values of env, values labeled as a password, secret, key or token, and long
//     words that look like keys.
//   - If the registry rejects the pod's pull secrets and the matching providers return nothing, the host also tries an anonymous pull. The
//     kubelet does not.
//   - The host logs each failure, and exports kubelet_credential_provider_plugin_errors_total and
//     kubelet_credential_provider_plugin_duration. With unix:// the node exports them, and over ssh:// they are not available.
//
// # Concurrency
//
// Providers is safe for concurrent use. Concurrent pulls from one repository share one execution of each plugin,
// which runs until it exits, times out or Providers.Close is called.
package host
