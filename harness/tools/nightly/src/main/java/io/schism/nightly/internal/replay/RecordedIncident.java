package io.schism.nightly.internal.replay;

import io.schism.api.spi.environment.Placement;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.core.spi.options.PlanSources;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.Coverage;
import io.schism.nightly.internal.process.SharingRules;
import io.schism.results.RoleChange;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RoleLog;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.verdict.Failure;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A stored real-time run and one of its failures, from which reproducers of any size are derived. Immutable. */
public final class RecordedIncident {
    /**
     * The conditions that a replay must meet again. They describe what the cluster was put through, so a fix does not
     * remove them.
     */
    private static final Set<Coverage> CONDITIONS = EnumSet.of(
            Coverage.LEADER_CHANGE,
            Coverage.SNAPSHOT_INSTALLED,
            Coverage.ISOLATED_NODE_READ,
            Coverage.STALE_LEADER_READ,
            Coverage.WRITE_BEFORE_POWER_FAILURE);

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** How many calls in a row precede the first fault of an excerpt, if they take longer than a second. */
    private static final int LEAD_IN_CALLS = 5;

    /** The shortest useful hold. Shrinking halves no hold below it, and may stretch shorter ones to it. */
    private static final Duration BRIEF_HOLD = Duration.ofSeconds(3);

    /** The longest time for which an excerpt waits for the violation after its last fault, if nodes start faster. */
    private static final long MAX_TAIL = 4 * SECOND;

    /** A fault that followed an election within this time waits for that election in a replay. */
    private static final long REACTION_TIME = 2 * SECOND;

    /** The number of faults before the violation that a replay must repeat faithfully. */
    private static final int REQUIRED_FAULTS = 3;

    private final RunInfo info;
    private final String target;
    private final List<InjectedFault> faults;
    private final List<Long> elections;
    private final Expectation expected;
    private final Optional<Evidence> evidence;
    private final String id;
    private final long timeLimit;
    private final long violation;
    private final boolean failedFast;
    private final Duration latency;
    private final Duration overhead;
    private final long maxTail;

    /**
     * A part of the incident.
     *
     * @param faults its faults, in their original order
     * @param excerpt whether the time before them is left out
     * @param holdDivisor by how much they and the times between them are shortened
     * @param stretched whether brief ones last for a few seconds instead, even if an event ended them
     * @param rounds how often they are injected
     * @param options the options that differ from the original ones
     */
    public record Selection(
            List<InjectedFault> faults,
            boolean excerpt,
            int holdDivisor,
            boolean stretched,
            int rounds,
            TestSpec options) {
        /** Returns all of a run, as it was recorded. */
        public static Selection of(List<InjectedFault> faults) {
            return new Selection(faults, false, 1, false, 1, TestSpec.EMPTY);
        }

        public Selection withFaults(List<InjectedFault> others) {
            return new Selection(others, true, holdDivisor, stretched, rounds, options);
        }

        /** Returns whether this has all faults of another part, for as long and with the same options. */
        public boolean includes(Selection other) {
            return faults.containsAll(other.faults)
                    && rounds >= other.rounds
                    && holdDivisor <= other.holdDivisor
                    && (stretched == other.stretched || other.faults.isEmpty())
                    && options.equals(other.options);
        }

        public Selection withStretchedHolds() {
            return new Selection(faults, excerpt, holdDivisor, true, rounds, options);
        }

        public Selection withHalvedHolds() {
            return new Selection(faults, excerpt, 2 * holdDivisor, stretched, rounds, options);
        }

        public Selection withRounds(int times) {
            return new Selection(faults, excerpt, holdDivisor, stretched, times, options);
        }

        public Selection withOptions(TestSpec changes) {
            return new Selection(faults, excerpt, holdDivisor, stretched, rounds, options.overriddenBy(changes));
        }
    }

    /**
     * Reads a run.
     *
     * @param sought the id of a failure; empty for the earliest one that no known bug explains, if there is any
     * @throws UsageException if the run is damaged
     */
    public RecordedIncident(Plugins plugins, RunDirectory run, Optional<String> sought) {
        this(plugins, run, sought, failure -> true);
    }

