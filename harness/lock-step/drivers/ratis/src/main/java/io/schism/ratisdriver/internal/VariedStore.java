package io.schism.ratisdriver.internal;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.EmbeddedNode;
import io.schism.ratis.spi.node.LocalServer;
import io.schism.ratis.spi.node.NodeOptions;
import io.schism.ratis.spi.node.RatisConfiguration;
import io.schism.ratis.spi.node.ReplicatedStore;
import io.schism.ratis.spi.node.StateMachineWrapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The state machine in lock-step. It delays and fails callbacks as {@link LibraryUsage} selects, within the contract of
 * {@code StateMachine}. Its choices depend only on the node and the entry, so they survive shrinking and are the same
 * in another build. Thread-safe.
 */
final class VariedStore extends ReplicatedStore {

    /** The size of an entry's state machine data, with its framing. */
    static final int DATA_BYTES = 12;

    /** The client of all writes that have a call ID. */
    static final ClientId RETRYING_CLIENT = ClientId.valueOf(new UUID(0, 1));

    private static final Duration STALL = Duration.ofSeconds(1);

    /** How often a callback blocks or a read fails in one run of a node, so that it must recover in the end. */
    private static final int MAX_FAULTS = 3;

    private final EmbeddedNode.Context context;
    private final LibraryUsage.Apply apply;
    private final LibraryUsage.Data data;
    private final boolean rejections;
    private final Set<Long> failedReads = ConcurrentHashMap.newKeySet();
    private final AtomicInteger stalls = new AtomicInteger();
    private volatile CompletableFuture<Boolean> stall = CompletableFuture.completedFuture(true);

    /** A snapshot that a follower has fetched. */
    private record Fetched(long term, long index, ByteString state) {}

    VariedStore(NodeOptions options, EmbeddedNode.Context context) {
        super(options.data(), options.log().snapshotFiles(), RatisConfiguration.sharesInitialState(options));
        this.context = context;
        apply = LibraryUsage.get(LibraryUsage.APPLY, context);
        data = LibraryUsage.get(LibraryUsage.DATA, context);
        rejections = LibraryUsage.get(LibraryUsage.REJECTIONS, context);
    }

    private boolean oneIn(int odds, String purpose, long number) {
        return new SplittableRandom(Objects.hash(context.name(), purpose, number)).nextInt(odds) == 0;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        reportSnapshot();
    }

    @Override
    public void reinitialize() throws IOException {
        super.reinitialize();
        reportSnapshot();
    }

    private void reportSnapshot() {
        TermIndex last = getLastAppliedTermIndex();
        if (last != null) {
            context.loadedSnapshot(last.getIndex());
        }
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        ByteString command = request.getMessage().getContent();
        TransactionContext.Builder builder =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        if (data != LibraryUsage.Data.OFF) {
            builder.setLogData(command).setStateMachineData(dataOf(command));
        }
        TransactionContext transaction = builder.build();
        if (rejects("start", request)) {
            return transaction.setException(new IOException("rejected as invalid"));
        }
        return transaction;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        RaftClientRequest request = transaction.getClientRequest();
        if (rejects("append", request)) {
            throw new StateMachineException(
                    "rejected before the append",
                    oneIn(3, "step down", request.getMessage().getContent().hashCode()));
        }
        if (request.getClientId().equals(RETRYING_CLIENT)) {
            context.proposed(request.getCallId(), division().getInfo().getCurrentTerm());
        }
        return super.preAppendTransaction(transaction);
    }

    private boolean rejects(String stage, RaftClientRequest request) {
        boolean rejects =
                rejections && oneIn(10, stage, request.getMessage().getContent().hashCode());
        if (rejects) {
            context.injected("a rejected command");
        }
        return rejects;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        long index = transaction.getLogEntry().getIndex();
        mayStall(index);
        CompletableFuture<Message> result = super.applyTransaction(transaction);
        var command = transaction.getLogEntry().getStateMachineLogEntry();
        if (command.getClientId().equals(RETRYING_CLIENT.toByteString())) {
            context.applied(command.getCallId(), transaction.getLogEntry().getTerm(), index);
        }
        // Every node must fail the same entries.
        if (rejections && index % 11 == 0) {
            return CompletableFuture.failedFuture(new IOException("applied, but without a result"));
        }
        return apply == LibraryUsage.Apply.ASYNC ? later(result.join(), index) : result;
    }

