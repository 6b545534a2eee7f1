# Runs targets of the Makefile as root. The other workflows call this one.
name: Suite

on:
  workflow_call:
    inputs:
      target:
        description: The targets, separated by spaces; empty for all of .ci/run
        type: string
        default: ""
      variable:
        description: One assignment for make, such as SEED=2
        type: string
        default: ""
      cache:
        description: The name under which the job saves its caches; if empty, it only restores those of the CI workflow
        type: string
        default: ""
      debian:
        description: Run in a privileged Debian container, for a target that builds from Debian's packages
        type: boolean
        default: false
      timeout-minutes:
        type: number
        default: 90

permissions:
  contents: read

jobs:
  make:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.timeout-minutes }}
    env:
      TARGET: ${{ inputs.target }}
      VARIABLE: ${{ inputs.variable }}
    steps:
      - name: Free up disk space # the tests need 20 GB, and a runner guarantees 14 GB
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup /opt/hostedtoolcache/CodeQL
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the compatibility tests build the releases from the history
          persist-credentials: false
      - uses: actions/setup-go@v6
        id: setup-go
        if: ${{ !inputs.debian }}
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # its one key would make the parallel jobs share the cache of the first that ends
      - name: Restore the parts
        uses: actions/cache/restore@v4
        id: parts
        if: ${{ !inputs.debian }}
        with:
          path: ${{ runner.temp }}/caches/tombolo
          key: parts-${{ inputs.cache || 'newest' }}-${{ steps.setup-go.outputs.go-version }}-${{ hashFiles('tools/parts/**', 'tools/internal/builder/**', 'tools/internal/prebuilt/**') }}
          restore-keys: parts-${{ inputs.cache || 'newest' }}-
      - name: Get the date # Go deletes cache entries that look unused for five days, so the saved cache must be renewed
        id: date
        run: echo "date=$(date -u +%F)" >>"$GITHUB_OUTPUT"
      - name: Restore Go's caches
        uses: actions/cache/restore@v4
        id: go
        if: ${{ !inputs.debian }}
        with:
          path: ${{ runner.temp }}/caches/go
          key: go-${{ inputs.cache }}-${{ steps.setup-go.outputs.go-version }}-${{ hashFiles('go.sum', 'tools/go.sum') }}-${{ steps.date.outputs.date }}
          restore-keys: |
            go-${{ inputs.cache }}-
            go-e2e-
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the suite on the runner
        id: suite
        if: ${{ !inputs.debian }}
        run: |
          sudo iptables -I FORWARD -i tb-+ -j ACCEPT # Docker's policy would drop the packets between the testbed's hosts
          read -ra targets <<<"$TARGET"
          caches=$RUNNER_TEMP/caches
          sudo env "PATH=$PATH" "TOMBOLO_CACHE=$caches/tombolo" \
            "GOCACHE=$caches/go/build" "GOMODCACHE=$caches/go/modules" "GOLANGCI_LINT_CACHE=$caches/go/lint" \
            .ci/run "${targets[@]}" ${VARIABLE:+"$VARIABLE"}
      - name: Let the runner read the caches
        id: readable
        if: ${{ always() && inputs.cache != '' && steps.suite.outcome != 'skipped' }}
        run: sudo chown -R "$USER" "$RUNNER_TEMP/caches"
      - name: Save the parts
        uses: actions/cache/save@v4
        if: ${{ always() && steps.readable.outcome == 'success' && steps.parts.outputs.cache-hit != 'true' }}
        with:
          path: ${{ runner.temp }}/caches/tombolo
          # A cache entry is immutable, and that of a failed run may lack parts. Its suffix lets the next run restore and complete it.
          key: ${{ steps.parts.outputs.cache-primary-key }}${{ steps.suite.outcome != 'success' && format('-{0}-{1}', github.run_id, github.run_attempt) || '' }}
      - name: Save Go's caches
        uses: actions/cache/save@v4
        # The job newest uses the cache of e2e. Its own would hold all of Kubernetes, and displace the others from the repository's 10 GB.
        # Pull requests use the caches of main, for the same reason.
        if: ${{ github.event_name == 'push' && steps.readable.outcome == 'success' && inputs.cache != 'newest' && steps.go.outputs.cache-hit != 'true' }}
        with:
          path: ${{ runner.temp }}/caches/go
          key: ${{ steps.go.outputs.cache-primary-key }}
      - name: Run the suite on Debian
        if: ${{ inputs.debian }}
        # The testbed's overlays cannot have their upper directories on the container's overlay, so /tmp is a volume.
        run: |
          sudo chown -R root . # git rejects a repository of another user
          read -ra targets <<<"$TARGET"
          docker run --rm --privileged --cgroupns=host --volume "$PWD:/src" --volume /tmp --workdir /src \
            --volume "$(command -v micromamba):/usr/local/bin/micromamba:ro" golang:1.27-bookworm \
            .ci/run "${targets[@]}" ${VARIABLE:+"$VARIABLE"}
