#!/usr/bin/env bash
# etcd grpc-proxy: a watch that is 1,500 revisions behind gets 1,000 of them and then the present, without an error, if
# another client watches the same keys. The controls watch the member directly, and start only 900 revisions behind.
#
# etcd 3.7.5. Observed: 500 events missed through the proxy, and 0 in both controls.
# See docs/found/grpc-proxy-lost-backlog.md. Requires Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
cat >main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Returns how many events a watch misses that starts the given number of revisions behind, beside a current one.
func missed(endpoint, key string, behind int) int {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := must(etcd.New(etcd.Config{Endpoints: []string{endpoint}}))
	defer c.Close()
	first := must(c.Put(ctx, key, "x")).Header.Revision
	for range behind - 1 {
		must(c.Put(ctx, key, "x"))
	}
	<-c.Watch(ctx, key, etcd.WithCreatedNotify())
	lagging := c.Watch(ctx, key, etcd.WithRev(first))
	events := len((<-lagging).Events)
	time.Sleep(time.Second)
	last := must(c.Put(ctx, key, "last")).Header.Revision
	for response := range lagging {
		must(0, response.Err())
		events += len(response.Events)
		if n := len(response.Events); n > 0 && response.Events[n-1].Kv.ModRevision == last {
			break
		}
	}
	return behind + 1 - events
}

func main() {
	member, proxy := os.Args[1], os.Args[2]
	far, direct, near := missed(proxy, "a", 1500), missed(member, "b", 1500), missed(proxy, "c", 900)
	fmt.Println("events missed: through the proxy", far, "| directly", direct, "| through the proxy, 900 behind", near)
	if far == 0 || direct != 0 || near != 0 {
		fmt.Println("this has changed")
		os.Exit(1)
	}
	fmt.Println("as described")
}
GO
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath"
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -o client .
[ -n "${ETCD:-}" ] || go build -o . go.etcd.io/etcd/server/v3

port=$((20000 + RANDOM % 10000))
member=127.0.0.1:$port peer=http://127.0.0.1:$((port + 1)) proxy=127.0.0.1:$((port + 2))
"${ETCD:-./server}" --data-dir data --unsafe-no-fsync --listen-client-urls "http://$member" \
  --advertise-client-urls "http://$member" --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
  --initial-cluster "default=$peer" >log 2>&1 &
for _ in $(seq 300); do
  if grep -q 'ready to serve client requests' log; then break; fi
  sleep 0.2
done
"${ETCD:-./server}" grpc-proxy start --endpoints "$member" --listen-addr "$proxy" --advertise-client-url= >proxy.log 2>&1 &
./client "$member" "$proxy"
