#!/usr/bin/env bash
# etcd: a requested progress notification can overtake the backlog of a new watch.
#
# etcd 3.7.5. A member holds back the events of a watch until it has sent the watch's confirmation, but not a progress
# notification for all watches. On a busy stream, a client thus learns of revision 3 before it gets the event of revision 3.
# A watch that is created after the request is affected too, because its confirmation can overtake the notification.
# clientv3 then skips the event if the connection breaks after the notification.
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
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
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

// createFirst reports whether the notification arrived before the event of k.
func createFirst(ctx context.Context, conn *grpc.ClientConn, busy bool) bool {
	stream := must(pb.NewWatchClient(conn).Watch(ctx))
	if busy { // The client has yet to read two large events.
		create(stream, 1, "large")
		create(stream, 2, "large")
		settle()
	}
	for id := range int64(5) {
		create(stream, 10+id, "idle")
	}
	create(stream, 3, "k")
	settle()
	progress := &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}
	must(0, stream.Send(&pb.WatchRequest{RequestUnion: progress}))
	settle()
	notified := int64(0)
	for {
		response := must(stream.Recv())
		if response.WatchId == -1 {
			notified = response.Header.Revision
		} else if response.WatchId == 3 && len(response.Events) > 0 {
			return response.Events[0].Kv.ModRevision <= notified
		}
	}
}

// network keeps the order of responses. It can stall after the second confirmation, and fails after a notification.
type network struct {
	pb.Watch_WatchClient
	conn  *grpc.ClientConn
	stall sync.WaitGroup
	last  *pb.WatchResponse
}

func (n *network) Watch(ctx context.Context, options ...grpc.CallOption) (pb.Watch_WatchClient, error) {
	n.Watch_WatchClient, n.last = must(pb.NewWatchClient(n.conn).Watch(ctx, options...)), nil
	return n, nil
}

func (n *network) Recv() (_ *pb.WatchResponse, err error) {
	if n.last.GetWatchId() == -1 {
		return nil, status.Error(codes.Unavailable, "connection lost")
	} else if n.last.GetCreated() && n.last.GetWatchId() == 1 {
		n.stall.Wait()
	}
	n.last, err = n.Watch_WatchClient.Recv()
	return n.last, err
}

// requestFirst reports whether clientv3 skipped the first event of k.
func requestFirst(ctx context.Context, conn *grpc.ClientConn, busy bool) bool {
	link := &network{conn: conn}
	if busy { // The client has yet to read two large events.
		link.stall.Go(func() { time.Sleep(2 * time.Second) })
	}
	client := clientv3.NewWatchFromWatchClient(link, clientv3.NewCtxClient(ctx))
	client.Watch(ctx, "large", clientv3.WithRev(1))
	client.Watch(ctx, "large", clientv3.WithRev(1))
	settle()
	must(0, client.RequestProgress(ctx))
	settle()
	responses := client.Watch(ctx, "k", clientv3.WithRev(1))
	must(pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte("k")}))
	for response := range responses {
		if len(response.Events) > 0 {
			return response.Events[0].Kv.Version > 1
		}
	}
	panic("the watch has ended")
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	conn := must(grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithStaticStreamWindowSize(1<<16)))
	must(pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte("large"), Value: make([]byte, 500_000)}))
	must(pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte("k")}))
	for _, attempt := range []func(context.Context, *grpc.ClientConn, bool) bool{createFirst, requestFirst} {
		for _, busy := range []bool{true, false} {
			results := make(chan bool)
			for range 20 {
				go func() { results <- attempt(ctx, conn, busy) }()
			}
			wrong := 0
			for range 20 {
				if <-results {
					wrong++
				}
			}
			fmt.Print(wrong, " ")
		}
	}
}
GO
read -r overtaken overtaken_control skipped skipped_control <<<"$(go run ./probe "127.0.0.1:$((base + 1))")"
echo "etcd $version, on 20 busy streams and 20 others:"
echo "watch, then request: progress overtook an event on $overtaken and $overtaken_control"
echo "request, then watch: clientv3 skipped an event on $skipped and $skipped_control"
{ [ "$overtaken" -gt 0 ] && [ "$skipped" -gt 0 ] && [ "$overtaken_control $skipped_control" = "0 0" ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: only busy streams are affected"
