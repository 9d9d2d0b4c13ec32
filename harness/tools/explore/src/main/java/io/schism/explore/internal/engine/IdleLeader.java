package io.schism.explore.internal.engine;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Recognizes a stall in which the leader sends only heartbeats, although its last entry is not committed. */
final class IdleLeader {
    private IdleLeader() {}

    /** Returns whether the trace ends in that state, and the members that had the entry at a time have got none since. */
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
        Set<String> upToDate = trace.stream()
                .filter(event -> event.time() < since)
                .flatMap(event -> sent(event).stream())
                .filter(message -> acknowledges(message, last))
                .map(RaftMessage::from)
                .filter(member -> !wasIgnored(member, last, trace))
                .collect(Collectors.toSet());
        return last.logTerm() == last.term()
                && last.index() > last.commit()
                && !upToDate.isEmpty()
                && appends.stream()
                        .noneMatch(append -> upToDate.contains(append.to())
                                && !append.entries().isEmpty());
    }

    /** A leader that ignores an acknowledgement has another bug. */
    private static boolean wasIgnored(String member, RaftMessage last, List<RaftEvent> trace) {
        return trace.stream()
                .anyMatch(event -> event instanceof RaftEvent.Delivered ack
                        && ack.message().from().equals(member)
                        && acknowledges(ack.message(), last));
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
