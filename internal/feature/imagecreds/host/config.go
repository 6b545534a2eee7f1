// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	yamlv3 "go.yaml.in/yaml/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	jsonserializer "k8s.io/apimachinery/pkg/runtime/serializer/json"
	configv1 "k8s.io/kubelet/config/v1"
	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/internal/util/usertext"
	"github.com/tombolo-dev/tombolo/internal/util/yamlspace"
)

const (
	configKind     = "CredentialProviderConfig"
	maxConfigBytes = 1 << 20
)

// The older versions of the config and of the plugin protocol are subsets of v1, so the v1 types decode all of them.
var (
	configVersions = []string{"kubelet.config.k8s.io/v1", "kubelet.config.k8s.io/v1beta1", "kubelet.config.k8s.io/v1alpha1"}
	pluginVersions = []string{
		"credentialprovider.kubelet.k8s.io/v1", "credentialprovider.kubelet.k8s.io/v1beta1", "credentialprovider.kubelet.k8s.io/v1alpha1",
	}
)

// configFiles returns name, or the config files in it in lexical order if it is a directory. Hidden files, such as an editor's
// lock files, are skipped.
func configFiles(name string) ([]string, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return []string{name}, nil
	}
	entries, err := os.ReadDir(name)
	if err != nil {
		return nil, err
	}
	var files []string
	for _, entry := range entries {
		if !entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") && slices.Contains([]string{".json", ".yaml", ".yml"}, filepath.Ext(entry.Name())) {
			files = append(files, filepath.Join(name, entry.Name()))
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("%s contains no config: add a .yaml, .yml or .json file", name)
	}
	return files, nil
}

// readConfig returns the validated providers of all files, in order.
func readConfig(files []string) ([]configv1.CredentialProvider, error) {
	var all []configv1.CredentialProvider
	for _, file := range files {
		data, err := readFile(file)
		if err != nil {
			return nil, err
		}
		providers, err := parseConfig(data)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		for i, p := range providers {
			if slices.ContainsFunc(all, func(other configv1.CredentialProvider) bool { return other.Name == p.Name }) {
				return nil, fmt.Errorf("%s: providers[%d].name %q is already in use: merge the entries, or link the plugin under a second name", file, i, p.Name)
			}
			all = append(all, p)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s: providers is empty: add a provider or omit the flag", strings.Join(files, ", "))
	}
	return all, nil
}

func readFile(name string) ([]byte, error) {
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular(), info.Size() > maxConfigBytes:
		return nil, fmt.Errorf("%s: must be a regular file of at most 1 MiB", name)
	}
	return os.ReadFile(name)
}

// parseConfig returns the validated providers of all documents in a YAML or JSON file.
func parseConfig(data []byte) ([]configv1.CredentialProvider, error) {
	providers, err := decodeProviders(data)
	if err == nil {
		return providers, nil
	}
	cause := yamlspace.Diagnose(data, func(data []byte) int {
		if _, err := decodeProviders(data); err != nil {
			return 1
		}
		return 0
	})
	if cause != "" {
		return nil, errors.New(cause)
	}
	return nil, err
}

func decodeProviders(data []byte) ([]configv1.CredentialProvider, error) {
	documents, err := jsonDocuments(data)
	if err != nil {
		return nil, err
	}
	var providers []configv1.CredentialProvider
	for _, document := range documents {
		config, err := decodeConfig(document)
		if err != nil {
			return nil, err
		}
		for i, p := range config.Providers {
			if err := validate(&p); err != nil {
				return nil, fmt.Errorf("providers[%d].%w", i, err)
			}
		}
		providers = append(providers, config.Providers...)
	}
	return providers, nil
}

// jsonDocuments converts each non-empty document of a YAML or JSON file to JSON.
func jsonDocuments(data []byte) ([][]byte, error) {
	data = usertext.Decode(data)
	if json.Valid(data) {
		return [][]byte{data}, nil
	}
	var documents [][]byte
	for decoder := yamlv3.NewDecoder(bytes.NewReader(data)); ; {
		var node yamlv3.Node
		if err := decoder.Decode(&node); errors.Is(err, io.EOF) {
			return documents, nil
		} else if err != nil {
			return nil, fmt.Errorf("%w: correct the syntax, and quote patterns that start with *", err)
		}
		text, err := yamlv3.Marshal(&node)
		if err != nil {
			return nil, err
		}
		document, err := yaml.YAMLToJSONStrict(text)
		if err != nil {
			return nil, err
		}
		if string(document) != "null" {
			documents = append(documents, document)
		}
	}
}

