// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connholder

import (
	"io"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// ReadAnswer calls ReadResponse.
//
// Deprecated: Use ReadResponse.
func ReadAnswer(file io.Reader) (response *runtimeapi.ExecSyncResponse, isLost bool, err error) {
	return ReadResponse(file)
}
