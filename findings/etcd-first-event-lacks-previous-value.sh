#!/usr/bin/env bash
# etcd: the first events of a watch with prev_kv can lack the previous value, although nothing was compacted.
#
# etcd 3.7.5, one member. Eight clients overwrite one key while sixteen create and cancel watches on it with prev_kv.
# Observed: watch 28793 delivered version 11680 of the key without its previous value.
# This is a race: the watch starts before its options are recorded. The script tries for five minutes; it took under one
# minute on two busy cores.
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
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

var key = []byte("k")

// watchOnce creates a watch and reports its first event if PrevKv is missing.
func watchOnce(ctx context.Context, watch pb.WatchClient, count int64, seen chan string) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := watch.Watch(ctx)
	if err != nil {
		return
	}
	create := &pb.WatchCreateRequest{Key: key, PrevKv: true}
	stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	for {
		message, err := stream.Recv()
		if err != nil {
			return
		}
		for _, event := range message.Events {
			if event.PrevKv == nil {
				seen <- fmt.Sprintf("watch %d delivered version %d of the key without its previous value", count, event.Kv.Version)
			}
			return
		}
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	connection, _ := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	kv := pb.NewKVClient(connection)
	if _, err := kv.Put(ctx, &pb.PutRequest{Key: key}, grpc.WaitForReady(true)); err != nil {
		panic(err)
	}
	for range 8 {
		go func() {
			for ctx.Err() == nil {
				kv.Put(ctx, &pb.PutRequest{Key: key})
			}
		}()
	}
	var watches atomic.Int64
	seen := make(chan string)
	for range 16 {
		go func() {
			for ctx.Err() == nil {
				watchOnce(ctx, pb.NewWatchClient(connection), watches.Add(1), seen)
			}
		}()
	}
	select {
	case sentence := <-seen:
		fmt.Println(sentence)
	case <-ctx.Done():
		fmt.Println("all", watches.Load(), "watches delivered the previous value")
	}
}
GO
go build -o client . 2>/dev/null

port=$((20000 + RANDOM % 10000)) && client=http://127.0.0.1:$port && peer=http://127.0.0.1:$((port + 1))
./server --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" \
  --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" --log-level error >log 2>&1 &
seen=$(./client "127.0.0.1:$port")
echo "etcd $version: $seen"
grep -q 'without its previous value' <<<"$seen" || {
  echo "this has changed"
  exit 1
}
echo "as described"
