package io.schism.ratis.spi.node;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/**
 * Passes Ratis' calls for state machine data on, and shows them to a probe. Nodes serve no data streams. Thread-safe.
 */
final class ObservedData implements StateMachine.DataApi {
    private final StateMachine stateMachine;
    private final StateMachineProbe probe;
    private volatile boolean reported;

    /** A failed read, which Ratis reports as a failure of the log although it tries again. */
    private static final class ReadFailure extends CompletionException {
        private static final long serialVersionUID = 1L;

        ReadFailure(Throwable cause) {
            super(cause);
        }
    }

    ObservedData(StateMachine stateMachine, StateMachineProbe probe) {
        this.stateMachine = stateMachine;
        this.probe = probe;
    }

    /** Returns whether a failure of the log comes from the state machine rather than the disk. */
    boolean caused(Throwable logFailure) {
        return reported || logFailure instanceof ReadFailure;
    }

    @Override
    public CompletableFuture<ByteString> read(LogEntryProto entry, @Nullable TransactionContext transaction) {
        return start(() -> stateMachine.data().read(entry, transaction)).handle((data, failure) -> {
            probe.readData(entry, data, failure);
            if (failure != null) {
                throw new ReadFailure(JavaUtils.unwrapCompletionException(failure));
            }
            return data;
        });
    }

    @Override
    public CompletableFuture<?> write(LogEntryProto entry, @Nullable TransactionContext transaction) {
        probe.writingData(entry);
        return observe("DataApi.write", () -> stateMachine.data().write(entry, transaction));
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
        return observe("DataApi.flush", () -> stateMachine.data().flush(index));
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
        return observe("DataApi.truncate", () -> stateMachine.data().truncate(index));
    }

    private CompletableFuture<Void> observe(String method, Supplier<CompletableFuture<?>> call) {
        // Ratis does not wait if there is no future.
        return start(() -> CompletableFuture.allOf(Stream.ofNullable(call.get()).toArray(CompletableFuture<?>[]::new)))
                .whenComplete((done, failure) -> {
                    if (failure != null && probe.failed(method, failure)) {
                        reported = true;
                    }
                });
    }

    private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
        try {
            return Objects.requireNonNull(call.get(), "the returned future is null");
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
