# Runs one target of the Makefile as root. The other workflows call this one.
name: Suite

on:
  workflow_call:
    inputs:
      target:
        description: The target, such as e2e; empty for the CI suite
        type: string
        default: ""
      variable:
        description: One assignment for make, such as SEED=2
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
        if: ${{ !inputs.debian }}
        with:
          go-version: "1.26"
          check-latest: true
          cache: false # the tests run as root, which has its own caches
      - uses: actions/cache/restore@v4
        id: parts
        if: ${{ !inputs.debian }}
        with:
          path: ${{ runner.temp }}/tombolo
          key: parts-${{ hashFiles('tools/parts/**', 'tools/internal/builder/**', 'tools/internal/prebuilt/**') }}
          restore-keys: parts-
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the suite on the runner
        id: suite
        if: ${{ !inputs.debian }}
        run: |
          sudo iptables -I FORWARD -i tb-+ -j ACCEPT # Docker's policy would drop the packets between the testbed's hosts
          sudo env "PATH=$PATH" "TOMBOLO_CACHE=$RUNNER_TEMP/tombolo" .ci/run ${TARGET:+"$TARGET"} ${VARIABLE:+"$VARIABLE"}
      - name: Let the runner read the cache # only the CI suite builds the parts that most suites need
        id: readable
        if: ${{ always() && inputs.target == '' && steps.suite.outcome != 'skipped' && steps.parts.outputs.cache-hit != 'true' }}
        run: sudo chown -R "$USER" "$RUNNER_TEMP/tombolo"
      - uses: actions/cache/save@v4
        if: ${{ always() && steps.readable.outcome == 'success' }}
        with:
          path: ${{ runner.temp }}/tombolo
          # A cache entry is immutable, and that of a failed run may lack parts. Its suffix lets the next run restore and complete it.
          key: ${{ steps.parts.outputs.cache-primary-key }}${{ steps.suite.outcome != 'success' && format('-{0}-{1}', github.run_id, github.run_attempt) || '' }}
      - name: Run the suite on Debian
        if: ${{ inputs.debian }}
        # The testbed's overlays cannot have their upper directories on the container's overlay, so /tmp is a volume.
        run: |
          sudo chown -R root . # git rejects a repository of another user
          docker run --rm --privileged --cgroupns=host --volume "$PWD:/src" --volume /tmp --workdir /src \
            --volume "$(command -v micromamba):/usr/local/bin/micromamba:ro" golang:1.26-bookworm \
            .ci/run ${TARGET:+"$TARGET"} ${VARIABLE:+"$VARIABLE"}
