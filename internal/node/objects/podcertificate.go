// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"golang.org/x/sync/semaphore"
	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	// overdueTime is how late a certificate refresh may be before a warning event is recorded, as in the kubelet.
	overdueTime = 10 * time.Minute
	// minCertificateAge is the minimum time before a refresh. API validation enforces far more, but by the signer's clock: this
	// limit prevents a request loop if the clock skew exceeds the certificate's lifetime.
	minCertificateAge = time.Minute
	// maxCertificateJitter is the kubelet's maximum random delay after beginRefreshAt.
	maxCertificateJitter = 5 * time.Minute
)

// The kubelet's event reasons for pod certificates.
const (
	reasonOverdue = "CertificateOverdueForRefresh"
	reasonExpired = "CertificateExpired"
)

// errNotIssued uses the kubelet's text.
var errNotIssued = waitError("credential bundle is not issued yet")

// certificateKey identifies one source of a pod's projected volume.
type certificateKey struct {
	pod    types.UID
	volume string
	source int
}

// certificate is the state of one pod certificate. requestLock serializes API requests; podCertificates.mu guards the other fields.
type certificate struct {
	pod  *v1.Pod
	want *v1.PodCertificateProjection
	// requestLock is held while a PodCertificateRequest is being created.
	requestLock *semaphore.Weighted

	// private and chain are the current PEM key and certificate chain, nil until the first certificate is issued.
	private, chain    []byte
	renewAt, notAfter time.Time
	// pending is the request that the signer has not completed yet, or nil.
	pending *request
	// denial is the signer's permanent Denied or Failed result. failure is why the last request could not be created.
	denial, failure error
	// completed is closed when the signer completes the first request.
	completed chan struct{}
	// retryAt is the earliest time of the next request after a failure, according to retryBackoff.
	retryAt      time.Time
	retryBackoff wait.Backoff
	// overdue and expired are set once the corresponding event has been recorded.
	overdue, expired bool
}

// request is a pending PodCertificateRequest and its private key.
type request struct {
	name      types.NamespacedName
	private   []byte
	abandonAt time.Time
}

// err returns why the certificate cannot be used, or nil.
func (k *certificate) err() error {
	switch {
	case k.denial != nil:
		return k.denial
	case k.private == nil:
		return errNotIssued
	default:
		return nil
	}
}

// complete applies the status of the pending request and reports whether the signer has issued, denied or failed it.
func (k *certificate) complete(pcr *certificatesv1.PodCertificateRequest, now time.Time, jitter func(time.Duration) time.Duration) bool {
	name, s := k.pending.name.String(), pcr.Status
	for _, condition := range s.Conditions {
		switch condition.Type {
		case certificatesv1.PodCertificateRequestConditionTypeDenied:
			k.denial = fmt.Errorf("PodCertificateRequest %s was permanently denied: reason=%q message=%q: %w", name, condition.Reason, condition.Message, errdefs.ErrPermissionDenied)
		case certificatesv1.PodCertificateRequestConditionTypeFailed:
			k.denial = fmt.Errorf("PodCertificateRequest %s was permanently failed: reason=%q message=%q: %w", name, condition.Reason, condition.Message, errdefs.ErrFailedPrecondition)
		case certificatesv1.PodCertificateRequestConditionTypeIssued:
			if s.BeginRefreshAt == nil || s.NotAfter == nil {
				continue // API validation requires both fields
			}
			life := s.NotAfter.Sub(s.BeginRefreshAt.Time)
			k.private, k.chain = k.pending.private, certificatesOnly(s.CertificateChain)
			k.renewAt, k.notAfter = s.BeginRefreshAt.Add(jitter(min(maxCertificateJitter, max(1, life/4)))), s.NotAfter.Time
			if soonest := now.Add(minCertificateAge); k.renewAt.Before(soonest) {
				k.renewAt = soonest
			}
			k.overdue, k.expired = false, false
		default:
			continue
		}
		k.pending = nil
		ensureClosed(k.completed)
		return true
	}
	return false
}

func denialReason(pcr *certificatesv1.PodCertificateRequest) string {
	for _, condition := range pcr.Status.Conditions {
		if condition.Type == certificatesv1.PodCertificateRequestConditionTypeDenied {
			return condition.Type
		}
	}
	return certificatesv1.PodCertificateRequestConditionTypeFailed
}

// deadlines returns the times at which the certificate may need a request or an event.
func (k *certificate) deadlines() []time.Time {
	deadlines := []time.Time{k.renewAt, k.retryAt, k.renewAt.Add(overdueTime), k.notAfter}
	if k.pending != nil {
		deadlines = append(deadlines, k.pending.abandonAt)
	}
	return deadlines
}

// overdueEvents returns functions that record the overdue and expired events, each at most once per issued certificate.
func (k *certificate) overdueEvents(now time.Time, event func(*v1.Pod, string, string)) []func() {
	if k.private == nil {
		return nil
	}
	var record []func()
	pod := k.pod
	if !k.overdue && now.After(k.renewAt.Add(overdueTime)) {
		k.overdue = true
		record = append(record, func() { event(pod, reasonOverdue, "PodCertificate refresh overdue") })
	}
	if !k.expired && now.After(k.notAfter) {
		k.expired = true
		record = append(record, func() { event(pod, reasonExpired, "PodCertificate expired") })
	}
	return record
}
