# The Tombolo image: static binaries on scratch, run as a non-root user. The public root CAs are compiled into the binary.
# `make image` assembles the same image without a container builder, and `make image-dockerfile` compares the two.
#   docker buildx build --platform linux/amd64,linux/arm64 --build-arg COMMIT=$(git rev-parse HEAD) \
#     --build-arg DATE=$(TZ=UTC0 git log -1 --date=format-local:%Y-%m-%dT%H:%M:%SZ --format=%cd) --build-arg SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) .
ARG GO=docker.io/library/golang:1.27
FROM --platform=$BUILDPLATFORM ${GO} AS build
ARG TARGETARCH VERSION=0.12.0 COMMIT DATE
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download
COPY . .
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    for arch in amd64 arm64 ${TARGETARCH}; do \
      out=/out/others/tombolo-linux-${arch}; \
      if [ ${arch} = ${TARGETARCH} ]; then out=/out/tombolo; fi; \
      if [ -e ${out} ]; then continue; fi; \
      CGO_ENABLED=0 GOOS=linux GOARCH=${arch} \
      go build -tags=grpcnotrace -trimpath -buildvcs=false -ldflags "-s -w -X main.version=${VERSION} -X main.commit=${COMMIT} -X main.date=${DATE}" \
        -o ${out} ./cmd/tombolo || exit 1; \
    done
# The mode must not depend on the umask. In the final stage, --chmod could also apply to the directories that COPY creates.
COPY --chmod=644 LICENSE THIRD_PARTY_LICENSES /out/

FROM scratch
ARG VERSION=0.12.0
LABEL org.opencontainers.image.title="tombolo" \
      org.opencontainers.image.description="Registers machines that run only containerd as Kubernetes nodes" \
      org.opencontainers.image.source="https://github.com/tombolo-dev/tombolo" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}"
COPY --from=build /out/tombolo /usr/local/bin/tombolo
# Binaries for the other architectures, which the node uploads to ssh:// hosts.
COPY --from=build /out/others/ /usr/local/lib/tombolo/
COPY --from=build /out/LICENSE /out/THIRD_PARTY_LICENSES /usr/share/doc/tombolo/
ENV PATH=/usr/local/bin
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/tombolo"]
