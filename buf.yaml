# Rules for the gRPC protocol between node and host. `make generate` writes the Go code, `make verify` runs `buf lint`, and
# `make compat` runs `buf breaking` against the last release.
version: v2
modules:
  - path: host/hostpb
lint:
  use:
    - STANDARD
    - COMMENTS
  except:
    - PACKAGE_DIRECTORY_MATCH # the folder is named after the Go package, not after tombolo/host/v1
  disallow_comment_ignores: true
breaking:
  use:
    - FILE
