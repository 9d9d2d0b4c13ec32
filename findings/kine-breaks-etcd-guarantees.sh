#!/usr/bin/env bash
# kine: a racing Put is acknowledged and never written, and some transactions and watches that it accepts
# behave differently than on etcd.
#
# kine 0.17.8 on SQLite. See docs/found/kine-*.md. Requires Go 1.26 and access to its module proxy; building kine takes
# several minutes, unless KINE names a binary. With ENDPOINT=host:port, it runs against that server instead. An empty
# etcd is the control: it prints 0 for every check, and "this has changed".
# Observed: 57 of 200 acknowledged puts were never written.
set -euo pipefail
version=0.17.8
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
cat >main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"os"
	"sync"

	etcd "go.etcd.io/etcd/client/v3"
)

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func concurrently(n int, action func(int)) {
	var group sync.WaitGroup
	for i := range n {
		group.Go(func() { action(i) })
	}
	group.Wait()
}

// Counts the puts whose value is not there at the revision that they returned.
func lostPuts(c *etcd.Client) (lost int) {
	must(c.Put(ctx, "hot", "first"))
	for round := range 50 {
		var revisions [4]int64
		concurrently(4, func(i int) { revisions[i] = must(c.Put(ctx, "hot", fmt.Sprint(round, i))).Header.Revision })
		for i, revision := range revisions {
			if string(must(c.Get(ctx, "hot", etcd.WithRev(revision))).Kvs[0].Value) != fmt.Sprint(round, i) {
				lost++
			}
		}
	}
	return lost
}

func guarded(c *etcd.Client, key string, revision int64, write etcd.Op) *etcd.TxnResponse {
	return must(c.Txn(ctx).If(etcd.Compare(etcd.ModRevision(key), "=", revision)).Then(write).Else(etcd.OpGet(key)).Commit())
}

func main() {
	c := must(etcd.New(etcd.Config{Endpoints: os.Args[1:]}))
	must(c.Get(ctx, "ready"))
	all := true
	report := func(what string, count int) {
		fmt.Println(what+":", count)
		all = all && count > 0
	}
	check := func(what string, wrong bool) { report(what, map[bool]int{true: 1}[wrong]) }

	guarded(c, "a", must(c.Put(ctx, "a", "old")).Header.Revision, etcd.OpPut("b", "for b"))
	check("a put of b that is guarded by a overwrote a", string(must(c.Get(ctx, "a")).Kvs[0].Value) == "for b")

	update := guarded(c, "c", must(c.Put(ctx, "c", "old")).Header.Revision, etcd.OpPut("c", "new", etcd.WithPrevKV()))
	check("a guarded update returned no prev_kv", update.Responses[0].GetResponsePut().PrevKv == nil)

	guarded(c, "c", update.Header.Revision, etcd.OpDelete("c"))
	check("a delete guarded by mod_revision = 0 failed for a deleted key", !guarded(c, "c", 0, etcd.OpDelete("c")).Succeeded)
	check("a delete guarded by mod_revision = 2 succeeded for a missing key", guarded(c, "d", 2, etcd.OpDelete("d")).Succeeded)

	must(c.Put(ctx, "f", "x"))
	unguarded := must(c.Txn(ctx).Then(etcd.OpGet("f"), etcd.OpDelete("f")).Commit())
	check("an unguarded get and delete failed and left the key", !unguarded.Succeeded && must(c.Get(ctx, "f")).Count == 1)

	deletions := c.Watch(ctx, "e", etcd.WithFilterPut())
	guarded(c, "e", must(c.Put(ctx, "e", "x")).Header.Revision, etcd.OpDelete("e"))
	check("a watch with NOPUT delivered a put", (<-deletions).Events[0].Type == etcd.EventTypePut)

	report("acknowledged puts of 200 that were never written", lostPuts(c))
	if !all {
		fmt.Println("this has changed")
		os.Exit(1)
	}
	fmt.Println("as described")
}
GO
go mod init example.com/finding 2>/dev/null
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath"
go get "github.com/k3s-io/kine@v$version" 2>/dev/null
go build -o client .
if [ -z "${ENDPOINT:-}" ]; then
  [ -n "${KINE:-}" ] || go build -o kine github.com/k3s-io/kine
  ENDPOINT=127.0.0.1:$((20000 + RANDOM % 10000))
  "${KINE:-./kine}" --listen-address="$ENDPOINT" --metrics-bind-address=0 >log 2>&1 &
fi
timeout 300 ./client "$ENDPOINT"
