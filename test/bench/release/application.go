// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/prepull"
)

// application appends a beat to a file ten times a second. $0 is its image.
const application = `trap exit TERM
while read -r uptime _ </proc/uptime; do
	echo "$uptime $0" >>/beats
	sleep 0.1
done`

// A beat is one sign of life of the application.
type beat struct {
	uptime time.Duration
	image  string
}

func (s *site) beatFile() string { return filepath.Join(s.host.Dir(), "beats") }

func (s *site) daemonSet(image string) *appsv1.DaemonSet {
	labels := map[string]string{"app": s.name}
	beats := &v1.HostPathVolumeSource{Path: s.beatFile(), Type: new(v1.HostPathFileOrCreate)}
	return &appsv1.DaemonSet{
		Name: s.name, Namespace: metav1.NamespaceDefault,
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: v1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels, Annotations: map[string]string{prepull.Annotation: "true"}},
				Spec: v1.PodSpec{
					NodeSelector: map[string]string{v1.LabelHostname: s.node},
					Tolerations:  []v1.Toleration{{Key: "virtual-kubelet.io/provider", Operator: v1.TolerationOpExists}},
					Volumes:      []v1.Volume{{Name: "beats", HostPath: beats}},
					Containers: []v1.Container{{
						Name:         "main",
						Image:        image,
						Command:      []string{"sh", "-c", application, image},
						VolumeMounts: []v1.VolumeMount{{Name: "beats", MountPath: "/beats"}},
					}},
				},
			},
		},
	}
}

func (s *site) readBeats() ([]beat, error) {
	text, err := os.ReadFile(s.beatFile())
	if err != nil {
		return nil, err
	}
	return parseBeats(string(text))
}

// parseBeats ignores an incomplete last line.
func parseBeats(text string) (beats []beat, _ error) {
	for line := range strings.Lines(text[:strings.LastIndexByte(text, '\n')+1]) {
		seconds, image, _ := strings.Cut(strings.TrimSpace(line), " ")
		uptime, err := time.ParseDuration(seconds + "s")
		if err != nil {
			return nil, fmt.Errorf("reading the application's beats: %w", err)
		}
		beats = append(beats, beat{uptime: uptime, image: image})
	}
	return beats, nil
}

// longestPause returns the longest gap between two beats. The beats must span a release.
func longestPause(beats []beat) (longest time.Duration, _ error) {
	if len(beats) == 0 || beats[0].image == beats[len(beats)-1].image {
		return 0, errors.New("the application's beats are not of two versions")
	}
	for i := 1; i < len(beats); i++ {
		longest = max(longest, beats[i].uptime-beats[i-1].uptime)
	}
	return longest, nil
}
