// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// ValidateServingSigner returns an error, with the remedy, if name cannot be the signer of a serving certificate.
func ValidateServingSigner(name string) error {
	domain, path, _ := strings.Cut(name, "/")
	if !strings.Contains(domain, ".") || len(validation.IsDNS1123Subdomain(domain)) > 0 || len(validation.IsDNS1123Subdomain(path)) > 0 {
		return errors.New("must be a domain and a path, e.g. " + certificatesv1.KubeletServingSignerName)
	}
	if domain == "kubernetes.io" && name != certificatesv1.KubeletServingSignerName {
		return errors.New("the only built-in signer of serving certificates is " + certificatesv1.KubeletServingSignerName)
	}
	return nil
}

// servingStoreName returns the prefix of the serving certificate's files. It depends on the signer, so that a node whose signer
// was changed does not keep the former signer's certificate.
func servingStoreName(signer string) string {
	if signer == certificatesv1.KubeletServingSignerName {
		return "serving"
	}
	sum := sha256.Sum256([]byte(signer))
	return fmt.Sprintf("signer-%x-serving", sum[:4])
}
