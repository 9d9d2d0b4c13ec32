package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;

import io.schism.ratis.internal.store.Request;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.NotReplicatedException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.StaleReadException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The operations of Ratis' runbooks. Each uses a part of the server's API, and throws an {@link IOException} unless it
 * behaves as documented for a settled cluster. Thread-safe.
 */
final class RunbookChecks {
    /** How many watch requests a leader accepts in lock-step; more than the clients of an episode have open. */
    static final int WATCH_LIMIT = 64;

    /** Beyond the log of any episode. */
    private static final long FUTURE_INDEX = 1_000_000;

    private static final Message PING = StateMachineProbe.message(Request.ping().command());
    private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_\\d+-(\\d+)");
    static final List<ReplicationLevel> LEVELS = List.of(
            ReplicationLevel.MAJORITY,
            ReplicationLevel.ALL,
            ReplicationLevel.MAJORITY_COMMITTED,
            ReplicationLevel.ALL_COMMITTED);

    private final RaftServer.Division division;
    private final RaftServer server;
    private final DirectClient client;
    private final OutageChecks outage;
    private final Testbed testbed;

    RunbookChecks(RaftServer.Division division, Testbed testbed) {
        this.testbed = testbed;
        this.division = division;
        server = division.getRaftServer();
        client = new DirectClient(division);
        outage = new OutageChecks(division, client);
    }

    void run(String operation) throws IOException {
        switch (operation) {
            case "watch-commit" -> watchCommit();
            case "watch-pending-write" -> watchPendingWrite();
            case "watch-future" -> watchFuture();
            case "exceed-watch-limit" -> exceedWatchLimit();
            case "read-future" ->
                expectError(
                        StaleReadException.class,
                        () -> client.submit(RaftClientRequest.staleReadRequestType(FUTURE_INDEX)));
            case "report-commits" -> reportCommits();
            case "await-automatic-snapshot" -> awaitAutomaticSnapshot();
            case "create-snapshot" -> createSnapshot();
            case "await-purge" -> awaitPurge();
            case "keep-members" -> expectSuccess(client.compareAndSet(client.voters(), client.voters()));
            case "compare-stale-members" ->
                expectError(
                        SetConfigurationException.class,
                        () -> client.compareAndSet(List.of(division.getPeer()), client.voters()));
            case "transfer-to-self" -> expectSuccess(client.transferTo(server.getId()));
            case "transfer-to-stranger" ->
                expectError(TransferLeadershipException.class, () -> client.transferTo(RaftPeerId.valueOf("stranger")));
            case "suggest-leader" -> suggestLeader();
            case "raise-own-priority" -> raiseOwnPriority();
            case "reset-priorities" -> expectSuccess(client.prefer(server.getId(), 0));
            case "write-during-transfer" -> writeDuringTransfer();
            case "await-snapshot-retention" -> awaitSnapshotRetention();
            case "read-in-each-mode" -> readInEachMode();
            case "repeat-write" -> repeatWrite();
            case "stream-message" -> streamMessage();
            case "step-down" -> stepDown();
            case "watch-without-follower" -> outage.watchWithoutFollower();
            case "transfer-to-lagging-follower" -> outage.transferToLaggingFollower();
            case "yield-to-lagging-follower" -> outage.yieldToLaggingFollower();
            case "await-slowness" -> outage.awaitSlowness();
            case "stage-unreachable-peer" -> outage.stageUnreachablePeer();
            case "shut-down-stranger" -> outage.shutDownStranger();
            default -> StandaloneChecks.run(operation, testbed);
        }
    }

    private void watchCommit() throws IOException {
        for (CompletableFuture<RaftClientReply> watch : watchAllLevels(announcedCommitIndex())) {
            expectSuccess(watch);
        }
    }

    private void watchPendingWrite() throws IOException {
        List<CompletableFuture<RaftClientReply>> requests =
                watchAllLevels(division.getRaftLog().getNextIndex());
        requests.add(client.submit(client.emptyWrite()));
        for (CompletableFuture<RaftClientReply> request : requests) {
            expectSuccess(request);
        }
    }

    /** Watches of the same index and level share their result. */
    private void watchFuture() throws IOException {
        long next = division.getRaftLog().getNextIndex();
        List<CompletableFuture<RaftClientReply>> watches = watchAllLevels(next);
        watches.addAll(watchAllLevels(next));
        for (CompletableFuture<RaftClientReply> watch : watches) {
            expectError(NotReplicatedException.class, () -> watch);
        }
    }

