// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	clocktesting "k8s.io/utils/clock/testing"

	imagecredspb "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/pb"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// pollTimeout bounds each wait for a condition.
const pollTimeout = 30 * time.Second

const (
	testImage    = "r.example.com/team/app:v1"
	testPassword = "open sesame"
	validAuth    = `"auth":{"*.example.com":{"username":"u","password":"` + testPassword + `"}}`
)

// respond returns a shell command that prints a v1 response with the given fields.
func respond(fields string) string {
	return `echo '{"apiVersion":"credentialprovider.kubelet.k8s.io/v1","kind":"CredentialProviderResponse",` + fields + `}'`
}

// fixture is a host with the plugins a and b, and a runtime whose registry accepts only testPassword.
type fixture struct {
	grpc.ClientConnInterface
	*Providers
	dir   string
	clock *clocktesting.FakeClock
	log   bytes.Buffer

	mu    sync.Mutex
	tried []string // passwords; "" for an anonymous pull
}

// newFixture runs each script in the fixture's directory, after appending the plugin's request to the file "requests".
func newFixture(t *testing.T, config string, scripts ...string) *fixture {
	t.Helper()
	f := &fixture{dir: install(t, map[string]string{"config": config}), clock: clocktesting.NewFakeClock(time.Unix(0, 0))}
	for i, script := range scripts {
		text := fmt.Sprintf("#!/bin/sh\ncd '%s'\ncat >> requests\n%s\n", f.dir, script)
		must(t, os.WriteFile(filepath.Join(f.dir, "bin", string(rune('a'+i))), []byte(text), 0o755))
	}
	var err error
	f.Providers, err = Load(t.Context(), optionsIn(f.dir), f.clock, slog.New(slog.NewTextHandler(&f.log, nil)))
	must(t, err)
	t.Cleanup(f.Close)
	return f
}

func (f *fixture) Invoke(_ context.Context, _ string, args, _ any, _ ...grpc.CallOption) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	password := args.(*runtimeapi.PullImageRequest).GetAuth().GetPassword()
	if f.tried = append(f.tried, password); password != testPassword {
		return status.Errorf(codes.NotFound, "failed to pull: 401 for <%s>", password)
	}
	return nil
}

func (f *fixture) pullImage(ctx context.Context, image string, auth *runtimeapi.AuthConfig) error {
	request := &runtimeapi.PullImageRequest{Image: &runtimeapi.ImageSpec{Image: image}, Auth: auth}
	_, err := runtimeapi.NewImageServiceClient(f.Conn(f)).PullImage(ctx, request)
	return err
}

func (f *fixture) read(name string) string {
	data, _ := os.ReadFile(filepath.Join(f.dir, name))
	return string(data)
}

func (f *fixture) executions() int { return strings.Count(f.read("requests"), "\n") }

func TestPluginReceivesRequestArgsAndEnvironment(t *testing.T) {
	t.Setenv("INHERITED", "host")
	t.Setenv("OVERRIDDEN", "host")
	for _, version := range []string{"/v1", "/v1beta1", "/v1alpha1"} {
		config := strings.ReplaceAll(validYAML, "/v1", version) + "  args: [get, 'two words']\n  env: [{name: OVERRIDDEN, value: config}]\n"
		f := newFixture(t, config, `echo "$1|$2|$INHERITED|$OVERRIDDEN" > seen;`+strings.Replace(respond(`"cacheKeyType":"Image",`+validAuth), "/v1", version, 1))
		must(t, f.pullImage(t.Context(), testImage, nil))
		want := `{"kind":"CredentialProviderRequest","apiVersion":"credentialprovider.kubelet.k8s.io` + version + `","image":"r.example.com/team/app"}` + "\n"
		if request, seen := f.read("requests"), f.read("seen"); request != want || seen != "get|two words|host|config\n" {
			t.Errorf("%s: the plugin got %q and %q", version, request, seen)
		}
	}
}

