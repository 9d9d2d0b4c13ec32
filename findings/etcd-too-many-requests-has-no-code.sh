#!/usr/bin/env bash
# etcd: "too many requests" is returned with gRPC code Unknown, although the API declares ResourceExhausted.
#
# etcd 3.7.5. A member rejects writes while more than 5,000 committed entries are waiting to be applied. Observed:
#   rpc error: code = Unknown desc = etcdserver: too many requests
# A client that relies on the code neither backs off nor learns that the write was not applied. etcd's own Go client
# matches on the message.
# Requires Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath"
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -o . go.etcd.io/etcd/server/v3

cat >main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	connection, _ := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	kv := pb.NewKVClient(connection)
	for key := range 500 {
		if _, err := kv.Put(ctx, &pb.PutRequest{Key: fmt.Appendf(nil, "k%d", key)}, grpc.WaitForReady(true)); err != nil {
			panic(err)
		}
	}
	// A write that also lists the keys takes longer to apply than to commit.
	write := &pb.TxnRequest{Success: []*pb.RequestOp{
		{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte("a")}}},
		{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: []byte("k"), RangeEnd: []byte("l")}}},
	}}
	const clients = 10000
	errors := make(chan error, clients)
	for client := range clients {
		go func() {
			_, err := kv.Txn(ctx, write)
			errors <- err
		}()
		if client%500 == 0 {
			time.Sleep(50 * time.Millisecond)
		}
	}
	declared := status.Convert(rpctypes.ErrGRPCRequestTooManyRequests)
	for range clients {
		if got := status.Convert(<-errors); got.Message() == declared.Message() {
			fmt.Printf("%q is declared as %s, and came as %s\n", got.Message(), declared.Code(), got.Code())
			return
		}
	}
	fmt.Println("no write was refused")
}
GO
go build -o client . 2>/dev/null

port=$((20000 + RANDOM % 10000)) && client=http://127.0.0.1:$port && peer=http://127.0.0.1:$((port + 1))
./server --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" \
  --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" --log-level error >log 2>&1 &
seen=$(./client "127.0.0.1:$port")
echo "etcd $version: $seen"
grep -q 'declared as ResourceExhausted, and came as Unknown' <<<"$seen" || {
  echo "this has changed"
  exit 1
}
echo "as described"
