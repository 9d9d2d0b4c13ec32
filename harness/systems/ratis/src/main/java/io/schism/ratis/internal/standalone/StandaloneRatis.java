package io.schism.ratis.internal.standalone;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.Payload;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.cluster.NotAppliedException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.ratis.spi.node.RatisApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Calls a state machine in the order of Ratis' {@code RaftServerImpl}, without a server. The data of a {@link
 * CommittedEntry} is a {@code StateMachineLogEntryProto} with its state machine data. Not thread-safe.
 */
public final class StandaloneRatis<S extends StateMachine> implements StandaloneReplica<S> {
    private static final ClientId CLIENT = ClientId.valueOf(new UUID(0, 1));

    private final S stateMachine;
    private final EmulatedServer server;
    private final StandaloneSnapshots snapshots;

    /** The contexts of the entries that were proposed or appended since the start, and are not applied yet. */
    private final Map<Long, TransactionContext> transactions = new HashMap<>();

    private final List<CompletableFuture<?>> dataWrites = new ArrayList<>();

    /** The term of each index at which it changes, as far as this instance has seen the log. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

    /** Creates and initializes the state machine; see {@link io.schism.api.application.RaftLibrary#open}. */
    public StandaloneRatis(Application<S> application, int node, Path directory) throws Exception {
        stateMachine = application.create(directory);
        server = new EmulatedServer(application, node, directory, stateMachine);
        snapshots = new StandaloneSnapshots(stateMachine, server);
        emulated(() -> {
            stateMachine.initialize(server.server(), server.group().getGroupId(), server.storage());
            SnapshotInfo latest = stateMachine.getLatestSnapshot();
            if (latest != null) {
                server.setAppliedIndex(latest.getIndex());
                terms.put(latest.getIndex(), latest.getTerm());
            }
        });
    }

    @Override
    public S stateMachine() {
        return stateMachine;
    }

    @Override
    public long recoveredIndex() {
        return snapshots.latestIndex();
    }

    @Override
    public void enterTerm(long term, String leader) throws Exception {
        boolean led = server.leads();
        server.enterTerm(term, RaftPeerId.valueOf(leader));
        emulated(() -> {
            if (led) {
                stateMachine.leaderEvent().notifyNotLeader(List.of());
            }
            stateMachine.event().notifyLeaderChanged(server.member(), RaftPeerId.valueOf(leader));
        });
    }

    @Override
    public CommittedEntry propose(long term, long index, Payload command) throws Exception {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(CLIENT)
                .setServerId(server.member().getPeerId())
                .setGroupId(server.group().getGroupId())
                .setCallId(index)
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(message(command))
                .build();
        TransactionContext transaction = null;
        try {
            transaction = stateMachine.startTransaction(request);
            if (transaction.getException() != null) {
                throw transaction.getException();
            }
            transaction = transaction.preAppendTransaction();
        } catch (Exception rejection) {
            Linkage.rethrow(rejection);
            server.requireEmulated();
            if (transaction != null) {
                transaction.setException(rejection).cancelTransaction();
            }
            throw NotAppliedException.preconditionFailed(rejection.toString());
        }
        transactions.put(index, transaction);
        byte[] data =
                transaction.initLogEntry(term, index).getStateMachineLogEntry().toByteArray();
        return new CommittedEntry(term, index, Optional.of(Payload.of(data)));
    }

    @Override
    public void append(CommittedEntry entry) throws Exception {
        if (entry.data().isEmpty()) {
            return;
        }
        LogEntryProto proto = toProto(entry);
        emulated(() -> {
            TransactionContext transaction =
                    transactions.computeIfAbsent(entry.index(), index -> startTransaction(proto));
            if (!proto.getStateMachineLogEntry()
                    .getStateMachineEntry()
                    .getStateMachineData()
                    .isEmpty()) {
                StateMachine.DataApi data = stateMachine.data();
                Optional.<CompletableFuture<?>>ofNullable(
                                RatisApi.SINCE_3_0 ? data.write(proto, transaction) : data.write(proto))
                        .ifPresent(dataWrites::add);
            }
        });
    }

    /** Returns the context of an entry that this replica has not proposed. Ratis 2 creates it on its own. */
    private TransactionContext startTransaction(LogEntryProto entry) {
        if (RatisApi.SINCE_3_0) {
            return stateMachine.startTransaction(entry, server.role());
        }
        return TransactionContext.newBuilder()
                .setServerRole(server.role())
                .setStateMachine(stateMachine)
                .setLogEntry(entry)
                .build();
    }

    @Override
    public Map<Long, ApplicationResponse> apply(List<CommittedEntry> batch, boolean withClients) throws Exception {
        Map<Long, ApplicationResponse> responses = new LinkedHashMap<>();
        emulated(() -> {
            flushData(batch);
            // Ratis does not wait for one transaction before it applies the next.
            Map<Long, CompletableFuture<Message>> pending = new LinkedHashMap<>();
            for (CommittedEntry entry : batch) {
                boolean beginsTerm = terms.isEmpty() || terms.lastEntry().getValue() != entry.term();
                if (beginsTerm) {
                    terms.put(entry.index(), entry.term());
                }
                if (entry.data().isPresent()) {
                    pending.put(entry.index(), applyTransaction(entry));
                } else {
                    applyLibraryEntry(entry, beginsTerm);
                }
                server.setAppliedIndex(entry.index());
            }
            for (Map.Entry<Long, CompletableFuture<Message>> reply : pending.entrySet()) {
                await(reply.getValue()).ifPresent(response -> responses.put(reply.getKey(), response));
            }
        });
        return responses;
    }