    private <T> CompletableFuture<T> later(T value, long index) {
        return new CompletableFuture<T>()
                .completeOnTimeout(value, oneIn(4, "later", index) ? 50 : 1, TimeUnit.MILLISECONDS);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        // Installing a snapshot calls this too, on a thread that must respond to the leader.
        if (Thread.currentThread().getName().contains("StateMachineUpdater")) {
            mayStall(index);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        mayStall(-index);
    }

    /**
     * Blocks the thread that applies entries until its time is up or an event arrives. Never blocks at the first three
     * entries, so that the cluster can form.
     */
    private void mayStall(long number) {
        if (apply == LibraryUsage.Apply.SLOW
                && Math.abs(number) > 2
                && oneIn(3, "stall", number)
                && stalls.incrementAndGet() <= MAX_FAULTS) {
            context.injected("a stall of the state machine");
            stall = new CompletableFuture<Boolean>().completeOnTimeout(true, STALL.toMillis(), TimeUnit.MILLISECONDS);
            stall.join();
        }
    }

    /** Resumes the stalled thread and yields to it, so that it applies entries in the middle of a leader change. */
    private void overlap() {
        if (stall.complete(true)) {
            LockSupport.parkNanos(1);
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
        if (leader != null) {
            overlap();
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        overlap();
    }

    /** The data is a checksum of the command, so it needs no storage of its own. */
    private static ByteString dataOf(ByteString command) {
        return ByteString.copyFromUtf8(HexFormat.of().toHexDigits(command.hashCode()));
    }

    @Override
    public CompletableFuture<?> write(LogEntryProto entry) {
        var content = entry.getStateMachineLogEntry();
        if (!content.getStateMachineEntry().getStateMachineData().equals(dataOf(content.getLogData()))) {
            StateMachineWrapper.exitAfterLogFailure(new IOException("an entry has the state machine data of another"));
        }
        return apply == LibraryUsage.Apply.ASYNC
                ? later(true, entry.getIndex())
                : CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<ByteString> read(LogEntryProto entry) {
        boolean fails = data == LibraryUsage.Data.UNRELIABLE
                && failedReads.size() < MAX_FAULTS
                && oneIn(2, "read", entry.getIndex())
                && failedReads.add(entry.getIndex());
        if (fails) {
            context.injected("a failed read of state machine data");
        }
        return fails
                ? CompletableFuture.failedFuture(new IOException("the state machine data is temporarily unavailable"))
                : CompletableFuture.completedFuture(
                        dataOf(entry.getStateMachineLogEntry().getLogData()));
    }

    private RaftServer.Division division() throws IOException {
        return getServer().join().getDivision(getGroupId());
    }

    /** Fetches the leader's snapshot, if Ratis is configured to leave that to the state machine. */
    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstInLog) {
        String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
        if (leader.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("the leader is unknown"));
        }
        return context.call(leader, "fetch", context.name(), Optional.empty(), STALL.dividedBy(2))
                .thenApply(this::keep);
    }

    /** Stores a fetched snapshot, and returns null if there is none beyond what this node has committed. */
    private @Nullable TermIndex keep(Object response) {
        try {
            if (response instanceof Fetched snapshot
                    && snapshot.index() > division().getRaftLog().getLastCommittedIndex()) {
                return writeSnapshot(
                                TermIndex.valueOf(snapshot.term(), snapshot.index()),
                                snapshot.state().toByteArray())
                        .getTermIndex();
            }
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Responds to a follower that fetches the snapshot. */
    void serve(String follower, EmbeddedNode.Call fetch) throws IOException {
        SnapshotInfo latest = getLatestSnapshot();
        long term = LocalServer.termAsLeader(division().getInfo());
        if (latest == null || term < 0) {
            fetch.respond("none", Optional.empty());
            return;
        }
        fetch.respond(
                new Fetched(
                        latest.getTerm(), latest.getIndex(), ByteString.copyFrom(readSnapshot(latest.getTermIndex()))),
                Optional.of(RaftMessage.of(RaftMessage.MessageType.SNAPSHOT, context.name(), follower, term)
                        .at(latest.getTerm(), latest.getIndex() + 1)));
    }
}
