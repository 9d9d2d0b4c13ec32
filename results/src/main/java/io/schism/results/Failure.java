package io.schism.results;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The violations of one kind in a run, or one exceeded limit. Stored under {@code failures} in {@code verdict.json}.
 * Immutable.
 *
 * @param checker the checker that found them, or {@value Assessment#LIMITS}
 * @param anomaly the id of the anomaly, such as {@code lost-write}, or of the limit, such as {@code p99}; empty if the
 *     checker gave no evidence
 * @param bug the known bug that explains each of these violations; empty if none does
 * @param count the number of violations; a lower bound if the checker does not count them
 * @param message a description of the first violation
 */
public record Failure(String checker, String anomaly, String bug, long count, String message) {

    private static final String NOT_EXAMINED = "/not-examined";

    /** The details of {@value Assessment#LIMITS}: a message for each exceeded limit. */
    public record ExceededLimits(Map<String, String> exceeded) {}

    /** Returns the failures in the combined result of a run, without attributing any to a known bug. */
    public static List<Failure> in(CheckResult run) {
        return invalidParts(run).stream().flatMap(part -> of(part).stream()).toList();
    }

    /** Returns the results of a run's checkers, and of its limits, that are invalid. */
    public static List<CheckResult> invalidParts(CheckResult run) {
        return Assessment.parts(run).stream()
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

    /** Adds up the failures that have the same checker, anomaly and known bug, in order of first occurrence. */
    public static List<Failure> merge(Stream<Failure> failures) {
        Map<List<String>, Failure> merged = new LinkedHashMap<>();
        failures.forEach(found -> merged.merge(List.of(found.checker, found.anomaly, found.bug), found, Failure::plus));
        return List.copyOf(merged.values());
    }

    /** Returns the failures of one of the {@link #invalidChecks} of a checker. */
    public static List<Failure> of(String checker, CheckResult part) {
        Map<String, Failure> failures = new LinkedHashMap<>();
        part.allEvidence()
                .forEach(found -> failures.merge(
                        found.anomaly(), new Failure(checker, found.anomaly(), "", 1, found.message()), Failure::plus));
        Map<String, Long> counts = part.details(CheckResult.Counts.class)
                .map(CheckResult.Counts::anomalies)
                .orElse(Map.of());
        counts.forEach((anomaly, total) -> {
            Failure listed = failures.get(anomaly);
            failures.put(anomaly, new Failure(checker, anomaly, "", total, listed == null ? anomaly : listed.message));
        });
        part.details(ExceededLimits.class)
                .filter(limits -> checker.equals(Assessment.LIMITS))
                .ifPresent(limits -> limits.exceeded.forEach(
                        (limit, message) -> failures.put(limit, new Failure(checker, limit, "", 1, message))));
        return failures.isEmpty()
                ? List.of(new Failure(checker, "", "", 1, part.reason()))
                : new ArrayList<>(failures.values());
    }

    /** Returns the failure of a run that most needs investigating: the first that no known bug explains, if any. */
    public static Failure principal(List<Failure> failures) {
        return failures.stream()
                .filter(failure -> failure.bug.isEmpty())
                .findFirst()
                .orElseGet(() -> failures.get(0));
    }

    /** Returns the checker and the anomaly, such as {@code replay: lost-write}.  Some fingerprints depend on this format. */
    public String name() {
        return checker + (anomaly.isEmpty() ? "" : ": " + anomaly);
    }

    /** Returns whether this is an exceeded limit rather than a violation. */
    public boolean exceedsLimit() {
        return checker.equals(Assessment.LIMITS);
    }

    /** Returns how the system failed, or empty if this is a consistency anomaly or an exceeded limit. */
    public Optional<SystemFailure> systemFailure() {
        return SystemFailure.of(anomaly);
    }

    @JsonProperty(value = "systemFailure", access = JsonProperty.Access.READ_ONLY)
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    String systemFailureId() {
        return systemFailure().map(SystemFailure::id).orElse("");
    }

    /** Returns the evidence of the first of these violations in the result of their run; empty if there is none. */
    public Optional<Evidence> evidenceIn(CheckResult run) {
        String withoutCause = anomaly.replaceFirst("^([\\w-]+)/.*", "$1");
        return invalidParts(run).stream()
                .filter(part -> part.checker().equals(checker))
                .flatMap(CheckResult::allEvidence)
                .filter(found -> found.anomaly().equals(withoutCause))
                .min(Comparator.comparing(found -> !found.message().equals(message)));
    }

    /**
     * Returns when the first of these violations was observed, in nanoseconds since the start of their run, or
     * {@link Long#MAX_VALUE} if that is unknown.
     */
    public long timeIn(CheckResult run) {
        return evidenceIn(run)
                .flatMap(found -> found.completedAt().stream()
                        .boxed()
                        .findFirst()
                        .or(() -> found.details(Incident.Details.class).map(Incident.Details::timeNanos))
                        .or(() -> found.details(CheckResult.FirstViolation.class)
                                .map(CheckResult.FirstViolation::firstViolationNanos)))
                .orElseGet(() -> invalidParts(run).stream()
                        .filter(part -> part.checker().equals(checker))
                        .flatMapToLong(part -> part.firstViolationTime().stream())
                        .min()
                        .orElse(Long.MAX_VALUE));
    }

    /** Returns the failures of a run in the order in which they were observed. */
    public static List<Failure> chronological(List<Failure> failures, CheckResult run) {
        return failures.stream()
                .sorted(Comparator.comparingLong(failure -> failure.timeIn(run)))
                .toList();
    }

    /**
     * Returns the failure that stands for further violations of this kind, which a limit kept from being compared with
     * the known bugs after those had explained all others.
     */
    public Failure notExamined(long violations) {
        return new Failure(checker, anomaly + NOT_EXAMINED, "", violations, anomaly + " (counted, but not examined)");
    }

    /** Returns whether this failure is {@link #notExamined}. */
    public boolean wasNotExamined() {
        return anomaly.endsWith(NOT_EXAMINED);
    }

    /** Returns a copy that is attributed to a known bug. */
    public Failure causedBy(String knownBug) {
        return new Failure(checker, anomaly, knownBug, count, message);
    }

    /** Returns a copy that also counts the violations of another failure of the same kind. */
    public Failure plus(Failure other) {
        return new Failure(checker, anomaly, bug, count + other.count, message);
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
                    lines.add("%-7s %s".formatted(label, text.replaceAll("[\\p{Cc}\\p{Cf}]", " ")));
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
