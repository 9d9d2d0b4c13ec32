package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import org.jspecify.annotations.Nullable;

/** An event with its position in the trace. The checker's state consists of these, so that it can cite them. */
record Traced(long position, RaftEvent event) {
    /** Returns the message of a {@link Sent} or {@link Delivered} event. */
    RaftMessage message() {
        return event instanceof Sent sent ? sent.message() : ((Delivered) event).message();
    }

    /** Returns the highest log index that a message refers to, or 0 if there is no message. */
    static long lastIndex(@Nullable Traced traced) {
        return traced == null
                ? 0
                : traced.message().index() + traced.message().entries().size();
    }

    /** Returns the message that refers to the higher index, preferring the first. */
    static Traced further(Traced first, Traced second) {
        return lastIndex(second) > lastIndex(first) ? second : first;
    }
}
