// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"testing"

	"k8s.io/client-go/rest"
)

func TestTokenReviewsHaveSeparateRateLimit(t *testing.T) {
	c, err := newClients(&rest.Config{Host: "https://192.0.2.1"}, "v0")
	if err != nil {
		t.Fatal(err)
	}
	for c.tokens.AuthenticationV1().RESTClient().GetRateLimiter().TryAccept() { // as for unauthenticated clients with invalid tokens
	}
	for name, client := range map[string]rest.Interface{
		"statuses of pods": c.general.CoreV1().RESTClient(), "objects that pods reference": c.objects.CoreV1().RESTClient(),
		"access reviews": c.general.AuthorizationV1().RESTClient(),
	} {
		if !client.GetRateLimiter().TryAccept() {
			t.Errorf("%s have to wait", name)
		}
	}
}
