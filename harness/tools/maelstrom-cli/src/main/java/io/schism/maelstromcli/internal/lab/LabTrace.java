package io.schism.maelstromcli.internal.lab;

import static io.schism.maelstromcli.internal.lab.LabMessages.isPreVote;
import static io.schism.maelstromcli.internal.lab.LabMessages.isRequest;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;

import io.schism.checkers.CheckResult;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.checkers.spi.raft.SequenceDiagram.Step;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The Raft events of one case, what they show about each node, and the rules that they break. Not thread-safe. */
final class LabTrace implements Consumer<RaftEvent> {
    private final RaftChecker checker = new RaftChecker();
    private final ConsistencyCheckRule consistencyCheck = new ConsistencyCheckRule();
    private final TruncationRule truncation = new TruncationRule();
    private final List<RaftEvent.Sent> sent = new ArrayList<>();
    private final List<RaftEvent.Delivered> delivered = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>();
    private final Map<String, RoleChange> latestRoles = new HashMap<>();
    private final Map<String, Long> terms = new HashMap<>();
    private final Map<String, RaftMessage> acknowledged = new HashMap<>();

    /** How many of the leader's appends each node has received since it last campaigned or led. */
    private final Map<String, Integer> heard = new HashMap<>();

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
        } else if (event instanceof RaftEvent.Delivered arrival) {
            delivered.add(arrival);
            if (leads(arrival.message()) && arrival.message().term() == leader.term()) {
                heard.merge(arrival.message().to(), 1, Integer::sum);
            }
        }
    }

    private void learn(RaftMessage message, long time) {
        if (isRequest(message)) {
            heard.remove(message.from());
        }
        if (isPreVote(message)) {
            return;
        }
        terms.merge(message.from(), message.term(), Math::max);
        if (message.type() == MessageType.VOTE) {
            lastCampaign = time;
            assume(Role.CANDIDATE, message, time);
        } else if (leads(message)) {
            lastAppend = time;
            assume(Role.LEADER, message, time);
            if (message.term() > leader.term()) {
                heard.clear();
            }
            long end = LabMessages.end(message);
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

    /** Returns how many of the leader's appends a node has received since it last campaigned or led. */
    int heard(String node) {
        return heard.getOrDefault(node, 0);
    }

    /** Returns the latest request that fits a response sent at this time, preferring one that it accepts exactly. */
    private Optional<RaftEvent.Delivered> requestOf(RaftMessage response, long time) {
        return delivered.stream()
                .filter(request -> request.time() <= time && LabMessages.mayAnswer(response, request.message()))
                .max(Comparator.comparing((RaftEvent.Delivered request) ->
                                !response.rejected() && LabMessages.end(request.message()) == response.index())
                        .thenComparingLong(RaftEvent::time));
    }

    List<RaftEvent.Delivered> deliveredTo(String node, long from, long until) {
        return delivered.stream()
                .filter(event -> event.message().to().equals(node) && event.time() >= from && event.time() <= until)
                .toList();
    }

    /** Returns a copy of a violation that also shows the request of each response. */
    LabViolation withRequests(LabViolation violation) {
        return violation.showing(Stream.concat(
                sent.stream()
                        .filter(event -> shows(violation, event))
                        .flatMap(event -> requestOf(event.message(), event.time()).stream()),
                delivered.stream()
                        .filter(event -> shows(violation, event))
                        .flatMap(event -> requestOf(event.message(), event.sentTime()).stream())));
    }

    private static boolean shows(LabViolation violation, RaftEvent event) {
        return violation.steps().stream().anyMatch(step -> step.time() == event.time() && step.equals(Step.of(event)));
    }

    /** Returns why the rest of the messages could not be understood. */
    Optional<String> gap() {
        return gap;
    }

    /** Returns the first violation of each safety rule. */
    Stream<LabViolation> violations() {
        return Stream.concat(
                Stream.of(consistencyCheck.violation(), truncation.violation()).flatMap(Optional::stream),
                checker.report().findings().stream().map(LabViolation::of));
    }

    /** Returns what the rules have checked, unless they have found a violation. */
    Optional<CheckResult> coverage() {
        ProtocolReport report = checker.report();
        return Optional.of(report.result(ProtocolMode.AUTO).withUnchecked(report.notChecked()))
                .filter(result -> report.findings().isEmpty());
    }
}
