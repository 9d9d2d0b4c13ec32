#!/usr/bin/env bash
# etcd: RangeStream with a negative revision returns keys of different revisions.
#
# etcd 3.7.5. rpc.proto gives every revision of at most zero the meaning "newest", but a stream is pinned to one revision
# only for 0. Here every transaction writes the first and the last key, so a snapshot has one mod_revision for both.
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
	put := func(key int) *pb.RequestOp {
		return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: fmt.Appendf(nil, "k%03d", key)}}}
	}
	var all []*pb.RequestOp
	for key := range 100 {
		all = append(all, put(key))
	}
	must(kv.Txn(ctx, &pb.TxnRequest{Success: all}))
	for range 8 {
		go func() {
			for {
				must(kv.Txn(ctx, &pb.TxnRequest{Success: []*pb.RequestOp{put(0), put(99)}}))
			}
		}()
	}
	torn := map[int64]int{}
	for i := 0; i < 100000 && torn[-1] < 5; i++ {
		for _, revision := range []int64{0, -1} {
			keys := stream(kv, &pb.RangeRequest{Key: []byte("k"), RangeEnd: []byte("l"), Revision: revision})
			if keys[0].ModRevision != keys[99].ModRevision {
				torn[revision]++
			}
		}
	}
	fmt.Printf("%d torn streams with revision 0, %d with revision -1\n", torn[0], torn[-1])
}
GO
go build -o program .
cluster=n1=$(peer 1)
start 1 && ready 1
result=$(./program "127.0.0.1:$((base + 1))")
echo "etcd $version: $result"
[[ $result == "0 torn streams with revision 0, 5 "* ]] || {
  echo "this has changed"
  exit 1
}
echo "as described: only the negative revision mixes revisions"