// decodeConfig decodes a JSON document as strictly as the kubelet does.
func decodeConfig(document []byte) (*configv1.CredentialProviderConfig, error) {
	var header metav1.TypeMeta
	if json.Unmarshal(document, &header) != nil || header.Kind != configKind {
		return nil, fmt.Errorf("kind %q: must be %s", header.Kind, configKind)
	}
	if !slices.Contains(configVersions, header.APIVersion) {
		return nil, fmt.Errorf("apiVersion %q: must be one of %s", header.APIVersion, strings.Join(configVersions, ", "))
	}
	if err := checkDurations(document); err != nil {
		return nil, err
	}
	config, scheme := &configv1.CredentialProviderConfig{}, runtime.NewScheme()
	strict := jsonserializer.NewSerializerWithOptions(jsonserializer.DefaultMetaFactory, scheme, scheme, jsonserializer.SerializerOptions{Strict: true})
	switch _, _, err := strict.Decode(document, nil, config); {
	case runtime.IsStrictDecodingError(err):
		return nil, fmt.Errorf("%w: remove the field or correct its name", err)
	case err != nil:
		return nil, fmt.Errorf("%w: correct the value's type, and quote numbers and booleans", err)
	}
	return config, nil
}

// checkDurations reports a missing or invalid defaultCacheDuration, for which the decoder's error would not name the field.
func checkDurations(document []byte) error {
	var config struct {
		Providers []struct {
			Duration json.RawMessage `json:"defaultCacheDuration"`
		} `json:"providers"`
	}
	_ = json.Unmarshal(document, &config) // the strict decoder reports type errors
	for i, p := range config.Providers {
		if d, err := time.ParseDuration(strings.Trim(string(p.Duration), `"`)); err != nil || d < 0 || p.Duration[0] != '"' {
			return fmt.Errorf("providers[%d].defaultCacheDuration: must be a duration such as 12h, or 0s to disable the cache", i)
		}
	}
	return nil
}

// validate returns an error that starts with the name of the invalid field.
func validate(p *configv1.CredentialProvider) error {
	switch {
	case p.Name == "", p.Name == ".", p.Name == "..", strings.ContainsAny(p.Name, "/ "):
		return fmt.Errorf("name %q: must be the name of a file in %s, without slashes or spaces", p.Name, binDirFlag)
	case !slices.Contains(pluginVersions, p.APIVersion):
		return fmt.Errorf("apiVersion %q: must be one of %s", p.APIVersion, strings.Join(pluginVersions, ", "))
	case len(p.MatchImages) == 0:
		return errors.New(`matchImages is empty: add a pattern such as "*.registry.example.com"`)
	case p.DefaultCacheDuration == nil:
		return errors.New("defaultCacheDuration is required: set a duration such as 12h")
	case p.TokenAttributes != nil:
		return errors.New("tokenAttributes is not supported: remove it to use the host's identity, or use imagePullSecrets")
	}
	for i, pattern := range p.MatchImages {
		if _, err := url.Parse("https://" + pattern); err != nil {
			return fmt.Errorf("matchImages[%d] %q: must be host[:port][/path], with wildcards only in the host", i, pattern)
		}
	}
	for i, variable := range p.Env {
		if variable.Name == "" || strings.Contains(variable.Name, "=") {
			return fmt.Errorf("env[%d].name: must be a variable name without =", i)
		}
	}
	return nil
}

// neverMatches reports whether a pattern that the kubelet accepts is one that no repository can match, because it has a scheme,
// a tag, a digest, a wildcard in its path or a malformed glob.
func neverMatches(pattern string) bool {
	host, repository, _ := strings.Cut(pattern, "/")
	_, err := path.Match(host, "")
	return host == "" || err != nil || strings.HasPrefix(repository, "/") || strings.ContainsAny(repository, "*:@")
}
