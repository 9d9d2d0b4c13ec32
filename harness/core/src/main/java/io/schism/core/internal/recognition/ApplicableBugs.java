package io.schism.core.internal.recognition;

import io.schism.api.spi.application.ApplicationChecker;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.Violation;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.BugMatch;
import io.schism.results.spi.spec.BugMatch.After;
import io.schism.results.spi.spec.BugMatch.Logged;
import io.schism.results.spi.spec.BugMatch.NodeScope;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The known bugs that the version and the settings of one cluster can have. Immutable.
 *
 * @param list the bugs, in the order in which a violation is compared with them
 * @param settings the description of the cluster
 * @param loss from when on they explain nothing
 */
public record ApplicableBugs(List<KnownBug> list, KnownBugs system, Map<String, String> settings, FirstLoss loss) {
    /** No bugs. */
    public static final ApplicableBugs NONE =
            new ApplicableBugs(List.of(), new KnownBugs() {}, Map.of(), FirstLoss.NONE);

    /** Returns the bugs of a run: those that a baseline defines, followed by the others that its system lists. */
    public static ApplicableBugs of(DatabaseProvider provider, RunInfo run, List<KnownBug> baseline) {
        Map<String, String> settings = new HashMap<>(run.versions());
        settings.put("workload", run.workload());
        return of(provider, settings, baseline);
    }

    private static ApplicableBugs of(DatabaseProvider provider, Map<String, String> settings, List<KnownBug> baseline) {
        Map<String, KnownBug> defined = new LinkedHashMap<>();
        // The first match wins, and documented behavior takes precedence over a bug.
        Stream<KnownBug> listed = Stream.concat(
                        KnownBugs.listedBy(provider).stream(), LibraryBugs.of(provider, settings))
                .sorted(Comparator.comparing(bug -> !bug.documented()));
        Stream.concat(baseline.stream().filter(bug -> !bug.builtin()), listed)
                .filter(bug ->
                        bug.system().equals(provider.name()) && !bug.matches().isEmpty())
                .forEach(bug -> defined.putIfAbsent(bug.id(), bug));
        return new ApplicableBugs(
                defined.values().stream()
                        .filter(bug -> bug.appliesTo(settings) && bug.affects(settings.getOrDefault("version", "")))
                        .toList(),
                KnownBugs.of(provider),
                settings,
                FirstLoss.NONE);
    }

    /**
     * Returns the bugs whose violations of Raft's rules need no baseline: the listed bugs of an unmodified release,
     * and in any build the rules that a setting {@linkplain KnownBug#replacesRule replaces}. Only the user's baseline
     * can accept a setting that gives up a guarantee.
     */
    public static ApplicableBugs excusable(DatabaseProvider provider, Map<String, String> description) {
        boolean release = KnownBugs.isRelease(description);
        return of(provider, description, List.of())
                .only(bug -> bug.documented() ? bug.replacesRule() : release && !bug.corrupts());
    }

    ApplicableBugs only(Predicate<KnownBug> selected) {
        return new ApplicableBugs(list.stream().filter(selected).toList(), system, settings, loss);
    }

    /** Returns these bugs for a run that may have lost data. */
    public ApplicableBugs until(FirstLoss first) {
        return new ApplicableBugs(list, system, settings, first);
    }

    /** Returns the bug to which a failure is attributed. */
    public Optional<KnownBug> behind(Failure failure) {
        return list.stream().filter(bug -> bug.id().equals(failure.bug())).findFirst();
    }

    /** Returns the first bug that explains a violation of a run whose record has the whole history. */
    public Optional<KnownBug> behind(RunRecord run, Evidence evidence) {
        Violation violation = new Surroundings(run, HistoryArchive.of(run.history()), system).violation(run, evidence);
        ApplicableBugs ofRun = until(FirstLoss.of(run));
        return list.stream().filter(bug -> ofRun.explains(bug, violation)).findFirst();
    }

    /** Excuses the broken rules that a bug explains by the trace alone, unless their total exceeds its limit. */
    public ProtocolReport excuse(ProtocolReport report) {
        Map<KnownBug, Long> totals = new HashMap<>();
        report.findings()
                .forEach(
                        finding -> explaining(finding).ifPresent(bug -> totals.merge(bug, finding.count(), Long::sum)));
        return report.excusing(finding -> explaining(finding)
                .filter(bug -> totals.getOrDefault(bug, 0L) <= bug.maxViolations())
                .filter(bug -> bug.documented() || !loss.mayPrecede(finding.count(), finding.occurrences()))
                .map(KnownBug::id));
    }

    private Optional<KnownBug> explaining(Finding finding) {
        return list.stream()
                .filter(bug -> matches(bug, finding.rule())
                        .anyMatch(match -> !match.needsRun() && match.evidence().matches(finding.details())))
                .findFirst();
    }

