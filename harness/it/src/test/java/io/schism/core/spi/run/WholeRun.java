package io.schism.core.spi.run;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Executes end-to-end runs for tests. */
final class WholeRun {
    private static final int MAX_ATTEMPTS = 3;

    private WholeRun() {}

    /**
     * Executes a run, and retries if the verdict is unknown only because the run tested too little. On a busy machine a
     * run may end before every kind of operation has succeeded or before a node has recovered. Prints the tails of the
     * node logs if the verdict is unknown.
     */
    static RunOutcome of(RunOptions configuration) {
        RunOutcome outcome = once(configuration);
        for (int attempt = 1; attempt < MAX_ATTEMPTS && testedTooLittle(outcome); attempt++) {
            outcome = once(configuration);
        }
        return outcome;
    }

    /** Repeats a run with the seeds from 1 until it shows a bug that depends on a race. Returns the last outcome. */
    static RunOutcome until(RunOptions configuration, int maxRuns, Predicate<RunOutcome> showsBug) {
        RunOutcome outcome = once(configuration.seed(1));
        for (int seed = 2; seed <= maxRuns && !showsBug.test(outcome); seed++) {
            outcome = once(configuration.seed(seed));
        }
        return outcome;
    }

    private static RunOutcome once(RunOptions configuration) {
        RunOutcome outcome = new TestRun(configuration.build(), line -> {}).execute();
        if (outcome.combined().verdict() == Verdict.UNKNOWN) {
            System.out.println("unknown: " + outcome.combined().reason());
            printLogs(outcome.directory().resolve("nodes"));
        }
        return outcome;
    }

    private static boolean testedTooLittle(RunOutcome outcome) {
        List<String> nonValidCheckers = outcome.combined().parts().stream()
                .filter(part -> part.verdict() != Verdict.VALID)
                .map(CheckResult::checker)
                .toList();
        return !nonValidCheckers.isEmpty()
                && List.of("statistics", "recovery", "supervisor", "availability", "liveness")
                        .containsAll(nonValidCheckers)
                && outcome.combined().verdict() == Verdict.UNKNOWN;
    }

    private static void printLogs(Path nodes) {
        try (Stream<Path> files = Files.walk(nodes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
                System.out.println(file + ":");
                lines.subList(Math.max(0, lines.size() - 40), lines.size()).forEach(System.out::println);
            }
        } catch (IOException | UncheckedIOException e) {
            System.out.println("no logs: " + e);
        }
    }
}
