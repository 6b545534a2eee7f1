// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/downward"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
)

const (
	// defaultMode is the API's default file mode.
	defaultMode int32 = 0o644
	// privateMode is the file mode of pod credentials if their owning user or group is known.
	privateMode int32 = 0o600
)

// isFileSet reports whether the node generates the volume's files: configMap, secret, downwardAPI or projected.
func isFileSet(v *v1.Volume) bool { return kindOf(v) != "" && v.EmptyDir == nil }

// kindOf returns the kind of a volume that is stored in the pod directory, or "" for any other volume.
func kindOf(v *v1.Volume) host.VolumeKind {
	switch {
	case v.EmptyDir != nil:
		return host.EmptyDirVolume
	case v.ConfigMap != nil:
		return host.ConfigMapVolume
	case v.Secret != nil:
		return host.SecretVolume
	case v.DownwardAPI != nil:
		return host.DownwardAPIVolume
	case v.Projected != nil:
		return host.ProjectedVolume
	default:
		return ""
	}
}

// fileSet builds the complete contents of a volume.
func (s *setUp) fileSet(ctx context.Context, meter *budget.Meter, v *v1.Volume) (host.FileSet, error) {
	c := collector{setUp: s, meter: meter, volume: v.Name, files: map[string]host.File{}}
	var err error
	switch {
	case v.ConfigMap != nil:
		c.mode, c.user = ptr.Deref(v.ConfigMap.DefaultMode, defaultMode), v.ConfigMap.DefaultUser
		err = c.configMap(ctx, v.ConfigMap.Name, v.ConfigMap.Items, v.ConfigMap.Optional)
	case v.Secret != nil:
		c.mode, c.user = ptr.Deref(v.Secret.DefaultMode, defaultMode), v.Secret.DefaultUser
		err = c.secret(ctx, v.Secret.SecretName, v.Secret.Items, v.Secret.Optional)
	case v.DownwardAPI != nil:
		c.mode, c.user = ptr.Deref(v.DownwardAPI.DefaultMode, defaultMode), v.DownwardAPI.DefaultUser
		err = c.downward(v.DownwardAPI.Items)
	default:
		c.mode, c.user = ptr.Deref(v.Projected.DefaultMode, defaultMode), v.Projected.DefaultUser
		err = c.projected(ctx, v.Projected.Sources)
	}
	if err := cmp.Or(err, meter.Err()); err != nil {
		return host.FileSet{}, err
	}
	points, err := mountPoints(s.pod, v.Name)
	if err != nil {
		return host.FileSet{}, err
	}
	set := host.FileSet{
		Volume: v.Name, Kind: kindOf(v), FSGroup: fsGroup(s.pod), MountPoints: points,
		SizeBytes: memorySize(s.pod, nil, s.opts.Allocatable()),
	}
	content := 0
	for _, name := range slices.Sorted(maps.Keys(c.files)) {
		set.Files = append(set.Files, c.files[name])
		content += len(c.files[name].Data)
	}
	if content > host.MaxFileSetBytes {
		return host.FileSet{}, errVolumeTooLarge
	}
	return set, nil
}

// collector accumulates a volume's files. A later file replaces an earlier one with the same path.
type collector struct {
	*setUp
	meter  *budget.Meter
	volume string
	mode   int32                // default file mode
	user   *int64               // default file owner
	files  map[string]host.File // keyed by cleaned path
}

// add adds a file, unless the meter fails.
func add[V string | []byte](c *collector, name string, data V, mode *int32, user *int64) {
	if c.meter.Add(fileBytes+len(name)+len(data)) != nil {
		return
	}
	bits := uint32(ptr.Deref(mode, c.mode)) //nolint:gosec // API validation allows only permission bits
	c.files[path.Clean(name)] = host.File{Path: name, Data: []byte(data), Mode: bits, User: cmp.Or(user, c.user)}
}