    /** The accepted requests must return their permits when they time out, or later ones fail. */
    private void exceedWatchLimit() throws IOException {
        int limit = RaftServerConfigKeys.Watch.elementLimit(server.getProperties());
        List<CompletableFuture<RaftClientReply>> watches = new ArrayList<>();
        for (int i = 0; i <= WATCH_LIMIT; i++) {
            watches.add(client.submit(RaftClientRequest.watchRequestType(FUTURE_INDEX + i, ReplicationLevel.ALL)));
        }
        for (int i = 0; i < watches.size(); i++) {
            CompletableFuture<RaftClientReply> watch = watches.get(i);
            Class<? extends IOException> error =
                    i < limit ? NotReplicatedException.class : ResourceUnavailableException.class;
            expectError(error, () -> watch);
        }
    }

    private List<CompletableFuture<RaftClientReply>> watchAllLevels(long index) {
        List<CompletableFuture<RaftClientReply>> watches = new ArrayList<>();
        for (ReplicationLevel level : LEVELS) {
            watches.add(client.submit(RaftClientRequest.watchRequestType(index, level)));
        }
        return watches;
    }

    private void reportCommits() throws IOException {
        GroupInfoReply info = client.groupInfo();
        require(info.isRaftStorageHealthy(), "the storage is reported as unhealthy");
        requireEqual(info.getRoleInfoProto().getRole(), division.getInfo().getCurrentRole(), "the reported role");
        requireEqual(Set.copyOf(info.getGroup().getPeers()), Set.copyOf(client.voters()), "the reported group");
        Map<String, Long> reported = new TreeMap<>();
        info.getCommitInfos()
                .forEach(member -> reported.put(member.getServer().getId().toStringUtf8(), member.getCommitIndex()));
        for (RaftPeer voter : client.voters()) {
            long commit = reported.getOrDefault(voter.getId().toString(), -1L);
            require(
                    announcedCommitIndex() <= commit
                            && commit < division.getRaftLog().getNextIndex(),
                    "index " + announcedCommitIndex() + " is committed, but the commit indexes are " + reported);
        }
    }

    private void awaitAutomaticSnapshot() throws IOException {
        RaftProperties properties = server.getProperties();
        long threshold = RaftServerConfigKeys.Snapshot.autoTriggerThreshold(properties);
        long entries = division.getInfo().getLastAppliedIndex() - snapshotIndex();
        require(
                entries <= threshold || !RaftServerConfigKeys.Snapshot.autoTriggerEnabled(properties),
                entries + " entries follow the latest snapshot, but the threshold is " + threshold);
    }

    private void createSnapshot() throws IOException {
        long applied = division.getInfo().getLastAppliedIndex();
        long index = expectSuccess(client.snapshot(1)).getLogIndex();
        require(
                applied <= index && index <= snapshotIndex(),
                "a snapshot at applied index " + applied + " returned index " + index + ", and the latest has index "
                        + snapshotIndex());
    }

    /** Ratis deletes only closed segments, and each of three settings lets it keep some. */
    private void awaitPurge() throws IOException {
        RaftProperties properties = server.getProperties();
        if (!RaftServerConfigKeys.Log.purgeUptoSnapshotIndex(properties)) {
            return;
        }
        long retained = RaftServerConfigKeys.Log.purgeGap(properties)
                + RaftServerConfigKeys.Log.purgePreservationLogNum(properties);
        for (String file : Objects.requireNonNull(
                division.getRaftStorage().getStorageDir().getCurrentDir().list())) {
            Matcher segment = CLOSED_SEGMENT.matcher(file);
            require(
                    !segment.matches() || Long.parseLong(segment.group(1)) + retained >= snapshotIndex(),
                    file + " remains after a snapshot at index " + snapshotIndex());
        }
    }

    private void suggestLeader() throws IOException {
        expectError(
                NotLeaderException.class,
                () -> client.submit(RaftClientRequest.watchRequestType(0, ReplicationLevel.ALL)));
        expectError(NotLeaderException.class, () -> client.transferTo(server.getId()));
        expectError(
                NotLeaderException.class,
                () -> client.submit(client.request(RaftClientRequest.readRequestType(true), PING)));
        RaftPeer suggested = expectError(
                        NotLeaderException.class, () -> client.compareAndSet(client.voters(), client.voters()))
                .getSuggestedLeader();
        RaftPeerId leader = division.getInfo().getLeaderId();
        require(
                suggested != null && suggested.getId().equals(leader),
                "a follower of " + leader + " suggested " + suggested);
    }