    /** Reads a run as if it had only the selected failures. */
    public RecordedIncident(Plugins plugins, RunDirectory run, Optional<String> sought, Predicate<Failure> selected) {
        this.info = run.readInfo()
                .filter(found ->
                        found.test().has(TestKey.WORKLOAD) && found.test().has(TestKey.TIME_LIMIT))
                .orElseThrow(() -> new UsageException(
                        "its run.json is missing or damaged, or is not that of schism test; choose another run"));
        this.target = Fingerprint.target(info, plugins.findSystem(system()));
        this.faults = InjectedFault.in(run, info);
        boolean reportsRolesLive = plugins.environments().stream()
                .anyMatch(environment -> environment.name().equals(info.environment())
                        && environment.placement() == Placement.PROCESSES);
        this.elections = RoleLog.read(run.rolesFile()).stream()
                .filter(change -> reportsRolesLive && change.role() == RoleChange.Role.LEADER)
                .map(RoleChange::time)
                .toList();
        this.failedFast = run.failedFast();
        CheckResult result = run.readChecks().orElse(Observed.NO_CHECKS);
        Optional<StatisticsMetrics> statistics = StatisticsMetrics.in(result);
        this.latency = statistics
                .flatMap(metrics -> Optional.ofNullable(metrics.all().latencyMs()))
                .map(millis -> Duration.ofMillis(Math.round(millis.p90())))
                .orElse(Duration.ZERO);
        Duration load = statistics
                .map(metrics -> Duration.ofSeconds(Math.round(metrics.seconds())))
                .orElse(info.test().get(TestKey.TIME_LIMIT));
        this.timeLimit = lengthOfReplay(plugins, info.test(), faults);
        this.overhead = Collections.max(
                List.of(Duration.ZERO, sinceStart(info, info.ended()).minus(load)));
        // A restarted node shows its damage only once it serves again.
        this.maxTail = Math.max(MAX_TAIL, sinceStart(info, info.origin()).toNanos());
        List<Failure> failures = Failure.chronological(
                run.withEvidence(run.readFailures().stream().filter(selected).toList()));
        Map<String, List<Failure>> groups = new LinkedHashMap<>(Fingerprint.group(target, failures));
        // An anomaly that follows an accepted divergence is sought by its own id.
        failures.stream()
                .filter(each -> sought.equals(Optional.of(Fingerprint.of(target, each))))
                .forEach(each -> groups.putIfAbsent(sought.orElseThrow(), List.of(each)));
        Optional<Map.Entry<String, List<Failure>>> group = groups.entrySet().stream()
                .filter(entry -> sought.map(entry.getKey()::equals).orElse(true))
                .min(Comparator.comparing(
                        entry -> !entry.getValue().get(0).bug().isEmpty()));
        Optional<Failure> failure = group.map(entry -> entry.getValue().get(0));
        this.id = group.map(Map.Entry::getKey).orElse("");
        this.evidence = failure.map(Failure::evidence);
        this.violation = group.stream()
                .flatMap(entry -> entry.getValue().stream())
                .flatMapToLong(each -> each.time().stream())
                .reduce(timeLimit, Math::min);
        this.expected = new Expectation(
                failure.map(Fingerprint::guarantee).orElse(""),
                failure.map(Failure::bug).orElse(""),
                failure.map(Failure::message).orElse(""),
                info.build(),
                failure.isPresent() ? 1 : 0,
                1,
                failure.isPresent() ? conditionsIn(result) : List.of());
    }

    /** Returns the time limit in nanoseconds. That of a run which its plan has ended was only a bound. */
    private static long lengthOfReplay(Plugins plugins, TestSpec test, List<InjectedFault> faults) {
        long limit = test.get(TestKey.TIME_LIMIT).toNanos();
        if (test.find(TestKey.PLAN)
                .flatMap(plan -> PlanSources.generated(plugins, plan))
                .isEmpty()) {
            return limit;
        }
        long healed = faults.stream().mapToLong(fault -> fault.period().to()).reduce(0, Math::max);
        return Math.min(limit, healed + MAX_TAIL);
    }

    private static Duration sinceStart(RunInfo run, @Nullable Instant time) {
        return time == null || run.started().equals(Instant.EPOCH)
                ? Duration.ZERO
                : Duration.between(run.started(), time);
    }

    /** Returns the ids of the conditions that a run has met, among those that a replay must meet again. */
    static List<String> conditionsIn(CheckResult run) {
        Map<Coverage, @Nullable Long> counts = CoverageSummary.counts(run);
        return CONDITIONS.stream()
                .filter(condition -> Objects.requireNonNullElse(counts.get(condition), 0L) > 0)
                .map(Coverage::id)
                .toList();
    }

    public RunInfo info() {
        return info;
    }

