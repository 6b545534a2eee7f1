// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package yamlspace finds the tab, Unicode space, invisible character or Markdown fence that makes a YAML file invalid.
//
// Such characters are valid in values and comments, and the parser often reports another line than theirs. The package therefore
// parses copies of the file with the characters replaced, and names one only if its replacement removes a problem.
package yamlspace
