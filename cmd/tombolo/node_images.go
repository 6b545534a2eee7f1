// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	imagemirrornode "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/node"
)

// addImageFlags registers the flags for pulls through the link.
func (o *nodeOptions) addImageFlags(fs *pflag.FlagSet) {
	fs.StringSliceVar(&o.Images.ViaCluster, "images-via-cluster", nil, "comma-separated registries whose images the host pulls through the "+
		"node process instead of directly, e.g. ghcr.io,*.example.com,http://registry.ci.svc:5000, or * for all. Only an entry with http:// "+
		"allows plain HTTP")
	fs.StringSliceVar(&o.Images.PauseRepositories, "images-pause-repositories", []string{imagemirrornode.DefaultPauseRepository},
		"comma-separated repositories from which the host may pull its sandbox (pause) image through the node process; their registry "+
			"must also be listed in --images-via-cluster")
	fs.StringVar(&o.Images.CredentialsFile, "images-credentials-file", "", "Docker config file with credentials for the registries in "+
		"--images-via-cluster. The node process reads the file at each pull and uses it for any pod of this Node, but never sends the "+
		"credentials to the host")
	fs.StringVar(&o.Images.CAFile, "images-ca-file", "", "CA bundle used to verify the registries in --images-via-cluster, in addition to "+
		"the system CAs of the node process; the file is read again at each pull")
}

func (o *nodeOptions) checkImages() (problems []error) {
	for _, entry := range o.Images.ViaCluster {
		_, err := imagemirror.ParseRegistries([]string{entry})
		problems = append(problems, errorIf(err != nil, "--images-via-cluster %w", err)...)
	}
	for _, text := range o.Images.PauseRepositories {
		_, err := imagemirror.ParseRepository(text)
		problems = append(problems, errorIf(err != nil, "--images-pause-repositories %w", err)...)
	}
	const unused = "--%s requires --images-via-cluster: list the registries, or omit it"
	return slices.Concat(problems,
		errorIf(len(o.Images.ViaCluster) == 0 && o.Images.CredentialsFile != "", unused, "images-credentials-file"),
		errorIf(len(o.Images.ViaCluster) == 0 && o.Images.CAFile != "", unused, "images-ca-file"),
	)
}

// checkImageFiles rejects an unusable CA bundle. The credentials may be missing, because their Secret can be created later.
func (o *nodeOptions) checkImageFiles() error {
	_, err := imagemirrornode.ReadCAs(o.Images.CAFile)
	return err
}