    /** Returns the p90 latency of the successful operations; zero if it is unknown. */
    public Duration latency() {
        return latency;
    }

    /** Returns how long the run took besides its load, mainly to start and stop its nodes; zero if it is unknown. */
    public Duration overhead() {
        return overhead;
    }

    /** Returns whether a starved machine could cause the failure. */
    public boolean missedDeadline() {
        return evidence.filter(found -> SharingRules.isMissedDeadline(found.anomaly()))
                .isPresent();
    }

    /** Returns the id of the failure; empty if the run has none. */
    public String id() {
        return id;
    }

    /** Returns the value of {@code --system}. */
    public String system() {
        return info.test().find(TestKey.SYSTEM).orElse(info.system());
    }

    /** Returns the faults that began before the violation was observed. */
    public List<InjectedFault> faultsBeforeViolation() {
        return faults.stream()
                .filter(fault -> fault.period().from() <= violation)
                .toList();
    }

    /** Returns the last crash from which a node came back shortly before the violation. */
    public Optional<InjectedFault> recentCrash() {
        return faults.stream()
                .filter(fault -> fault.period().has(Effect.KILLS))
                .filter(fault -> fault.period().to() <= violation
                        && violation - fault.period().to() <= maxTail)
                .max(Comparator.comparingLong(fault -> fault.period().to()));
    }

    /** Returns the node whose response completed the violation, or else all nodes involved. */
    public List<String> failingNodes() {
        Optional<String> responder = evidence.flatMap(found -> found.operations().stream()
                        .filter(operation -> operation.ofClient()
                                && operation.time() == found.completedAt().orElse(-1))
                        .findFirst())
                .map(operation -> info.nodeOf(operation.process()))
                .filter(node -> !node.isEmpty());
        return responder.map(List::of).or(() -> evidence.map(Evidence::nodes)).orElse(List.of());
    }

    /** Returns the kinds of request in the counterexample. */
    public Set<String> functions() {
        return evidence.stream()
                .flatMap(found -> found.operations().stream())
                .filter(Operation::ofClient)
                .map(Operation::f)
                .collect(Collectors.toSet());
    }

    /** Returns the recorded test with all of its settings, but without its faults. */
    public TestSpec options() {
        TestSpec test = info.test();
        return test.only(key -> key.section() != TestKey.Section.FAULTS)
                .differenceFrom(TestSpec.EMPTY.withDefaults())
                // A time scale would change the default.
                .overriddenBy(test.only(key -> key.equals(TestKey.READY_TIMEOUT) && test.has(TestKey.TIME_SCALE)))
                .with(TestKey.SYSTEM, system())
                .withSettings(info.settings())
                .with(TestKey.TARGET_NAME, target);
    }

    /** Returns the whole run, as far as it got. */
    public RunReproducer whole() {
        long end = faults.stream().mapToLong(fault -> fault.period().to()).reduce(violation, Math::max);
        return reproducer(
                steps(
                        faults,
                        LongUnaryOperator.identity(),
                        0,
                        fault -> fault.planned().hold(),
                        true),
                failedFast ? Math.min(timeLimit, end + 2 * SECOND) : timeLimit,
                TestSpec.EMPTY,
                expected);
    }

    /** Returns a part of the run, which ends soon after the time of the violation. Its failure rate is not known. */
    public RunReproducer part(Selection selection) {
        // The recorded nodes do not all exist in a smaller cluster, so the seed chooses again.
        List<InjectedFault> kept = selection.faults().stream()
                .map(fault -> selection.options().has(TestKey.NODES) ? fault.withoutChoice() : fault)
                .map(fault -> selection.stretched() ? fault.heldForAtLeast(BRIEF_HOLD) : fault)
                .toList();
        Function<InjectedFault, Duration> hold = fault -> shortenedHold(fault, selection.holdDivisor());
        long start = kept.stream().mapToLong(InjectedFault::due).min().orElse(violation);
        long leadIn = Math.max(SECOND, LEAD_IN_CALLS * latency.toNanos());
        long skipped = selection.excerpt() ? Math.max(0, start - leadIn) : 0;
        long healed = kept.stream().mapToLong(fault -> fault.period().to()).reduce(start, Math::max);
        // Shorter faults also follow each other sooner, so that they still overlap.
        LongUnaryOperator compress = time -> start + (time - start) / selection.holdDivisor();
        long end = kept.stream()
                .mapToLong(fault -> compress.applyAsLong(fault.period().start())
                        + Math.min(
                                selection.stretched()
                                        ? Long.MAX_VALUE
                                        : fault.period().to() - fault.period().start(),
                                hold.apply(fault).toNanos()))
                .reduce(start, Math::max);
        long tail = Math.max(0, Math.min(violation - healed, selection.excerpt() ? maxTail : timeLimit));
        long first = end + tail + SECOND - skipped;
        // The time in which a round waits for the violation is also the lead-in of the next.
        long round = first - Math.min(start - skipped, tail + SECOND);
        int lastId =
                faults.stream().mapToInt(fault -> fault.planned().id()).max().orElse(0);
        List<FaultPlan.Step> steps = new ArrayList<>();
        for (int i = 0; i < selection.rounds(); i++) {
            long shift = i * round - skipped;
            steps.addAll(steps(kept, compress.andThen(time -> time + shift), i * lastId, hold, i == 0));
        }
        return reproducer(
                steps,
                first + (selection.rounds() - 1) * round,
                selection.options(),
                expected.measured(0, 0, List.of()));
    }

