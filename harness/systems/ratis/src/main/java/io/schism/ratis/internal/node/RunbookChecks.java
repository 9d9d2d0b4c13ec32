package io.schism.ratis.internal.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.NotReplicatedException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.StaleReadException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * The operations of Ratis' runbooks. Each uses a part of the server's API, and throws an {@link IOException} unless it
 * behaves as documented for a settled cluster. Thread-safe.
 */
final class RunbookChecks {
    /** Beyond the log of any episode. */
    private static final long FUTURE_INDEX = 1_000_000;

    private static final ClientId CLIENT = ClientId.valueOf(new UUID(0, 2));
    private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_\\d+-(\\d+)");
    private static final List<ReplicationLevel> LEVELS = List.of(
            ReplicationLevel.MAJORITY,
            ReplicationLevel.ALL,
            ReplicationLevel.MAJORITY_COMMITTED,
            ReplicationLevel.ALL_COMMITTED);

    private final RaftServer.Division division;
    private final RaftServer server;
    private final AtomicLong callIds = new AtomicLong();

    private interface Submission {
        CompletableFuture<RaftClientReply> submit() throws IOException;
    }

    RunbookChecks(RaftServer.Division division) {
        this.division = division;
        server = division.getRaftServer();
    }

    void run(String operation) throws IOException {
        switch (operation) {
            case "watch-commit" -> watchCommit();
            case "watch-future" -> watchFuture();
            case "read-future" ->
                expectError(
                        StaleReadException.class, () -> submit(RaftClientRequest.staleReadRequestType(FUTURE_INDEX)));
            case "report-commits" -> reportCommits();
            case "await-automatic-snapshot" -> awaitAutomaticSnapshot();
            case "create-snapshot" -> createSnapshot();
            case "await-purge" -> awaitPurge();
            case "keep-members" -> expectSuccess(compareAndSet(voters()));
            case "compare-stale-members" ->
                expectError(SetConfigurationException.class, () -> compareAndSet(List.of(division.getPeer())));
            case "transfer-to-self" -> expectSuccess(transferTo(server.getId()));
            case "transfer-to-stranger" ->
                expectError(TransferLeadershipException.class, () -> transferTo(RaftPeerId.valueOf("stranger")));
            case "suggest-leader" -> suggestLeader();
            default -> throw new IllegalArgumentException("unknown operation " + operation);
        }
    }

    private void watchCommit() throws IOException {
        for (CompletableFuture<RaftClientReply> watch :
                watchAllLevels(division.getRaftLog().getLastCommittedIndex())) {
            expectSuccess(watch);
        }
    }

    private void watchFuture() throws IOException {
        for (CompletableFuture<RaftClientReply> watch :
                watchAllLevels(division.getRaftLog().getNextIndex())) {
            expectError(NotReplicatedException.class, () -> watch);
        }
    }

    private List<CompletableFuture<RaftClientReply>> watchAllLevels(long index) throws IOException {
        List<CompletableFuture<RaftClientReply>> watches = new ArrayList<>();
        for (ReplicationLevel level : LEVELS) {
            watches.add(submit(RaftClientRequest.watchRequestType(index, level)));
        }
        return watches;
    }

    private void reportCommits() throws IOException {
        GroupInfoReply info = server.getGroupInfo(
                new GroupInfoRequest(CLIENT, server.getId(), RatisConfiguration.GROUP, callIds.incrementAndGet()));
        Map<String, Long> reported = new TreeMap<>();
        info.getCommitInfos()
                .forEach(member -> reported.put(member.getServer().getId().toStringUtf8(), member.getCommitIndex()));
        Map<String, Long> expected = new TreeMap<>();
        voters().forEach(voter ->
                expected.put(voter.getId().toString(), division.getRaftLog().getLastCommittedIndex()));
        require(
                reported.entrySet().containsAll(expected.entrySet()),
                "expected the commit indexes " + expected + ", but got " + reported);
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
        long index = expectSuccess(server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                        CLIENT,
                        server.getId(),
                        RatisConfiguration.GROUP,
                        callIds.incrementAndGet(),
                        LocalServer.SNAPSHOT_TIMEOUT_MS,
                        1)))
                .getLogIndex();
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
                NotLeaderException.class, () -> submit(RaftClientRequest.watchRequestType(0, ReplicationLevel.ALL)));
        expectError(NotLeaderException.class, () -> transferTo(server.getId()));
        RaftPeer suggested = expectError(NotLeaderException.class, () -> compareAndSet(voters()))
                .getSuggestedLeader();
        RaftPeerId leader = division.getInfo().getLeaderId();
        require(
                suggested != null && suggested.getId().equals(leader),
                "a follower of " + leader + " suggested " + suggested);
    }

    private long snapshotIndex() {
        SnapshotInfo latest = division.getStateMachine().getLatestSnapshot();
        return latest == null ? -1 : latest.getIndex();
    }

    private List<RaftPeer> voters() {
        return List.copyOf(division.getRaftConf().getCurrentPeers());
    }

    private CompletableFuture<RaftClientReply> submit(RaftClientRequest.Type type) throws IOException {
        return server.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(CLIENT)
                .setServerId(server.getId())
                .setGroupId(RatisConfiguration.GROUP)
                .setCallId(callIds.incrementAndGet())
                .setMessage(Message.EMPTY)
                .setType(type)
                .build());
    }

    /** Requests the current voters, on the condition that they are the given ones. */
    private CompletableFuture<RaftClientReply> compareAndSet(List<RaftPeer> expected) throws IOException {
        SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(expected)
                .setServersInNewConf(voters())
                .build();
        return server.setConfigurationAsync(new SetConfigurationRequest(
                CLIENT, server.getId(), RatisConfiguration.GROUP, callIds.incrementAndGet(), change));
    }

    private CompletableFuture<RaftClientReply> transferTo(RaftPeerId target) throws IOException {
        return server.transferLeadershipAsync(new TransferLeadershipRequest(
                CLIENT,
                server.getId(),
                RatisConfiguration.GROUP,
                callIds.incrementAndGet(),
                target,
                LocalServer.TRANSFER_TIMEOUT_MS));
    }

    private static RaftClientReply expectSuccess(CompletableFuture<RaftClientReply> submitted) throws IOException {
        RaftClientReply reply = submitted.join();
        require(reply.isSuccess(), "expected success, but got " + reply.getException());
        return reply;
    }

    /** Ratis throws some errors, and returns others in its reply. */
    private static <T extends Exception> T expectError(Class<T> type, Submission request) throws IOException {
        Throwable error;
        try {
            error = request.submit().join().getException();
        } catch (IOException | CompletionException e) {
            error = e;
        }
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return type.cast(cause);
            }
        }
        throw new IOException("expected " + type.getSimpleName() + ", but got " + Objects.toString(error, "no error"));
    }

    private static void require(boolean condition, String violation) throws IOException {
        if (!condition) {
            throw new IOException(violation);
        }
    }
}
