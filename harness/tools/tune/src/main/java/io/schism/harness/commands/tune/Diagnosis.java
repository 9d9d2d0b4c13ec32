package io.schism.harness.commands.tune;

import io.schism.checkers.Formats;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.simulation.StallForecast;
import io.schism.harness.system.timeouts.LogEvent.Stall.Kind;
import io.schism.harness.system.timeouts.TimeoutModel;
import io.schism.harness.system.timeouts.Timeouts;
import io.schism.harness.tuning.ClusterLogs;
import io.schism.harness.tuning.ClusterLogs.Cause;
import io.schism.harness.tuning.ClusterLogs.Election;
import io.schism.harness.tuning.ClusterLogs.Stall;
import io.schism.harness.tuning.ClusterMetrics;
import io.schism.harness.tuning.Histogram;
import io.schism.harness.tuning.StallProfile;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the logs and metrics of the user's cluster show. */
record Diagnosis(Optional<ClusterLogs> logs, Optional<ClusterMetrics> metrics) {
    private static final int MAX_LISTED = 5;
    /** Less data than this cannot be compared with a forecast. */
    private static final Duration MIN_SPAN = Duration.ofSeconds(30);

    /**
     * Reads the logs of any tunable system.
     *
     * @param warnings receives a line if parts of the logs cannot be parsed
     * @throws UsageException if the logs cannot be read, or come from no known system
     */
    static ClusterLogs readLogs(Path path, Map<String, TimeoutModel> systems, PrintWriter warnings) {
        if (!Files.isReadable(path)) {
            throw new UsageException(
                    "--from-logs (" + path + ") cannot be read; specify a file, a pipe or a directory");
        }
        ClusterLogs logs;
        try {
            logs = ClusterLogs.read(path, systems);
        } catch (IOException e) {
            throw new UsageException("--from-logs: " + e.getMessage());
        }
        if (!logs.unparsed().isEmpty()) {
            warnings.println(
                    "warning: could not parse " + Formats.count(logs.unparsed().size(), "line")
                            + " about a pause or an election: " + abbreviated(logs.unparsed()));
            warnings.flush();
        }
        if (logs.system().isEmpty()) {
            throw new UsageException("--from-logs (" + path + "): no pause found in "
                    + Formats.count(logs.files(), "file") + "; set --pause instead. Short pauses are not logged, and"
                    + " no other line looks like a log of " + String.join(" or ", systems.keySet()) + ".");
        }
        return logs;
    }

    /**
     * Reads the metrics of the given system.
     *
     * @throws UsageException if the metrics cannot be used
     */
    static ClusterMetrics readMetrics(List<Path> paths, TimeoutModel system) {
        try {
            return ClusterMetrics.read(
                    paths,
                    system.metrics()
                            .orElseThrow(() -> new UsageException(
                                    "--from-metrics does not support " + system.displayName() + "; use --from-logs")));
        } catch (IOException e) {
            throw new UsageException("--from-metrics: " + e.getMessage());
        }
    }

    boolean isEmpty() {
        return logs.isEmpty() && metrics.isEmpty();
    }

    /** Returns the time that the source of {@link #needlessElections} covers, if it is long enough to compare. */
    Optional<Duration> span() {
        return logs.map(ClusterLogs::span)
                .or(() -> metrics.map(ClusterMetrics::span))
                .filter(span -> span.compareTo(MIN_SPAN) >= 0);
    }

    /** Returns the observed elections, except those that the logs attribute to a start or a transfer. */
    OptionalLong needlessElections() {
        return logs.map(log -> OptionalLong.of(log.elections(Cause.PAUSE).size()
                        + log.elections(Cause.UNEXPLAINED).size()))
                .or(() -> metrics.map(ClusterMetrics::leaderChanges))
                .orElse(OptionalLong.empty());
    }

    /**
     * Returns why no setting can be approved: there were elections that no stall explains.
     *
     * @param predicted the elections that the stalls should have caused within the {@link #span}
     */
    Optional<String> objection(Optional<StallForecast> predicted) {
        if (logs.isPresent()) {
            List<Election> unexplained = logs.get().elections(Cause.UNEXPLAINED);
            return unexplained.isEmpty()
                    ? Optional.empty()
                    : Optional.of("the logs contain " + Formats.count(unexplained.size(), "election")
                            + " that no logged pause explains: "
                            + abbreviated(unexplained.stream()
                                    .map(each -> "term " + each.term() + " (" + each.source() + ")")
                                    .toList())
                            + ". The cause may be a crash, the network, or a pause that was not logged. Include the"
                            + " logs of all members, or set --pause instead of --from-logs.");
        }
        long observed = needlessElections().orElse(0);
        return predicted
                .filter(forecast -> observed > forecast.elections().high())
                .map(forecast -> "the metrics count " + Formats.count(observed, "leader change")
                        + ", but slow fsyncs explain at most "
                        + Math.round(forecast.elections().high())
                        + ". The cause may be restarts, CPU starvation or the network. Add --from-logs.");
    }

