package io.schism.lockstep.spi.engine.checks;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.lockstep.spi.engine.cluster.SteppedClients;
import io.schism.lockstep.spi.engine.log.ClientFacts;
import io.schism.lockstep.spi.engine.log.ClientFacts.Moment;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds facts to the violations that clients have seen, so that a known bug can be recognized without shrinking. A fact
 * changes no verdict. Where it can, this checks the history again without what the fact accounts for, and an anomaly
 * gets the fact only if it is then gone. One violation with another cause thus keeps it unexplained. Not thread-safe.
 */
public final class FactFinder {
    private final ClientFacts noted;

    /** For each rule that read indexes have broken, when and where they did. */
    private final Map<Record, List<Moment>> brokenRules = new LinkedHashMap<>();

    /** The fact that the read index of the read has broken a rule, with the facts of that violation. */
    record BrokenRule(String brokenRule, List<String> ruleFacts) {}

    /** The fact that the leader which accepted a retry knew the earlier attempt only from a snapshot. */
    record Snapshot(boolean attemptInSnapshot) {}

    public FactFinder(ClientFacts noted) {
        this.noted = noted;
    }

    /**
     * Notes the reads whose read index has broken a rule of Raft. An unconfirmed index counts only if its leader had a
     * successor. Otherwise it was current, and a stale read has another cause.
     */
    public void noteReadIndexes(List<ProtocolReport.Finding> findings, List<RaftEvent> trace) {
        for (ProtocolReport.Finding finding : findings) {
            boolean needsSuccessor = finding.rule().equals(RaftRule.READ_INDEX_CONFIRMED.id());
            Set<Long> times = finding.occurrences().stream()
                    .map(ProtocolReport.Occurrence::time)
                    .collect(Collectors.toSet());
            for (RaftEvent event : trace) {
                if (event instanceof RaftEvent.Sent sent
                        && sent.message().type() == RaftMessage.MessageType.READ_INDEX_RESPONSE
                        && times.contains(sent.time())
                        && (!needsSuccessor || hadSuccessor(sent, trace))) {
                    // A leader's own read has ended just before, in the same step.
                    long step = EpisodeLog.stepAt(sent.time()) * EpisodeLog.STEP_NANOS;
                    brokenRules
                            .computeIfAbsent(new BrokenRule(finding.rule(), finding.facts()), _ -> new ArrayList<>())
                            .add(new Moment(sent.message().to(), step, sent.time()));
                }
            }
        }
    }

    /** Returns whether another node than the sender had led the latest term so far, as its appends show. */
    private static boolean hadSuccessor(RaftEvent.Sent response, List<RaftEvent> trace) {
        return trace.stream()
                .takeWhile(event -> event.time() < response.time())
                .flatMap(event -> event instanceof RaftEvent.Sent sent ? Stream.of(sent.message()) : Stream.empty())
                .filter(message -> message.type() == RaftMessage.MessageType.APPEND)
                .max(Comparator.comparingLong(RaftMessage::term))
                .filter(latest -> !latest.from().equals(response.message().from()))
                .isPresent();
    }

    /** Adds each fact about reads to the anomalies that only those reads show. */
    CheckResult withReadFacts(
            CheckResult result, History history, Predicate<Operation> isRead, Function<History, CheckResult> check) {
        if (result.evidence().isEmpty()) {
            return result;
        }
        CheckResult all = result;
        Map<Record, List<Moment>> facts = new LinkedHashMap<>(noted.readFacts());
        facts.putAll(brokenRules);
        for (var fact : facts.entrySet()) {
            History others = withoutReadsAt(fact.getValue(), history, isRead);
            all = withFact(all, fact.getKey(), goneIn(check.apply(others), result));
        }
        return all;
    }

