#!/usr/bin/env bash
# etcd: a watch that reuses the ID of a cancelled watch can receive the events of that watch.
#
# etcd 3.7.5. On a busy stream, a cancellation overtakes the watch's queued events. The member keeps them, and sends them
# to the next watch with that ID, even though the client has waited for the cancellation and watches another key.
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

cluster=n1=$(peer 1)
start 1 && ready 1
mkdir probe
cat >probe/main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func create(stream pb.Watch_WatchClient, id int64, key string) {
	watch := &pb.WatchCreateRequest{WatchId: id, Key: []byte(key), StartRevision: 1}
	must(0, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: watch}}))
}

// settle gives the member time to catch its watches up, which it does every 100 ms.
func settle() { time.Sleep(250 * time.Millisecond) }

// attempt reports whether a watch of "large" received an event of k.
func attempt(stream pb.Watch_WatchClient, busy bool) bool {
	if busy { // The client has yet to read two large events.
		create(stream, 1, "large")
		create(stream, 2, "large")
		settle()
	}
	create(stream, 3, "k")
	settle()
	cancel := &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: 3}}
	must(0, stream.Send(&pb.WatchRequest{RequestUnion: cancel}))
	settle()
	for !must(stream.Recv()).Canceled {
	}
	create(stream, 3, "large")
	for {
		if response := must(stream.Recv()); response.WatchId == 3 && len(response.Events) > 0 {
			return string(response.Events[0].Kv.Key) == "k"
		}
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	conn := must(grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithStaticStreamWindowSize(1<<16)))
	must(pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte("large"), Value: make([]byte, 500_000)}))
	must(pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte("k")}))
	for _, busy := range []bool{true, false} {
		results := make(chan bool)
		for range 50 {
			go func() { results <- attempt(must(pb.NewWatchClient(conn).Watch(ctx)), busy) }()
		}
		wrong := 0
		for range 50 {
			if <-results {
				wrong++
			}
		}
		fmt.Print(wrong, " ")
	}
}
GO
read -r busy control <<<"$(go run ./probe "127.0.0.1:$((base + 1))")"
echo "etcd $version: a watch got an event of another key on $busy of 50 busy streams, and on $control of 50 others"
{ [ "$busy" -gt 0 ] && [ "$control" -eq 0 ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: only busy streams are affected"
