package io.schism.cli.spi.console;

import io.schism.core.spi.engine.OperationCounts;
import io.schism.core.spi.run.RunProgress;
import io.schism.core.spi.run.RunProgress.Phase;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Displays the progress of a run. On a terminal it rewrites one line below the output of {@link #println}; otherwise it
 * prints a new line periodically. Thread-safe.
 */
public final class ProgressLine implements AutoCloseable {
    private static final int PLAIN_SECONDS = 10;
    private static final String ERASE = "\r\u001b[K";
    /** Disables line wrapping, so the terminal width need not be known. */
    private static final String NO_WRAP = "\u001b[?7l";

    private static final String WRAP = "\u001b[?7h";
    private static final OperationCounts NOTHING = new OperationCounts(0, 0, 0, 0, 0);

    private final PrintWriter out;
    private final boolean rewrites;
    private final Timer timer = new Timer("schism-progress", true);
    private OperationCounts last = NOTHING;
    private boolean shown;

    /**
     * Creates an idle progress line.
     *
     * @param rewrites whether the writer is a terminal that can rewrite a line
     */
    public ProgressLine(PrintWriter out, boolean rewrites) {
        this.out = out;
        this.rewrites = rewrites;
    }

    /** Starts displaying the progress of a run whose time limit may still grow. */
    void follow(RunProgress run, Supplier<Duration> limit) {
        follow(() -> status(run, limit.get()));
    }

    /** Starts displaying the supplied text, which is polled periodically. */
    public void follow(Supplier<String> status) {
        int seconds = rewrites ? 1 : PLAIN_SECONDS;
        TimerTask refreshTask = new TimerTask() {
            @Override
            public void run() {
                show(status);
            }
        };
        timer.schedule(refreshTask, seconds * 1000L, seconds * 1000L);
    }

    /** Prints a permanent line above the progress line. */
    public synchronized void println(String line) {
        erase();
        out.println(line);
        out.flush();
    }

    void show(RunProgress run, Duration limit) {
        show(() -> status(run, limit));
    }

    private synchronized void show(Supplier<String> status) {
        String text = status.get();
        if (rewrites) {
            erase();
            // With wrapping off, a terminal shows the last character of an overlong line in its last column. Make that
            // character a space.
            SafeWriter.printTrusted(out, NO_WRAP + SafeWriter.line(text) + " " + WRAP);
            shown = true;
        } else {
            out.println(text);
        }
        out.flush();
    }

    /** Lists each fault once, with its count if several of that name are active. */
    static String summarize(List<String> faults) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        faults.forEach(fault -> counts.merge(fault, 1, Integer::sum));
        return counts.entrySet().stream()
                .map(count -> count.getKey() + (count.getValue() > 1 ? " × " + count.getValue() : ""))
                .collect(Collectors.joining(", "));
    }

    private String status(RunProgress run, Duration limit) {
        Phase phase = run.phase();
        long seconds = run.inPhase().toSeconds();
        String faults = summarize(run.faults());
        Optional<OperationCounts> operations = run.operations();
        if (phase != Phase.RUNNING || operations.isEmpty()) {
            return phase + " (" + seconds + " s elapsed)" + (faults.isEmpty() ? "" : "  " + faults);
        }
        OperationCounts now = operations.get();
        double rate = now.rateSince(last);
        last = now;
        return String.format(
                        Locale.ROOT,
                        "%s %d of %d s  %.0f/s  ok %,d  fail %,d  info %,d  %s%s%s",
                        phase,
                        seconds,
                        limit.toSeconds(),
                        rate,
                        now.ok(),
                        now.fail(),
                        now.info(),
                        run.verdictSoFar()
                                .map(verdict -> verdict.describe() + "  ")
                                .orElse(""),
                        run.describeLeader().map(leader -> leader + "  ").orElse(""),
                        faults)
                .stripTrailing();
    }

    private void erase() {
        if (shown) {
            SafeWriter.printTrusted(out, ERASE);
        }
        shown = false;
    }

    /** Stops the updates and leaves the cursor at the start of an empty line. */
    @Override
    public void close() {
        timer.cancel();
        synchronized (this) {
            erase();
            out.flush();
        }
    }

    /** Returns a line that is rewritten in place if standard error, where {@code err} leads, is a terminal. */
    public static ProgressLine onErr(PrintWriter err) {
        return new ProgressLine(err, Terminal.ERR.rewrites());
    }
}