    /** No message is delivered before this thread waits for the change, so it is pending until then. */
    private void raiseOwnPriority() throws IOException {
        long term = division.getInfo().getCurrentTerm();
        int priority = 1 + division.getRaftConf().getPeer(server.getId()).getPriority();
        CompletableFuture<RaftClientReply> change = client.prefer(server.getId(), priority);
        expectError(ReconfigurationInProgressException.class, () -> client.prefer(server.getId(), 0));
        expectSuccess(change);
        expectError(
                TransferLeadershipException.class,
                () -> client.transferTo(followers().get(0)));
        require(division.getInfo().getCurrentTerm() == term, "a transfer to a lower priority started an election");
    }

    /** A pending transfer rules out writes, and a second request for it shares its result. */
    private void writeDuringTransfer() throws IOException {
        CompletableFuture<RaftClientReply> transfer =
                client.transferTo(followers().get(0));
        CompletableFuture<RaftClientReply> repeated =
                client.transferTo(followers().get(0));
        expectError(LeaderSteppingDownException.class, () -> client.submit(client.emptyWrite()));
        CompletableFuture<RaftClientReply> conflicting =
                client.transferTo(followers().get(followers().size() - 1));
        expectSuccess(transfer);
        if (followers().size() > 1) {
            expectError(TransferLeadershipException.class, () -> conflicting);
        }
        expectSuccess(repeated);
    }

    /** The election that follows needs messages, so none has ended when the response arrives. */
    private void stepDown() throws IOException {
        CompletableFuture<RaftClientReply> watch =
                client.submit(RaftClientRequest.watchRequestType(FUTURE_INDEX, ReplicationLevel.ALL));
        expectSuccess(client.transferTo(null));
        require(
                !server.getId().equals(division.getInfo().getLeaderId()),
                "a former leader still names itself as the leader");
        expectError(NotLeaderException.class, () -> watch);
    }

    /** Ratis counts only the snapshots that have a digest. */
    private void awaitSnapshotRetention() throws IOException {
        int retained = RaftServerConfigKeys.Snapshot.retentionFileNum(server.getProperties());
        File directory = division.getRaftStorage().getStorageDir().getStateMachineDir();
        int digests =
                Objects.requireNonNull(directory.list((parent, name) -> name.matches("snapshot\\.\\w+\\.md5"))).length;
        require(retained < 1 || digests <= retained, digests + " snapshots remain, but the limit is " + retained);
    }

    private void readInEachMode() throws IOException {
        for (RaftClientRequest.Type mode : List.of(
                RaftClientRequest.readRequestType(true),
                RaftClientRequest.readAfterWriteConsistentRequestType(),
                RaftClientRequest.staleReadRequestType(division.getInfo().getLastAppliedIndex()))) {
            require(
                    expectSuccess(client.submit(client.request(mode, PING))).getMessage() != null,
                    mode + " returned no message");
        }
    }

    /** Also uses the blocking API, and notifies the server that it may forget the response. */
    private void repeatWrite() throws IOException {
        RaftClientRequest write = client.emptyWrite().build();
        long index = expectSuccess(server.submitClientRequestAsync(write)).getLogIndex();
        long repeated = server.submitClientRequest(write).getLogIndex();
        require(index > 0 && index == repeated, "a write returned index " + index + ", and its retry " + repeated);
        expectSuccess(client.submit(client.emptyWrite().setRepliedCallIds(List.of(write.getCallId()))));
        require(
                division.getRetryCache().getIfPresent(ClientInvocationId.valueOf(write)) == null,
                "the retry cache retains a response that its client has confirmed");
    }

    private void streamMessage() throws IOException {
        ByteString whole = StateMachineWrapper.BARRIER.getContent();
        long stream = client.nextCallId();
        long next = division.getRaftLog().getNextIndex();
        expectSuccess(client.submit(client.request(
                RaftClientRequest.messageStreamRequestType(stream, 0, false), Message.valueOf(whole.substring(0, 1)))));
        long index = expectSuccess(client.submit(client.request(
                        RaftClientRequest.messageStreamRequestType(stream, 1, true),
                        Message.valueOf(whole.substring(1)))))
                .getLogIndex();
        require(index >= next, "a streamed message returned index " + index + ", but the next index was " + next);
    }

    private List<RaftPeerId> followers() {
        return client.voters().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(server.getId()))
                .toList();
    }

    /** Returns the commit index that every member of an idle cluster must know. */
    private long announcedCommitIndex() {
        return ServerInvariants.announcesCommitsLate(division)
                ? ((StateMachineWrapper) division.getStateMachine()).lastCommandIndex()
                : division.getRaftLog().getLastCommittedIndex();
    }

    private long snapshotIndex() {
        return SnapshotRules.latestIndex(division.getStateMachine());
    }
}
