# Rules for the gRPC protocol between node and host. `make generate` writes the Go code, `make verify` runs `buf lint`, and
# `make compat` runs `buf breaking` against the last release.
version: v2
modules:
  - path: host/hostpb
  - path: internal/batch/batchpb
  - path: internal/imagecreds/credspb
  - path: internal/imagereclaim
  - path: internal/network/netpb
  - path: internal/offline/offlinepb
  - path: internal/plugins/pluginpb
  - path: internal/shutdown/shutdownpb
  - path: internal/resolvconf/resolvconfpb
  - path: internal/nodelogs/logspb
  - path: internal/stats/statspb
lint:
  use:
    - STANDARD
    - COMMENTS
  except:
    - PACKAGE_DIRECTORY_MATCH # the folder is named after the Go package, not after tombolo/host/v1
  ignore_only: # both directions of a tunnel carry the same message type
    RPC_REQUEST_RESPONSE_UNIQUE: [internal/network/netpb/network.proto]
    RPC_REQUEST_STANDARD_NAME: [internal/network/netpb/network.proto]
    RPC_RESPONSE_STANDARD_NAME: [internal/network/netpb/network.proto]
  disallow_comment_ignores: true
breaking:
  use:
    - FILE
