package io.schism.results.spi.verdict;

import io.schism.base.spi.text.Texts;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.run.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The violations of one kind in a run, or one exceeded limit. Stored under {@code failures} in {@code verdict.json}.
 * Immutable.
 *
 * @param checker the checker that found them, or {@value Assessment#LIMITS}
 * @param anomaly the anomaly, such as {@code lost-write}, or the limit, such as {@code p99}
 * @param cause what tells these violations from others of the same anomaly; null if it is unknown or not needed
 * @param bug the known bug that explains each of these violations; empty if none does
 * @param count the number of violations; a lower bound if the checker does not count them
 * @param message a description of the first violation
 * @param nodes the {@linkplain Evidence#nodes nodes involved} in the first violation
 * @param timeNanos when the first violation was observed, since the start of the run; null if that is unknown
 * @param unexamined whether these violations were {@linkplain #notExamined not examined}
 * @param comparison the evidence on whether the reference build has these violations too
 * @param evidence the first violation; null if the checker does not list it, or if the failure was read from a file
 */
public record Failure(
        String checker,
        Anomaly anomaly,
        Cause.@Nullable Rule cause,
        String bug,
        long count,
        String message,
        List<String> nodes,
        @Nullable Long timeNanos,
        boolean unexamined,
        ReferenceEvidence comparison,
        @Nullable Evidence evidence) {
    /** Starts the anomaly of a response that differs from the reference's. Its id is the same on every target. */
    public static final String RESPONSE_DIFFERS = "response-differs";

    public Failure {
        nodes = List.copyOf(nodes);
    }

    /** Creates a failure whose cause, nodes and time are unknown. */
    public Failure(String checker, Anomaly anomaly, String bug, long count, String message) {
        this(
                checker,
                anomaly,
                null,
                bug,
                count,
                message,
                List.of(),
                null,
                false,
                new ReferenceEvidence.NoReference(),
                null);
    }

    /** Returns whether it is a response that differs from the reference's, which only both builds can show. */
    public boolean differsInResponse() {
        return anomaly.id().startsWith(RESPONSE_DIFFERS);
    }

    /** Returns the failures in the combined result of a run, without attributing any to a known bug. */
    public static List<Failure> in(CheckResult run) {
        return invalidParts(run).stream().flatMap(part -> of(part).stream()).toList();
    }

    /** Returns the results of a run's checkers that are invalid. */
    public static List<CheckResult> invalidParts(CheckResult run) {
        return (run.parts().isEmpty() ? Stream.of(run) : run.parts().stream())
                .filter(part -> part.verdict() == Verdict.INVALID)
                .toList();
    }

    /** Returns the failures of one invalid checker: at least one, and one for each anomaly that it lists or counts. */
    public static List<Failure> of(CheckResult part) {
        return merge(invalidChecks(part).stream().flatMap(check -> of(part.checker(), check).stream()));
    }

    /** Returns the single checks that make a result invalid: the result itself, unless it combines others. */
    public static List<CheckResult> invalidChecks(CheckResult result) {
        List<CheckResult> nested = result.parts().stream()
                .filter(part -> part.verdict() == Verdict.INVALID)
                .flatMap(part -> invalidChecks(part).stream())
                .toList();
        return nested.isEmpty() || !result.evidence().isEmpty() ? List.of(result) : nested;
    }

    /** Adds up the failures that have the same checker, {@link #kind} and known bug, in order of first occurrence. */
    public static List<Failure> merge(Stream<Failure> failures) {
        Map<List<String>, Failure> merged = new LinkedHashMap<>();
        failures.forEach(found -> merged.merge(List.of(found.checker, found.kind(), found.bug), found, Failure::plus));
        return List.copyOf(merged.values());
    }

    /** Returns the failures of one of the {@link #invalidChecks} of a checker. */
    public static List<Failure> of(String checker, CheckResult part) {
        Long first = part.firstViolationTime().stream().boxed().findFirst().orElse(null);
        BiFunction<Anomaly, String, Failure> single = (anomaly, message) -> new Failure(
                checker,
                anomaly,
                null,
                "",
                1,
                message,
                List.of(),
                first,
                false,
                new ReferenceEvidence.NoReference(),
                null);
        Map<String, Failure> failures = new LinkedHashMap<>();
        part.allEvidence()
                .forEach(found -> failures.merge(
                        found.anomaly().id(), single.apply(found.anomaly(), "").shownBy(found), Failure::plus));
        Map<String, Long> counts = part.details(CheckResult.Counts.class)
                .map(CheckResult.Counts::anomalies)
                .orElse(Map.of());
        counts.forEach((id, total) -> failures.put(
                id, failures.getOrDefault(id, single.apply(Anomaly.of(id), id)).withCount(total)));

        return failures.isEmpty()
                ? List.of(single.apply(Anomaly.UNSPECIFIED, part.reason()))
                : new ArrayList<>(failures.values());
    }

    /** Returns the failure of a run that most needs investigating: the first that no known bug explains, if any. */
    public static Failure principal(List<Failure> failures) {
        return failures.stream()
                .filter(failure -> failure.bug.isEmpty())
                .findFirst()
                .orElseGet(() -> failures.get(0));
    }

    /** Returns the anomaly with its {@link #qualifier}, such as {@code nonlinearizable/power-loss}. */
    public String kind() {
        return anomaly + qualifier().map(id -> "/" + id).orElse("");
    }

    /**
     * Returns what tells this failure from others of the same anomaly: the id of its cause, or {@code not-examined}.
     */
    public Optional<String> qualifier() {
        return unexamined
                ? Optional.of("not-examined")
                : Optional.ofNullable(cause).map(Cause.Rule::id);
    }

    /**
     * Returns the checker and the {@link #kind}, such as {@code replay: lost-write}. Some fingerprints depend on this
     * format.
     */
    public String name() {
        return checker + (kind().isEmpty() ? "" : ": " + kind());
    }

    /** Returns whether this is an exceeded limit rather than a violation. */
    public boolean exceedsLimit() {
        return checker.equals(Assessment.LIMITS);
    }

    /** Returns how the system failed, or empty if this is a consistency anomaly or an exceeded limit. */
    public Optional<SystemFailure> systemFailure() {
        return anomaly.systemFailure();
    }

    /** Returns the violations of this checker and anomaly that the result of a run lists. */
    public Stream<Evidence> candidatesIn(CheckResult run) {
        return invalidParts(run).stream()
                .filter(part -> part.checker().equals(checker))
                .flatMap(CheckResult::allEvidence)
                .filter(found -> found.anomaly().equals(anomaly));
    }

    /** Returns the harm of its evidence, or else of its anomaly. */
    public Harm harm() {
        return evidence == null ? Harm.of(anomaly) : Harm.of(evidence);
    }

    /** Returns {@link #timeNanos}; empty if that is unknown. */
    public OptionalLong time() {
        return timeNanos == null ? OptionalLong.empty() : OptionalLong.of(timeNanos);
    }

    /** Returns the failures of a run in the order in which they were observed, and those without a time last. */
    public static List<Failure> chronological(List<Failure> failures) {
        return failures.stream()
                .sorted(Comparator.comparing(Failure::timeNanos, Comparator.nullsLast(Comparator.naturalOrder())))
                .toList();
    }

    /**
     * Returns the failure that stands for further violations of this kind, which a limit kept from being compared with
     * the known bugs after those had explained all others.
     */
    public Failure notExamined(long violations) {
        String summary = anomaly + " (counted, but not examined)";
        return new Failure(
                checker, anomaly, cause, "", violations, summary, List.of(), timeNanos, true, comparison, evidence);
    }

    /** Returns a copy that holds a violation, with its message and nodes, and with its time if it has one. */
    public Failure shownBy(Evidence first) {
        Long time = first.time().stream().boxed().findFirst().orElse(timeNanos);
        return new Failure(
                checker,
                anomaly,
                cause,
                bug,
                count,
                first.message(),
                first.nodes(),
                time,
                unexamined,
                comparison,
                first);
    }

    /** Returns a copy with other evidence, and the same description. */
    public Failure withEvidence(@Nullable Evidence first) {
        return new Failure(
                checker, anomaly, cause, bug, count, message, nodes, timeNanos, unexamined, comparison, first);
    }

    /** Returns a copy with another description. */
    public Failure withMessage(String text) {
        return new Failure(
                checker, anomaly, cause, bug, count, text, nodes, timeNanos, unexamined, comparison, evidence);
    }

    /** Returns a copy with a cause. */
    public Failure withCause(Cause.Rule rule) {
        return new Failure(
                checker, anomaly, rule, bug, count, message, nodes, timeNanos, unexamined, comparison, evidence);
    }

    /** Returns a copy with another number of violations. */
    public Failure withCount(long violations) {
        return new Failure(
                checker, anomaly, cause, bug, violations, message, nodes, timeNanos, unexamined, comparison, evidence);
    }

    /** Returns a copy that is attributed to a known bug. */
    public Failure causedBy(String knownBug) {
        return new Failure(
                checker, anomaly, cause, knownBug, count, message, nodes, timeNanos, unexamined, comparison, evidence);
    }

    /** Returns a copy with other evidence about the reference build. */
    public Failure withComparison(ReferenceEvidence other) {
        return new Failure(checker, anomaly, cause, bug, count, message, nodes, timeNanos, unexamined, other, evidence);
    }

    /** Returns a copy that also counts the violations of another failure of the same kind. */
    public Failure plus(Failure other) {
        return withCount(count + other.count);
    }

    /**
     * What every output shows of one bug. A run stores its cards in {@code cards.json}. Immutable.
     *
     * @param id the id of the failure, as baselines have it
     * @param violation a description of the first violation
     * @param events sentences about what led to it
     * @param consequences counts the other anomalies that have this id; may be empty
     * @param build the build that was tested
     * @param report the path of the run's report; may be empty
     * @param command the command that reproduces the failure; may be empty
     */
    public record Card(
            String id,
            String violation,
            List<String> events,
            String consequences,
            String build,
            String report,
            String command) {
        public Card {
            events = List.copyOf(events);
        }

        /** Returns a copy with another path of the report. */
        public Card withReport(String path) {
            return new Card(id, violation, events, consequences, build, path, command);
        }

        /** Returns the card as lines of plain text, most of them with a label in the first eight columns. */
        public List<String> lines() {
            List<String> lines = new ArrayList<>();
            BiConsumer<String, String> row = (label, text) -> {
                if (!text.isEmpty()) {
                    lines.add("%-7s %s".formatted(label, Texts.blankControls(text)));
                }
            };
            row.accept("", violation);
            events.forEach(event -> row.accept("", event));
            row.accept("also", consequences);
            row.accept("build", build);
            row.accept("report", report);
            row.accept("replay", command);
            return lines;
        }
    }
}