    /** An entry is committed only once its state machine data has been written and flushed. */
    private void flushData(List<CommittedEntry> batch) throws ExecutionException, InterruptedException {
        if (!dataWrites.isEmpty() && !batch.isEmpty()) {
            dataWrites.add(stateMachine.data().flush(batch.getLast().index()));
            CompletableFuture.allOf(dataWrites.toArray(CompletableFuture<?>[]::new))
                    .get();
            dataWrites.clear();
        }
    }

    private CompletableFuture<Message> applyTransaction(CommittedEntry entry) throws IOException {
        TransactionContext transaction = transactions.remove(entry.index());
        if (transaction == null) {
            // The entry was appended before a restart, and the Raft log does not store state machine data.
            transaction = startTransaction(LogProtoUtils.removeStateMachineData(toProto(entry)));
        }
        CompletableFuture<Message> reply =
                stateMachine.applyTransaction(stateMachine.applyTransactionSerial(transaction));
        if (reply == null) {
            throw new ContractViolation(
                    "null-future", "applyTransaction() returned null; return a future on every replica");
        }
        return reply;
    }

    /**
     * A term begins with a configuration entry. Ratis' other entries record the commit index. Ratis 3.1 reversed the
     * order in which it reports the index and the configuration.
     */
    private void applyLibraryEntry(CommittedEntry entry, boolean beginsTerm) {
        if (!RatisApi.SINCE_3_1) {
            stateMachine.event().notifyTermIndexUpdated(entry.term(), entry.index());
        }
        if (beginsTerm) {
            RaftConfigurationProto configuration = RaftConfigurationProto.newBuilder()
                    .addAllPeers(server.group().getPeers().stream()
                            .map(RaftPeer::getRaftPeerProto)
                            .toList())
                    .build();
            stateMachine.event().notifyConfigurationChanged(entry.term(), entry.index(), configuration);
            if (RatisApi.SINCE_3_0 && server.leads() && entry.term() == server.term()) {
                stateMachine.leaderEvent().notifyLeaderReady();
            }
        }
        if (RatisApi.SINCE_3_1) {
            stateMachine.event().notifyTermIndexUpdated(entry.term(), entry.index());
        }
    }

    @Override
    public ApplicationResponse query(Payload query) throws InterruptedException {
        try {
            return await(stateMachine.query(message(query))).orElse(new ApplicationResponse(false, Payload.EMPTY));
        } catch (RuntimeException e) {
            Linkage.rethrow(e);
            return ApplicationResponse.ofError(e.toString());
        } finally {
            server.requireEmulated();
        }
    }

    private static Optional<ApplicationResponse> await(CompletableFuture<Message> future) throws InterruptedException {
        try {
            return Optional.ofNullable(future.get())
                    .map(reply -> ApplicationResponse.of(reply.getContent().toByteArray()));
        } catch (ExecutionException e) {
            Linkage.rethrow(e);
            return Optional.of(ApplicationResponse.ofError(String.valueOf(e.getCause())));
        }
    }

    @Override
    public void beginSnapshot() throws Exception {
        emulated(snapshots::take);
        SnapshotInfo latest = stateMachine.getLatestSnapshot();
        if (latest == null) {
            return;
        }
        Map.Entry<Long, Long> term = terms.floorEntry(latest.getIndex());
        if (term != null && term.getValue() != latest.getTerm()) {
            throw new ContractViolation(
                    "snapshot-term",
                    "the snapshot at index " + latest.getIndex() + " reports term " + latest.getTerm()
                            + ", but that entry has term " + term.getValue()
                            + "; take both from getLastAppliedTermIndex()");
        }
    }

    @Override
    public Optional<SnapshotCopy> finishSnapshot() throws IOException {
        return snapshots.send();
    }

    @Override
    public void install(SnapshotCopy snapshot) throws Exception {
        emulated(() -> snapshots.install(snapshot));
        terms.put(snapshot.index(), snapshot.term());
    }

    @Override
    public void close() throws IOException {
        stateMachine.close();
    }

    private interface Calls {
        void run() throws Exception;
    }

    /** Runs calls of the state machine, whose outcome means nothing if they needed a real server. */
    private void emulated(Calls calls) throws Exception {
        try {
            calls.run();
        } finally {
            server.requireEmulated();
        }
    }

    private static LogEntryProto toProto(CommittedEntry entry) throws IOException {
        return LogProtoUtils.toLogEntryProto(
                StateMachineLogEntryProto.parseFrom(entry.data().orElseThrow().bytes()), entry.term(), entry.index());
    }

    private static Message message(Payload payload) {
        return Message.valueOf(ByteString.copyFrom(payload.bytes()));
    }
}