    /** Returns the ways in which a bug can show as an anomaly in this cluster. */
    Stream<BugMatch> matches(KnownBug bug, String anomaly) {
        if (bug.builtin() && ApplicationChecker.blamesApplication(Anomaly.of(anomaly))) {
            return Stream.empty();
        }
        return bug.matches().stream()
                .filter(match ->
                        match.anomaly().matches(anomaly) && match.settings().matches(settings));
    }

    /** Returns whether a violation meets all conditions of one of a bug's matches. The expensive ones come last. */
    boolean explains(KnownBug bug, Violation violation) {
        return matches(bug, violation.anomaly().id())
                .filter(match -> match.evidence().matches(violation.evidence().details()))
                .filter(match -> matchesCall(match, violation))
                .filter(_ -> !mayFollowDataLoss(violation))
                .filter(match -> match.causes().isEmpty()
                        || violation
                                .cause()
                                .filter(cause ->
                                        match.causes().contains(cause.rule().id()))
                                .isPresent())
                .filter(match -> match.after().stream().allMatch(after -> follows(after, bug, match, violation)))
                .filter(match -> match.logged().stream()
                        .allMatch(logged -> hasLogged(logged, suspects(match, violation), violation)))
                .anyMatch(match -> match.matcher().stream()
                        .allMatch(name -> system.matchers()
                                .getOrDefault(name, any -> false)
                                .test(violation)));
    }

    /** A broken rule stands for all its occurrences. */
    private boolean mayFollowDataLoss(Violation violation) {
        return violation
                .evidence()
                .details(ProtocolReport.Details.class)
                .map(rule -> loss.mayPrecede(rule.count(), rule.occurrences()))
                .orElseGet(() -> loss.mayPrecede(violation.time()));
    }

    private static boolean matchesCall(BugMatch match, Violation violation) {
        if (match.request().isEmpty() && match.response().isEmpty()) {
            return true;
        }
        return violation
                .call()
                .filter(call -> {
                    Map<Object, Object> request = new HashMap<>();
                    if (call.invocation().value() instanceof Map<?, ?> fields) {
                        request.putAll(fields);
                    }
                    request.put("f", call.invocation().f());
                    return match.request().matches(request)
                            && match.response()
                                    .matches(Objects.requireNonNull(call.completion())
                                            .value());
                })
                .isPresent();
    }

    private static boolean follows(After after, KnownBug bug, BugMatch match, Violation violation) {
        FaultWindows windows = new FaultWindows(after, violation.run());
        Optional<ProtocolReport.Details> rule = violation.evidence().details(ProtocolReport.Details.class);
        if (rule.isPresent()) {
            // The evidence stands for all violations of its finding, so each of them needs its own fault.
            return rule.get().occurrences().size() == rule.get().count()
                    && rule.get().occurrences().stream()
                            .allMatch(each -> windows.contain(List.of(each.member()), each.time()));
        }
        List<String> nodes =
                after.node() == NodeScope.INVOLVED && !violation.nodes().isEmpty()
                        ? violation.nodes()
                        : suspects(match, violation);

        // A wrong state that polling found has no time. Only a bug that cannot make a run valid may claim it.
        return (violation.time().isPresent() || bug.corrupts()) && windows.explain(violation.evidence(), nodes);
    }

    private static boolean hasLogged(Logged logged, List<String> nodes, Violation violation) {
        Function<NodeEvent.Kind, Stream<Long>> events = kind -> violation.run().events().stream()
                .filter(event -> event.kind() == kind && nodes.contains(event.node()))
                .map(NodeEvent::time);
        Stream<Long> times = switch (logged.event()) {
            case SNAPSHOT_INSTALLED -> events.apply(NodeEvent.Kind.SNAPSHOT_INSTALLED);
            case REVOCATION_SKIPPED -> events.apply(NodeEvent.Kind.REVOCATION_SKIPPED);
            case DELETE_REFUSED -> events.apply(NodeEvent.Kind.DELETE_REFUSED);
            case FIRST_ELECTED ->
                violation.run().roles().stream()
                        .filter(change -> change.role() == RoleChange.Role.LEADER)
                        .min(Comparator.comparingLong(RoleChange::term))
                        .filter(first -> nodes.contains(first.node()))
                        .map(RoleChange::time)
                        .stream();
        };
        return times.anyMatch(time -> violation.isNear(time, logged.within().toNanos()));
    }

    private static List<String> suspects(BugMatch match, Violation violation) {
        List<String> named = match.causes().isEmpty()
                ? List.of()
                : violation.cause().map(Cause::nodes).orElse(List.of());
        if (!named.isEmpty()) {
            return named;
        }
        return violation.nodes().stream()
                .findFirst()
                .or(() -> violation
                        .call()
                        .map(call ->
                                violation.run().info().nodeOf(call.invocation().process())))
                .stream()
                .toList();
    }
}
