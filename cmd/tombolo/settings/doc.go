// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package settings sets a command's flags from a config file and the environment, and records where each value came from.
//
// The flags are the single list of settings. The config key and the environment variable are derived from the flag's name, and
// the value format from its type: --host-ca-file is hostCAFile in a file and TOMBOLO_HOST_CA_FILE in the environment. The order
// of precedence is command line, environment, config file, default. Keys lists the aliases that a file may use instead of a key.
//
// The package must not depend on any specific setting: the code that declares a flag validates its value.
//
// # Concurrency
//
// The package starts no goroutines. A File is immutable once parsed; the caller owns the flag set.
package settings
