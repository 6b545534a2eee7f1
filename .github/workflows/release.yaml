name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]

permissions: {}

jobs:
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - name: Compare the tag with internal/version/VERSION
        run: go run -C tools ./cmd/release -version "$GITHUB_REF_NAME" check-tag

  test:
    needs: tag
    strategy:
      matrix:
        target: ["", test-release, verify] # the empty target is all of .ci/run
    permissions:
      contents: read
    uses: ./.github/workflows/suite.yaml
    with:
      target: ${{ matrix.target }}

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write # creates the release
      packages: write # pushes the image and the chart
      id-token: write # signs the attestations
      attestations: write # stores them
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # a release uses nothing that another run has written
      - name: Choose the version and the registry
        run: |
          {
            echo "VERSION=${GITHUB_REF_NAME#v}"
            echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}"
            echo "DOWNLOADS=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
          } >>"$GITHUB_ENV"
      - run: make release
      - name: Push the image and the chart
        id: publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          DIGEST_FILE=$GITHUB_OUTPUT make publish
      - name: Attest the image
        uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ env.REGISTRY }}/tombolo
          subject-digest: ${{ steps.publish.outputs.image }}
          push-to-registry: true
      - name: Attest the chart
        uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ env.REGISTRY }}/charts/tombolo
          subject-digest: ${{ steps.publish.outputs.chart }}
          push-to-registry: true
      - name: Attest the binaries and the other files
        uses: actions/attest-build-provenance@v3
        with:
          subject-path: dist/*
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          flags=(--verify-tag --generate-notes)
          [[ $VERSION != *-* ]] || flags+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" dist/*
