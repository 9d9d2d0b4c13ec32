package io.schism.api.workload;

import io.schism.api.cluster.NotAppliedException;
import io.schism.api.spi.client.UserCalls;
import io.schism.api.workload.ClientSource.Opened;
import io.schism.base.InputException;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Calls a user's client, which may throw anything or block forever. Only {@link #close} is thread-safe. */
final class ModelClient<C> implements Client {

    /** How long one operation waits for a client to open; less than the engine allows beyond the call timeout. */
    private static final Duration OPEN_WAIT = Duration.ofSeconds(1);

    /** After this many operations have waited in vain, the client is opened anew. */
    private static final int MAX_OPEN_WAITS = 10;

    private final FunctionalModel<C, ?> model;
    private final Callable<Opened<C>> opener;
    private final String prefix;
    private final Duration timeout;
    private @Nullable Connection connection;
    private boolean closed;

    ModelClient(FunctionalModel<C, ?> model, Callable<Opened<C>> opener, String prefix, Duration timeout) {
        this.model = model;
        this.opener = opener;
        this.prefix = prefix;
        this.timeout = timeout;
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return model.isRead(invocation.f());
    }

    @Override
    public Outcome invoke(Operation invocation) {
        Connection current = connect();
        try {
            return call(
                    current,
                    current.opened
                            .get(OPEN_WAIT.toNanos(), TimeUnit.NANOSECONDS)
                            .client(),
                    invocation);
        } catch (TimeoutException e) {
            if (++current.waits >= MAX_OPEN_WAITS) {
                disconnect();
            }
            return Outcome.refused(ErrorKind.NOT_SENT, "not-sent: the client is still connecting");
        } catch (ExecutionException e) {
            disconnect();
            Throwable cause = unwrap(e);
            if (Linkage.caused(cause)) {
                return Outcome.of(cause, false);
            }
            return Outcome.refused(
                            cause instanceof AssertionError ? ErrorKind.ASSERTION_FAILED : ErrorKind.NOT_SENT,
                            "not-sent: cannot open a client: " + cause)
                    .causedBy(cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unanswered(invocation, ErrorKind.ABANDONED, "interrupted");
        }
    }

    /** Opens the client and sends a read, if there is one. Each step may take the whole timeout. */
    void warmUp(Optional<Operation> read) {
        try {
            connect().opened.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            read.ifPresent(this::invoke);
        } catch (ExecutionException | TimeoutException e) {
            // The run records this error if it persists.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Outcome call(Connection current, C client, Operation invocation) throws InterruptedException {
        ModelOperation<C, ?, ?> operation = model.find(invocation.f()).orElseThrow();
        try {
            return current.thread
                    .submit(() -> send(client, operation, invocation))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return unanswered(
                    invocation, ErrorKind.TIMEOUT, "timeout: no response within " + timeout.toMillis() + " ms");
        } catch (ExecutionException e) {
            return classify(invocation, unwrap(e)).causedBy(unwrap(e));
        }
    }

    private <A> Outcome send(C client, ModelOperation<C, ?, A> operation, Operation invocation) throws Exception {
        String key = prefix + Objects.requireNonNullElse(invocation.key(), 0L);
        try {
            Object response = await(operation.request().send(client, key, operation.argumentOf(invocation.value())));
            return Outcome.ok(
                    operation.response() == null
                            ? null
                            : RecordedValues.of(response, "the client's response to " + operation.name()));
        } catch (InputException e) {
            Linkage.rethrow(e);
            // The checker would skip a failed read, but it rejects this response.
            return Outcome.ok(Map.of(RecordedValues.UNRECORDED, String.valueOf(e.getMessage())));
        }
    }

    private static @Nullable Object await(@Nullable Object response) throws ExecutionException, InterruptedException {
        if (response instanceof CompletionStage<?> stage) {
            return await(stage.toCompletableFuture().get());
        }
        return response instanceof Future<?> future ? await(future.get()) : response;
    }

    private Outcome classify(Operation invocation, Throwable thrown) {
        if (Linkage.caused(thrown)) {
            return Outcome.of(thrown, false);
        }
        Optional<Object> response = model.asResponse(thrown);
        if (response.isPresent() && !mayHaveLostResponse(thrown)) {
            return Outcome.ok(response.get());
        } else if (thrown instanceof NotAppliedException refusal) {
            String error = "not applied: " + refusal.getMessage();
            return refusal.kind().unserved() ? Outcome.refused(refusal.kind(), error) : Outcome.conflict(error);
        } else if (thrown instanceof StoreException || thrown instanceof AssertionError) {
            return Outcome.of(thrown, readOnly(invocation));
        }
        return unanswered(invocation, UserCalls.kindOf(thrown), thrown.toString());
    }

    /** Returns whether an error stems from a timeout or a broken connection, whatever class wraps it. */
    private static boolean mayHaveLostResponse(Throwable thrown) {
        return CauseChain.of(thrown)
                .anyMatch(cause -> cause instanceof TimeoutException
                        || cause instanceof IOException
                        || cause instanceof InterruptedException
                        || (cause instanceof StoreException store
                                && store.kind().errorKind().unserved()));
    }

    /** Replaces the client even after a read, because it could take a late response for that of its next request. */
    private Outcome unanswered(Operation invocation, ErrorKind kind, String error) {
        disconnect();
        return readOnly(invocation) ? Outcome.refused(kind, error) : Outcome.info(kind, error);
    }

    private static Throwable unwrap(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return cause != null && (thrown instanceof ExecutionException || thrown instanceof CompletionException)
                ? unwrap(cause)
                : thrown;
    }

    private synchronized Connection connect() {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
        if (connection == null) {
            connection = new Connection();
            connection.thread.execute(connection::open);
        }
        return connection;
    }

    private synchronized void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        disconnect();
    }

    /** One client of the user, and the thread that opens and calls it. */
    private final class Connection {
        final ExecutorService thread = Executors.newSingleThreadExecutor(DaemonThread.named("schism-client"));
        final CompletableFuture<Opened<C>> opened = new CompletableFuture<>();
        int waits;

        void open() {
            try {
                opened.complete(opener.call());
            } catch (Throwable e) {
                opened.completeExceptionally(e);
            }
        }

        /** Closes the client as soon as it is open, without waiting. */
        void close() {
            thread.shutdownNow();
            var _ = opened.thenAccept(client -> DaemonThread.start("schism-client-closer", () -> {
                try {
                    client.resource().close();
                } catch (Exception e) {
                    // A failure to close does not affect the operations that the client has recorded.
                }
            }));
        }
    }
}
