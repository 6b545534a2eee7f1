// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
)

// queryKubelet skips the verification of the certificate, as monitoring agents do.
func queryKubelet(ctx context.Context, address string) error {
	token, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/token")
	if err != nil {
		return err
	}
	client := http.Client{Timeout: probeTimeout, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} //nolint:gosec // see above
	var codes []int
	for _, header := range []http.Header{{}, {"Authorization": {"Bearer " + string(token)}}} {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+address+"/pods", nil) //nolint:gosec // the test chooses the address
		if err != nil {
			return err
		}
		request.Header = header
		response, err := client.Do(request) //nolint:gosec // the test chooses the address
		if err != nil {
			return err
		}
		response.Body.Close()
		codes = append(codes, response.StatusCode)
	}
	_, err = fmt.Println(codes[0], codes[1])
	return err
}
