package io.schism.cli.internal.check;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.cli.spi.console.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts the results of one command, and derives its last line and its exit code. Not thread-safe. */
final class CheckSummary {
    private static final int MAX_NAMED = 3;

    private final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
    private final List<Path> passedOver;
    private int unreadable;

    CheckSummary(List<Path> passedOver) {
        this.passedOver = passedOver;
    }

    void add(Verdict verdict) {
        verdicts.merge(verdict, 1, Integer::sum);
    }

    void addUnreadable() {
        unreadable++;
    }

    /** Returns the exit code. An invalid verdict takes precedence over an unreadable file. */
    ExitCode exitCode() {
        return unreadable > 0 && worst() != Verdict.INVALID ? ExitCode.USAGE : ExitCode.of(worst());
    }

    private Verdict worst() {
        return verdicts.keySet().stream().reduce(unreadable > 0 ? Verdict.UNKNOWN : Verdict.VALID, Verdict::and);
    }

    /** Returns a line such as {@code Overall invalid: 2 valid, 1 invalid; passed over 1 path: notes.md}. */
    String line() {
        List<String> counts = new ArrayList<>();
        verdicts.forEach((verdict, count) -> counts.add(count + " " + verdict.id()));
        if (unreadable > 0) {
            counts.add(unreadable + " unreadable");
        }
        String line = "Overall " + worst().id() + ": " + String.join(", ", counts);
        if (passedOver.isEmpty()) {
            return line;
        }
        return line + "; passed over " + Formats.count(passedOver.size(), "other path") + ": "
                + passedOver.stream().limit(MAX_NAMED).map(Path::toString).collect(Collectors.joining(", "))
                + (passedOver.size() > MAX_NAMED ? ", …" : "");
    }
}
