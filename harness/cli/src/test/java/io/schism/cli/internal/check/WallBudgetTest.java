package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.cli.CommandRun;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.result.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WallBudgetTest {
    @Test
    void keepsResultOfWorkThatEndsWhenInterrupted() throws IOException {
        assertThat(new WallBudget(Duration.ofMillis(1)).run(() -> {
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                    return "invalid";
                }))
                .contains("invalid");
    }

    @Test
    void abandonsWorkThatIgnoresTheInterrupt() throws IOException {
        Semaphore stuck = new Semaphore(0);

        assertThat(new WallBudget(Duration.ofMillis(1)).run(() -> {
                    stuck.acquireUninterruptibly();
                    return "valid";
                }))
                .isEmpty();
        stuck.release();
    }

    @Test
    void reportsUnknownWhenBudgetEndsTheReading(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("history.jsonl"), """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","value":1}
                """.repeat(100_000));

        CommandRun run = CommandRun.of("check", file.toString(), "--model", "register", "--budget", "1ms");

        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.out()).contains("ran out before the history was read");
    }

    /** A register that held 7 before the test is not at fault, unless the user names a model that starts empty. */
    @ParameterizedTest
    @CsvSource({"1, , UNKNOWN", "7, , UNKNOWN", "1, register, UNKNOWN", "7, register, INVALID"})
    void neverAcceptsOrGuessesFromStartOfHistory(int read, @Nullable String model, Verdict expected) {
        History start = History.of(List.of(
                operation(0, 0, Type.INVOKE, "write", 1L),
                operation(1, 1, Type.INVOKE, "read", null),
                operation(2, 1, Type.OK, "read", (long) read),
                operation(3, 0, Type.OK, "write", 1L)));
        Recording truncated =
                new Truncated(Recording.Loaded.of(new RecordedHistory(start, Optional.empty(), List.of())));
        Path file = Path.of("history.jsonl");
        HistoryChecking.Request request = request(model);

        CheckResult result = new HistoryChecking(
                        new CheckSource.PlainFile(file, file, HistoryOptions.ofDefaults()),
                        truncated,
                        request,
                        List.of())
                .check(Optional.ofNullable(model).map(name -> CheckerCatalog.named(name, request.options())), true)
                .result()
                .checks();

        assertThat(result.verdict()).isEqualTo(expected);
        assertThat(result.reason().contains("7 was never written")).isEqualTo(read == 7);
    }

    @Test
    void claimsNothingAboutKilledRunWhoseHistoryWasNotReadToTheEnd(@TempDir Path runs) throws IOException {
        CheckSource killed = RecordedRunTest.unfinishedRun(runs, Map.of());
        HistoryChecking.Request request = request(null);
        History start =
                History.of(List.of(operation(0, 0, Type.INVOKE, "write", 1L), operation(1, 0, Type.OK, "write", 1L)));
        Recording truncated =
                new Truncated(Recording.Loaded.of(new RecordedHistory(start, Optional.empty(), List.of())));

        Result result = new HistoryChecking(killed, truncated, request, List.of())
                .check(Optional.of(killed.adapt("register", CheckerCatalog.named("register", request.options()))), true)
                .result();

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("before the history was read").doesNotContain("no violations");
    }

    private static HistoryChecking.Request request(@Nullable String model) {
        return new HistoryChecking.Request(
                Plugins.installed(),
                model,
                null,
                CheckerOptions.ofDefaults(),
                Budget.ofDefaults(),
                WallBudget.UNLIMITED,
                1,
                Set.of());
    }

    private static Operation operation(int index, int process, Type type, String f, @Nullable Object value) {
        return new Operation(index, index, process, type, f, null, value, null);
    }

    /** The start of a history whose time is up. */
    private record Truncated(Recording start) implements Recording {
        @Override
        public boolean truncated() {
            return true;
        }

        @Override
        public void forEachWhile(Predicate<Operation> consumer) {
            throw new BudgetExceededException("out of time");
        }

        @Override
        public RecordedHistory recorded() {
            return start.recorded();
        }

        @Override
        public HistoryProfile profile() {
            return start.profile();
        }

        @Override
        public ValueCensus census() {
            return start.census();
        }

        @Override
        public Timed check(Checker checker, Budget budget) {
            return start.check(checker, budget);
        }

        @Override
        public CheckResult requireProgress(CheckResult result) {
            return start.requireProgress(result);
        }
    }
}
