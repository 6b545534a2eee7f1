name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - name: Free up disk space # the tests need 20 GB, and a runner guarantees 14 GB
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup /opt/hostedtoolcache/CodeQL
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the compatibility tests build the releases from the history
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
          cache: false # the tests run as root, which has its own caches
      - uses: actions/cache@v4
        with:
          path: ${{ runner.temp }}/tombolo
          key: parts-${{ hashFiles('tools/parts/**', 'tools/internal/builder/**') }}
          restore-keys: parts-
      - name: Run the tests as root
        run: sudo env "PATH=$PATH" "TOMBOLO_CACHE=$RUNNER_TEMP/tombolo" .ci/run
      - name: Let the runner read the cache
        run: sudo chown -R "$USER" "$RUNNER_TEMP/tombolo"
