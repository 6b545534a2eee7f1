// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
)

// The kubelet's image pull backoff. The delay doubles with each failure, and resets after twice maxBackoff without a failure.
const (
	initialBackoff = 10 * time.Second
	maxBackoff     = 300 * time.Second
)

// Reasons of image events.
const (
	eventPulling      = "Pulling"
	eventPulled       = "Pulled"
	eventFailed       = "Failed"
	eventBackOff      = "BackOff"
	eventInspect      = "InspectFailed"
	eventNeverPresent = "ErrImageNeverPull"
	eventNoSecret     = "FailedToRetrieveImagePullSecret"
)

// Runtime is the CRI image service. Errors have errdefs classes; Unavailable means that the runtime did not respond.
type Runtime interface {
	// ImageStatus returns nil and no error if the image is not present.
	ImageStatus(ctx context.Context, image string) (*runtimeapi.Image, error)
	// PullImage returns the reference to create containers from. It has no deadline and stops when ctx is canceled.
	PullImage(ctx context.Context, req *runtimeapi.PullImageRequest) (ref string, err error)
	ListImages(ctx context.Context) ([]*runtimeapi.Image, error)
}

// Options configures a Manager. Images, Records, Secrets, Clock, Recorder and Logger are required.
type Options struct {
	Images Runtime
	// Records stores the pull records on the host, where they survive restarts of the node process.
	Records host.ImageRecords
	Secrets Secrets
	// SecretsByName is for a Manager that cannot read pull secrets. It lets a pod use a present image if the pod names a Secret that
	// the registry has accepted for it.
	SecretsByName bool
	// Providers may be nil, in which case a pull whose pull secrets are all rejected does not fall back to the host's credentials.
	Providers CredentialProviders
	Clock     clock.Clock
	Recorder  record.EventRecorder
	// MaxParallelPulls limits the images that the node pulls at once; further ones are queued. Zero means unlimited, although each pod
	// still pulls one image at a time. Hung pulls count toward the limit.
	MaxParallelPulls int
	Logger           *slog.Logger
	Registerer       prometheus.Registerer
}

// Manager pulls container images. It is safe for concurrent use.
type Manager struct {
	opts    Options
	access  *accessTracker
	metrics *metrics
	backoff *pullBackoff
	slots   *pullSlots

	// intentMu is write-locked to remove an expired intent record and read-locked to write a new one.
	intentMu sync.RWMutex
	// parsing lets one pod at a time parse its pull secrets.
	parsing sync.Mutex
}

// New returns a Manager.
func New(o Options) *Manager {
	return &Manager{
		opts:    o,
		access:  newAccessTracker(),
		metrics: newMetrics(o.Registerer),
		backoff: newPullBackoff(o.Clock),
		slots:   newPullSlots(o.MaxParallelPulls),
	}
}

// EnsureImage returns the image reference to create the container from, pulling the image if the pull policy requires it.
// sandbox is passed to the runtime with the pull. found is the result of a recent Find for the same container, or nil. EnsureImage is
// idempotent.
//
// An *Error concerns the image: it was recorded as an event and carries the container's waiting reason. Any other error means
// that the runtime was unreachable or ctx was canceled. It causes no event and no backoff, so the caller may retry immediately.
func (m *Manager) EnsureImage(
	ctx context.Context, pod *v1.Pod, container *v1.Container, sandbox *runtimeapi.PodSandboxConfig, found *Found,
) (string, error) {
	r := &request{
		found: found, pod: pod, sandbox: sandbox, named: container.Image, policy: container.ImagePullPolicy,
		object: podref.Container(pod, container.Name), present: labelUnknown, required: labelUnknown,
	}
	ref, err := m.ensure(ctx, r, container)
	m.metrics.requests.WithLabelValues(strings.ToLower(string(r.policy)), r.present, r.required).Inc()
	return ref, err
}

// Forget drops the pull backoff of a removed pod.
func (m *Manager) Forget(uid types.UID) { m.backoff.forget(uid) }

// request holds the state of one EnsureImage call.
type request struct {
	pod     *v1.Pod
	sandbox *runtimeapi.PodSandboxConfig
	object  *v1.ObjectReference
	policy  v1.PullPolicy
	named   string // the image name from the pod spec
	image   string // named, with the default tag applied
	found   *Found // may be nil

	// credentials and unread (the names of unreadable pull secrets) are valid once resolved is true.
	credentials []keyring.Credential
	unread      []string
	resolved    bool
	// denied is true if the image is present but the pod must authenticate with the registry to use it.
	denied bool

	present, required string // values of the present_locally and pull_required metric labels
}

