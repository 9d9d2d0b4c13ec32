package io.schism.ratis.spi.node;

import io.schism.api.application.ContractViolation;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Lets the harness check a state machine: translates the requests and responses of its sessions, and observes the calls
 * that the {@link StateMachineWrapper} passes on. By default, it observes nothing. Thread-safe.
 */
interface StateMachineProbe {
    /** Returns a message that owns the array. */
    static Message message(byte[] bytes) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
    }

    /** Returns what the state machine receives for a write. */
    Message command(byte[] request);

    /** Returns the response to a write, or empty if the client gets an error of Ratis instead. */
    Optional<byte[]> response(RaftClientReply reply);

    /** Serves a read with one of the state machine's query methods. */
    CompletableFuture<Message> query(Message request, Function<Message, CompletableFuture<Message>> method);

    /** Serves a request without consulting the server. May block. */
    byte[] readLocal(byte[] request);

    /** Returns the state, if it is the key-value store, which has digests and backups. */
    default Optional<KeyValueStateMachine> keyValueStore() {
        return Optional.empty();
    }

    /** Called before the state machine is paused for an installation. */
    default void restoring() {}

    /** Called when a snapshot arrives before the previous one is loaded. Ratis then replaces files that are in use. */
    default void installOverlapped() {}

    /** Called after a start or an installation, with the last entry that the state machine claims to hold. */
    default void restored(TermIndex last) {}

    /** Called before the state machine sees a committed command. */
    default void applying(TransactionContext transaction) {}

    /** Called with the future of a command. Returns the future that Ratis waits for. */
    default CompletableFuture<Message> applied(long index, CompletableFuture<Message> result) {
        return result;
    }

    /** Called before the state machine is notified of an entry that is not a command. */
    default void skipping(long term, long index) {}

    /** Called before the state machine takes a snapshot. */
    default void snapshotting() {}

    /** Called with the result of {@code takeSnapshot}. */
    default void tookSnapshot(long index) {}

    /**
     * Called when {@code takeSnapshot} throws an exception that the server survives.
     *
     * @param installing whether Ratis has begun to replace the snapshot directory
     */
    default void snapshotFailed(IOException failure, boolean installing) {}

    /** Called before the state machine writes the data of an entry. */
    default void writingData(LogEntryProto entry) {}

    /** Called when the state machine has read the data of an entry, or has failed to. */
    default void readData(LogEntryProto entry, @Nullable ByteString data, @Nullable Throwable failure) {}

    /** Called before the state machine is closed. Ratis closes its log later, so further calls may fail. */
    default void closing() {}

    /** Called when the state machine breaks a rule of Ratis. */
    default void violated(ContractViolation violation) {}

    /** Returns whether the state machine has broken a rule that neither Ratis nor a failing disk explains. */
    default boolean hasViolation() {
        return false;
    }

    /**
     * Called when a method fails in a way that stops the server. Returns whether the node should stay up to report it.
     */
    default boolean failed(String method, Throwable failure) {
        return false;
    }
}
