package io.schism.etcd.internal.operator;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.etcd.internal.operator.OperatorEvent.Alarmed;
import io.schism.etcd.internal.operator.OperatorEvent.DowngradeCancelled;
import io.schism.etcd.internal.operator.OperatorEvent.FinalViewMissing;
import io.schism.etcd.internal.operator.OperatorEvent.Rejected;
import io.schism.etcd.internal.operator.OperatorEvent.Tested;
import io.schism.etcd.internal.operator.OperatorEvent.ViewUnread;
import io.schism.etcd.internal.operator.OperatorEvent.Views;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks what an operator relies on, and a workload does not see:
 *
 * <ul>
 *   <li>All members have the same {@link MemberView} ({@code views-diverged}).
 *   <li>A rejected request never has an effect ({@code rejected-request-applied}).
 *   <li>etcd's own corruption checks raise no alarm ({@code corruption-alarm}).
 *   <li>A member that can commit requests ends a downgrade when asked to ({@code cancel-ignored}).
 *   <li>The guarantees that the faults of {@link EtcdFaults} test themselves.
 * </ul>
 *
 * <p>Injected corruption excuses a violation, except on other members. Retains the violations and the
 * rejected requests. Not thread-safe.
 */
public final class OperatorCheck implements EventChecker<RunEvent> {
    static final String NAME = "operator";

    private static final ExemptionRule INJECTED_CORRUPTION =
            new ExemptionRule("injected-corruption", "the node's files were corrupted");

    private static final ExemptionRule UNREAD_VIEW =
            new ExemptionRule("unread-view", "the member did not report its members, leases and users");

    /** How long after a corrupt member was replaced an alarm about it may still be noticed. */
    private static final Duration ALARM_DELAY = Duration.ofSeconds(15);

    /** The longest time until a fault is recorded, which happens when its injection has ended. */
    private static final long RECORDING_DELAY = Duration.ofSeconds(35).toNanos();

    private final FaultTimeline faults = new FaultTimeline();
    private final Map<String, Long> passed = new TreeMap<>();
    private final List<Tested> failed = new ArrayList<>();
    private final Map<String, Rejected> rejected = new LinkedHashMap<>();
    private final CancellationCheck cancellations = new CancellationCheck();
    private final List<ViewUnread> unread = new ArrayList<>();
    private final List<Node> withoutFinalView = new ArrayList<>();
    private long now;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void accept(RunEvent event) {
        now = Math.max(now, event.time());
        if (event instanceof OperationRecorded recorded) {
            faults.accept(recorded.operation());
        } else if (event instanceof Tested tested) {
            add(tested);
        } else if (event instanceof Rejected request) {
            rejected.put(request.request(), request);
        } else if (event instanceof Alarmed alarmed) {
            add(new Tested(alarmed.time(), "no-false-alarm", Optional.of(violation(alarmed))));
        } else if (event instanceof DowngradeCancelled cancelled) {
            cancellations
                    .check(cancelled)
                    .ifPresent(found ->
                            add(new Tested(cancelled.time(), CancellationCheck.GUARANTEE, Optional.of(found))));
        } else if (event instanceof ViewUnread view) {
            unread.add(view);
        } else if (event instanceof FinalViewMissing missing) {
            withoutFinalView.add(missing.node());
        } else if (event instanceof Views views && !views.second().isEmpty()) {
            check(views);
        }
    }

    private void add(Tested tested) {
        if (tested.violation().isPresent()) {
            failed.add(tested);
        } else {
            passed.merge(tested.guarantee(), 1L, Long::sum);
        }
    }

    private void check(Views views) {
        Set<String> explained = new HashSet<>();
        for (Rejected request : rejected.values()) {
            Optional<String> item = views.second().values().stream()
                    .flatMap(view -> request.effect().apply(view).stream())
                    .findFirst();
            item.ifPresent(explained::add);
            add(new Tested(views.time(), "rejection-has-no-effect", item.map(found -> applied(request, found, views))));
        }
        if (views.second().size() < 2) {
            return;
        }
        Set<String> items = new TreeSet<>();
        views.second().values().forEach(view -> items.addAll(view.items().keySet()));
        items.removeAll(explained);
        for (String item : items) {
            Map<String, String> states = states(item, views.second());
            if (states.equals(states(item, views.first()))) {
                add(new Tested(views.time(), "view-agreement", diverged(item, states, views.time())));
            }
        }
    }

    private static Map<String, String> states(String item, Map<Node, MemberView> views) {
        Map<String, String> states = new TreeMap<>();
        views.forEach((node, view) -> states.put(node.name(), view.get(item)));
        return states;
    }