func (m *Manager) ensure(ctx context.Context, r *request, container *v1.Container) (string, error) {
	image, err := withDefaultTag(r.named)
	if err != nil {
		return "", m.fail(r, eventInspect, &Error{
			reason:  ReasonInvalidImageName,
			message: fmt.Sprintf("Failed to apply default image tag %q: %v", r.named, err),
			cause:   err,
		})
	}
	r.image, r.policy = image, pullPolicy(container, image)
	if r.policy != v1.PullAlways {
		ref, err := m.lookUp(ctx, r)
		if ref != "" || err != nil {
			return ref, err
		}
	}
	r.required = labelTrue
	return m.pull(ctx, r)
}

// lookUp returns the image's reference if it is present and the pod may use it, or "" if it must be pulled.
func (m *Manager) lookUp(ctx context.Context, r *request) (string, error) {
	status, records, err := m.inspect(ctx, r)
	if err != nil {
		return "", err
	}
	r.present = labelFalse
	if status != nil {
		r.present = labelTrue
		allowed, err := m.mayUse(ctx, r, status, records)
		if err != nil {
			return "", fmt.Errorf("resolving credentials for image %q: %w", r.image, err)
		}
		if allowed {
			r.required = labelFalse
			m.event(r, v1.EventTypeNormal, eventPulled, fmt.Sprintf("Container image %q already present on machine and can be accessed by the pod", r.named))
			return status.GetId(), nil
		}
		r.denied = true
	}
	if r.policy == v1.PullNever { // do not reveal the image's presence to a pod that may not use it
		return "", m.fail(r, eventNeverPresent, &Error{
			reason:  ReasonErrImageNeverPull,
			message: fmt.Sprintf("Container image %q is not present with pull policy of Never", r.named),
		})
	}
	return "", nil
}

// fetch concurrently fetches the image's status (nil if it is not present) and the pull records.
func (m *Manager) fetch(ctx context.Context, image string) (found Found, statusErr, recordsErr error) {
	var wg sync.WaitGroup
	wg.Go(func() { found.records, recordsErr = m.opts.Records.ListImageRecords(ctx) })
	found.status, statusErr = m.opts.Images.ImageStatus(ctx, image)
	wg.Wait()
	return found, statusErr, recordsErr
}

// inspect returns the image's status (nil if it is not present) and the pull records.
func (m *Manager) inspect(ctx context.Context, r *request) (*runtimeapi.Image, []host.ImageRecord, error) {
	if r.found != nil {
		return r.found.status, r.found.records, nil
	}
	pulls := m.access.pulls()
	found, err, recordsErr := m.fetch(ctx, r.image)
	status, records := found.status, found.records
	if status != nil && m.access.pulls() != pulls { // the image may come from a pull that started after the records were listed
		records, recordsErr = m.opts.Records.ListImageRecords(ctx)
	}
	switch {
	case err != nil && (ctx.Err() != nil || cri.OutcomeUnknown(err)):
		return nil, nil, fmt.Errorf("inspecting image %q: %w", r.image, err)
	case err != nil:
		return nil, nil, m.fail(r, eventInspect, &Error{
			reason:  ReasonInspectError,
			message: fmt.Sprintf("Failed to inspect image %q: %v", r.image, err),
			cause:   err,
		})
	case status != nil && recordsErr != nil:
		return nil, nil, fmt.Errorf("listing pull records for image %q: %w", r.image, recordsErr)
	}
	return status, records, nil
}

// fail records err as a Warning event and returns it.
func (m *Manager) fail(r *request, reason string, err *Error) error {
	m.event(r, v1.EventTypeWarning, reason, err.message)
	return err
}

func (m *Manager) event(r *request, eventType, reason, message string) {
	m.opts.Recorder.Event(r.object, eventType, reason, message)
	m.opts.Logger.Debug("Recorded image event", "pod", r.pod.Namespace+"/"+r.pod.Name, "uid", r.pod.UID,
		"image", r.named, "reason", reason, "message", message)
}
