package io.schism.ratis.spi.node;

import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.Payload;
import io.schism.api.spi.application.ApplicationRecorder;
import io.schism.api.spi.application.ApplicationWire;
import io.schism.api.spi.application.ReplicaEvent.Disturbance;
import io.schism.base.spi.linkage.CauseChain;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Reports what a user's state machine does to an {@link ApplicationRecorder}. Thread-safe. */
final class RecordingProbe implements StateMachineProbe {
    private static final String STOPPED_SERVER = "stopped-server";

    /** The errors that disk faults inject. */
    private static final Pattern DISK_ERROR =
            Pattern.compile("No space left on device|Read-only file system|Input/output error|sync failed");

    /** Ratis repeats a failed read, so a temporary failure is allowed. */
    private static final int MAX_FAILED_READS = 5;

    /** Frees the thread of a query that never completes. Clients give up earlier. */
    private static final Duration LOCAL_QUERY_TIMEOUT = Duration.ofSeconds(10);

    private final StateMachine stateMachine;
    private final ApplicationRecorder<?> recorder;

    private final EntryData entryData;
    private final Map<Long, Integer> failedReads = new ConcurrentHashMap<>();

    /** Breaking one of these does not keep the node up, which would hide a crash that Ratis has caused. */
    private final Set<String> disturbedRules = ConcurrentHashMap.newKeySet();

    private volatile TermIndex delivered = TermIndex.valueOf(0, -1);
    private volatile long snapshotIndex;
    private volatile boolean closed;
    private volatile boolean hasViolation;

    RecordingProbe(StateMachine stateMachine, ApplicationRecorder<?> recorder, Path directory) {
        this.stateMachine = stateMachine;
        this.recorder = recorder;

        entryData = new EntryData(directory);
    }

    @Override
    public Message command(byte[] request) {
        return StateMachineProbe.message(ApplicationWire.payload(request).bytes());
    }

    @Override
    public Optional<byte[]> response(RaftClientReply reply) {
        StateMachineException error = reply.getStateMachineException();
        if (error == null && !reply.isSuccess()) {
            return Optional.empty();
        }
        // Only the reply to an applied command has an index, and index 0 is never a command.
        return Optional.of(
                error != null && reply.getLogIndex() <= 0
                        ? ApplicationWire.rejected(describe(error))
                        : ApplicationWire.committed(reply.getLogIndex(), toResponse(reply.getMessage(), error)));
    }

    private static ApplicationResponse toResponse(@Nullable Message result, @Nullable Throwable failure) {
        return failure != null
                ? ApplicationResponse.ofError(describe(failure))
                : ApplicationResponse.of(
                        result == null ? new byte[0] : result.getContent().toByteArray());
    }

    @Override
    public CompletableFuture<Message> query(Message request, Function<Message, CompletableFuture<Message>> method) {
        Payload query = ApplicationWire.payload(request.getContent().toByteArray());
        Function<ApplicationResponse, byte[]> respond = recorder.beginQuery();
        return run(query, method).thenApply(respond).thenApply(StateMachineProbe::message);
    }

    private static CompletableFuture<ApplicationResponse> run(
            Payload query, Function<Message, CompletableFuture<Message>> method) {
        return CompletableFuture.completedFuture(StateMachineProbe.message(query.bytes()))
                .thenCompose(method)
                .handle(RecordingProbe::toResponse);
    }

