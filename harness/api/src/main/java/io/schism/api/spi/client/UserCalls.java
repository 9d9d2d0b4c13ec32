package io.schism.api.spi.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.ErrorKind;
import io.schism.nemesis.FaultException;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.EOFException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Calls a user's code, which may throw anything or block forever. */
public final class UserCalls {
    /** Runs calls into user code on daemon threads, because a call to a paused node may block forever. */
    private static final ExecutorService CALL_EXECUTOR =
            Executors.newCachedThreadPool(DaemonThread.named("schism-ready"));

    private UserCalls() {}

    /** A call into user code that injects or heals a fault. An exception means that the attempt failed. */
    public interface Step {
        void run() throws Exception;
    }

    public static void runFaultStep(String description, Step step) {
        try {
            step.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException(description + " was interrupted", e);
        } catch (Exception | LinkageError e) {
            throw new FaultException(description + " failed: " + Linkage.describe(e), e);
        }
    }

    /**
     * Calls user code and returns its result, or empty if it throws or times out.
     *
     * @throws LinkageError if one caused the failure, which then says nothing about the node
     */
    public static <T> Optional<T> tryCall(Callable<T> callable, Duration timeout) {
        try {
            return Optional.ofNullable(call(callable, timeout));
        } catch (StoreException unresponsive) {
            Linkage.rethrow(unresponsive);
            return Optional.empty(); // the node is dead, paused or partitioned
        }
    }

    /**
     * Calls user code with a timeout.
     *
     * @throws StoreException if the call throws or times out
     */
    public static <T> T call(Callable<T> callable, Duration timeout) {
        Future<T> future = CALL_EXECUTOR.submit(callable);
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.OTHER, "interrupted", e);
        } catch (ExecutionException e) {
            throw new StoreException(Kind.OTHER, String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            future.cancel(true);
            throw new StoreException(Kind.TIMEOUT, "no response within " + timeout.toMillis() + " ms", e);
        }
    }

    /** Tells a timeout and a lost connection, which faults are expected to cause, from a client's other exceptions. */
    public static ErrorKind kindOf(Throwable thrown) {
        if (CauseChain.of(thrown)
                .anyMatch(cause -> cause instanceof TimeoutException || cause instanceof InterruptedIOException)) {
            return ErrorKind.TIMEOUT;
        }
        boolean disconnected = CauseChain.of(thrown)
                .anyMatch(cause -> cause instanceof SocketException
                        || cause instanceof EOFException
                        || cause instanceof ClosedChannelException);
        return disconnected ? ErrorKind.UNAVAILABLE : ErrorKind.UNCLASSIFIED;
    }

    /**
     * Makes the class loader of a user's object the context class loader of this thread, through which client libraries
     * such as SLF4J and JDBC find their services.
     */
    public static void useLoaderOf(Object userCode) {
        Thread.currentThread().setContextClassLoader(userCode.getClass().getClassLoader());
    }

    /**
     * Opens a client and wraps it in a session, which offers every interface that the client implements.
     *
     * @param others further capabilities of the session
     */
    public static Session session(ClusterClient client, ClientContext context, List<?> others) {
        useLoaderOf(client);
        try {
            client.open(context);
        } catch (Exception e) {
            Linkage.rethrow(e);
            throw new EnvironmentException(
                    "cannot open a client for " + context.node() + ": " + e
                            + "; open() must not throw when a node is down, so fail in invoke() instead",
                    e);
        }
        Runnable closing = () -> {
            try {
                client.close();
            } catch (Exception e) {
                // A failure to close does not affect the operations that the client has recorded.
            }
        };
        return new CompositeSession(
                closing, Stream.concat(Stream.of(client), others.stream()).toArray());
    }
}