    private static Optional<OperatorViolation> diverged(String item, Map<String, String> states, long time) {
        String message = "Views diverged" + Formats.at(time) + ": " + item + " is " + describe(states);
        return Set.copyOf(states.values()).size() == 1
                ? Optional.empty()
                : Optional.of(new OperatorViolation(OperatorViolation.VIEWS_DIVERGED, message, item, states));
    }

    private static OperatorViolation applied(Rejected request, String item, Views views) {
        Map<String, String> states = states(item, views.second());
        String message = "Rejected request applied: " + request.request() + " failed" + Formats.at(request.time())
                + ", but" + Formats.at(views.time()) + " " + item + " is " + describe(states);
        return new OperatorViolation(OperatorViolation.REJECTED_REQUEST_APPLIED, message, request.request(), states);
    }

    private static OperatorViolation violation(Alarmed alarmed) {
        String message = "Corruption alarm: " + alarmed.node() + " reported " + alarmed.alarm()
                + Formats.at(alarmed.time()) + ", although no corruption was injected";
        return new OperatorViolation(
                Anomaly.CORRUPTION_ALARM,
                message,
                "the store",
                Map.of(alarmed.node().name(), alarmed.alarm().toString()));
    }

    /** Returns a clause such as {@code granted on n1, n2, but absent on n3}. */
    private static String describe(Map<String, String> states) {
        Map<String, List<String>> nodes = new LinkedHashMap<>();
        states.forEach((node, state) ->
                nodes.computeIfAbsent(state, key -> new ArrayList<>()).add(node));
        return nodes.entrySet().stream()
                .map(group -> group.getKey() + " on " + String.join(", ", group.getValue()))
                .collect(Collectors.joining(", but "));
    }

    @Override
    public Optional<CheckResult> violation() {
        return failed.isEmpty()
                ? Optional.empty()
                : Optional.of(result(now - RECORDING_DELAY)).filter(result -> result.verdict() == Verdict.INVALID);
    }

    @Override
    public CheckResult finish() {
        return result(Long.MAX_VALUE);
    }

    private CheckResult result(long until) {
        ViolationCollector collector =
                new ViolationCollector(NAME, Budget.ofDefaults().withEvidence(Integer.MAX_VALUE));
        passed.forEach((guarantee, cases) -> collector.guarantee(guarantee).checked(cases));
        for (ViewUnread view : unread) {
            collector
                    .guarantee("view-agreement")
                    .excuse(UNREAD_VIEW.on(List.of(view.node().name()), view.since(), view.time()));
        }
        withoutFinalView.forEach(
                node -> collector.unchecked(node + " did not report its members, leases and users after healing"));
        Guarantee cancelled = cancellations.counts();
        if (cancelled.checked() + cancelled.excusedCases() > 0) {
            collector.guarantee(cancelled.id()).add(cancelled);
        }
        Set<List<String>> reported = new HashSet<>();
        for (Tested tested : failed) {
            OperatorViolation found = tested.violation().orElseThrow();
            long time = tested.time();
            if (time <= until
                    && collector.guarantee(tested.guarantee()).checkUnless(exemption(found, time))
                    && reported.add(List.of(found.anomaly().id(), found.subject()))) {
                var details = new ReplicaStates.OfItem(time, found.subject(), found.states());
                collector.addOnNodes(
                        found.anomaly(),
                        found.message(),
                        List.copyOf(found.states().keySet()),
                        details,
                        time);
            }
        }
        long cases = passed.values().stream().mapToLong(Long::longValue).sum();
        return collector.result(
                Map.of(),
                null,
                (failed.isEmpty() ? "no corruption alarm was seen" : "injected corruption explains every anomaly")
                        + ", and " + Formats.count(cases, "check")
                        + " of members, leases, users and recoveries passed");
    }

    /**
     * Corruption excuses a view only if the corrupted members alone differ. Another violation must be on a corrupted
     * member, unless it belongs to none: a corrupt leader, for example, raises alarms about its healthy peers.
     */
    private Optional<Exemption> exemption(OperatorViolation found, long time) {
        if (found.isOfViews()) {
            Map<String, String> intact = new TreeMap<>(found.states());
            faults.overlapping(time - ALARM_DELAY.toNanos(), time).stream()
                    .filter(fault -> fault.has(Effect.CORRUPTS_FILES))
                    .forEach(fault -> fault.targets().forEach(intact::remove));
            if (Set.copyOf(intact.values()).size() > 1
                    || Set.copyOf(found.states().values()).equals(Set.copyOf(intact.values()))) {
                return Optional.empty();
            }
        }
        return faults.exemption(
                INJECTED_CORRUPTION,
                fault -> fault.has(Effect.CORRUPTS_FILES) && found.mayStemFrom(fault.targets()),
                time,
                time,
                ALARM_DELAY);
    }
}
