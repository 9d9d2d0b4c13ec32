package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import shaded.schism.org.apache.commons.io.function.IOSupplier;

class CheckSchedulerTest {
    private final List<String> results = new ArrayList<>();

    private record ScriptedJob(IOSupplier<Optional<String>> attempt, IOSupplier<String> repetition)
            implements CheckScheduler.Job<String> {
        @Override
        public Optional<String> shared(int sharers) throws IOException {
            return attempt.get();
        }

        @Override
        public String alone() throws IOException {
            return repetition.get();
        }
    }

    @Test
    void runsLaterJobsDuringASlowOneButKeepsTheOrder() throws IOException {
        CompletableFuture<String> last = new CompletableFuture<String>().orTimeout(30, TimeUnit.SECONDS);
        List<ScriptedJob> jobs = List.of(
                new ScriptedJob(() -> Optional.of(last.join()), () -> "alone"),
                new ScriptedJob(() -> Optional.of("second"), () -> "alone"),
                new ScriptedJob(() -> Optional.of(last.complete("first") ? "third" : "late"), () -> "alone"));

        CheckScheduler.run(jobs, 2, results::add);

        assertThat(results).containsExactly("first", "second", "third");
    }

    @Test
    void repeatsUnsettledAndFailedJobsWhileNoOtherRuns() throws IOException {
        AtomicInteger running = new AtomicInteger();
        List<ScriptedJob> jobs = IntStream.range(0, 1_500)
                .mapToObj(i -> new ScriptedJob(
                        () -> {
                            running.incrementAndGet();
                            Thread.yield();
                            running.decrementAndGet();
                            if (i % 100 == 0) {
                                throw new OutOfMemoryError("Java heap space");
                            }
                            return i % 50 == 0 ? Optional.empty() : Optional.of(i + " shared");
                        },
                        () -> i + " beside " + running.get()))
                .toList();

        CheckScheduler.run(jobs, 4, results::add);

        assertThat(results)
                .isEqualTo(IntStream.range(0, 1_500)
                        .mapToObj(i -> i + (i % 50 == 0 ? " beside 0" : " shared"))
                        .toList());
    }

    @Test
    void deliversEarlierResultsBeforeAFailure() {
        List<ScriptedJob> jobs = List.of(
                new ScriptedJob(() -> Optional.of("first"), () -> "alone"), new ScriptedJob(Optional::empty, () -> {
                    throw new IOException("gone");
                }));

        assertThatIOException().isThrownBy(() -> CheckScheduler.run(jobs, 2, results::add));
        assertThat(results).containsExactly("first");
    }
}
