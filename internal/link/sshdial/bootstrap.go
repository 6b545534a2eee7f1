// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"golang.org/x/crypto/ssh"

	"github.com/tombolo-dev/tombolo/internal/util/binaries"
)

// maxUploadRetries is the number of extra uploads per connection, in case a concurrent upload evicts the binary from the cache.
const maxUploadRetries = 1

// detectScript reports the host's OS and architecture and whether gzip and zstd work, and expands the cache directory $1.
const detectScript = `LC_ALL=C; export LC_ALL; d=$1;
case $d in "~/"*) d=$HOME/${d#"~/"};; esac;
echo; echo "tombolo: machine $(uname -sm)"; echo "tombolo: cache $d";
for z in gzip zstd; do if test "$({ echo ok | $z | $z -dc; } 2>/dev/null)" = ok; then echo "tombolo: $z"; fi; done`

// safeScript exits unless the cache directory $c and its subdirectory $d are owned and writable only by the user. Otherwise
// another user could replace the binary between its verification and its execution (TOCTOU).
const safeScript = `for p in "$c" "$d"; do
if test -O "$p"; then case $(ls -ld "$p") in d????-??-*) continue;; esac; fi;
echo; echo "tombolo: unsafe $p"; exit 0;
done;`

// startScript executes the cached binary if its checksum matches. $1 is the cache directory, $2 the checksum, the rest the command.
const startScript = `LC_ALL=C; export LC_ALL; c=$1; s=$2; d=$c/$s; shift 2;
if test -f "$d/tombolo"; then :; else echo; echo "tombolo: absent"; exit 0; fi;
` + safeScript + `
is=$(sha256sum < "$d/tombolo") || exit;
if test "${is%% *}" = "$s"; then touch "$d"; exec "$@"; fi;
echo; echo "tombolo: differs"`

// uploadScript stores stdin in the cache and prunes all but the two most recently used binaries. $1 is the cache directory, $2 the
// checksum, $3 the size in KiB, and the rest the command that decodes stdin. It removes the partial files of interrupted uploads,
// but not those of running ones. The free space check is skipped if the output of df cannot be parsed.
const uploadScript = `LC_ALL=C; export LC_ALL; umask 077; c=$1; s=$2; k=$3; d=$c/$s; shift 3;
mkdir -p "$d" || exit;
` + safeScript + `
for p in "$d"/part.*; do kill -0 "${p##*.}" 2>/dev/null || rm -f "$p"; done;
f=$(df -Pk "$d" 2>/dev/null | sed -n "2s,.*[ ]\([0-9][0-9]*\)[ ][ ]*[0-9][0-9]*%[ ][ ]*/.*,\1,p");
if test "${f:-$k}" -lt "$k"; then echo; echo "tombolo: full $f"; exit 0; fi;
t=$d/part.$$;
"$@" > "$t" || { rm -f "$t"; exit 1; };
is=$(sha256sum < "$t") || { rm -f "$t"; exit 127; };
if test "${is%% *}" = "$s"; then :; else rm -f "$t"; echo; echo "tombolo: damaged"; exit 0; fi;
chmod 700 "$t" && mv -f "$t" "$d/tombolo" && touch "$d" && cd "$c" || exit;
n=0; for v in $(ls -1t); do
test "$(expr "$v" : "[0-9a-f]*$")" = 64 || continue;
n=$((n+1)); test $n -le 2 || rm -rf "./$v";
done;
echo; echo "tombolo: stored"`

// detectPlatform runs detectScript on the host.
func (a *attempt) detectPlatform(ctx context.Context) (plat platform, err error) {
	output := &scriptOutput{}
	err = a.within(ctx, a.d.timeouts.step, "detecting the host's platform", func(ctx context.Context) error {
		if err := a.runScript(ctx, output, detectScript, a.d.o.CacheDir); err != nil {
			return err
		}
		plat, err = parsePlatform(output.results())
		return output.annotate(err)
	})
	if errors.Is(err, errNoResponse) {
		err = output.annotate(err)
	}
	return plat, err
}

