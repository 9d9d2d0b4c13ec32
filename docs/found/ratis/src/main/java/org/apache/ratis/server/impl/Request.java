package org.apache.ratis.server.impl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;

/** A client request to one server. */
record Request(CompletableFuture<RaftClientReply> reply) {
    /** Returns {@code OK} and the value, {@code FAILED} and the reason, or a timeout message. */
    String replyWithin(long millis) throws InterruptedException {
        try {
            RaftClientReply response = reply.get(millis, TimeUnit.MILLISECONDS);
            return response.isSuccess()
                    ? "OK " + response.getMessage().getContent().toStringUtf8()
                    : "FAILED " + response.getException();
        } catch (TimeoutException e) {
            return "no reply within " + millis + " ms";
        } catch (ExecutionException e) {
            return "FAILED " + e.getCause();
        }
    }

    boolean isAcknowledged() {
        return reply.isDone()
                && !reply.isCompletedExceptionally()
                && reply.join().isSuccess();
    }
}
