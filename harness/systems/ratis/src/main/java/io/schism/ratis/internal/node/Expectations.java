package io.schism.ratis.internal.node;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/** The assertions of runbooks and invariants. */
final class Expectations {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** Says in one clause how the server has departed from its documentation. */
    static final class Violation extends IOException {
        private static final long serialVersionUID = 1L;

        Violation(String clause) {
            super(clause);
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // a report quotes this, and the class would add nothing
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    interface Submission {
        CompletableFuture<RaftClientReply> submit() throws IOException;
    }

    interface Condition {
        boolean holds() throws IOException;
    }

    private Expectations() {}

    static RaftClientReply expectSuccess(CompletableFuture<RaftClientReply> submitted) throws IOException {
        RaftClientReply reply = submitted.join();
        require(reply.isSuccess(), "expected success, but got " + reply.getException());
        return reply;
    }

    /** Returns whether a request has succeeded by now. */
    static boolean succeeded(CompletableFuture<RaftClientReply> submitted) {
        return JavaUtils.isCompletedNormally(submitted) && submitted.join().isSuccess();
    }

    /** Ratis throws some errors, and returns others in its reply. */
    static <T extends Exception> T expectError(Class<T> type, Submission request) throws IOException {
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
        throw new Violation("expected " + type.getSimpleName() + ", but got " + Objects.toString(error, "no error"));
    }

    /** Returns whether an error or one of its causes is a {@code NullPointerException}, which no check provokes. */
    static boolean involvesNullPointer(Throwable error) {
        Throwable cause = error.getCause();
        return error instanceof NullPointerException || (cause != null && involvesNullPointer(cause));
    }

    /** Waits for a condition that the server's own threads must bring about. */
    static void await(Condition condition, String violation) throws IOException {
        long start = System.nanoTime();
        while (!condition.holds()) {
            require(System.nanoTime() - start < PATIENCE.toNanos(), violation);
            sleep(POLL_INTERVAL);
        }
    }

    /** Waits for a request that may succeed or fail, but not with a null reply or a {@code NullPointerException}. */
    static void awaitResponse(CompletableFuture<RaftClientReply> submitted, String subject) throws IOException {
        await(submitted::isDone, subject + " got no response");
        try {
            require(submitted.join() != null, subject + " returned null");
        } catch (CompletionException error) {
            require(!involvesNullPointer(error), subject + " caused a NullPointerException");
        }
    }

    /** Returns once the node's other threads have done all that needs no timeout. */
    static void settle() {
        sleep(POLL_INTERVAL);
    }

    /** Lets virtual time pass, which it does only once every other thread of the node is blocked. */
    static void sleep(Duration time) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Checks the response to a vote or a pre-vote, which must not ask the candidate to shut down. */
    static void requireVote(boolean granted, RequestVoteReplyProto reply, String candidate) throws IOException {
        require(
                reply.getServerReply().getSuccess() == granted,
                "a vote was " + (granted ? "denied" : "granted") + " for " + candidate);
        require(!reply.getShouldShutdown(), "a shutdown was requested for " + candidate);
    }

    static void requireEqual(@Nullable Object actual, @Nullable Object expected, String subject) throws IOException {
        require(Objects.equals(actual, expected), subject + " is " + actual + " instead of " + expected);
    }

    static void require(boolean condition, String violation) throws IOException {
        if (!condition) {
            throw new Violation(violation);
        }
    }
}
