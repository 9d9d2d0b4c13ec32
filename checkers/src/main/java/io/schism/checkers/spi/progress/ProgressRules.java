package io.schism.checkers.spi.progress;

import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.progress.Attempts.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Applies the rules of {@link Liveness} to a finished history. A method that returns an optional string checks one
 * rule, and returns a description of the problem if there is one. Not thread-safe.
 */
final class ProgressRules {
    static final Duration RECOVERY = Duration.ofSeconds(2);

    /**
     * The maximum time to wait for the first success after a fault is healed. Nodes that restart on a loaded machine
     * can take this long to serve their first request.
     */
    private static final Duration RESTART = Duration.ofSeconds(15);

    /** How long all operations may stall, or nodes may keep rejecting one kind of operation, in nanoseconds. */
    private static final long LIMIT = Duration.ofSeconds(3).toNanos();

    /**
     * How long one kind of operation may stall, in nanoseconds. It exceeds {@link #LIMIT} because local reads keep
     * succeeding while writes wait for an election.
     */
    private static final long KIND_LIMIT = Duration.ofSeconds(5).toNanos();

    /**
     * The minimum number of consecutive requests that no node served for a stall to be reported. Fewer can occur by
     * chance.
     */
    private static final int MIN_ERRORS = 5;

    /**
     * The minimum number of consecutive failures for a stall to be reported if the failures may be conflicts or failed
     * preconditions, which are common.
     */
    private static final int MIN_FAILURES = 50;

    /**
     * The share of all attempts below which a kind of operation is rare, so that it may never succeed without affecting
     * the verdict. Plain reads, writes and transactions are never rare.
     */
    private static final double RARE = 0.05;

    private static final ExemptionRule FAULT =
            new ExemptionRule("fault-or-recovery", "a fault was active, or the cluster was recovering from one");

    private final Attempts attempts;
    private final Map<String, Kind> byKind;
    private final boolean timed;
    private final ActivityTimeline timeline;
    private final Intervals recovering;

    /** Ends the history of these attempts. */
    ProgressRules(Attempts attempts) {
        attempts.finish();
        this.attempts = attempts;
        this.byKind = attempts.kinds();
        this.timed = attempts.timed();
        this.timeline = attempts.timeline;
        this.recovering = timeline.excused(RESTART, RECOVERY);
    }

    /** Counts the seconds in which progress was required, and those that faults and the recovery from them excuse. */
    void count(GuaranteeTally seconds) {
        if (!timed) {
            return;
        }
        long end = timeline.end();
        seconds.checked(Math.round(recovering.uncovered(0, end) / 1e9));
        timeline.faults(RESTART, RECOVERY)
                .asMap()
                .forEach((from, to) ->
                        seconds.excuse(FAULT.between(from, to), Math.round((Math.min(to, end) - from) / 1e9)));
    }

    boolean timed() {
        return timed;
    }

    /** Returns the kinds of operations that never succeeded, each with its attempts. */
    Map<String, List<FailedAttempt>> neverSucceeded() {
        Map<String, List<FailedAttempt>> never = new TreeMap<>();
        byKind.forEach((name, kind) -> never.put(name, kind.attempts.failures()));
        never.values().removeIf(List::isEmpty);
        return never;
    }

    /** Reports if no operation, no read, no write, or no operation of a frequent kind ever succeeded. */
    Optional<String> noSuccess() {
        if (attempts.count() == 0) {
            return Optional.of("no operation was invoked, so nothing was checked");
        }
        return noSuccess("operation", attempts.operations)
                .or(() -> noSuccess("read", attempts.reads))
                .or(() -> noSuccess("write", attempts.writes).filter(reason -> !attempts.indeterminateWriteWasRead()))
                .or(() -> byKind.entrySet().stream()
                        .filter(kind -> !rare(kind.getValue())
                                && triedEnough(kind.getValue().attempts.failures()))
                        .findFirst()
                        .flatMap(kind -> noSuccess(kind.getKey(), kind.getValue().attempts)));
    }

    /**
     * Returns whether a kind of operation failed too often, outside of faults and recovery, to be explained by chance.
     */
    private boolean triedEnough(List<FailedAttempt> ofKind) {
        List<FailedAttempt> outsideRecovery = ofKind.stream()
                .filter(failure -> !recovering.contains(failure.start))
                .toList();
        return conclusive(outsideRecovery)
                && (outsideRecovery.size() >= MIN_FAILURES || ofKind.stream().noneMatch(failure -> failure.progressed));
    }

    private static Optional<String> noSuccess(String what, Attempts.UntilSuccess selected) {
        return selected.failures().isEmpty()
                ? Optional.empty()
                : Optional.of("no " + what + " succeeded: " + FailedAttempt.describe(selected.failures()));
    }

    /** Reports if the history has only writes that return no data, so that losing all of them would go unnoticed. */
    Optional<String> nothingRead() {
        return attempts.onlyBlindWrites()
                ? Optional.of("the history has no read, so lost writes would go unnoticed")
                : Optional.empty();
    }

    /** Reports if nothing succeeded after the first fault began, so that the faults' effects were never observed. */
    Optional<String> noSuccessSinceFirstFault() {
        OptionalLong fault = timeline.firstFault();
        if (fault.isEmpty() || timeline.lastSuccess() >= fault.getAsLong()) {
            return Optional.empty();
        }
        List<FailedAttempt> failures = attempts.sinceLastSuccess.stream()
                .filter(failure -> failure.start >= fault.getAsLong())
                .toList();
        return failures.size() < MIN_ERRORS
                ? Optional.empty()
                : Optional.of("no operation succeeded after the first fault at " + seconds(fault.getAsLong()) + ": "
                        + FailedAttempt.describe(failures));
    }

