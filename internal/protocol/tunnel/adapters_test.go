// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"bytes"
	"io"
	"math/rand/v2"
	"testing"
	"testing/iotest"
	"testing/synctest"
)

func TestCopiesKeepEveryByteAndReturnTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host, node := connect(t, StreamLimits, StreamLimits, func(f *Flow) {
			defer f.Close()
			f.Confirm()
			_, _ = io.Copy(f, &Reader{Flow: f})
			f.CloseWrite()
		})
		want := make([]byte, fastAfter+2<<20+1)
		_, _ = rand.NewChaCha8([32]byte{}).Read(want)
		f := host.open(t, 1, echoPort)
		go func() {
			_, _ = f.ReadFrom(iotest.DataErrReader(bytes.NewReader(want[:5000])))
			_, _ = f.ReadFrom(bytes.NewReader(want[5000:]))
			f.CloseWrite()
		}()
		var got bytes.Buffer
		reader := &Reader{Flow: f}
		if _, err := io.CopyN(&got, reader, 7); err != nil { // it leaves a part of a payload
			t.Fatal(err)
		}
		if _, err := reader.WriteTo(&got); err != nil || !bytes.Equal(got.Bytes(), want) {
			t.Errorf("received %d bytes and %v, want the %d sent bytes", got.Len(), err, len(want))
		}
		f.Close()
		synctest.Wait()
		if used := host.budgetUsed() + node.budgetUsed(); used != 0 {
			t.Errorf("%d bytes of the budget remain in use", used)
		}
	})
}
