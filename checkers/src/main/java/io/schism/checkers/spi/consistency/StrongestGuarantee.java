package io.schism.checkers.spi.consistency;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Unchecked;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.consistency.Convergence.Shape;
import io.schism.checkers.spi.txn.IsolationDetails;
import io.schism.checkers.txn.IsolationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks a required guarantee, and adds the {@linkplain HeldGuarantee strongest one that held} to the result.
 *
 * <p>The strongest guarantee is always checked first. If it does not hold, the weaker ones are checked from scratch on
 * the whole history, so an anomaly that they tolerate cannot displace one that they forbid. Each of them includes
 * {@link Convergence}.
 */
public sealed class StrongestGuarantee implements Checker {
    /** The guarantee of a register, set or counter whose reads may be stale. It is {@link Convergence} alone. */
    public static final String EVENTUAL = "eventual";

    private static final String LINEARIZABLE = "linearizable";
    private static final List<String> ISOLATION_LEVELS =
            List.of("strict-serializable", "serializable", "snapshot-isolation", "read-committed", "read-uncommitted");

    /** The limits of checks that cannot change the verdict. */
    private static final Duration OPTIONAL_CHECK_TIME = Duration.ofSeconds(5);

    private static final long OPTIONAL_CHECK_OPERATIONS = 500_000;

    private final Shape shape;
    private final String required;
    private final Function<String, Checker> checkers;

    private StrongestGuarantee(Shape shape, String required, Function<String, Checker> checkers) {
        this.shape = shape;
        this.required = required;
        this.checkers = checkers;
    }

    /**
     * Creates a checker, which is incremental if that of the strongest guarantee is.
     *
     * @param checkers returns the checker of the {@link #strongest} guarantee, or of an isolation level
     * @throws UsageException if the guarantee does not apply to the shape
     */
    public static Checker of(Shape shape, String required, Function<String, Checker> checkers) {
        if (shape.transactional()
                ? !IsolationOptions.includes(required, "read-uncommitted")
                : !List.of(LINEARIZABLE, EVENTUAL).contains(required)) {
            throw new UsageException("consistency (" + required + ") does not apply to this workload; use "
                    + (shape.transactional()
                            ? "an isolation level such as " + String.join(", ", ISOLATION_LEVELS)
                            : LINEARIZABLE + " or " + EVENTUAL));
        }
        return checkers.apply(strongest(shape)) instanceof IncrementalChecker
                ? new Incremental(shape, required, checkers)
                : new StrongestGuarantee(shape, required, checkers);
    }

    /** Returns the guarantee that applies by default. */
    public static String strongest(Shape shape) {
        return shape.transactional() ? ISOLATION_LEVELS.get(0) : LINEARIZABLE;
    }

    final boolean isStrict() {
        return required.equals(strongest(shape));
    }

    final Checker strict() {
        return checkers.apply(strongest(shape));
    }

    @Override
    public final String name() {
        return isStrict() ? strict().name() : "consistency";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return conclude(strict().check(history, budget), history.size(), () -> Optional.of(history), budget);
    }

    final CheckResult conclude(CheckResult strict, long operations, Supplier<Optional<History>> source, Budget budget) {
        if (strict.verdict() == Verdict.VALID) {
            // The checkers of sets and counters verify each read on its own, which is less than linearizability.
            String held = shape == Shape.SET || shape == Shape.COUNTER ? "no-stale-reads" : strongest(shape);
            return strict.withChecker(name())
                    .withDetails(new HeldGuarantee(isStrict() ? held : required, Optional.of(held), Map.of()));
        }
        Optional<History> history =
                isStrict() && operations > OPTIONAL_CHECK_OPERATIONS ? Optional.empty() : source.get();
        if (history.isEmpty()) {
            return isStrict()
                    ? strict
                    : CheckResult.unknown(
                            name(),
                            required + " needs the whole history; use a shorter run, or a larger heap and disk budget");
        }
        Budget optional =
                budget.withTime(budget.time().compareTo(OPTIONAL_CHECK_TIME) < 0 ? budget.time() : OPTIONAL_CHECK_TIME);
        CheckResult converged =
                new Convergence(shape, allowsDirtyReads()).check(history.get(), isStrict() ? optional : budget);
        CheckResult result = isStrict() ? strict : weak(converged, history.get(), budget);
        Optional<String> held = converged.verdict() == Verdict.VALID
                ? strongestHeld(result.verdict() == Verdict.VALID, history.get(), optional)
                : Optional.empty();
        return result.withDetails(new HeldGuarantee(required, held, isStrict() ? Map.of() : tolerated(result)));
    }

    private boolean allowsDirtyReads() {
        return shape.transactional() && !IsolationOptions.includes(required, "read-committed");
    }

    private CheckResult weak(CheckResult converged, History history, Budget budget) {
        List<CheckResult> parts = new ArrayList<>(List.of(converged));
        if (shape.transactional()) {
            parts.add(checkers.apply(required).check(history, budget));
        }
        return CheckResult.compose(name(), parts);
    }

    /** Returns the strongest guarantee of a history that has converged, but is not known to be strict. */
    private Optional<String> strongestHeld(boolean requiredHeld, History history, Budget budget) {
        if (!shape.transactional()) {
            return Optional.of(EVENTUAL);
        }
        if (allowsDirtyReads()
                && new Convergence(shape, false).check(history, budget).verdict() != Verdict.VALID) {
            return requiredHeld ? Optional.of(required) : Optional.empty();
        }
        return ISOLATION_LEVELS.stream()
                .skip(1)
                .filter(level -> requiredHeld == IsolationOptions.includes(level, required) && !level.equals(required))
                .filter(level -> checkers.apply(level).check(history, budget).verdict() == Verdict.VALID)
                .findFirst()
                .or(() -> requiredHeld ? Optional.of(required) : Optional.empty());
    }

    private static Map<String, Long> tolerated(CheckResult result) {
        Map<String, Long> counts = new TreeMap<>();
        for (CheckResult part : result.parts()) {
            part.details(Convergence.Details.class)
                    .ifPresent(details -> counts.put(Anomaly.STALE_READ.id(), details.staleReads()));
            part.details(IsolationDetails.Found.class)
                    .ifPresent(details -> details.tolerated()
                            .forEach(anomaly ->
                                    counts.put(anomaly, details.counts().getOrDefault(anomaly, 0L))));
        }
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    /** Checks the strongest guarantee during the run, and reads the history again only if that does not hold. */
    private static final class Incremental extends StrongestGuarantee implements IncrementalChecker {
        Incremental(Shape shape, String required, Function<String, Checker> checkers) {
            super(shape, required, checkers);
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            IncrementalCheck strict = ((IncrementalChecker) strict()).start(budget, archive);
            return new IncrementalCheck() {
                private long operations;
                private long end;

                @Override
                public void accept(Operation operation) {
                    operations++;
                    end = operation.index() + 1;
                    strict.accept(operation);
                }

                @Override
                public boolean violated() {
                    return isStrict() && strict.violated();
                }

                @Override
                public Unchecked unchecked() {
                    return isStrict() ? strict.unchecked() : new Unchecked(false, List.of(new Unchecked.Range(0, end)));
                }

                @Override
                public CheckResult finish() {
                    return conclude(strict.finish(), operations, this::history, budget);
                }

                private Optional<History> history() {
                    try {
                        List<Operation> all = new ArrayList<>();
                        archive.read(0, end, all::add);
                        return all.size() < operations ? Optional.empty() : Optional.of(History.of(all));
                    } catch (OutOfMemoryError e) {
                        return Optional.empty();
                    }
                }
            };
        }
    }
}
