package io.schism.harness.commands;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.schism.harness.bugs.KnownBug;
import io.schism.harness.bugs.KnownBug.Expected;
import io.schism.harness.bugs.KnownBug.Measured;
import io.schism.harness.commands.console.ExitCode;
import io.schism.results.store.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * The results of one row of the ledger.
 *
 * @param bug the row
 * @param guilty its guilty runs, in order
 * @param healthy the run of its healthy twin
 */
record BugReport(KnownBug bug, List<Trial> guilty, Trial healthy) {
    BugReport {
        guilty = List.copyOf(guilty);
    }

    /** Whether both sides ended as the row expects. */
    boolean asExpected() {
        boolean enough =
                bug.expected() == Expected.HUNTED ? guilty.stream().noneMatch(Trial::broken) : convictions() > 0;
        return enough && healthy.acquitted();
    }

    /** Whether definite verdicts contradict the row. Unknown runs alone never do. */
    boolean contradicted() {
        boolean missed = bug.expected() != Expected.HUNTED
                && convictions() == 0
                && guilty.stream().anyMatch(Trial::acquitted);
        return !broken() && (missed || healthy.convicted());
    }

    /** Whether one side could not be run, so that the results say nothing. */
    boolean broken() {
        return healthy.broken() || guilty.stream().anyMatch(Trial::broken);
    }

    private long convictions() {
        return guilty.stream().filter(Trial::convicted).count();
    }

    /** How many of the guilty runs were convicted, and the median time that took; the lower of two. */
    Measured measured() {
        List<Long> seconds = guilty.stream()
                .filter(Trial::convicted)
                .map(Trial::seconds)
                .sorted()
                .toList();
        long median = seconds.isEmpty() ? 0 : Math.max(1, seconds.get((seconds.size() - 1) / 2));
        return new Measured(guilty.size(), (int) convictions(), (int) median);
    }

    /** Seconds into the run at which the first contradiction was complete; the median of the convicted runs, the lower of two. */
    Optional<String> contradictedAfter() {
        List<Long> times = guilty.stream()
                .flatMap(trial -> trial.contradictedAt().stream().boxed())
                .sorted()
                .toList();
        return times.isEmpty()
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT, "%.1f", times.get((times.size() - 1) / 2) / 1e9));
    }

    /**
     * One run, made exactly as its command line says.
     *
     * @param exit exit code of {@code ./schism test}
     * @param reason the reason of the verdict, or the error message
     * @param directory the run's directory; empty when there is none
     * @param seconds from the start of the cluster to the verdict
     * @param contradictedAt nanoseconds into the run at which the first contradiction was complete; empty when there is none
     */
    record Trial(int exit, String reason, String directory, long seconds, OptionalLong contradictedAt) {
        /** Runs {@code ./schism test}. */
        static Trial of(List<String> arguments, int seed, Path runs) {
            List<String> words = new ArrayList<>(List.of("test"));
            words.addAll(arguments);
            words.addAll(List.of("--seed", Integer.toString(seed), "--runs", runs.toString(), "--json"));
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();
            CommandLine line = Main.commandLine();
            line.setOut(new PrintWriter(out));
            line.setErr(new PrintWriter(err));
            long start = System.nanoTime();
            int exit = line.execute(words.toArray(new String[0]));
            long seconds = Math.round((System.nanoTime() - start) / 1e9);
            if (out.toString().isBlank()) {
                return new Trial(exit, err.toString().strip(), "", seconds, OptionalLong.empty());
            }
            Printed outcome = Json.read(out.toString(), Printed.class)
                    .orElseThrow(() -> new IllegalStateException("./schism test --json did not write JSON"));
            Long at = outcome.contradictedAt();
            return new Trial(
                    exit,
                    outcome.reason(),
                    outcome.directory(),
                    seconds,
                    at == null ? OptionalLong.empty() : OptionalLong.of(at));
        }

        private record Printed(
                String reason,
                String directory,

                @JsonProperty("firstViolationNanos") @Nullable Long contradictedAt) {}

        boolean convicted() {
            return exit == ExitCode.INVALID.number();
        }

        boolean acquitted() {
            return exit == ExitCode.VALID.number();
        }

        /** Whether the run could not be made at all, so that another attempt is useless. */
        boolean broken() {
            return exit != ExitCode.UNKNOWN.number() && !convicted() && !acquitted();
        }

        /** The verdict, or the exit code when there is none. */
        String word() {
            if (convicted()) {
                return "invalid";
            }
            if (acquitted()) {
                return "valid";
            }
            return broken() ? "exit " + exit : "unknown";
        }
    }
}
