// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// login is one registry entry of a Docker config.
type login struct {
	username string
	password string
}

// errFormat replaces all parse errors, because a more detailed error could quote the secret.
var errFormat = errors.New("secret is not a valid Docker config")

// parse returns a secret's logins by registry. An empty secret or one of another type has none.
func parse(secret *v1.Secret) (map[string]login, error) {
	var config struct {
		Auths map[string]login `json:"auths"`
	}
	var err error
	switch current, legacy := secret.Data[v1.DockerConfigJsonKey], secret.Data[v1.DockerConfigKey]; {
	case secret.Type == v1.SecretTypeDockerConfigJson && len(current) > 0:
		err = json.Unmarshal(current, &config)
	case secret.Type == v1.SecretTypeDockercfg && len(legacy) > 0:
		err = json.Unmarshal(legacy, &config.Auths) // .dockercfg holds only the "auths" field of .dockerconfigjson
	}
	if err != nil {
		return nil, errFormat
	}
	return config.Auths, nil
}

// UnmarshalJSON decodes a Docker config entry. The auth field takes precedence over username and password.
func (l *login) UnmarshalJSON(content []byte) error {
	var entry struct {
		Username string `json:"username"`
		Password string `json:"password"`
		Auth     string `json:"auth"`
	}
	if err := json.Unmarshal(content, &entry); err != nil {
		return err
	}
	l.username, l.password = entry.Username, entry.Password
	if entry.Auth == "" {
		return nil
	}
	var err error
	l.username, l.password, err = decodeAuth(entry.Auth)
	return err
}

// decodeAuth decodes base64(username:password), with or without padding.
func decodeAuth(auth string) (username, password string, err error) {
	encoding := base64.RawStdEncoding
	if strings.HasSuffix(strings.TrimSpace(auth), "=") {
		encoding = base64.StdEncoding
	}
	plain, err := encoding.DecodeString(auth)
	if err != nil {
		return "", "", fmt.Errorf("decoding auth: %w", err)
	}
	username, password, ok := strings.Cut(string(plain), ":")
	if !ok {
		return "", "", errors.New("auth is not base64(username:password)")
	}
	return username, password, nil
}
