package io.schism.core.spi.verdict;

import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.ConsoleText;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Prints what the verdict of a passing Java test leaves out. Thread-safe. */
public final class PassedTest {
    private PassedTest() {}

    /**
     * Prints the opening of a run, its notes and its tolerated failures to standard output. Prints nothing if it has
     * neither of these, and no kind of check was ruled out.
     *
     * @param tolerated one line for each failure that does not fail the test, such as those of a Raft library
     */
    public static void print(RunRecord run, Result result, List<String> tolerated, Path directory) {

        if (run.notes().isEmpty() && tolerated.isEmpty() && result.qualifier().isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>();
        OpeningText.junit(Opening.of(result), run.info().software()).lines().forEach(lines::add);
        tolerated.forEach(failure -> lines.add("  failure  " + failure));
        run.notes().forEach(note -> lines.add("  note     " + note));
        lines.add("  report   " + directory.toAbsolutePath().resolve("report.html"));
        System.out.println(ConsoleText.lines(lines.stream().map(Secrets::mask)));
    }
}
