// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/containerd/errdefs"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

func TestHostFetchesOnlyTheRepositoryOfAPullInFlight(t *testing.T) {
	var strays atomic.Int32
	r := newRig(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v2/app/"+manifest || r.Method == http.MethodPut {
			strays.Add(1)
		}
		echoLogin(w, r)
	})
	r.setPassword("good")
	app := r.registry + "/app"
	pull := r.pull(app, "")
	call := pull.next()
	noToken := func(r *http.Request) { r.Header.Del("Authorization") }
	r.requireEqual("the pod's repository", call.get(app, manifest), "good")
	r.requireEqual("another repository", call.get(r.registry+"/private", manifest), "403")
	r.requireEqual("a repository below the pod's", call.get(app+"/private", manifest), "403")
	r.requireEqual("another registry", call.get("other.example.com/app", manifest), "403")
	r.requireEqual("a reference that leaves the repository", call.get(app, "manifests/%2e%2e"), "403")
	r.requireEqual("a reference with an encoded path", call.get(app, "manifests/..%252f..%252fprivate"), "403")
	r.requireEqual("the list of tags", call.get(app, "tags/list"), "400")
	r.requireEqual("a push", call.get(app, manifest, func(r *http.Request) { r.Method = http.MethodPut }), "400")
	r.requireEqual("a request without a token", call.get(app, manifest, noToken), "401")
	r.requireEqual("the pause image without a new sandbox", call.get(r.registry+"/pause", manifest, noToken), "401")
	r.requireEqual("a made-up token", call.get(app, manifest, func(r *http.Request) { r.SetBasicAuth(call.auth.GetUsername(), "guess") }), "401")
	r.requireEqual("a local user", call.get(app, manifest, func(r *http.Request) { r.Header.Del("Tombolo-Mirror-Secret") }), "403")
	call.result <- nil
	must(t, pull.wait())
	r.requireEqual("the repository after the pull", call.get(app, manifest), "401")
	if strays.Load() > 0 {
		t.Errorf("the registry got %d requests that no pod needs", strays.Load())
	}
}

func TestDeletedPodEndsItsTransfers(t *testing.T) {
	r := newRig(t, func(w http.ResponseWriter, r *http.Request) {
		for r.Method == http.MethodGet && r.Context().Err() == nil {
			_, _ = w.Write(make([]byte, 1<<16))
		}
	})
	pull := r.pull(r.registry+"/app", "")
	call := pull.next()
	response := call.request(http.MethodGet, r.registry+"/app", blob)
	defer response.Body.Close()
	pull.cancel()
	if err := pull.wait(); !errdefs.IsCanceled(err) {
		t.Errorf("the pull returned %v", err)
	}
	if _, err := io.Copy(io.Discard, response.Body); err == nil {
		t.Error("the endless blob has ended without an error")
	}
	r.requireEqual("a new request", call.get(r.registry+"/app", blob), "401")
}

func TestSandboxGetsOnlyThePauseRepository(t *testing.T) {
	r := newRig(t, echoLogin)
	pause := r.registry + "/pause"
	runSandbox := func(ctx context.Context) (string, error) {
		batches := routedBatches{batch.Unbatched(cri.NewClient(hostConn{rig: r}, cri.ClientOptions{})), r.puller}
		sandbox, err := batches.RunSandboxAndInspect(ctx, "", &runtimeapi.PodSandboxConfig{}, "")
		return sandbox.ID, err
	}
	r.setPassword("expired")
	sandbox := r.start(runSandbox)
	call := sandbox.next()
	r.requireEqual("the pause image with a wrong password", call.get(pause, manifest), "502")
	call.result <- errNoRoute
	r.requireError(sandbox.wait(), "UNAUTHORIZED: login <[redacted]> is unknown")

	r.setPassword("good")
	sandbox = r.start(runSandbox)
	call = sandbox.next()
	r.requireEqual("the pause image", call.get(pause, manifest), "good")
	r.requireEqual("another image", call.get(r.registry+"/private", manifest), "401")
	call.result <- nil
	must(t, sandbox.wait())
	r.requireEqual("the pause image after the call", call.get(pause, manifest), "401")
}

