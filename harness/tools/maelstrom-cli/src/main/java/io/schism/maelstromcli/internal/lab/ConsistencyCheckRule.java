package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.CheckResult;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.RaftRule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks {@link RaftRule#STORED_LOG_MATCHES} without seeing a disk. A follower that acknowledges an index claims the
 * leader's whole log up to it, so it must have received an entry of every term in that part. This holds only without
 * snapshots. Not thread-safe.
 */
final class ConsistencyCheckRule implements Consumer<RaftEvent> {

    /** For the leader of each term: the lowest index at which its log is known to have each term. */
    private final Map<Long, Map<Long, Long>> leaderLogs = new HashMap<>();
    /** The terms of the entries that each node may have. Term 0 stands for an entry whose term is unknown. */
    private final Map<String, Set<Long>> received = new HashMap<>();

    private Optional<CheckResult> violation = Optional.empty();

    @Override
    public void accept(RaftEvent event) {
        if (event instanceof RaftEvent.Delivered delivered) {
            RaftMessage message = delivered.message();
            message.entries().forEach(entry -> termsOf(message.to()).add(entry.term()));
        } else if (event instanceof RaftEvent.Sent sent) {
            RaftMessage message = sent.message();
            if (message.type() == MessageType.APPEND) {
                termsOf(message.from()).add(message.term());
                if (message.logTerm() > 0) {
                    logOf(message.term()).merge(message.logTerm(), message.index(), Math::min);
                }
            } else if (message.type() == MessageType.VOTE) {
                if (message.logTerm() > 0) {
                    termsOf(message.from()).add(message.logTerm()); // it may have led that term without being heard
                }
            } else if (message.type() == MessageType.APPEND_RESPONSE && !message.rejected() && violation.isEmpty()) {
                check(sent);
            }
        }
    }

    private void check(RaftEvent.Sent sent) {
        RaftMessage ack = sent.message();
        Set<Long> terms = termsOf(ack.from());
        violation = logOf(ack.term()).entrySet().stream()
                .filter(first -> first.getValue() <= ack.index() && !terms.contains(first.getKey()))
                .filter(first -> !terms.contains(0L))
                .findFirst()
                .map(first -> LabViolation.of(
                        RaftRule.STORED_LOG_MATCHES,
                        "%s accepted an append from %s that follows entry %s of term %s"
                                        .formatted(ack.from(), ack.to(), first.getValue(), first.getKey())
                                + ", although it has no entry of that term",
                        List.of(sent)));
    }

    private Set<Long> termsOf(String node) {
        return received.computeIfAbsent(node, first -> new HashSet<>());
    }

    private Map<Long, Long> logOf(long term) {
        return leaderLogs.computeIfAbsent(term, first -> new HashMap<>());
    }

    Optional<CheckResult> violation() {
        return violation;
    }
}
