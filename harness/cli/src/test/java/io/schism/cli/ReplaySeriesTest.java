package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Trial;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A binary's name scripts its trials: F has failed, A has failed in a way that the baseline accepts, P has passed, O
 * had another violation, and I was inconclusive.
 */
class ReplaySeriesTest {
    private final List<String> played = new ArrayList<>();
    private Trial control = Scripted.trial(Finding.PASSED, Verdict.VALID);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FFFFPFF | PPPPPPP | 5 | VALID   | old 6 of 7, new 0 of 7
            FIFFFF  | IPIPPPP | 3 | VALID   | old 5 of 5, new 0 of 5
            FFF     | PFP     | 3 | INVALID | old 3 of 3, new 1 of 3
            AAA     | APA     | 3 | INVALID | old 3 of 3, new 2 of 3
            FFF     | POP     | 3 | INVALID | old 3 of 3, new 0 of 3
            FFF     | PIII    | 3 | UNKNOWN | old 3 of 3, new 0 of 1
            FIII    | PPP     | 3 | UNKNOWN | old 1 of 1, new 0 of 3
            PPPO    | PPPP    | 4 | UNKNOWN | old 0 of 4, new 0 of 4
            FFPF    | PPPF    | 3 | INVALID | old 3 of 4, new 1 of 4
            """)
    void provesAFixOnlyWithEnoughConclusiveRuns(String old, String fixed, int times, Verdict verdict, String line) {
        ReplaySeries.Output output = replay(fixed, Optional.of(old), times);

        assertThat(output.verdict()).isEqualTo(verdict);
        assertThat(output.lines()).endsWith(line);
        assertThat(played).hasSize(old.length() + fixed.length()).startsWith(old, fixed, old, fixed);
    }

    @ParameterizedTest
    @CsvSource({"P, 1, VALID, 0", "I, 1, UNKNOWN, 0", "IPP, 2, VALID, 0", "PII, 2, UNKNOWN, 0", "FPF, 3, INVALID, 2"})
    void reportsTheWorstOfOneBuild(String trials, int times, Verdict verdict, int failed) {
        assertThat(replay(trials, Optional.empty(), times).json())
                .containsEntry("verdict", verdict)
                .containsEntry("replays", trials.length())
                .containsEntry("failed", failed);
    }

    @ParameterizedTest
    @CsvSource({
        "F, INVALID, control passed",
        "PIF, INVALID, control passed",
        "PPP, VALID, 0 of 3 failed",
        "III, UNKNOWN, 0 of 0 failed"
    })
    void attemptsAKnownBugUntilItFailsAndThenPlaysItsControl(String trials, Verdict verdict, String lastLine) {
        ReplaySeries.Output output = new ReplaySeries(
                        new Scripted(), Optional.of(trials), Optional.empty(), Optional.empty(), line -> {})
                .run();

        assertThat(output.verdict()).isEqualTo(verdict);
        assertThat(output.lines()).endsWith(lastLine);
        assertThat(played).hasSize(trials.length());
    }

    @Test
    void doesNotProveTheFixOfAFailureThatStaysRare() {
        ReplaySeries.Output output = replay("P".repeat(30), Optional.of("FFF" + "P".repeat(27)), 5);

        assertThat(output.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(output.lines()).endsWith("old 3 of 30, new 0 of 30");
    }

    @Test
    void doesNotConfirmABugWhoseControlFailsToo() {
        control = Scripted.trial(Finding.FAILED, Verdict.INVALID);

        ReplaySeries.Output output = replay("F", Optional.empty(), 1);

        assertThat(output.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(output.json()).containsEntry("failed", 1).containsEntry("control", Verdict.INVALID);
    }

    private ReplaySeries.Output replay(String binary, Optional<String> against, int times) {
        return new ReplaySeries(new Scripted(), Optional.of(binary), against, Optional.of(times), line -> {}).run();
    }

    private final class Scripted implements Replayer.Recording {
        @Override
        public String system() {
            return "any";
        }

        @Override
        public Trial play(Optional<String> binary) {
            char outcome = binary.orElseThrow().charAt(Collections.frequency(played, binary.orElseThrow()));
            played.add(binary.orElseThrow());
            return switch (outcome) {
                case 'F' -> trial(Finding.FAILED, Verdict.INVALID);
                case 'A' -> trial(Finding.FAILED, Verdict.VALID);
                case 'O' -> trial(Finding.PASSED, Verdict.INVALID);
                case 'P' -> trial(Finding.PASSED, Verdict.VALID);
                default -> trial(Finding.INCONCLUSIVE, Verdict.UNKNOWN);
            };
        }

        @Override
        public int attempts() {
            return 3;
        }

        @Override
        public Optional<Trial> playControl(Optional<String> binary) {
            return Optional.of(control);
        }

        private static Trial trial(Finding finding, Verdict verdict) {
            return new Trial(finding, verdict, "scripted", Optional.empty(), Optional.empty(), List.of(), Map.of());
        }

        @Override
        public void stop() {}
    }
}