func TestOnlyMatchingImagesRunThePlugin(t *testing.T) {
	config := strings.Replace(validYAML, `"*.example.com"`, `"*.dkr.ecr.*.example.com", "r.test:5000/team", "docker.io"`, 1)
	for image, want := range map[string]bool{
		"1.dkr.ecr.eu-1.example.com/app:v1": true, "r.test:5000/team/app": true, "busybox": true,
		"x.1.dkr.ecr.eu-1.example.com/app": false, "1.dkr.ecr.eu-1.example.com.test/app": false, "other.test/r.test/team": false,
		"r.test/team/app": false, "r.test:5000/app": false, "--not an image": false,
	} {
		f := newFixture(t, config, "")
		response, err := f.MatchImage(t.Context(), &imagecredspb.MatchImageRequest{Image: image})
		must(t, err)
		_ = f.pullImage(t.Context(), image, nil)
		if ran := f.executions() == 1; ran != want || response.GetMatched() != want || !slices.Equal(f.tried, []string{""}) {
			t.Errorf("%s: ran = %v, matched = %v, tried %q", image, ran, response.GetMatched(), f.tried)
		}
	}
}

func TestPullWithOwnCredentialsRunsNoPlugin(t *testing.T) {
	f := newFixture(t, validYAML, respond(`"cacheKeyType":"Image",`+validAuth))
	if err := f.pullImage(t.Context(), testImage, &runtimeapi.AuthConfig{Password: "wrong"}); err == nil || f.executions() != 0 {
		t.Errorf("got %v after %d executions", err, f.executions())
	}
}

func TestCredentialsAreTriedMostSpecificFirstThenInConfigOrder(t *testing.T) {
	f := newFixture(t, validYAML+strings.Replace(providerYAML, "name: a", "name: b", 1),
		respond(`"cacheKeyType":"Image","auth":{"*.example.com":{"password":"second"},"other.test":{"password":"never"}}`),
		respond(`"cacheKeyType":"Image","auth":{"https://r.example.com/team":{"password":"first"},"*.example.com":{"password":"`+testPassword+`"}}`))
	must(t, f.pullImage(t.Context(), testImage, nil))
	if want := []string{"first", "second", testPassword}; !slices.Equal(f.tried, want) {
		t.Errorf("tried %q, want %q", f.tried, want)
	}
}

func TestFailingProviderDoesNotBlockTheNext(t *testing.T) {
	f := newFixture(t, validYAML+strings.Replace(providerYAML, "name: a", "name: b", 1), "exit 1", respond(`"cacheKeyType":"Image",`+validAuth))
	must(t, f.pullImage(t.Context(), testImage, nil))
}

func TestCacheScopeAndDuration(t *testing.T) {
	images := []string{testImage, "r.example.com/team/app:v2", "r.example.com/other", "s.example.com/app"}
	for _, c := range []struct {
		fields, byDefault string
		executions        int
		expiry            time.Duration
	}{
		{`"cacheKeyType":"Image"`, "1h", 3, time.Hour},
		{`"cacheKeyType":"Registry"`, "1h", 2, time.Hour},
		{`"cacheKeyType":"Global"`, "1h", 1, time.Hour},
		{`"cacheKeyType":"Global","cacheDuration":"5m"`, "0s", 1, 5 * time.Minute},
		{`"cacheKeyType":"Global","cacheDuration":"0s"`, "1h", 4, 0},
		{`"cacheKeyType":"Global"`, "0s", 4, 0},
	} {
		f := newFixture(t, strings.Replace(validYAML, "1h", c.byDefault, 1), respond(c.fields+","+validAuth))
		for i, image := range images {
			must(t, f.pullImage(t.Context(), image, nil))
			if i == 0 {
				f.clock.Step(max(c.expiry-time.Second, 0))
			}
		}
		before := f.executions()
		f.clock.Step(2 * time.Second)
		must(t, f.pullImage(t.Context(), testImage, nil))
		if before != c.executions || f.executions() != before+1 {
			t.Errorf("%s, default %s: %d executions, %d after expiry, want %d and one more", c.fields, c.byDefault, before, f.executions(), c.executions)
		}
	}
}

func TestConcurrentPullsShareAnExecutionThatOutlivesItsCaller(t *testing.T) {
	f := newFixture(t, validYAML, "until [ -e go ]; do sleep 0.01; done;"+respond(`"cacheKeyType":"Image",`+validAuth))
	first, cancel := context.WithCancel(t.Context())
	defer cancel()
	left := make(chan error)
	go func() { left <- f.pullImage(first, testImage, nil) }()
	poll.Until(t, pollTimeout, "the start of the plugin", func() bool { return f.executions() == 1 })
	var others sync.WaitGroup
	for range 10 {
		others.Go(func() {
			if err := f.pullImage(t.Context(), testImage, nil); err != nil {
				t.Error(err)
			}
		})
	}
	cancel()
	<-left
	must(t, os.WriteFile(filepath.Join(f.dir, "go"), nil, 0o644))
	others.Wait()
	if f.executions() != 1 {
		t.Errorf("%d executions, want 1", f.executions())
	}
}

