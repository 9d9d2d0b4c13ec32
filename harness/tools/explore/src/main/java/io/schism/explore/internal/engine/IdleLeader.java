package io.schism.explore.internal.engine;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Recognizes one cause of a stall: the leader waits for a lost acknowledgement, and does not send the entry again. */
final class IdleLeader {
    private IdleLeader() {}

    /** Returns whether the trace ends in that state, with no entry resent to the acknowledging members since a time. */
    static boolean in(List<RaftEvent> trace, long since) {
        List<RaftMessage> appends = trace.stream()
                .filter(event -> event.time() >= since)
                .flatMap(event -> sent(event).stream())
                .filter(message -> message.type() == MessageType.APPEND)
                .toList();
        if (appends.isEmpty() || !appends.get(appends.size() - 1).entries().isEmpty()) {
            return false;
        }
        RaftMessage last = appends.get(appends.size() - 1);
        Set<String> sent = new HashSet<>();
        Set<String> delivered = new HashSet<>();
        for (RaftEvent event : trace) {
            if (event instanceof RaftEvent.Sent ack && acknowledges(ack.message(), last)) {
                sent.add(ack.message().from());
            } else if (event instanceof RaftEvent.Delivered ack && acknowledges(ack.message(), last)) {
                delivered.add(ack.message().from());
            }
        }
        sent.removeAll(delivered);
        return last.logTerm() == last.term()
                && last.index() > last.commit()
                && !sent.isEmpty()
                && appends.stream()
                        .noneMatch(append ->
                                sent.contains(append.to()) && !append.entries().isEmpty());
    }

    private static Optional<RaftMessage> sent(RaftEvent event) {
        return event instanceof RaftEvent.Sent sent ? Optional.of(sent.message()) : Optional.empty();
    }

    private static boolean acknowledges(RaftMessage response, RaftMessage append) {
        return response.type() == MessageType.APPEND_RESPONSE
                && !response.rejected()
                && response.term() == append.term()
                && response.index() >= append.index();
    }
}
