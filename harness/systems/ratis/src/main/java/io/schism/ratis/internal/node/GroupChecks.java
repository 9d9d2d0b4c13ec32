package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.requireVote;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.AlreadyExistsException;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} in which two groups share a server, and must not affect each other. */
final class GroupChecks {
    private static final RaftGroupId ADDED = RaftGroupId.valueOf(new UUID(2, 2));

    private GroupChecks() {}

    /** One of the groups. It stays valid across restarts of the server. */
    private record Member(StandaloneServer node, RaftGroupId group) {
        RaftServer.Division division() throws IOException {
            return node.server().getDivision(group);
        }

        ScriptedStateMachine machine() throws IOException {
            return (ScriptedStateMachine) division().getStateMachine();
        }

        CompletableFuture<RaftClientReply> add() throws IOException {
            DirectClient client = node.client();
            RaftGroup peers = RaftGroup.valueOf(group, client.voters());
            RaftServer server = node.server();
            return server.groupManagementAsync(
                    GroupManagementRequest.newAdd(client.id(), server.getId(), client.nextCallId(), peers, false));
        }

        CompletableFuture<RaftClientReply> remove(boolean deletes) throws IOException {
            DirectClient client = node.client();
            RaftServer server = node.server();
            return server.groupManagementAsync(GroupManagementRequest.newRemove(
                    client.id(), server.getId(), client.nextCallId(), group, deletes, false));
        }

        /** Commits a write, after which the group must have applied this many. */
        void requireWrite(RaftClientRequest.Builder write, int total, String occasion) throws IOException {
            await(division().getInfo()::isLeaderReady, "a group has no leader " + occasion);
            var reply = node.client().submit(write.setGroupId(group));
            await(() -> succeeded(reply), "a write did not succeed " + occasion);
            requireEqual(machine().applied.size(), total, "the number of commands " + occasion);
        }

        void requireWrite(int total, String occasion) throws IOException {
            requireWrite(node.client().emptyWrite(), total, occasion);
        }
    }

    private static List<Member> startBoth(StandaloneServer node) throws IOException {
        node.start();
        Member added = new Member(node, ADDED);
        expectSuccess(added.add());
        return List.of(new Member(node, RatisConfiguration.GROUP), added);
    }

    /** One group writes and flushes while the other has an entry in its write buffer and waits for the next. */
    static void interleaveLogWrites(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            List<Member> members = startBoth(node);
            for (Member member : members) {
                append(member, CompletableFuture.allOf()).join();
            }
            CompletableFuture<Void> buffered = new CompletableFuture<>();
            CompletableFuture<Void> blocked = new CompletableFuture<>();
            var first = append(members.get(0), buffered);
            var slow = append(members.get(0), blocked);
            buffered.complete(null);
            try {
                settle();
                await(append(members.get(1), buffered)::isDone, "a slow write blocked the log of another group");
                RaftLog log = members.get(0).division().getRaftLog();
                require(!first.isDone() || log.getFlushIndex() >= 1, "an append ended with the flush of another group");
            } finally {
                blocked.complete(null);
            }
            await(slow::isDone, "an append did not end beside another group");
            for (Member member : members) {
                new ServerInvariants(member.division()).checkStoredLog();
            }
        }
    }

    private static CompletableFuture<Long> append(Member member, CompletableFuture<Void> written) throws IOException {
        int bytes = member.group().equals(ADDED) ? 2 : 1;
        return LogWorkerChecks.append(member.division(), 1, bytes, written);
    }

    /** The groups vote for different peers in one term, which then send their chunks in turns. */
    static void interleaveSnapshotChunks(Testbed testbed) throws IOException {
        try (ScriptedGroup peers = ScriptedGroup.in(testbed)) {
            StandaloneServer node = peers.node();
            List<Member> members = startBoth(node);
            List<ScriptedPeer> leaders =
                    List.of(peers.first().caller, peers.second().caller.in(ADDED));
            List<TermIndex> snapshots = List.of(TermIndex.valueOf(1, 9), TermIndex.valueOf(1, 5));
            for (ScriptedPeer leader : leaders) {
                requireVote(true, leader.requestVote(node.server(), 2, snapshots.get(0)), "a group's only candidate");
            }
            for (int index = 0; index < 2; index++) {
                for (int i = 0; i < members.size(); i++) {
                    var chunk = ProtocolChecks.chunk(snapshots.get(i), index, index == 0 ? "a" : "b");
                    requireEqual(
                            leaders.get(i).sendChunk(node.server(), 2, chunk.setRequestId("transfer" + i)),
                            InstallSnapshotResult.SUCCESS,
                            "the result of a chunk between those of another group");
                }
            }
            requireSnapshots(members, snapshots);
            node.start();
            requireSnapshots(members, snapshots);
        }
    }

    private static void requireSnapshots(List<Member> members, List<TermIndex> snapshots) throws IOException {
        for (int i = 0; i < members.size(); i++) {
            ScriptedStateMachine machine = members.get(i).machine();
            TermIndex last = snapshots.get(i);
            await(() -> last.equals(machine.getLastAppliedTermIndex()), "a group did not load its own snapshot");
            Path file = machine.getLatestSnapshot().getFiles().get(0).getPath();
            requireEqual(Files.readString(file), "ab", "the snapshot of a group");
        }
    }

    static void addRemoveAndRecoverGroups(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            List<Member> members = startBoth(node);
            Member first = members.get(0);
            Member added = members.get(1);
            expectError(AlreadyExistsException.class, added::add);
            RaftClientRequest.Builder write = node.client().emptyWrite();
            first.requireWrite(write, 1, "beside another group");
            added.requireWrite(write, 1, "with the call ID of another group's write");

            Files.createDirectory(node.directory().resolveSibling("lost+found"));
            node.start();
            added.requireWrite(2, "after a restart that did not name its group");

            expectSuccess(added.remove(/* deletes= */ false));
            expectError(GroupMismatchException.class, () -> added.remove(/* deletes= */ true));
            first.requireWrite(2, "after the removal of another group");
            expectSuccess(added.add());
            added.requireWrite(3, "after its group had returned");

            expectSuccess(added.remove(/* deletes= */ true));
            node.start();
            expectSuccess(added.add());
            added.requireWrite(1, "after its group had been deleted");
            first.requireWrite(3, "after the deletion of another group");

            first.machine().broken = true;
            var unused = node.write("fatal");
            await(() -> !node.division().getInfo().isAlive(), "a group outlived its state machine");
            added.requireWrite(2, "after the failure of another group");
        }
    }
}
