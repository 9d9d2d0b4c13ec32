package io.schism.nightly.internal.format;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The keys of a {@code summary.json} that say what its campaign holds, if no {@code shard.json} does. */
public record EarlySummary(String reason, Results results, List<Failure> failures) {
    public static final String NAME = "summary.json";

    /** The builds whose shards do not count their runs wrote that number only in these phrases. */
    private static final Pattern RUNS = Pattern.compile("(?:^\\d+ kinds? of failure in|(?:^|; )(?:no failures in"
            + "|no new failure in|only accepted failures in|\\d+ of)) (\\d[\\d,]{0,8}) runs?\\b");

    public EarlySummary {
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(results, "results");
        failures = List.copyOf(failures);
    }

    /** The results of the campaign. */
    public record Results(Result completeness) {}

    /** One of the results. */
    public record Result(String verdict, String reason) {}

    /** The failures with one id on one target. */
    public record Failure(String id, String checker, String anomaly) {}

    /** Returns the number of runs, without canaries and retries; empty if it is not stated. */
    public Optional<Long> runs() {
        return Stream.of(reason, results.completeness.reason)
                .flatMap(text -> RUNS.matcher(text).results())
                .map(found -> Long.parseLong(found.group(1).replace(",", "")))
                .findFirst();
    }

    /** Returns whether the campaign ended before its first run, and so has no {@code campaign.jsonl}. */
    public boolean ranNothing() {
        return failures.isEmpty() && runs().isEmpty() && results.completeness.reason.contains("no canary has run");
    }

    /** Returns why the campaign was incomplete; empty if it was complete. */
    public Optional<String> missing() {
        return Optional.of(results.completeness)
                .filter(result -> !result.verdict.equals("valid"))
                .map(Result::reason);
    }
}