    /**
     * Reports if all operations stalled until the end of the history, or for most of the time. A slow restart excuses
     * only a stall that ended, because nothing else shows that the nodes came back.
     */
    Optional<String> totalStall() {
        Intervals excused = timeline.excused(Duration.ZERO, RECOVERY);
        List<Stall> stalls = totalStalls();
        return stalls.stream()
                .filter(stall -> stall.permanent() && stall.duration(excused) >= LIMIT)
                .findFirst()
                .map(stall -> describe("operation", stall))
                .or(() -> mostOfTheTime("operation", stalls, recovering, LIMIT));
    }

    /** Reports a kind of operation that stalled until the end of the history. */
    Optional<String> permanentStall() {
        return byKind.entrySet().stream()
                .filter(kind -> timed && !rare(kind.getValue()))
                .flatMap(kind -> kind
                        .getValue()
                        .stalls
                        .permanent()
                        .filter(stall -> unresponsive(stall) || rejecting(stall))
                        .map(stall -> describe(kind.getKey(), stall))
                        .stream())
                .findFirst();
    }

    /** Reports a kind of operation that stalled for most of the time. */
    Optional<String> mostlyStalled() {
        return stallsByKind().entrySet().stream()
                .flatMap(kind -> mostOfTheTime(
                        kind.getKey(),
                        kind.getValue().stream().filter(this::conclusive).toList(),
                        recovering,
                        KIND_LIMIT)
                        .stream())
                .findFirst();
    }

    /**
     * Returns the stalls that exceed the limit, not counting faults and the grace period after each. The map key is the
     * kind of operation that stalled, or {@code operation} if all kinds did.
     */
    Map<String, List<Stall>> stallsLongerThan(Duration limit, Duration grace) {
        Intervals excused = timeline.excused(Duration.ZERO, grace);
        Predicate<Stall> tooLong = stall -> stall.duration(excused) > limit.toNanos();
        List<Stall> total = totalStalls().stream().filter(tooLong).toList();
        if (total.isEmpty()) {
            // Requests that hang and then succeed leave no failure.
            total = attempts.silences.stream().filter(tooLong).toList();
        }
        if (!total.isEmpty()) {
            return Map.of("operation", total);
        }
        Map<String, List<Stall>> stalls = stallsByKind();
        stalls.forEach((kind, ofKind) -> {
            ofKind.removeIf(tooLong.and(this::conclusive).negate());
            if (ofKind.isEmpty()) {
                Objects.requireNonNull(byKind.get(kind)).silences.stream()
                        .filter(tooLong)
                        .forEach(ofKind::add);
            }
        });
        return stalls;
    }

    private List<Stall> totalStalls() {
        return timed ? attempts.totalStalls.all() : List.of();
    }

    private Map<String, List<Stall>> stallsByKind() {
        Map<String, List<Stall>> stalls = new TreeMap<>();
        byKind.forEach((kind, ofKind) -> {
            if (timed && !rare(ofKind)) {
                stalls.put(kind, ofKind.stalls.all());
            }
        });
        return stalls;
    }

    private boolean rare(Kind kind) {
        return !kind.basic && kind.count < RARE * attempts.count();
    }

    private boolean unresponsive(Stall stall) {
        return stall.duration(recovering) >= KIND_LIMIT && conclusive(stall);
    }

    /**
     * Returns whether, while no fault was active, nodes kept rejecting the requests of this stall although other
     * requests succeeded. Those successes show that the cluster had recovered, so this detects a problem such as an
     * exhausted quota even if frequent faults leave little time outside the recovery periods.
     */
    private boolean rejecting(Stall stall) {
        List<FailedAttempt> rejected = stall.unexcused(timeline.excused(Duration.ZERO, Duration.ZERO)).stream()
                .filter(failure -> failure.rejected)
                .toList();
        if (!conclusive(rejected)) {
            return false;
        }
        long first = rejected.get(0).end;
        long last = rejected.getLast().end;
        return rejected.get(0).nextSuccess < last
                && (last - first >= KIND_LIMIT || recovering.uncovered(first, last) >= LIMIT);
    }

    private boolean conclusive(Stall stall) {
        return conclusive(stall.unexcused(recovering));
    }

    /** Returns whether there are too many unsuccessful attempts to be explained by chance. */
    private static boolean conclusive(List<FailedAttempt> failures) {
        List<FailedAttempt> counted = failures.stream()
                .filter(failure -> !failure.blocking || failure.rejected)
                .toList();
        return counted.size() >= MIN_FAILURES
                || counted.stream().filter(failure -> !failure.served).count() >= MIN_ERRORS;
    }

    private Optional<String> mostOfTheTime(String what, List<Stall> stalls, Intervals excused, long limit) {
        List<Stall> counted = stalls.stream()
                .filter(stall -> stall.duration(excused) >= Stall.MIN_DURATION)
                .toList();
        long stalled =
                counted.stream().mapToLong(stall -> stall.duration(excused)).sum();
        if (stalled < limit || 2 * stalled <= timeline.busy()) {
            return Optional.empty();
        }
        return Optional.of("no " + what + " succeeded for " + seconds(stalled) + " of "
                + seconds(timeline.busy())
                + " while no fault was active: "
                + FailedAttempt.describe(counted.stream()
                        .flatMap(stall -> stall.failures().stream())
                        .toList()));
    }

    static String describe(String what, Stall stall) {
        String when = stall.permanent()
                ? "after " + seconds(stall.from()) + ", although clients tried until " + seconds(stall.to())
                : "from " + seconds(stall.from()) + " to " + seconds(stall.to());
        return "no " + what + " succeeded " + when + ": "
                + (stall.failures().isEmpty() ? "a request hung" : FailedAttempt.describe(stall.failures()));
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
