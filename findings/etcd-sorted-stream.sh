#!/usr/bin/env bash
# etcd: RangeStream with a sort target but no sort order drops and repeats keys.
#
# etcd 3.7.5. Range sorts such a request in ascending order. RangeStream does not reject it as it does other orders: it
# sorts each chunk, and continues after the chunk's last key, which is no longer the highest. 30 keys become more than 30.
# Requires curl, Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'kill -KILL $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath"
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -o . go.etcd.io/etcd/server/v3

base=$((20000 + RANDOM % 1000 * 10))
client() { echo "http://127.0.0.1:$((base + $1))"; }
peer() { echo "http://127.0.0.1:$((base + 5 + $1))"; }
start() { # member [flag…]
  ./server --name "n$1" --data-dir "n$1" --listen-client-urls "$(client "$1")" --advertise-client-urls "$(client "$1")" \
    --listen-peer-urls "$(peer "$1")" --initial-advertise-peer-urls "$(peer "$1")" --initial-cluster "$cluster" \
    "${@:2}" 2>>"n$1.log" &
}
ask() { curl -s -m 5 "$(client "$1")/v3/$2" -d "$3"; } # member path body; keys and values are Base64-encoded
await() { # member path body pattern: repeats a request until its response matches, and prints that
  for _ in $(seq 300); do
    if ask "$1" "$2" "$3" | grep -e "$4"; then return; fi
    sleep 0.2
  done
  echo "n$1 never answered $2 with $4" >&2
  exit 1
}
ready() { await "$1" kv/range '{"key": "AA=="}' header >>ready; }

cat >main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"io"
	"os"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func stream(kv pb.KVClient, request *pb.RangeRequest) (all []*mvccpb.KeyValue) {
	chunks := must(kv.RangeStream(ctx, request))
	for {
		chunk, err := chunks.Recv()
		if err == io.EOF {
			return all
		}
		all = append(all, must(chunk, err).RangeResponse.Kvs...)
	}
}

func main() {
	kv := pb.NewKVClient(must(grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))))
	for key := 29; key >= 0; key-- {
		must(kv.Put(ctx, &pb.PutRequest{Key: fmt.Appendf(nil, "k%02d", key)}))
	}
	request := &pb.RangeRequest{Key: []byte("k"), RangeEnd: []byte("l"), SortTarget: pb.RangeRequest_MOD}
	fmt.Printf("Range has %d keys, RangeStream %d\n", len(must(kv.Range(ctx, request)).Kvs), len(stream(kv, request)))
}
GO
go build -o program .
cluster=n1=$(peer 1)
start 1 && ready 1
result=$(./program "127.0.0.1:$((base + 1))")
echo "etcd $version: $result"
[[ $result == "Range has 30 keys"* && $result != *" 30" ]] || {
  echo "this has changed"
  exit 1
}
echo "as described: the stream differs from the range"