    @Override
    public byte[] readLocal(byte[] request) {
        return recorder.readLocal(
                request,
                query -> run(query, stateMachine::query)
                        .orTimeout(LOCAL_QUERY_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .join());
    }

    @Override
    public void restoring() {
        recorder.restoring();
    }

    @Override
    public void installOverlapped() {
        disturbed(Disturbance.OVERLAPPING_INSTALL, List.of(STOPPED_SERVER, SnapshotRules.UNREPORTED));
    }

    @Override
    public void restored(TermIndex last) {
        disturbedRules.clear();
        delivered = last;
        snapshotIndex = last.getIndex();
        recorder.restored(last.getIndex());
    }

    @Override
    public void applying(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        Optional<Payload> data = entryData.complete(entry).map(command -> Payload.of(command.toByteArray()));
        if (data.isEmpty()) {
            advance(entry.getTerm(), entry.getIndex());
            recorder.applyingPartial(entry.getIndex());
            return;
        }
        deliver(
                new CommittedEntry(entry.getTerm(), entry.getIndex(), data),
                Optional.ofNullable(transaction.getClientRequest())
                        .map(request ->
                                Payload.of(request.getMessage().getContent().toByteArray())));
    }

    @Override
    public CompletableFuture<Message> applied(long index, CompletableFuture<Message> result) {
        CompletableFuture<Message> recorded = result.whenComplete((message, failure) -> recorder.applied(
                // A follower need not build a reply. What a leader returns reaches the client.
                index,
                message == null && failure == null ? Optional.empty() : Optional.of(toResponse(message, failure))));
        recorder.betweenEntries();
        return recorded;
    }

    @Override
    public void skipping(long term, long index) {
        deliver(new CommittedEntry(term, index, Optional.empty()), Optional.empty());
    }

    private void deliver(CommittedEntry entry, Optional<Payload> command) {
        advance(entry.term(), entry.index());
        recorder.applying(entry, command);
    }

    private void advance(long term, long index) {
        if (term < delivered.getTerm() || index <= delivered.getIndex()) {
            disturbed(
                    Disturbance.OUT_OF_ORDER_DELIVERY,
                    List.of(STOPPED_SERVER, SnapshotRules.AHEAD, SnapshotRules.REGRESSED, SnapshotRules.UNREPORTED));
        }
        delivered = TermIndex.valueOf(term, index);
        recorder.betweenEntries();
    }

    @Override
    public void snapshotting() {
        recorder.betweenEntries();
        recorder.snapshotting(delivered.getIndex());
    }

    @Override
    public void tookSnapshot(long index) {
        SnapshotRules.afterTake(stateMachine, index, snapshotIndex, delivered.getIndex())
                .ifPresent(this::violated);
        if (index >= 0) {
            snapshotIndex = index;
        }
    }

    @Override
    public void snapshotFailed(IOException failure, boolean installing) {
        NodeLogging.logIfUnlinked(failure);
        if (installing) {
            disturbed(Disturbance.OVERLAPPING_INSTALL, List.of(SnapshotRules.FAILED));
        }
        if (!closed) {
            violated(SnapshotRules.failedToTake(failure));
        }
    }

    @Override
    public void writingData(LogEntryProto entry) {
        entryData.keep(entry);
    }

    @Override
    public void readData(LogEntryProto entry, @Nullable ByteString data, @Nullable Throwable failure) {
        if (failure == null) {
            failedReads.remove(entry.getIndex());
            // An entry that is not committed may have been replaced meanwhile.
            if (entry.getIndex() <= delivered.getIndex()
                    && entryData
                            .find(entry)
                            .filter(written -> !written.equals(data))
                            .isPresent()) {
                violated(
                        "state-machine-data",
                        "DataApi.read returned other data than was written for an entry, and Ratis sends it"
                                + " to followers; keep the data unchanged while its entry is in the log");
            }
        } else if (!closed && failedReads.merge(entry.getIndex(), 1, Integer::sum) >= MAX_FAILED_READS) {
            violated(
                    "state-machine-data",
                    "DataApi.read keeps failing for an entry (" + describe(failure)
                            + "), so a follower cannot catch up; keep the data while its entry is in the log");
        }
    }

    @Override
    public void violated(ContractViolation violation) {
        recorder.violated(violation);
        // A violation that the checker will excuse must not hide a later crash.
        if (!disturbedRules.contains(violation.rule()) && !isDiskError(violation)) {
            hasViolation = true;
        }
    }

    private void violated(String rule, String message) {
        violated(new ContractViolation(rule, message));
    }

    private void disturbed(Disturbance cause, List<String> rules) {
        recorder.disturbed(cause, rules);
        disturbedRules.addAll(rules);
    }

    @Override
    public boolean hasViolation() {
        return hasViolation;
    }

    @Override
    public boolean failed(String method, Throwable failure) {
        if (closed || failure instanceof OutOfMemoryError) {
            return false;
        }
        violated(
                STOPPED_SERVER,
                method + " failed with " + describe(failure)
                        + ", which stops the Ratis server; the node's log has the stack trace");
        // The checker excuses an injected error, from which the node recovers by a restart.
        return !disturbedRules.contains(STOPPED_SERVER) && !isDiskError(failure);
    }

    private static boolean isDiskError(Throwable failure) {
        return CauseChain.of(failure)
                .map(cause -> String.valueOf(cause.getMessage()))
                .anyMatch(DISK_ERROR.asPredicate());
    }

    @Override
    public void closing() {
        closed = true;
    }

    /**
     * Returns the root cause of an exception of the state machine. If that is a linkage error, logs it first, so that
     * the harness disregards whatever follows from it.
     */
    private static String describe(Throwable failure) {
        NodeLogging.logIfUnlinked(failure);
        return CauseChain.of(failure)
                .reduce(failure, (outer, inner) -> inner)
                .toString()
                .lines()
                .findFirst()
                .orElse("");
    }
}
