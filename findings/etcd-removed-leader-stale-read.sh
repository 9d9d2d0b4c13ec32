#!/usr/bin/env bash
# etcd's Raft library: a leader that was removed from a group of two confirms reads without contacting any voter.
#
# go.etcd.io/raft/v3 3.7.0, with ReadOnlySafe. The leader removes itself and is cut off. The remaining voters elect a
# leader and commit an entry. The old leader then returns a read index before that entry, unless two voters remain:
#   2 members: committed 5, read indexes [3]
#   3 members: committed 5, read indexes []
# Requires Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >main.go <<'GO'
package main

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func observe(voters ...uint64) {
	nodes := map[uint64]*raft.RawNode{}
	logs := map[uint64]*raft.MemoryStorage{}
	for _, id := range voters {
		logs[id] = raft.NewMemoryStorage()
		check(logs[id].ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
			Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &raftpb.ConfState{Voters: voters}}}))
		node, err := raft.NewRawNode(&raft.Config{ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: logs[id],
			MaxSizePerMsg: 1024, MaxInflightMsgs: 8, ReadOnlyOption: raft.ReadOnlySafe})
		check(err)
		nodes[id] = node
	}
	removal := &raftpb.ConfChange{Type: raftpb.ConfChangeRemoveNode.Enum(), NodeId: new(uint64(1))}
	var isolated uint64
	var readIndexes []uint64
	settle := func() {
		for range 20 {
			for _, id := range voters {
				ready := nodes[id].Ready()
				check(logs[id].Append(ready.Entries))
				for _, message := range ready.Messages {
					if id != isolated && message.GetTo() != isolated {
						_ = nodes[message.GetTo()].Step(message)
					}
				}
				for _, entry := range ready.CommittedEntries {
					if entry.GetType() == raftpb.EntryConfChange {
						nodes[id].ApplyConfChange(removal)
					}
				}
				for _, read := range ready.ReadStates {
					readIndexes = append(readIndexes, read.Index)
				}
				nodes[id].Advance(ready)
			}
		}
	}

	check(nodes[1].Campaign())
	settle()
	check(nodes[1].ProposeConfChange(removal))
	settle()
	isolated = 1
	check(nodes[2].Campaign())
	settle()
	check(nodes[2].Propose([]byte("write")))
	settle()
	nodes[1].ReadIndex([]byte("read"))
	settle()
	fmt.Printf("%d members: committed %d, read indexes %v\n", len(voters), nodes[2].Status().GetCommit(), readIndexes)
}

func main() {
	observe(1, 2)
	observe(1, 2, 3)
}
GO
go mod init example.com/finding 2>/dev/null
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go get "go.etcd.io/raft/v3@v$version" 2>/dev/null
output=$(go run -trimpath . 2>errors) || { cat errors && exit 1; }
echo "raft $version"
echo "$output"
[ "$output" = $'2 members: committed 5, read indexes [3]\n3 members: committed 5, read indexes []' ] || {
  echo "this has changed"
  exit 1
}
echo "as described: the removed leader returned a stale read index"
