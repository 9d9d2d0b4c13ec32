package io.schism.core.internal.recognition;

import io.schism.api.spi.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Attributes violations of linearizability. The checker stops at the first violation of a key, and a later one could
 * have another cause, so the history is checked again with the staleness that a bug allows.
 */
record NonlinearizableKeys(
        RunRecord run,
        ApplicableBugs bugs,
        Surroundings surroundings,
        Checker checker,
        Budget budget,
        BudgetMeter meter) {
    /** How much earlier than recorded an election may have happened, in nanoseconds. */
    private static final long LOG_ERROR = TimeUnit.MILLISECONDS.toNanos(100);

    /** Returns the failures of a check. Unless one bug explains all keys, each is classified on its own. */
    List<Failure> attribute(InvalidCheck part) {
        long invalid = part.invalidKeyCount();
        List<Failure> first = attribute(part, run.history());
        if (first.stream().noneMatch(failure -> failure.bug().isEmpty())) {
            return first.stream().map(failure -> failure.withCount(invalid)).toList();
        }
        List<@Nullable Object> keys = part.linearizability()
                .flatMap(Linearizable.Details::invalidKeys)
                .orElse(List.of());
        if (invalid == 1 || run.isExcerpt() || keys.isEmpty()) {
            return part.withUnexamined(first, invalid - 1);
        }

        // The first failure of a kind describes it, so start with the key that the checker has shown.
        Optional<Object> shown = part.result()
                .allEvidence()
                .findFirst()
                .flatMap(found -> found.subject().key());
        List<@Nullable Object> shownFirst = new ArrayList<>();
        for (Object key : keys) {
            shownFirst.add(shown.equals(Optional.ofNullable(key)) ? 0 : shownFirst.size(), key);
        }
        List<Failure> failures = new ArrayList<>();
        long examined = 0;
        for (Object key : shownFirst) {
            History history = History.of(run.history().operations().stream()
                    .filter(operation -> !operation.ofClient() || Objects.equals(operation.key(), key))
                    .toList());
            Optional<InvalidCheck> alone = part.within(check(history));
            if (alone.isPresent()) {
                examined++;
                failures.addAll(attribute(alone.get(), history));
            }
        }
        return part.withUnexamined(failures, invalid - examined);
    }

    /** If a bug explains only the first violation, the next one is returned too, as it would be without that bug. */
    private List<Failure> attribute(InvalidCheck part, History history) {
        Optional<Violation> first = firstViolation(part);
        for (KnownBug bug : bugs.list()) {
            boolean explainsFirst =
                    first.filter(violation -> bugs.explains(bug, violation)).isPresent();
            List<Failure> attributed = part.failures().stream()
                    .map(failure -> failure.causedBy(bug.id()))
                    .toList();
            if (explainsFirst && bug.corrupts()) {
                return attributed;
            }
            var weakReads = bugs.system().weakReads(bug);
            if (run.isExcerpt() || (!explainsFirst && weakReads.isEmpty())) {
                continue;
            }
            StaleReads reads = new StaleReads(
                    run, history, weakReads.map(model -> model.apply(run)).orElseGet(() -> atStaleLeaders(bug)));
            CheckResult backdated = check(reads.backdated());
            if (backdated.verdict() == Verdict.VALID && (explainsFirst || reads.anyBounded())) {
                return attributed;
            }
            if (explainsFirst && part.invalidKeyCount() == 1) {
                Optional<InvalidCheck> next = part.within(check(reads.keeping(backdated)))
                        .filter(other -> !other.result()
                                .firstViolationTime()
                                .equals(part.result().firstViolationTime()));
                if (next.isPresent()) {
                    return Stream.concat(attributed.stream(), byCause(next.get()).stream())
                            .toList();
                }
            }
        }
        return byCause(part);
    }

    /**
     * Where a bug matches the cause {@code stale-leader}, a node may return the state from an election that it missed.
     */
    private ToLongFunction<RecordedCall> atStaleLeaders(KnownBug bug) {
        List<Optional<FaultWindows>> bounds = bugs.matches(bug, Anomaly.NONLINEARIZABLE.id())
                .filter(match -> match.causes().contains(Cause.Rule.STALE_LEADER.id()))
                .map(match -> match.after().map(after -> new FaultWindows(after, run)))
                .toList();
        return read -> {
            String node = run.info().nodeOf(read.invocation().process());
            boolean allowed = bounds.stream()
                    .anyMatch(bound -> bound.isEmpty() || bound.get().contain(List.of(node), read.end()));
            return allowed ? firstMissedElection(node, read.start()) : read.start();
        };
    }

    private long firstMissedElection(String node, long now) {
        long term = run.roles().stream()
                .filter(change -> change.node().equals(node) && change.time() <= now)
                .mapToLong(RoleChange::term)
                .max()
                .orElse(Long.MAX_VALUE);
        return run.roles().stream()
                .filter(election -> election.role() == RoleChange.Role.LEADER && election.term() > term)
                .mapToLong(election -> Math.max(0, election.since() - LOG_ERROR))
                .reduce(now, Math::min);
    }

    /**
     * Adds the cause to the failure of a linearizability violation. They all have the same anomaly, which would make
     * a stale read and a lost write look alike.
     */
    private List<Failure> byCause(InvalidCheck part) {
        Optional<Cause.Rule> rule =
                firstViolation(part).flatMap(Violation::cause).map(Cause::rule);
        return part.failures().stream()
                .map(failure -> rule.map(failure::withCause).orElse(failure))
                .toList();
    }

    private Optional<Violation> firstViolation(InvalidCheck part) {
        return part.result().allEvidence().findFirst().map(evidence -> surroundings.violation(run, evidence));
    }

    private CheckResult check(History history) {
        meter.checkTime();
        return checker.check(history, budget);
    }
}