    /** Returns whether logged stalls explain most of the needless elections. */
    boolean stallsDominate() {
        return logs.filter(log -> log.elections(Cause.PAUSE).size()
                        > log.elections(Cause.UNEXPLAINED).size())
                .isPresent();
    }

    /** Returns sentences such as {@code 14 elections in 6 h; 12 followed an fsync above 1 s on n2.} */
    List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        logs.ifPresent(log -> {
            sentences.add(elections(log));
            sentences.add(
                    log.stalls().isEmpty()
                            ? "No stall was logged."
                            : Formats.count(log.stalls().size(), "stall") + " logged, the longest first: "
                                    + abbreviated(log.pauses().stream()
                                            .map(Timeouts::format)
                                            .toList()) + ".");
        });
        metrics.ifPresent(all -> {
            long slow = all.members().stream()
                    .mapToLong(member -> member.logSyncs().countAbove(StallProfile.LONG))
                    .sum();
            OptionalLong changes = all.leaderChanges();
            sentences.add("The metrics count "
                    + (changes.isPresent() ? Formats.count(changes.getAsLong(), "leader change") + " and " : "")
                    + Formats.count(slow, "WAL fsync") + " above 1 s in " + span(all.span()) + ".");
        });
        return sentences;
    }

    private static String elections(ClusterLogs log) {
        List<String> causes = new ArrayList<>();
        Map<Kind, List<Stall>> byKind = log.elections().stream()
                .flatMap(election -> election.stall().stream())
                .collect(Collectors.groupingBy(Stall::kind, TreeMap::new, Collectors.toList()));
        byKind.forEach((kind, stalls) -> causes.add(stalls.size() + " followed " + describe(kind) + nodes(stalls)));
        addCause(causes, log, Cause.START, "at startup");
        addCause(causes, log, Cause.TRANSFER, "by leadership transfer");
        addCause(causes, log, Cause.UNEXPLAINED, "unexplained");
        return Formats.count(log.elections().size(), "election")
                + (log.span().compareTo(Duration.ofSeconds(1)) < 0 ? " in the logs" : " in " + span(log.span()))
                + (causes.isEmpty() ? "" : "; " + String.join(", ", causes)) + ".";
    }

    private static void addCause(List<String> causes, ClusterLogs log, Cause cause, String text) {
        if (!log.elections(cause).isEmpty()) {
            causes.add(log.elections(cause).size() + " " + text);
        }
    }

    private static String describe(Kind kind) {
        return switch (kind) {
            case FSYNC -> "an fsync above 1 s";
            case PAUSE -> "a pause of the process";
            case LATE_HEARTBEAT -> "a late heartbeat without a slow fsync";
        };
    }

    private static String nodes(List<Stall> stalls) {
        Map<String, Long> counts =
                stalls.stream().collect(Collectors.groupingBy(Stall::node, TreeMap::new, Collectors.counting()));
        return counts.size() == 1
                ? " on " + counts.keySet().iterator().next()
                : counts.entrySet().stream()
                        .map(entry -> entry.getValue() + " on " + entry.getKey())
                        .collect(Collectors.joining(", ", " (", ")"));
    }

    /** Returns the number of members that the data covers. */
    Optional<Integer> members() {
        return metrics.map(all -> all.members().size()).or(() -> logs.map(ClusterLogs::members));
    }

    /** Returns the metrics of each member; empty without metrics. */
    Optional<Table> metricsTable() {
        return metrics.map(all -> Table.of(
                "Metrics by member",
                List.of("member", "WAL fsync p99", "longest", "above 1 s", "backend commit p99", "peer RTT p50"),
                all.members().stream()
                        .map(member -> List.of(
                                member.name(),
                                percentile(member.logSyncs(), 99),
                                member.logSyncs()
                                        .last()
                                        .map(last ->
                                                Timeouts.format(last.low()) + " to " + Timeouts.format(last.high()))
                                        .orElse("-"),
                                Formats.count(member.logSyncs().countAbove(StallProfile.LONG)),
                                percentile(member.commits(), 99),
                                percentile(member.roundTrips(), 50)))));
    }

    private static String percentile(Histogram histogram, int percent) {
        return histogram.percentile(percent).map(Timeouts::format).orElse("-");
    }

    /** Formats a long time in its largest sensible unit, such as {@code 6 h}. */
    static String span(Duration time) {
        double seconds = time.toMillis() / 1e3;
        return seconds < 120
                ? number(seconds) + " s"
                : seconds < 7200
                        ? number(seconds / 60) + " min"
                        : seconds < 172_800 ? number(seconds / 3600) + " h" : number(seconds / 86_400) + " days";
    }

    /** Formats a number with two significant digits, or more if they are before the decimal point. */
    static String number(double value) {
        return value >= 9.95
                ? Formats.count(Math.round(value))
                : new BigDecimal(value, new MathContext(2)).stripTrailingZeros().toPlainString();
    }

    private static String abbreviated(List<String> items) {
        return items.size() <= MAX_LISTED
                ? String.join(", ", items)
                : String.join(", ", items.subList(0, MAX_LISTED)) + " and " + (items.size() - MAX_LISTED) + " more";
    }
}