// upload copies the binary to the host. A Dialer runs one upload at a time.
func (a *attempt) upload(ctx context.Context, bin *binaries.Binary, plat platform) error {
	a.d.uploadMu.Lock()
	defer a.d.uploadMu.Unlock()
	action := fmt.Sprintf("uploading the binary to the host (%d MiB)", bin.Size>>20)
	file, err := os.Open(bin.Path)
	if err != nil {
		return fmt.Errorf("%s: %w", action, err)
	}
	defer file.Close()
	session, err := a.session(ctx)
	if err != nil {
		return err
	}
	defer session.Close()
	output := &scriptOutput{}
	session.Stdout, session.Stderr = &output.stdout, &output.stderr
	input, err := session.StdinPipe()
	if err != nil {
		return err
	}
	decode, encode := []string{"cat"}, copyPlain
	if plat.zstd {
		decode, encode = []string{"zstd", "-dc"}, copyZstd
	} else if plat.gzip {
		decode, encode = []string{"gzip", "-dc"}, copyGzip
	}
	args := append([]string{plat.cache, bin.Sum, strconv.FormatInt(kibibytes(bin.Size), 10)}, decode...)
	err = a.within(ctx, a.d.timeouts.step, action, func(context.Context) error { return session.Start(shell(uploadScript, args...)) })
	if err != nil {
		return err
	}
	sendErr := a.send(ctx, action, input, func(to io.Writer) error { return encode(to, file) })
	// Wait even if sending failed, because the script reports why the host could not store the data.
	err = a.within(ctx, a.d.timeouts.start, action, func(context.Context) error { return session.Wait() })
	if err != nil {
		if end := (*ssh.ExitError)(nil); errors.As(err, &end) {
			return backoffError{fmt.Errorf("%s: %w", action, explainExit(end, output.messages(), a.d.o)), maxUploadBackoff}
		}
		// The connection dropped or stalled. The network may recover soon, so use the shorter backoff.
		return backoffError{errors.Join(sendErr, err), maxBackoff}
	}
	return output.annotate(uploadResult(output.results(), sendErr, bin, plat))
}

// kibibytes converts bytes to KiB, rounding up.
func kibibytes(size int64) int64 { return (size + 1<<10 - 1) >> 10 }

// uploadResult converts the results of uploadScript to an error.
func uploadResult(results []scriptResult, sendErr error, bin *binaries.Binary, plat platform) error {
	for _, a := range results {
		switch a.word {
		case "stored":
			return nil
		case "unsafe":
			return backoffError{unsafeDirError(a.rest), maxBackoff}
		case "full":
			return backoffError{diskFullError(a.rest, bin, plat), maxBackoff} // almost nothing was sent, so a retry is cheap
		case "damaged":
			return backoffError{errors.Join(sendErr, fmt.Errorf("checksum mismatch after the upload to %s on the host; the file was removed: check whether the disk is full", plat.cache)), maxUploadBackoff}
		}
	}
	return backoffError{errors.Join(sendErr, errors.New("the host did not confirm the upload: check for a command that is forced in authorized_keys or sshd_config")), maxUploadBackoff}
}

// diskFullError reports how much space the host lacks. free is in KiB.
func diskFullError(free string, bin *binaries.Binary, plat platform) error {
	available, err := strconv.ParseInt(free, 10, 64)
	if err != nil {
		return fmt.Errorf("the host reported an invalid amount of free space, %q KiB, in %s", printable(free), plat.cache)
	}
	needed := kibibytes(bin.Size)
	return fmt.Errorf("the host's disk is full: the binary needs %d KiB and %d KiB are free in %s, so %d KiB are missing: free up space, or choose another directory with --host-ssh-cache-dir",
		needed, available, plat.cache, needed-available)
}

func unsafeDirError(dir string) error {
	return fmt.Errorf("%s on the host is owned or writable by another user, who could replace the binary: "+
		"fix its owner and mode, or choose another directory with --host-ssh-cache-dir", printable(dir))
}
