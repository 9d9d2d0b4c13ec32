package io.schism.results.night;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.nemesis.Coverage;
import io.schism.nemesis.schedule.Aliases;
import io.schism.results.cluster.Exposures;
import io.schism.results.figures.AvailabilityFigures;
import io.schism.results.figures.StatisticsFigures;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a night: a line of {@code night.jsonl}. Immutable.
 *
 * @param number its number in the plan of the night, from 1; 0 for a canary
 * @param place what was tested and where: {@code etcd 3.4.23, local}
 * @param workload what clients did
 * @param faults what was asked for, as {@code --faults} takes them
 * @param arguments the command line that repeats it, from the subcommand on
 * @param started when it began
 * @param milliseconds how long it took, set-up and checks included
 * @param verdict its verdict, or null when it ended without one
 * @param reason the reason of the verdict, or what went wrong
 * @param anomaly which promise was broken, and how: {@code replay: stale-read}, or which limit: {@code limit: p99}; empty when none was
 * @param directory where the run is, relative to the folder of the night; empty when there is none
 * @param figures what can be compared from night to night: see {@link #figures(CheckResult)}
 * @param happened those of the faults that were measured to have happened
 * @param explanation why it broke a promise, as far as that is known
 */
public record NightRun(
        int number,
        @JsonProperty("target") String place,
        String workload,
        List<String> faults,
        List<String> arguments,
        Instant started,
        @JsonProperty("durationMs") long milliseconds,

        @JsonSerialize(nullsUsing = Failed.class) @JsonDeserialize(converter = VerdictOfWord.class) @Nullable Verdict verdict,

        String reason,
        String anomaly,
        String directory,
        @JsonProperty("metrics") Map<String, Double> figures,
        @JsonProperty("verifiedFaults") List<String> happened,
        Explanation explanation) {
    /**
     * Why a run broke a promise.
     *
     * @param cause what happened, in a sentence; empty when that is not known
     * @param bug the known bug that this is, as {@code ./schism bugs} names it; empty for any other failure
     * @param why why the failure was taken for this bug
     * @param mend how to avoid the bug
     */
    public record Explanation(
            String cause,
            String bug,
            @JsonProperty("reason") String why,
            @JsonProperty("workaround") String mend) {
        public static final Explanation NONE = new Explanation("", "", "", "");
    }

    /** The word in place of a missing verdict. */
    private static final String FAILED = "failed";

    /** Operations that took effect, per second. */
    static final String RATE = "okPerSecond";
    /** The median of latencies, in milliseconds. */
    public static final String P50 = "p50Ms";
    /** The 99th percentile of latencies, in milliseconds. */
    public static final String P99 = "p99Ms";
    /** The longest unavailability of reads or writes while a majority of the nodes was up, in milliseconds. */
    public static final String OUTAGE = "outageMs";
    /** The share of calls that no node served although no fault touched them, from 0 to 1; missing when there were too few such calls. */
    public static final String ERRORS = "errorsWithoutFault";
    /** Prefix of the metrics that count a coverage item; its id follows. */
    private static final String COVERAGE = "coverage.";
    /** The same prefix in campaigns that were written before coverage items had ids. */
    private static final String LEGACY_COVERAGE = "exposed to ";

    public NightRun {
        place = Aliases.campaignTarget(place);
        faults = faults.stream().map(Aliases::faults).toList();
        arguments = Aliases.commandLine(arguments);
        Objects.requireNonNull(started, "started");
        figures = Map.copyOf(figures);
        happened = happened.stream().map(Aliases::faults).toList();
        Objects.requireNonNull(explanation, "explanation");
    }

    /** The same run where another folder holds it. */
    public NightRun at(String otherPlace, String otherDirectory) {
        return new NightRun(
                number,
                otherPlace,
                workload,
                faults,
                arguments,
                started,
                milliseconds,
                verdict,
                reason,
                anomaly,
                otherDirectory,
                figures,
                happened,
                explanation);
    }

    public Duration took() {
        return Duration.ofMillis(milliseconds);
    }

    /** Whether it had to be invalid, to prove that the night can find something. */
    public boolean canary() {
        return number == 0;
    }

    /** Whether a promise or a limit was broken that the night must answer for. */
    public boolean broke() {
        return !anomaly.isEmpty() && !canary();
    }

    /** What a verdict says that can be compared from night to night. */
    public static Map<String, Double> figures(@Nullable CheckResult result) {
        Map<String, Double> figures = new HashMap<>();
        StatisticsFigures.in(result).ifPresent(counted -> {
            put(figures, RATE, counted.okPerSecond());
            put(figures, P50, counted.p50());
            put(figures, P99, counted.p99());
        });
        AvailabilityFigures.in(result).ifPresent(measured -> {
            put(figures, OUTAGE, measured.longestGapWithMajority());
            put(figures, ERRORS, measured.errorsWithoutFault());
        });
        Exposures.counted(result)
                .forEach((item, times) ->
                        put(figures, COVERAGE + item.id(), times == null ? null : (Double) times.doubleValue()));
        return figures;
    }

    /** Returns the coverage item that a metric counts, or empty if it is another kind of metric. */
    static Optional<Coverage> coverage(String metric) {
        return Stream.of(COVERAGE, LEGACY_COVERAGE)
                .filter(metric::startsWith)
                .findFirst()
                .flatMap(prefix -> Coverage.fromKey(metric.substring(prefix.length())));
    }

    private static void put(Map<String, Double> figures, String name, @Nullable Double value) {
        if (value != null) {
            figures.put(name, value);
        }
    }

    /** The verdict in a word; {@code failed} when there is none. What a canary must be is no failure, so that has words of its own. */
    public String word() {
        if (canary() && verdict == Verdict.INVALID) {
            return "found";
        }
        if (canary() && verdict == Verdict.VALID) {
            return "missed";
        }
        return verdict == null ? FAILED : verdict.word();
    }

    /** The reason of the verdict; of a canary, what it says about the night. */
    public String outcome() {
        return switch (word()) {
            case "found" -> "its stale reads were detected, as expected, so this campaign can find bugs";
            case "missed" -> "no stale read was detected; the canary runs up to four times";
            default -> reason;
        };
    }

    private static final class Failed extends JsonSerializer<Object> {
        @Override
        public void serialize(Object none, JsonGenerator generator, SerializerProvider provider) throws IOException {
            generator.writeString(FAILED);
        }
    }

    private static final class VerdictOfWord extends StdConverter<String, @Nullable Verdict> {
        @Override
        public @Nullable Verdict convert(String word) {
            return word.equals(FAILED) ? null : Verdict.valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /** What runs that failed in the same way have in common: system, version and settings, the checker and the anomaly, and the known bug. */
    public String kind() {
        return place + ", " + anomaly + (explanation.bug().isEmpty() ? "" : ", " + explanation.bug());
    }
}