func TestNodeReachesNoForbiddenServer(t *testing.T) {
	secure, plain := startServer(t, forbiddenIP, "https", serveOK), startServer(t, forbiddenIP, "http", serveOK)
	unlisted, listed := startServer(t, allowedIP, "http", serveOK), startServer(t, allowedIP, "http", serveOK)
	proxy := startServer(t, forbiddenIP, "http", serveOK)
	// The registry leads to the target: by a redirect, by a token realm, or by a realm that redirects.
	var target atomic.Pointer[string]
	registry := func(w http.ResponseWriter, r *http.Request) {
		realm := *target.Load()
		switch strings.Split(r.URL.Path, "/")[2] {
		case "redirect":
			http.Redirect(w, r, realm+"/?signature=hidden", http.StatusTemporaryRedirect)
			return
		case "realm-redirect":
			realm = "https://" + r.Host + "/v2/redirect"
		}
		w.Header().Set("WWW-Authenticate", fmt.Sprintf("Bearer realm=%q", realm))
		w.WriteHeader(http.StatusUnauthorized)
	}
	plainRegistry := startServer(t, allowedIP, "http", registry).host("plain.example.com")
	var proxied atomic.Bool
	r := newRig(t, registry, func(_ *rig, o *options) {
		o.ViaCluster = []string{"*", "http://" + plainRegistry, "http://" + plain.host(forbiddenName), "http://" + listed.host("a.example.com")}
		o.proxy = func(r *http.Request) (*url.URL, error) {
			if proxied.Load() && r.URL.Hostname() == forbiddenName {
				return url.Parse(proxy.URL)
			}
			return nil, nil // no proxy
		}
	})
	requireFailure := func(image, want string) {
		t.Helper()
		pull := r.pull(image, "")
		pull.next().result <- errNoRoute
		err := pull.wait()
		if r.requireError(err, want); strings.Contains(err.Error(), "hidden") {
			t.Errorf("the error has a URL's signature: %v", err)
		}
	}

	const forbidden = "loopback, link-local"
	for _, useProxy := range []bool{false, true} {
		proxied.Store(useProxy)
		requireFailure(secure.host(forbiddenName)+"/app", forbidden)
		requireFailure(plain.host(forbiddenName)+"/app", forbidden)
		for _, c := range []struct{ registry, target, want string }{
			{r.registry, "https://" + secure.host(forbiddenName), forbidden},
			{r.registry, "https://" + secure.host(forbiddenIP), forbidden},
			{r.registry, "https://" + secure.host("[::ffff:"+forbiddenIP+"]"), forbidden},
			{r.registry, "http://" + listed.host("a.example.com"), "http"},
			{plainRegistry, "http://" + unlisted.host("a.example.com"), "plain HTTP needs the entry"},
			{plainRegistry, "http://" + plain.host(forbiddenName), forbidden},
		} {
			target.Store(&c.target)
			requireFailure(c.registry+"/redirect", c.want)
			requireFailure(c.registry+"/realm", c.want)
			if c.registry == r.registry {
				requireFailure(c.registry+"/realm-redirect", c.want)
			}
		}
	}
	// An image on the host's own loopback is the host's to pull.
	if call := r.pull(secure.host(forbiddenIP)+"/app", "").next(); call.auth != nil {
		t.Errorf("the pull has the credentials %v", call.auth)
	}
	for name, server := range map[string]*testServer{"HTTPS": secure, "HTTP": plain, "unlisted": unlisted, "listed": listed, "proxy": proxy} {
		if count := server.connections.Load(); count > 0 {
			t.Errorf("the node opened %d connections to the %s server", count, name)
		}
	}
}

func TestRedirectDropsCredentials(t *testing.T) {
	storage := startServer(t, allowedIP, "https", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/first" { // net/http restores the header for a second redirect within the same domain
			http.Redirect(w, r, "/second", http.StatusFound)
			return
		}
		fmt.Fprintf(w, "credentials: %q", r.Header.Get("Authorization"))
	})
	r := newRig(t, func(w http.ResponseWriter, r *http.Request) {
		if _, _, ok := r.BasicAuth(); ok {
			http.Redirect(w, r, "https://"+storage.host("registry.example.com")+"/first", http.StatusFound)
			return
		}
		echoLogin(w, r)
	})
	r.setPassword("good")
	r.requireEqual("the blob", r.pull(r.registry+"/app", "").next().get(r.registry+"/app", blob), `credentials: ""`)
}

func TestLegacyIPv4FormsAreRecognized(t *testing.T) {
	for host, want := range map[string]bool{
		"127.1": true, "0x7f.0.0.1": true, "2130706433": true, "0X7F000001": true, "127.0.0.1.": true,
		"192.0.2.1": false, "::ffff:192.0.2.1": false, "1.example.com": false, "registry1": false,
	} {
		if got := isLegacyIPv4(host); got != want {
			t.Errorf("isLegacyIPv4(%q) = %t", host, got)
		}
	}
}

func TestRedirectTargetsChallengeIsAnsweredAnonymously(t *testing.T) {
	// challenging starts a registry that is its own token server.
	challenging := func(name string, next http.HandlerFunc) string {
		return "https://" + startServer(t, allowedIP, "https", func(w http.ResponseWriter, r *http.Request) {
			switch got := r.Header.Get("Authorization"); {
			case got == "Bearer "+name:
				next(w, r)
			case got != "" || r.Method == http.MethodPost:
				t.Errorf("%s got %s with the credentials %q", name, r.Method, got)
			case r.URL.Path == "/token":
				fmt.Fprintf(w, `{"token": %q}`, name)
			default:
				w.Header().Set("WWW-Authenticate", fmt.Sprintf(`Bearer realm="https://%s/token"`, r.Host))
				w.WriteHeader(http.StatusUnauthorized)
			}
		}).host(name)
	}
	last := challenging("last.example.com", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header.Get("Range")) })
	second := challenging("registry.example.com", http.RedirectHandler(last, http.StatusFound).ServeHTTP)
	r := newRig(t, func(w http.ResponseWriter, r *http.Request) {
		if _, _, ok := r.BasicAuth(); ok {
			http.Redirect(w, r, second, http.StatusTemporaryRedirect)
			return
		}
		echoLogin(w, r)
	})
	call := r.pull(r.registry+"/app", "good").next()
	r.requireEqual("the range", call.get(r.registry+"/app", blob, func(r *http.Request) { r.Header.Set("Range", "bytes=5-") }), "bytes=5-")
}
