package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.TaskClosure;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.Payload;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.sofajraft.binding.ClosureFactory;
import io.schism.workloads.client.StoreException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command whose client waits. SOFAJRaft holds this closure, while the state machine gets the application's own from
 * {@link CheckedIterator#done}. That separates the library's errors from the state machine's responses. Thread-safe.
 */
final class Proposal implements TaskClosure {
    private final CompletableFuture<ApplicationResponse> response = new CompletableFuture<>();
    private final WeakReference<ClosureFactory.Reply> reply;
    private volatile @Nullable Closure closure;
    private volatile long index;

    /**
     * Creates the application's closure for a command.
     *
     * @param failures receives violations and usage errors, on the thread that runs the closure
     */
    <S> Proposal(
            ClosureFactory<S> factory, S stateMachine, Payload command, Consumer<? super RuntimeException> failures) {
        ClosureFactory.Reply client = new ClosureFactory.Reply() {
            @Override
            public void send(Status status, @Nullable Object result) {
                try {
                    respond(status, result, failures);
                } finally {
                    Reference.reachabilityFence(this);
                }
            }
        };
        reply = new WeakReference<>(client);
        try {
            closure = Objects.requireNonNull(
                    factory.create(stateMachine, command.bytes(), client), "the closure is null");
        } catch (Exception | LinkageError e) {
            ObservedStateMachine.logIfUnlinked(e);
            throw new UsageException("the closure factory threw " + e + "; fix it in the test", e);
        }
        if (response.isDone()) {
            throw new UsageException("the closure factory called reply.send; call it only when the closure runs");
        }
    }

    private void respond(Status status, @Nullable Object result, Consumer<? super RuntimeException> failures) {
        try {
            ApplicationResponse outcome =
                    status.isOk() ? JraftLibrary.response(result) : ApplicationResponse.ofError(status.toString());
            if (!response.complete(outcome) && !response.isCompletedExceptionally()) {
                failures.accept(JraftRule.CLOSURE_RUN_TWICE.violation("the closure of a command ran twice"));
            }
        } catch (InputException e) {
            failures.accept(e);
            response.completeExceptionally(e);
        }
    }

    /** Returns the state machine's response, or fails with the library's error. */
    CompletableFuture<ApplicationResponse> response() {
        return response;
    }

    void committedAt(long logIndex) {
        index = logIndex;
    }

    /** Returns the log index, once there is a response. */
    long index() {
        return index;
    }

    /** Returns the application's closure. */
    @Nullable Closure closure() {
        return closure;
    }

    /** Leaves the closure to the state machine, and waits until it has run. */
    ApplicationResponse await() throws InterruptedException {
        closure = null;
        return Callbacks.await(response, reply)
                .orElseThrow(() ->
                        JraftRule.CLOSURE_NOT_RUN.violation("the closure of a command was dropped without a response"));
    }

    @Override
    public void onCommitted() {
        if (closure instanceof TaskClosure task) {
            task.onCommitted();
        }
    }

    @Override
    public void run(Status status) {
        if (response.completeExceptionally(failure(status))) {
            Objects.requireNonNull(closure).run(status);
        }
    }

    /**
     * Classifies an error of the library. Only "Is not leader." is definite. "Leader stepped down" has the same error
     * code, but the next leader may still commit that write.
     */
    static StoreException failure(Status status) {
        StoreException.Kind kind = "Is not leader.".equals(status.getErrorMsg())
                ? StoreException.Kind.NOT_LEADER
                : StoreException.Kind.UNAVAILABLE;
        return new StoreException(kind, status.toString(), null);
    }
}
