package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.LogEvent.Stall.Kind;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.Formats;
import io.schism.tune.internal.StallProfile;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterLogs.Cause;
import io.schism.tune.internal.observation.ClusterLogs.Stall;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Histogram;
import io.schism.tune.internal.observation.Observations;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes what was found in the logs and metrics of the user's cluster. */
record ClusterDiagnosis(Observations observed) {
    private static final int MAX_LISTED = 5;

    /** Returns the members, periods, restarts and settings that were found, and what was not understood. */
    List<String> input() {
        List<String> lines = new ArrayList<>();
        for (ClusterLogs.Member member : observed.logged()) {
            lines.add("Log of " + member.name() + ": "
                    + member.period()
                            .map(period -> span(period.length()) + " (" + period + ")")
                            .orElse("no timestamps")
                    + ", " + Formats.count(member.restarts(), "restart")
                    + member.setting()
                            .map(setting -> setting.complete()
                                    ? ", " + setting.description()
                                    : ", heartbeat "
                                            + Timeouts.format(setting.timeouts().heartbeat()))
                            .orElse("")
                    + ".");
        }
        for (ClusterMetrics.Member member : observed.measured()) {
            if (member.isExcerpt()) {
                lines.add("Metrics of " + member.name() + ": an excerpt without "
                        + member.lacking().orElseThrow() + ".");
                continue;
            }
            boolean startsLate = observed.measuredInFull().stream()
                    .anyMatch(other -> other.period()
                            .from()
                            .plus(Objection.MIN_SPAN)
                            .isBefore(member.period().from()));
            lines.add("Metrics of " + member.name() + ": " + span(member.span()) + " (" + member.period() + "), "
                    + (startsLate ? "started later than others, " : "") + Formats.count(member.restarts(), "restart")
                    + ".");
        }
        observed.logs()
                .map(logs -> Stream.concat(logs.others().unreadable().stream(), logs.unparsed().stream())
                        .toList())
                .filter(places -> !places.isEmpty())
                .ifPresent(places -> lines.add("Not understood: " + abbreviated(places) + "."));
        observed.logs()
                .map(logs -> logs.others().skipped())
                .filter(files -> !files.isEmpty())
                .ifPresent(files -> lines.add("Skipped, as no logs of a member: " + abbreviated(files) + "."));
        observed.logs()
                .ifPresent(logs -> logs.others().failures().stream()
                        .limit(MAX_LISTED)
                        .forEach(failure -> lines.add("Not read: " + failure + ".")));
        return lines;
    }

    /** Returns sentences such as {@code 14 elections in 6 h; 12 followed an fsync above 1 s on n2.} */
    List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        observed.logs().ifPresent(log -> {
            sentences.add(elections(log));
            sentences.add(
                    log.stalls().isEmpty()
                            ? "No member logged a pause or a slow fsync of its own."
                            : Formats.count(log.stalls().size(), "stall") + " logged, the longest first: "
                                    + abbreviated(log.pauses().stream()
                                            .map(Timeouts::format)
                                            .toList()) + ".");
        });
        observed.metrics().flatMap(ClusterDiagnosis::counters).ifPresent(sentences::add);
        return sentences;
    }

    /** Describes only the counters that the metrics include. */
    private static Optional<String> counters(ClusterMetrics all) {
        List<String> counts = new ArrayList<>();
        all.witness().leaderChanges().ifPresent(changes -> counts.add(Formats.count(changes, "leader change")));
        if (all.total(member -> member.logSyncs().buckets().size()) > 0) {
            long slow = all.total(member -> member.logSyncs().countAbove(StallProfile.LONG));
            counts.add(Formats.count(slow, "WAL fsync") + " above 1 s");
        }
        if (counts.isEmpty()) {
            return Optional.empty();
        }
        long late = all.total(member -> member.lateHeartbeats().orElse(0L));
        boolean excerpt = all.members().stream().anyMatch(ClusterMetrics.Member::isExcerpt);
        return Optional.of("The metrics count " + String.join(" and ", counts)
                + (excerpt ? "" : " in " + span(all.witness().span()))
                + (late == 0
                        ? "."
                        : ", and " + Formats.count(late, "late heartbeat") + " ("
                                + all.names().lateHeartbeats() + "), whose delay only logs show."));
    }

    private static String elections(ClusterLogs log) {
        List<String> causes = new ArrayList<>();
        Map<Kind, List<Stall>> byKind = log.elections().stream()
                .flatMap(election -> election.stall().stream())
                .collect(Collectors.groupingBy(Stall::kind, TreeMap::new, Collectors.toList()));
        byKind.forEach((kind, stalls) -> causes.add(stalls.size() + " followed " + describe(kind) + nodes(stalls)));
        // Only the leader's own log shows that it did not shut down.
        List<String> logged =
                log.members().stream().map(ClusterLogs.Member::name).toList();
        boolean crashed =
                log.elections(Cause.CRASH).stream().allMatch(election -> logged.contains(election.previous()));
        addCause(causes, log, Cause.CRASH, "followed " + (crashed ? "a crash" : "an exit") + " of the leader");
        addCause(causes, log, Cause.QUORUM_LOST, "followed the leader's loss of its quorum");
        addCause(causes, log, Cause.HIGHER_TERM, "followed the higher term of a follower");
        addCause(causes, log, Cause.REMOVAL, "followed the removal of the leader");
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
            case SILENCE -> "an unlogged pause or brief isolation of the leader";
            case PAUSE -> "a pause of the process";
            case LATE_HEARTBEAT -> "a late heartbeat without a slow fsync";
        };
    }

    private static String nodes(List<Stall> stalls) {
        Map<String, Long> counts = stalls.stream()
                .collect(Collectors.groupingBy(
                        stall -> stall.node().isEmpty() ? "an unknown member" : stall.node(),
                        TreeMap::new,
                        Collectors.counting()));
        return counts.size() == 1
                ? " on " + counts.keySet().iterator().next()
                : counts.entrySet().stream()
                        .map(entry -> entry.getValue() + " on " + entry.getKey())
                        .collect(Collectors.joining(", ", " (", ")"));
    }

    static String range(Histogram.Bucket bucket) {
        String low = Timeouts.format(bucket.low());
        return bucket.open() ? "above " + low : low + " to " + Timeouts.format(bucket.high());
    }

    /** Formats a long time in its largest sensible unit, such as {@code 6 h}. */
    static String span(Duration time) {
        double seconds = time.toMillis() / 1e3;
        return seconds < 120
                ? number(seconds) + " s"
                : seconds < 7200
                        ? number(seconds / 60) + " min"
                        : seconds <= 172_800 ? number(seconds / 3600) + " h" : number(seconds / 86_400) + " days";
    }

    /** Formats a number with two significant digits, or more if they are before the decimal point. */
    static String number(double value) {
        return value >= 9.95
                ? Formats.count(Math.round(value))
                : new BigDecimal(value, new MathContext(2)).stripTrailingZeros().toPlainString();
    }

    static String abbreviated(List<String> items) {
        return items.size() <= MAX_LISTED
                ? String.join(", ", items)
                : String.join(", ", items.subList(0, MAX_LISTED)) + " and " + (items.size() - MAX_LISTED) + " more";
    }
}
