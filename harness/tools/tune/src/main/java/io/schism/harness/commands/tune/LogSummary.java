package io.schism.harness.commands.tune;

import io.schism.checkers.Formats;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.tuning.ClusterLogs;
import io.schism.harness.tuning.ClusterLogs.Cause;
import io.schism.harness.tuning.ClusterLogs.Election;
import io.schism.harness.tuning.Timeouts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Summarizes the cluster logs given to {@code schism tune --from-logs}, and derives from them the longest pause that
 * the cluster must tolerate.
 */
record LogSummary(ClusterLogs logs) {
    private static final int MAX_LISTED = 5;
    private static final String SHORT_PAUSES =
            "Short pauses are not logged: etcd logs heartbeats that are two intervals"
                    + " late and syncs above 1 s, Apache Ratis JVM pauses above 300 ms (500 ms before version 3).";

    /**
     * Reads the logs and prints the pauses and elections that they contain.
     *
     * @throws UsageException if the logs cannot be read, or contain neither a pause nor an unexplained election
     */
    static LogSummary read(Path path, PrintWriter out) {
        if (!Files.isReadable(path)) {
            throw new UsageException(
                    "--from-logs (" + path + ") cannot be read; specify a file, a pipe or a directory");
        }
        ClusterLogs logs;
        try {
            logs = ClusterLogs.read(path);
        } catch (IOException e) {
            throw new UsageException("--from-logs: " + e.getMessage());
        }
        LogSummary summary = new LogSummary(logs);
        if (!logs.unparsed().isEmpty()) {
            out.println(
                    "warning: could not parse " + Formats.count(logs.unparsed().size(), "line")
                            + " about a pause or an election: " + abbreviated(logs.unparsed()));
            out.flush();
        }
        if (logs.pauses().isEmpty() && summary.objection().isEmpty()) {
            throw new UsageException("--from-logs (" + path + "): no pause found in "
                    + Formats.count(logs.files(), "file") + "; set --pause instead. " + SHORT_PAUSES);
        }
        out.println((logs.pauses().size() == 1 ? "longest logged pause: " : "longest logged pauses: ")
                + (logs.pauses().isEmpty()
                        ? "none"
                        : abbreviated(
                                logs.pauses().stream().map(Timeouts::format).toList()))
                + ". " + SHORT_PAUSES);
        out.println("logged elections: " + logs.elections().size()
                + (logs.elections().isEmpty()
                        ? ""
                        : " (" + logs.elections(Cause.PAUSE).size() + " after a pause, "
                                + logs.elections(Cause.START).size() + " at startup, "
                                + logs.elections(Cause.TRANSFER).size() + " by leadership transfer, "
                                + logs.elections(Cause.UNEXPLAINED).size() + " unexplained)"));
        out.flush();
        return summary;
    }

    /**
     * Returns the pause that the timeouts must tolerate: just above the longest logged pause, or zero if there is none.
     */
    Duration pause() {
        return logs.pauses().isEmpty() ? Duration.ZERO : roundedUp(logs.pauses().get(0));
    }

    /** Returns the longest logged pause that is within the limit, as a value for {@code --pause}. */
    Optional<Duration> longestPauseWithin(Duration limit) {
        return logs.pauses().stream()
                .map(pause -> Duration.ofMillis(pause.plusNanos(999_999).toMillis()))
                .filter(pause -> pause.compareTo(limit) <= 0)
                .findFirst();
    }

    /**
     * Returns why {@code schism tune} cannot approve any timeout setting: the logs contain elections that no logged
     * pause explains. Empty if every logged election has a known cause.
     */
    Optional<String> objection() {
        List<Election> unexplained = logs.elections(Cause.UNEXPLAINED);
        if (unexplained.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("No setting can be approved: the logs contain "
                + Formats.count(unexplained.size(), "election") + " that no logged pause explains: "
                + abbreviated(unexplained.stream()
                        .map(each -> "term " + each.term() + " (" + each.source() + ")")
                        .toList())
                + ". The cause may be a crash, the network, or a pause that was not logged. Include the logs of all"
                + " members, or set --pause instead of --from-logs.");
    }

    private static Duration roundedUp(Duration pause) {
        return Duration.ofMillis(pause.toMillis() + 1);
    }

    private static String abbreviated(List<String> items) {
        return items.size() <= MAX_LISTED
                ? String.join(", ", items)
                : String.join(", ", items.subList(0, MAX_LISTED)) + " and " + (items.size() - MAX_LISTED) + " more";
    }
}
