version: v2
plugins:
  - local: protoc-gen-go
    out: .
    opt: module=github.com/tombolo-dev/tombolo
  - local: protoc-gen-go-grpc
    out: .
    opt: module=github.com/tombolo-dev/tombolo