    /** Ends a fault a second after the violation at the latest. A brief one is not shortened. */
    private Duration shortenedHold(InjectedFault fault, int divisor) {
        long planned = fault.planned().hold().toNanos();
        long needed = Math.min(planned, violation + SECOND - fault.period().from());
        return Duration.ofNanos(Math.max(needed / divisor, Math.min(planned, BRIEF_HOLD.toNanos())));
    }

    private List<FaultPlan.Step> steps(
            List<InjectedFault> kept,
            LongUnaryOperator retime,
            int idOffset,
            Function<InjectedFault, Duration> hold,
            boolean requireLast) {
        List<InjectedFault> relevant = kept.stream()
                .filter(fault -> requireLast
                        && fault.tookEffect()
                        && !fault.background()
                        && fault.period().from() <= violation)
                .toList();
        List<InjectedFault> required =
                relevant.subList(Math.max(0, relevant.size() - REQUIRED_FAULTS), relevant.size());
        return kept.stream()
                .map(fault -> {
                    PlannedFault timed = afterSameEvent(fault, kept, retime);
                    return new FaultPlan.Step(
                            timed.withHold(hold.apply(fault).truncatedTo(ChronoUnit.MILLIS))
                                    .withId(timed.id() + idOffset),
                            fault.expectedHits(),
                            !required.contains(fault));
                })
                .toList();
    }

    /**
     * Returns the entry that starts a fault when it really started or, if it closely followed an election that an
     * earlier fault had forced, as long after that election.
     */
    private PlannedFault afterSameEvent(InjectedFault fault, List<InjectedFault> kept, LongUnaryOperator retime) {
        PlannedFault entry = fault.byRole();
        long due = fault.due();
        Optional<PlannedFault.Trigger> on = entry.on();
        for (InjectedFault cause : kept.subList(0, kept.indexOf(fault))) {
            long election = elections.stream()
                    .filter(time -> time > cause.period().from())
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            long delay = fault.due() - election;
            if (entry.on().isEmpty()
                    && !fault.background()
                    && cause.deposesLeader()
                    && election <= cause.period().to()
                    && delay >= 0
                    && delay <= REACTION_TIME) {
                due = cause.due();
                on = Optional.of(PlannedFault.Trigger.of(Map.of(
                        "event",
                        "role",
                        "role",
                        "leader",
                        "after",
                        TimeUnit.NANOSECONDS.toMillis(delay) + "ms",
                        "within",
                        TimeUnit.NANOSECONDS.toMillis(election - due + REACTION_TIME) + "ms")));
            }
        }
        return new PlannedFault(
                entry.id(),
                Duration.ofNanos(retime.applyAsLong(due)).truncatedTo(ChronoUnit.MILLIS),
                entry.hold(),
                entry.fault(),
                entry.variant(),
                entry.seed(),
                entry.parameters(),
                on,
                entry.until());
    }

    private RunReproducer reproducer(List<FaultPlan.Step> steps, long nanos, TestSpec changes, Expectation failure) {
        TestSpec test = options()
                .overriddenBy(changes)
                .with(TestKey.TIME_LIMIT, Duration.ofSeconds((nanos + SECOND - 1) / SECOND))
                .with(TestKey.EXPECT, failure);
        return RunReproducer.untrusted(
                steps.isEmpty() ? test.with(TestKey.FAULTS, "none") : test.withPlan(new FaultPlan.Inline(steps)));
    }
}
