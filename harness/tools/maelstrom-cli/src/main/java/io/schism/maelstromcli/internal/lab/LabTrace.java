package io.schism.maelstromcli.internal.lab;

import static io.schism.maelstromcli.internal.lab.LabMessages.isPreVote;

import io.schism.checkers.CheckResult;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The Raft events of one case, what they show about each node, and the rules that they break. Not thread-safe. */
final class LabTrace implements Consumer<RaftEvent> {
    private final RaftChecker checker = new RaftChecker();
    private final ConsistencyCheckRule consistencyCheck = new ConsistencyCheckRule();
    private final TruncationRule truncation = new TruncationRule();
    private final List<RaftEvent.Sent> sent = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>();
    private final Map<String, RoleChange> latestRoles = new HashMap<>();
    private final Map<String, Long> terms = new HashMap<>();
    private final Map<String, RaftMessage> acknowledged = new HashMap<>();
    private Leader leader = new Leader("", 0, 0);
    private long lastCampaign;
    private long lastAppend;
    private Optional<String> gap = Optional.empty();

    /** A node that has sent an append, and the index of the last entry that it has sent in its term. */
    record Leader(String name, long term, long end) {}

    @Override
    public void accept(RaftEvent event) {
        checker.accept(event);
        consistencyCheck.accept(event);
        truncation.accept(event);
        if (event instanceof RaftEvent.Gap missing) {
            gap = Optional.of(missing.reason());
        } else if (event instanceof RaftEvent.Started start) {
            latestRoles.remove(start.member());
        } else if (event instanceof RaftEvent.Sent message) {
            sent.add(message);
            learn(message.message(), event.time());
        }
    }

    private void learn(RaftMessage message, long time) {
        if (isPreVote(message)) {
            return;
        }
        terms.merge(message.from(), message.term(), Math::max);
        if (message.type() == MessageType.VOTE) {
            lastCampaign = time;
            assume(Role.CANDIDATE, message, time);
        } else if (LabMessages.leads(message)) {
            lastAppend = time;
            assume(Role.LEADER, message, time);
            long end = message.index() + message.entries().size();
            if (message.term() > leader.term() || (message.term() == leader.term() && end > leader.end())) {
                leader = new Leader(message.from(), message.term(), end);
            }
        } else if (!message.rejected()) {
            assume(Role.FOLLOWER, message, time);
            if (message.type() == MessageType.APPEND_RESPONSE) {
                acknowledged.merge(
                        message.from(),
                        message,
                        (old, next) -> old.term() == next.term() && old.index() > next.index() ? old : next);
            }
        }
    }

    private void assume(Role role, RaftMessage message, long time) {
        RoleChange latest = latestRoles.get(message.from());
        if (latest == null || latest.role() != role || latest.term() != message.term()) {
            RoleChange change = new RoleChange(message.from(), time, time, role, message.term());
            latestRoles.put(message.from(), change);
            roles.add(change);
        }
    }

    /** Returns the messages so far, in the order in which they were sent. */
    List<RaftEvent.Sent> sent() {
        return sent;
    }

    List<RoleChange> roles() {
        return List.copyOf(roles);
    }

    /** Returns the leader of the highest term, or one of term 0. */
    Leader leader() {
        return leader;
    }

    /** Returns the highest term that a node has sent. */
    long term(String node) {
        return terms.getOrDefault(node, 0L);
    }

    /** Returns whether a node has acted as a leader, and shown no sign of stepping down. */
    boolean actsAsLeader(String node) {
        RoleChange latest = latestRoles.get(node);
        return latest != null && latest.role() == Role.LEADER && latest.term() == term(node);
    }

    /** Returns the nanoseconds from the latest vote request to the latest append. */
    long uncontested() {
        return lastAppend - lastCampaign;
    }

    /** Returns whether an entry was sent that may be a no-op. */
    boolean hasEntryWithoutKey() {
        return sent.stream()
                .flatMap(append -> append.message().entries().stream())
                .anyMatch(entry -> entry.digest() == 0);
    }

    boolean campaigned(String node, long term) {
        return roles.stream()
                .anyMatch(change ->
                        change.node().equals(node) && change.role() == Role.CANDIDATE && change.term() == term);
    }

    /** Returns whether a node has acknowledged all that the leader has sent. */
    boolean caughtUp(String node) {
        RaftMessage ack = acknowledged.get(node);
        return node.equals(leader.name())
                || (ack != null && ack.term() == leader.term() && ack.index() >= leader.end());
    }

    /** Returns why the rest of the messages could not be understood. */
    Optional<String> gap() {
        return gap;
    }

    boolean brokeRule() {
        return !checker.report().findings().isEmpty()
                || truncation.violation().isPresent()
                || consistencyCheck.violation().isPresent();
    }

    /** Returns the results of the rules. That of an incomplete trace is not valid. */
    List<CheckResult> results() {
        ProtocolReport report = checker.report();
        List<CheckResult> results = new ArrayList<>();
        consistencyCheck.violation().ifPresent(results::add);
        truncation.violation().ifPresent(results::add);
        results.add(report.result(ProtocolMode.AUTO).withUnchecked(report.notChecked()));
        // The earliest violation is the likeliest cause of the others.
        results.sort(Comparator.comparingLong(result -> result.allEvidence()
                .flatMapToLong(evidence -> evidence.time().stream())
                .min()
                .orElse(Long.MAX_VALUE)));
        return results;
    }
}
