package io.schism.core.internal.recognition;

import io.schism.api.bugs.KnownBugs.Recognizable;
import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.ProtocolReport.Harm;
import io.schism.results.Failure;
import io.schism.results.Incident;
import io.schism.results.RecordedCall;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Everything that one known bug explains in one run: its symptom within its ceiling, its deviations from the rules of
 * Raft, and the harm that those did. Immutable.
 */
final class BugMatcher implements Symptom {
    /** How long a member may take to exit after the message that it cannot handle. */
    private static final long EXIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Recognizable bug;
    private final Symptom symptom;
    private final RunRecord run;
    private final Optional<ProtocolReport> protocol;
    private final List<Harm> harms;

    /** For the start of each fault and election, the latest end of those that have started by then. */
    private final NavigableMap<Long, Long> disturbances = new TreeMap<>();

    BugMatcher(Recognizable bug, RunRecord run) {
        this.bug = bug;
        this.symptom = bug.signature().symptom();
        this.run = run;
        this.protocol = Optional.ofNullable(run.result())
                .flatMap(result -> result.find(ProtocolReport.NAME))
                .flatMap(result -> result.details(ProtocolReport.class));
        this.harms = protocol.stream()
                .flatMap(report -> report.harms().stream())
                .filter(harm -> harm.deviation().equals(bug.id()))
                .toList();
        Stream.concat(run.faults().stream(), run.stalls().stream())
                .forEach(fault -> disturbances.merge(fault.start(), fault.endOr(Long.MAX_VALUE), Math::max));
        run.roles().stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER)
                .forEach(election -> disturbances.merge(election.since(), election.time(), Math::max));
        long latest = 0;
        for (Map.Entry<Long, Long> disturbance : disturbances.entrySet()) {
            latest = Math.max(latest, disturbance.getValue());
            disturbance.setValue(latest);
        }
    }

    @Override
    public boolean resembles(Violation violation) {
        return isDeviation(violation.evidence()) || isHarm(violation) || symptom.resembles(violation);
    }

    @Override
    public Optional<String> missingEvidence(Violation violation, int total) {
        Evidence evidence = violation.evidence();
        if (isDeviation(evidence) || isHarm(violation)) {
            return Optional.empty();
        }
        return symptom.missingEvidence(violation, total)
                .or(() -> timeOf(evidence).stream().boxed().findFirst().flatMap(this::tooLate));
    }

    @Override
    public ToLongFunction<RecordedCall> oldestState(RunRecord record) {
        ToLongFunction<RecordedCall> oldest = symptom.oldestState(record);
        return read -> tooLate(read.start()).isPresent() ? read.start() : oldest.applyAsLong(read);
    }

    @Override
    public boolean allowsAnyRead() {
        return symptom.allowsAnyRead();
    }

    /** Returns whether a check has no violation from before the bug decided an election. */
    boolean precedesAll(CheckResult check) {
        return check.details(ProtocolReport.class).isEmpty()
                && check.firstViolationTime().stream().anyMatch(this::decidedElectionBy);
    }

    /** Returns why a run has too many of these violations for the bug, as a clause; empty if it does not. */
    Optional<String> tooOften(Failure failure) {
        if (decidedElectionBy(Long.MAX_VALUE) && !failure.checker().equals(ProtocolReport.NAME)) {
            return Optional.empty();
        }
        long cases = protocol.filter(report -> failure.checker().equals(ProtocolReport.NAME))
                .map(report -> report.cases().get(failure.anomaly().id()))
                .orElse(run.activity().invocations());
        long limit = bug.signature().ceiling().maxViolations(cases);
        return failure.count() <= limit
                ? Optional.empty()
                : Optional.of("the run has " + Formats.count(failure.count(), failure.kind() + " violation") + " in "
                        + Formats.count(cases, "case") + ", and that bug causes at most " + Formats.count(limit));
    }

    /** In lock-step, time counts steps, which no measured duration applies to. */
    private Optional<String> tooLate(long time) {
        Optional<Duration> limit = bug.signature().ceiling().maxDuration();
        if (limit.isEmpty() || run.info().inLockStep()) {
            return Optional.empty();
        }
        Map.Entry<Long, Long> last = disturbances.floorEntry(time);
        long quiet = time - (last == null ? 0 : last.getValue());
        return quiet <= limit.get().toNanos()
                ? Optional.empty()
                : Optional.of("the violation came " + Formats.duration(quiet) + " after the last fault or election,"
                        + " and that bug lasts at most "
                        + Formats.duration(limit.get().toNanos()));
    }

    private boolean isDeviation(Evidence evidence) {
        return evidence.details(ProtocolReport.Details.class)
                .flatMap(ProtocolReport.Details::deviation)
                .filter(bug.id()::equals)
                .isPresent();
    }

    private boolean isHarm(Violation violation) {
        Evidence evidence = violation.evidence();
        return timeOf(evidence).stream().anyMatch(this::decidedElectionBy)
                || evidence.details(Incident.Details.class)
                        .filter(incident -> incident.exitStatus().isPresent())
                        .filter(exit -> harms.stream()
                                .anyMatch(harm -> harm.member().map(List::of).equals(Optional.of(violation.nodes()))
                                        && harm.from() <= violation.time()
                                        && violation.time() - EXIT_NANOS <= harm.to()))
                        .isPresent();
    }

    private boolean decidedElectionBy(long time) {
        return harms.stream().anyMatch(harm -> harm.member().isEmpty() && harm.from() <= time);
    }

    /** A broken rule of Raft is matched only by its deviation, whenever it happened. */
    private static OptionalLong timeOf(Evidence evidence) {
        return evidence.details(ProtocolReport.Details.class).isPresent() ? OptionalLong.empty() : evidence.time();
    }
}