// projected collects the files of all sources of a projected volume and aggregates their errors. After the meter has failed, it
// still reads each source, so that a further attempt finds them cached.
func (c *collector) projected(ctx context.Context, sources []v1.VolumeProjection) error {
	var problems []error
	for i, source := range sources {
		var err error
		switch {
		case source.Secret != nil:
			err = c.secret(ctx, source.Secret.Name, source.Secret.Items, source.Secret.Optional)
		case source.ConfigMap != nil:
			err = c.configMap(ctx, source.ConfigMap.Name, source.ConfigMap.Items, source.ConfigMap.Optional)
		case source.DownwardAPI != nil:
			err = c.downward(source.DownwardAPI.Items)
		case source.ServiceAccountToken != nil:
			err = c.token(ctx, source.ServiceAccountToken)
		case source.ClusterTrustBundle != nil:
			err = c.trust(ctx, source.ClusterTrustBundle)
		case source.PodCertificate != nil:
			err = c.certificate(ctx, i, source.PodCertificate)
		default:
			err = fmt.Errorf("unsupported projected volume source: %w", errdefs.ErrNotImplemented)
		}
		problems = append(problems, err) // NewAggregate drops nil errors
	}
	return utilerrors.NewAggregate(problems)
}

func (c *collector) configMap(ctx context.Context, name string, items []v1.KeyToPath, optional *bool) error {
	object, err := c.opts.Objects.ConfigMap(ctx, c.pod, name)
	if errdefs.IsNotFound(err) && ptr.Deref(optional, false) {
		object, err = &v1.ConfigMap{}, nil
	}
	if err != nil {
		return err
	}
	return c.keys(object.Data, object.BinaryData, items, optional, "configmap references non-existent config key: %s")
}

func (c *collector) secret(ctx context.Context, name string, items []v1.KeyToPath, optional *bool) error {
	object, err := c.opts.Objects.Secret(ctx, c.pod, name)
	if errdefs.IsNotFound(err) && ptr.Deref(optional, false) {
		object, err = &v1.Secret{}, nil
	}
	if err != nil {
		return err
	}
	return c.keys(nil, object.Data, items, optional, "references non-existent secret key: %s")
}

// keys collects the keys of a ConfigMap or Secret that items selects, or all keys if items is empty.
func (c *collector) keys(text map[string]string, binary map[string][]byte, items []v1.KeyToPath, optional *bool, missing string) error {
	if len(items) == 0 && c.meter.Err() == nil {
		for key, content := range binary {
			add(c, key, content, nil, nil)
		}
		for key, content := range text {
			add(c, key, content, nil, nil)
		}
	}
	for _, item := range items {
		if content, ok := text[item.Key]; ok {
			add(c, item.Path, content, item.Mode, item.User)
		} else if content, ok := binary[item.Key]; ok {
			add(c, item.Path, content, item.Mode, item.User)
		} else if !ptr.Deref(optional, false) {
			return fmt.Errorf(missing, item.Key)
		}
	}
	return nil
}

func (c *collector) downward(items []v1.DownwardAPIVolumeFile) error {
	var problems []error
	for _, item := range items {
		if c.meter.Err() != nil {
			break
		}
		var text string
		var err error
		switch {
		case item.FieldRef != nil:
			text, err = downward.Field(c.pod, item.FieldRef.FieldPath)
		case item.ResourceFieldRef != nil:
			text, err = c.resource(item.ResourceFieldRef)
		}
		problems = append(problems, err) // NewAggregate drops nil errors
		add(c, item.Path, text, item.Mode, item.User)
	}
	return utilerrors.NewAggregate(problems)
}

func (c *collector) resource(ref *v1.ResourceFieldSelector) (string, error) {
	allocatable := c.opts.Allocatable()
	if allocatable == nil {
		return "", errors.New("the node's allocatable resources are not known yet")
	}
	return downward.Resource(c.pod, nil, ref, allocatable)
}

// token collects the file of a serviceAccountToken projection.
func (c *collector) token(ctx context.Context, source *v1.ServiceAccountTokenProjection) error {
	token, err := c.opts.Objects.Token(ctx, c.pod, source.Audience, ptr.Deref(source.ExpirationSeconds, 0))
	if err != nil {
		return err
	}
	user, mode := c.credentialOwner(source.User)
	add(c, source.Path, token, &mode, user)
	return nil
}

// credentialOwner returns the owner and mode of a token, certificate or trust bundle file. The owner is the projection's user,
// else the volume's default user, else the pod's common runAsUser. The file is private if it has an owner or an fsGroup.
func (c *collector) credentialOwner(explicit *int64) (user *int64, mode int32) {
	user = cmp.Or(explicit, c.user, soleUser(c.pod))
	if user != nil || fsGroup(c.pod) != nil {
		return user, privateMode
	}
	return nil, c.mode
}
