package io.schism.ratis.internal.node;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftClientReply;

/** The assertions of runbooks and invariants. */
final class Expectations {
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

    private Expectations() {}

    static RaftClientReply expectSuccess(CompletableFuture<RaftClientReply> submitted) throws IOException {
        RaftClientReply reply = submitted.join();
        require(reply.isSuccess(), "expected success, but got " + reply.getException());
        return reply;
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

    static void require(boolean condition, String violation) throws IOException {
        if (!condition) {
            throw new Violation(violation);
        }
    }
}
