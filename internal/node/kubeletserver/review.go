// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"errors"
	"fmt"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/util/webhook"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
)

// tokenReviews authenticates bearer tokens with TokenReviews. It replaces the webhook authenticator of k8s.io/apiserver, which
// logs every failed review and would let any unauthenticated peer flood the log.
type tokenReviews struct {
	client authenticationclient.TokenReviewsGetter
}

var _ authenticator.Token = tokenReviews{}

// AuthenticateToken returns the token's user. The error is that of the TokenReview request or from the review's status.
func (t tokenReviews) AuthenticateToken(ctx context.Context, token string) (*authenticator.Response, bool, error) {
	ctx, cancel := context.WithTimeout(ctx, reviewTimeout)
	defer cancel()
	var review *authenticationv1.TokenReview
	err := webhook.WithExponentialBackoff(ctx, *reviewBackoff(), func() (err error) {
		request := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: token}}
		review, err = t.client.TokenReviews().Create(ctx, request, metav1.CreateOptions{})
		return err
	}, webhook.DefaultShouldRetry)
	switch {
	case err != nil:
		return nil, false, fmt.Errorf("creating a TokenReview: %w", err)
	case !review.Status.Authenticated && review.Status.Error != "":
		return nil, false, errors.New(review.Status.Error)
	case !review.Status.Authenticated:
		return nil, false, nil
	}
	info := review.Status.User
	extra := make(map[string][]string, len(info.Extra))
	for key, values := range info.Extra {
		extra[key] = values
	}
	return &authenticator.Response{User: &user.DefaultInfo{
		Name:   info.Username,
		UID:    info.UID,
		Groups: info.Groups,
		Extra:  extra,
	}}, true, nil
}
