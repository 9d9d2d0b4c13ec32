package io.schism.nightly.internal.command;

import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Expected;
import io.schism.api.bugs.KnownBug.Measured;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.results.Failure;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunStore;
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
 * The results of reproducing one known bug.
 *
 * @param bug the known bug
 * @param attempts the runs that try to reproduce the bug, in order
 * @param control the control run
 */
record BugReport(KnownBug bug, List<Trial> attempts, Trial control) {
    BugReport {
        attempts = List.copyOf(attempts);
    }

    /** Returns whether both the reproduction attempts and the control run ended as expected. */
    boolean asExpected() {
        boolean enough = bug.expected() == Expected.SUSPECTED
                ? attempts.stream().noneMatch(Trial::hasError)
                : reproductions() > 0;
        return enough && control.isValid();
    }

    /**
     * Returns whether the reproduction or the control run was valid where invalid was expected, or the reverse. Unknown
     * verdicts are never unexpected.
     */
    boolean unexpected() {
        boolean missed = bug.expected() != Expected.SUSPECTED
                && reproductions() == 0
                && attempts.stream().anyMatch(trial -> trial.isValid() || trial.isInvalid());
        return !hasError() && (missed || control.isInvalid());
    }

    /** Returns whether a run could not be executed, which makes the results meaningless. */
    boolean hasError() {
        return control.hasError() || attempts.stream().anyMatch(Trial::hasError);
    }

    private long reproductions() {
        return attempts.stream().filter(trial -> trial.shows(bug)).count();
    }

    /** Returns the number of invalid attempts and their (lower) median duration. */
    Measured measured() {
        List<Long> seconds = attempts.stream()
                .filter(trial -> trial.shows(bug))
                .map(Trial::seconds)
                .sorted()
                .toList();
        long median = seconds.isEmpty() ? 0 : Math.max(1, seconds.get((seconds.size() - 1) / 2));
        return new Measured(attempts.size(), (int) reproductions(), (int) median);
    }

    /** Returns the (lower) median time to the first violation, in seconds from the start of the run. */
    Optional<String> secondsToFirstViolation() {
        List<Long> times = attempts.stream()
                .flatMap(trial -> trial.firstViolationNanos().stream().boxed())
                .sorted()
                .toList();
        return times.isEmpty()
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT, "%.1f", times.get((times.size() - 1) / 2) / 1e9));
    }

    /**
     * The result of one {@code schism test} invocation.
     *
     * @param exit the exit code
     * @param reason the reason for the verdict, or the error message
     * @param directory the run directory; empty if there is none
     * @param seconds the time from cluster start to verdict
     * @param firstViolationNanos the time of the first violation, in nanoseconds into the run; empty if there is none
     */
    record Trial(int exit, String reason, String directory, long seconds, OptionalLong firstViolationNanos) {
        /** Runs {@code ./schism test}, with the given options, such as {@code --plugin}, before the command. */
        static Trial of(List<String> globalOptions, List<String> arguments, int seed, Path runs) {
            List<String> command = new ArrayList<>(globalOptions);
            command.add("test");
            command.addAll(arguments);
            command.addAll(List.of("--seed", Integer.toString(seed), "--runs", runs.toString(), "--json"));
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();
            CommandLine line = Main.commandLineFor(command);
            line.setOut(new PrintWriter(out));
            line.setErr(new PrintWriter(err));
            long start = System.nanoTime();
            int exit = line.execute(command.toArray(new String[0]));
            long seconds = Math.round((System.nanoTime() - start) / 1e9);
            if (out.toString().isBlank()) {
                return new Trial(exit, err.toString().strip(), "", seconds, OptionalLong.empty());
            }
            JsonOutput outcome = Json.read(out.toString(), JsonOutput.class)
                    .orElseThrow(() -> new IllegalStateException("schism test --json did not write JSON"));
            Long at = outcome.firstViolationNanos();
            return new Trial(
                    exit,
                    outcome.reason(),
                    outcome.directory(),
                    seconds,
                    at == null ? OptionalLong.empty() : OptionalLong.of(at));
        }

        private record JsonOutput(
                String reason, String directory, @Nullable Long firstViolationNanos) {}

        boolean isInvalid() {
            return exit == ExitCode.INVALID.number();
        }

        /**
         * Returns whether the run is invalid, unless the violations that it explains all belong to other known bugs.
         */
        boolean shows(KnownBug bug) {
            if (!isInvalid() || directory.isEmpty() || bug.signature() == null) {
                return isInvalid();
            }
            List<String> named = RunStore.open(Path.of(directory)).readFailures().stream()
                    .map(Failure::bug)
                    .filter(name -> !name.isEmpty())
                    .toList();
            return named.isEmpty() || named.contains(bug.name());
        }

        boolean isValid() {
            return exit == ExitCode.VALID.number();
        }

        /** Returns whether the run ended without a verdict, in which case a retry is pointless. */
        boolean hasError() {
            return exit != ExitCode.UNKNOWN.number() && !isInvalid() && !isValid();
        }

        /** Returns the verdict, or the exit code if there is no verdict. */
        String describe() {
            if (isInvalid()) {
                return "invalid";
            }
            if (isValid()) {
                return "valid";
            }
            return hasError() ? "exit " + exit : "unknown";
        }
    }
}