func TestPullErrorExplainsTheFailureWithoutCredentials(t *testing.T) {
	valid := respond(`"cacheKeyType":"Image",` + validAuth)
	for _, c := range []struct{ script, want string }{
		{"echo 'no instance role' >&2; exit 3", `credential provider "a" failed: exit status 3; stderr: no instance role`},
		{"set -x;" + valid + "; exit 1", "exit status 1; stderr: + echo"},
		{valid + `; echo "open" "sesame, $REGION, $2" >&2; exit 1`, "stderr: [redacted], [redacted], [redacted]"},
		{"", "wrote no response"},
		{"echo " + testPassword, "stdout is not a CredentialProviderResponse"},
		{strings.Replace(valid, "/v1", "/v1beta1", 1), "apiVersion must be credentialprovider.kubelet.k8s.io/v1,"},
		{strings.Replace(valid, "Response", "Request", 1), "kind must be"},
		{respond(validAuth), "cacheKeyType must be Image, Registry or Global"},
		{"yes " + testPassword, "larger than 1 MiB"},
		{"yes error | head -c 3000000 >&2; exit 1", "stderr: error error"},
		{respond(`"cacheKeyType":"Image"`), `credential provider "a" returned no credentials for r.example.com/team/app`},
		{strings.Replace(valid, "open", "stale", 1), `401 for <[redacted]> (using credential provider "a")`},
	} {
		f := newFixture(t, validYAML+"  args: [--token, sesame1]\n  env: [{name: REGION, value: sesame2}]\n", c.script)
		got := status.Convert(f.pullImage(t.Context(), testImage, nil))
		if text := got.Message(); got.Code() != codes.NotFound || !strings.HasPrefix(text, "failed to pull") || !strings.Contains(text, c.want) || len(text) > 4096 {
			t.Errorf("%s: got %v, want the runtime's error and %q", c.script, got, c.want)
		}
		if text := got.Message() + f.log.String(); strings.Contains(text, "sesame") {
			t.Errorf("%s: revealed a credential: %s", c.script, text)
		}
	}
}

func TestHungPluginIsKilledWithItsChildren(t *testing.T) {
	const hang = "sleep 60 & echo $! > child; wait"
	t.Run("timeout", func(t *testing.T) {
		f := newFixture(t, validYAML, hang)
		f.plugins[0].timeout = 50 * time.Millisecond
		if err := f.pullImage(t.Context(), testImage, nil); err == nil || !strings.Contains(err.Error(), "timed out after 50ms") {
			t.Errorf("got %v", err)
		}
	})
	t.Run("close", func(t *testing.T) {
		f := newFixture(t, validYAML, hang)
		var pull sync.WaitGroup
		defer pull.Wait()
		pull.Go(func() { _ = f.pullImage(t.Context(), testImage, nil) })
		poll.Until(t, pollTimeout, "the plugin's child", func() bool { return f.read("child") != "" })
		f.Close()
		poll.Until(t, pollTimeout, "the end of the plugin's child", func() bool {
			command, _ := os.ReadFile("/proc/" + strings.TrimSpace(f.read("child")) + "/cmdline")
			return len(command) == 0
		})
	})
}

func TestSanitizeStderr(t *testing.T) {
	for text, want := range map[string]string{
		"getting token: AccessDeniedException: may not call ecr:GetAuthorizationToken\n": "getting token: AccessDeniedException: may not call ecr:GetAuthorizationToken",
		"line\n\x1b[31mnext":                             "line  [31mnext",
		"id AKIAIOSFODNN7EXAMPLE":                        "id [redacted]",
		"using " + strings.Repeat("aB/c", 10):            "using [redacted]",
		"+ CLIENT_SECRET='a b' password: short":          "+ CLIENT_SECRET=[redacted] password: [redacted]",
		`{"access_token": "short"} Bearer short`:         `{"access_token": [redacted]} Bearer [redacted]`,
		"proxy http://user:short@proxy.test is down":     "proxy http://user:[redacted]@proxy.test is down",
		"password=a@b and the known value, known-longer": "password=[redacted] and the [redacted] value, [redacted]",
	} {
		if got := sanitizeStderr(text, []string{"known", "known-longer"}); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
