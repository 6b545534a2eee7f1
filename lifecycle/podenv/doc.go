// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podenv resolves a container's environment, command and arguments for the runtime. It handles variables from
// ConfigMaps, Secrets, files and the downward API, Service environment variables, and $(NAME) expansion as the Kubernetes API
// documents it.
//
// Values are resolved when a container is created, so later changes affect only the next instance. The caller supplies the
// object readers and handles errors. Values may be secret and never appear in logs or errors. Each value counts toward Limit
// before it is copied, also one that a later definition replaces.
//
// # Kubelet source
//
// This package follows these files in k8s.io/kubernetes:
//
//   - pkg/kubelet/kubelet_pods.go (makeEnvironmentVariables, getServiceEnvVarMap)
//   - pkg/kubelet/envvars/envvars.go
//   - pkg/kubelet/util/env/env_util.go (ParseEnv)
//   - pkg/kubelet/container/helpers.go (ExpandContainerCommandAndArgs)
//
// # Concurrency
//
// The package is stateless and neither retains nor modifies its arguments. Resolve reads objects sequentially.
package podenv
