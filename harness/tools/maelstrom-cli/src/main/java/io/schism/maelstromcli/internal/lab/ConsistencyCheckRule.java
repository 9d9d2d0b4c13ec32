package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.RaftRule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks {@link RaftRule#STORED_LOG_MATCHES} without seeing a disk. A follower that acknowledges an index claims the
 * leader's whole log up to it, so it must have received every entry in that part. This holds only without snapshots.
 * Not thread-safe.
 */
final class ConsistencyCheckRule implements Consumer<RaftEvent> {
    /** For the leader of each term: the terms of the entries that have preceded its appends, by index. */
    private final Map<Long, NavigableMap<Long, Long>> leaderLogs = new HashMap<>();

    /** For each node: the last entry that it may have of each term. Term 0 stands for one whose term is unknown. */
    private final Map<String, Map<Long, Long>> received = new HashMap<>();

    private Optional<LabViolation> violation = Optional.empty();

    @Override
    public void accept(RaftEvent event) {
        if (event instanceof RaftEvent.Delivered delivered) {
            RaftMessage message = delivered.message();
            message.entries().forEach(entry -> mayHave(message.to(), entry.term(), entry.index()));
        } else if (event instanceof RaftEvent.Sent sent) {
            RaftMessage message = sent.message();
            if (LabMessages.leads(message)) {
                mayHave(message.from(), message.term(), Long.MAX_VALUE);
            } else if (message.type() == MessageType.VOTE && message.logTerm() > 0) {
                // It may have led that term without being heard.
                mayHave(message.from(), message.logTerm(), message.index());
            }
            if (message.type() == MessageType.APPEND && message.logTerm() > 0) {
                logOf(message.term()).put(message.index(), message.logTerm());
            } else if (message.type() == MessageType.APPEND_RESPONSE && !message.rejected() && violation.isEmpty()) {
                check(sent);
            }
        }
    }

    private void check(RaftEvent.Sent sent) {
        RaftMessage ack = sent.message();
        Map<Long, Long> last = received.getOrDefault(ack.from(), Map.of());
        violation = logOf(ack.term()).headMap(ack.index(), true).descendingMap().entrySet().stream()
                .filter(entry ->
                        entry.getKey() > Math.max(last.getOrDefault(entry.getValue(), 0L), last.getOrDefault(0L, 0L)))
                .findFirst()
                .map(entry -> LabViolation.of(
                        RaftRule.STORED_LOG_MATCHES.id(),
                        RaftRule.STORED_LOG_MATCHES.describe(),
                        "%s accepted an append from %s that follows entry %s of term %s, which it had never received"
                                .formatted(ack.from(), ack.to(), entry.getKey(), entry.getValue()),
                        List.of(sent)));
    }

    private void mayHave(String node, long term, long index) {
        received.computeIfAbsent(node, first -> new HashMap<>()).merge(term, index, Math::max);
    }

    private NavigableMap<Long, Long> logOf(long term) {
        return leaderLogs.computeIfAbsent(term, first -> new TreeMap<>());
    }

    Optional<LabViolation> violation() {
        return violation;
    }
}
