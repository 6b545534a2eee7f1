// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"errors"
	"testing"
)

type objectingSettings struct {
	fileSettings
	objection error
}

func (s objectingSettings) Objection() error { return s.objection }

func TestConsentNeedsTheFlagAndNoObjectionEvenInATrial(t *testing.T) {
	policy := errors.New("the host has a policy")
	for _, tt := range []struct {
		allowed         bool
		objection, want error
	}{{false, nil, errNotAllowed}, {true, policy, policy}, {true, nil, nil}} {
		s := &Service{options: Options{Allowed: tt.allowed, Settings: objectingSettings{objection: tt.objection}}, step: step{Role: roleTrial}}
		if err := s.Consent(); !errors.Is(err, tt.want) {
			t.Errorf("with allowed=%t and the objection %v, Consent returned %v, want %v", tt.allowed, tt.objection, err, tt.want)
		}
	}
}