    private static History withoutReadsAt(List<Moment> moments, History history, Predicate<Operation> isRead) {
        Set<Long> omitted = new HashSet<>();
        for (Operation call : history.operations()) {
            int end = history.pairOf((int) call.index());
            if (end > call.index()
                    && moments.stream().anyMatch(moment -> moment.isDuring(call, history.get(end)))
                    && isRead.test(call)) {
                omitted.addAll(List.of(call.index(), (long) end));
            }
        }
        return SteppedClients.numbered(history.operations().stream()
                .filter(operation -> !omitted.contains(operation.index()))
                .toList());
    }

    /**
     * Adds {@link Snapshot} to the anomalies of a list that only the explained repeats of its elements show.
     *
     * @param elements the element that each call ID appends
     */
    CheckResult withRepeatedElements(
            CheckResult result, History history, Map<Long, Long> elements, Function<History, CheckResult> check) {
        Map<Object, Integer> copies = new HashMap<>();
        noted.repeats()
                .explainedBySnapshots()
                .forEach((call, indexes) ->
                        Optional.ofNullable(elements.get(call)).ifPresent(each -> copies.put(each, indexes.size())));
        if (result.evidence().isEmpty() || copies.isEmpty()) {
            return result;
        }
        History once = History.of(history.operations().stream()
                .map(operation -> withoutRepeats(operation, copies))
                .toList());
        return withFact(result, new Snapshot(true), goneIn(check.apply(once), result));
    }

    /** Keeps the first copy of each element in a read, and those beyond the number of its log entries. */
    private static Operation withoutRepeats(Operation operation, Map<Object, Integer> copies) {
        if (operation.type() != Operation.Type.OK || !ListAccess.isRead(operation)) {
            return operation;
        }
        Map<Object, Integer> seen = new HashMap<>();
        List<Object> kept = new ArrayList<>();
        for (Object element : ListAccess.elements(operation)) {
            int copy = seen.merge(element, 1, Integer::sum);
            if (copy == 1 || copy > copies.getOrDefault(element, 1)) {
                kept.add(element);
            }
        }
        return ListAccess.withElements(operation, kept);
    }

    /**
     * Adds {@link Snapshot} to the violations of a store that concern an explained repeat. There, the call ID of a
     * request is its process, and a revision is a log index.
     */
    CheckResult withRepeatedRequests(CheckResult result) {
        Map<Long, List<Long>> repeated = noted.repeats().explainedBySnapshots();
        return withFact(
                result,
                new Snapshot(true),
                violation -> repeated.entrySet().stream()
                        .anyMatch(call -> concerns(violation, call.getKey(), call.getValue())));
    }

    private static boolean concerns(Evidence violation, long call, List<Long> indexes) {
        if (violation.anomaly().equals(Anomaly.UNEXPECTED_WRITE)) {
            // The evidence names the revision before the change.
            return violation.subject().revision().stream().anyMatch(before -> indexes.contains(before + 1));
        }
        return violation.anomaly().equals(Anomaly.WRITE_APPLIED_TWICE)
                && (violation.details(ClientFacts.Retried.class).equals(Optional.of(new ClientFacts.Retried(call)))
                        || violation.operations().stream().anyMatch(operation -> operation.process() == call));
    }

    /** Accepts nothing if the second check was incomplete, or shows an anomaly that the first has hidden. */
    private static Predicate<Evidence> goneIn(CheckResult second, CheckResult first) {
        Set<Anomaly> remaining = anomaliesOf(second);
        boolean comparable =
                second.verdict() != Verdict.UNKNOWN && anomaliesOf(first).containsAll(remaining);
        return violation -> comparable && !remaining.contains(violation.anomaly());
    }

    private static Set<Anomaly> anomaliesOf(CheckResult result) {
        return result.allEvidence().map(Evidence::anomaly).collect(Collectors.toSet());
    }

    private static CheckResult withFact(CheckResult result, Record fact, Predicate<Evidence> holds) {
        return result.withEvidence(result.evidence().stream()
                .map(violation -> holds.test(violation) ? EpisodeViolations.withFact(violation, fact) : violation)
                .toList());
    }
}
