package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.HistoryStream;
import io.schism.checkers.history.HistoryStream.NotStreamableException;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.core.spi.jvm.Heap;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads one source, streaming it if possible, and checks each run in it. Single use. */
final class SourceChecking {
    private final CheckSource source;
    private final Optional<Checker> checker;
    private final CheckSettings settings;
    private final HistoryChecking.Request request;

    /** Prepares the check. The checker is empty if it must be inferred from the operations. */
    SourceChecking(
            CheckSource source, Optional<Checker> checker, CheckSettings settings, Budget limits, WallBudget wall) {
        this.source = source;
        this.checker = checker;
        this.settings = settings;
        this.request = new HistoryChecking.Request(
                settings.plugins(),
                settings.model(),
                settings.workload(),
                settings.options(),
                limits,
                wall,
                settings.repeat(),
                Set.copyOf(settings.ignored()));
    }

    /** Checks every run in the source and applies the baseline, as far as the time allows. */
    List<CheckOutput.Checked> conclude() throws IOException {
        WallBudget wall = request.wall();
        List<CheckOutput.Checked> runs =
                wall.run(this::checked).orElseGet(() -> unread(wall.ranOutBefore("the history was read and checked")));
        if (checker.isEmpty()) {
            return runs;
        }
        List<CheckOutput.Checked> concluded = new ArrayList<>();
        for (CheckOutput.Checked run : runs) {
            concluded.add(wall.run(() -> source.conclude(run, checker.get(), settings.baseline(), request.budget()))
                    .orElseGet(() -> run.with(
                            run.result(),
                            List.of("The " + wall.ranOutBefore("the violations were compared with the known bugs")))));
        }
        return concluded;
    }

    /** Checks every run in the source. */
    private List<CheckOutput.Checked> checked() throws IOException {
        Optional<CheckResult> decided = source.resultWithoutHistory();
        if (decided.isPresent()) {
            return withoutHistory(Observed.of(decided.get()));
        }
        Optional<String> uncheckable = source.uncheckableReason();
        if (uncheckable.isPresent()) {
            return unread(uncheckable.get());
        }
        String whyLoaded = "";
        try {
            try {
                return List.of(HistoryChecking.streamed(source, stream(), request, checker));
            } catch (NotStreamableException e) {
                if (request.wall().passed()) {
                    throw new BudgetExceededException(request.wall().ranOutBefore("the history was loaded"));
                }
                whyLoaded = "the whole history had to be loaded, because " + e.getMessage() + ", but ";
                return loaded();
            }
        } catch (BudgetExceededException e) {
            return unread(String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            // The heap can also run out in a parser thread, a class initializer or close(), all of which wrap the
            // error.
            Optional<String> exhaustion = Heap.exhaustion(e);
            if (exhaustion.isEmpty()) {
                throw e;
            }
            return unread(whyLoaded + exhaustion.get());
        }
    }

    private List<CheckOutput.Checked> unread(String reason) {
        return withoutHistory(Observed.of(new Problem(Problem.Kind.HISTORY, reason)));
    }

    private List<CheckOutput.Checked> withoutHistory(Observed observed) {
        return List.of(CheckOutput.Checked.withoutHistory(source.path(), observed));
    }

    private HistoryStream stream() {
        if (settings.repeat() > 1) {
            throw new NotStreamableException("--repeat measures the checker alone");
        }
        if (settings.reported() && source.pageNeedsHistory()) {
            throw new NotStreamableException("--report needs it");
        }
        return source.stream().orElseThrow(() -> new NotStreamableException("it is not a regular file of JSON lines"));
    }

    private List<RecordedHistory> read(CheckSource from) throws IOException {
        return from.read().stream()
                .map(run -> run.withoutOperations(settings.ignored()))
                .toList();
    }

    private List<CheckOutput.Checked> loaded() throws IOException {
        List<RecordedHistory> runs = read(source);
        Optional<Operation> keyed = settings.independent()
                        || (checker.isPresent()
                                && !CheckerChoice.isSystemSpecific(settings.plugins(), settings.workload()))
                ? Optional.empty()
                : IndependentKeys.keyed(runs.get(0).history());
        Optional<CheckSource> splitSource = keyed.filter(first -> runs.stream()
                        .skip(1)
                        .allMatch(run -> IndependentKeys.keyed(run.history()).isPresent()))
                .filter(first -> runs.stream()
                        .allMatch(
                                run -> IndependentKeys.missingKey(run.history()).isEmpty()))
                .flatMap(operation -> source.withIndependentKeys());
        List<String> notes = splitSource.isPresent()
                ? List.of("Split values into key and value, as with --independent: "
                        + IndependentKeys.describe(keyed.get()))
                : List.of();
        List<CheckOutput.Checked> results = new ArrayList<>();
        for (RecordedHistory run : splitSource.isPresent() ? read(splitSource.get()) : runs) {
            results.add(new HistoryChecking(source, Recording.Loaded.of(run), request, notes)
                    .check(checker, settings.independent() || splitSource.isPresent()));
        }
        return results;
    }
}
