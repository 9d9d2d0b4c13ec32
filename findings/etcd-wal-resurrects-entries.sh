#!/usr/bin/env bash
# etcd: reading a WAL from a snapshot returns entries that had been overwritten.
#
# go.etcd.io/etcd/server/v3 3.7.5. Entries 1 to 3 of term 1 are saved, then entry 2 of term 2, which truncates entry 3.
# Read from the start, the log is 1/1 2/2 (index/term). Read from a snapshot at entry 2, it continues with 3/1.
# Known upstream as etcd-io/etcd#22442. Requires Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >main.go <<'GO'
package main

import (
	"fmt"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func entry(index, term uint64) *raftpb.Entry {
	return &raftpb.Entry{Index: &index, Term: &term}
}

func snapshot(index, term uint64) *walpb.Snapshot {
	return &walpb.Snapshot{Index: &index, Term: &term, ConfState: &raftpb.ConfState{Voters: []uint64{1}}}
}

func main() {
	log, err := wal.Create(zap.NewNop(), "wal", nil)
	check(err)
	check(log.Save(&raftpb.HardState{Term: new(uint64(1))}, []*raftpb.Entry{entry(1, 1), entry(2, 1), entry(3, 1)}))
	check(log.Save(&raftpb.HardState{Term: new(uint64(2)), Commit: new(uint64(2))}, []*raftpb.Entry{entry(2, 2)}))
	check(log.SaveSnapshot(snapshot(2, 2)))
	check(log.Close())
	for _, start := range []*walpb.Snapshot{snapshot(0, 0), snapshot(2, 2)} {
		log, err = wal.Open(zap.NewNop(), "wal", start)
		check(err)
		_, _, entries, err := log.ReadAll()
		check(err)
		fmt.Printf("after %d:", start.GetIndex())
		for _, e := range entries {
			fmt.Printf(" %d/%d", e.GetIndex(), e.GetTerm())
		}
		fmt.Println()
		check(log.Close())
	}
}
GO
go mod init example.com/finding 2>/dev/null
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
output=$(go run -trimpath . 2>errors) || { cat errors && exit 1; }
echo "etcd $version"
echo "$output"
[ "$output" = $'after 0: 1/1 2/2\nafter 2: 3/1' ] || {
  echo "this has changed"
  exit 1
}
echo "as described: the truncated entry 3 of term 1 is back"
