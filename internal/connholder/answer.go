// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connholder

import (
	"io"
	"os"

	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// The first byte of a file for an answer, which is of no length until the call is made. So may be the message that follows answered.
const (
	begun    = '0'
	answered = '1'
	lost     = '2' // the runtime went away before it answered: the command may have lived on
)

// writeAnswer puts the message into the file, where it outlives both processes but not the machine.
func writeAnswer(file *os.File, message []byte) error {
	_, err := file.WriteAt(append([]byte{answered}, message...), 0)
	return err
}

// ReadAnswer returns how the command ended whose answer was to go into the file, nil if nobody wrote that down, and whether that is because the
// runtime went away. If it is not, the runtime has killed the command, and perhaps not what that had started.
func ReadAnswer(file io.Reader) (answer *runtimeapi.ExecSyncResponse, isLost bool, err error) {
	data, err := io.ReadAll(file)
	if err != nil || len(data) == 0 || data[0] != answered {
		return nil, len(data) > 0 && data[0] == lost, err
	}
	answer = &runtimeapi.ExecSyncResponse{}
	if err := proto.Unmarshal(data[1:], answer); err != nil {
		return nil, false, err
	}
	return answer, false, nil
}
