// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
)

var selinuxSetting = regexp.MustCompile(`(?m)^\s*enable_selinux\s*=`)

// selinuxEnforces reports whether the selinuxfs at mount is in enforcing mode. In permissive mode, no label restricts a pod.
func selinuxEnforces(mount string) bool {
	mode, _ := os.ReadFile(filepath.Join(mount, "enforce")) // the file is missing without SELinux
	return strings.TrimSpace(string(mode)) == "1"
}

// checkSELinux returns a warning if the instance would ignore the SELinux options of pods, unless the owner has decided so.
func (i *Installer) checkSELinux(facts Facts) error {
	if !facts.SELinux {
		return nil
	}
	dropIns, _ := filepath.Glob(i.path(importsDir + "/*.toml")) // the pattern is valid
	for _, path := range append(dropIns, i.path(configPath)) {
		if config, _ := os.ReadFile(path); selinuxSetting.Match(config) {
			return nil
		}
	}
	return fmt.Errorf("this machine enforces SELinux, but containerd will ignore the pods' seLinuxOptions: to apply them, "+
		`install container-selinux, set enable_selinux = true under [plugins."io.containerd.grpc.v1.cri"] in %s, and restart %s`,
		configPath, hostservice.ContainerdUnit)
}
