package io.schism.core.spi.verdict;

import io.schism.base.spi.secret.Secrets;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.RunVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints what the verdict of a passing Java test leaves out. Thread-safe. */
public final class PassedTest {
    private PassedTest() {}

    /**
     * Prints the notes of a run and its tolerated failures to standard output. Prints nothing if there are neither.
     *
     * @param tolerated one line for each failure that does not fail the test, such as those of a Raft library
     */
    public static void print(RunRecord run, RunVerdict verdict, List<String> tolerated, Path directory) {
        if (run.notes().isEmpty() && tolerated.isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>();
        lines.add(verdict.status().toUpperCase(Locale.ROOT) + "  " + run.info().software() + ": " + verdict.reason());
        tolerated.forEach(failure -> lines.add("  failure  " + failure));
        run.notes().forEach(note -> lines.add("  note     " + note));
        lines.add("  report   " + directory.toAbsolutePath().resolve("report.html"));
        System.out.println(Secrets.mask(String.join(System.lineSeparator(), lines)));
    }
}
