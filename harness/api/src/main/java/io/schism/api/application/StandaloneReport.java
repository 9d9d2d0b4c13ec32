package io.schism.api.application;

import io.schism.api.spi.request.RequestOutcomes;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The result of a {@link StandaloneCheck}. Its {@link #toString} is the text for the user. Immutable. */
public final class StandaloneReport {
    private final List<ReplicaFailure> failures;
    private final List<String> unknownReasons;
    private final Optional<Throwable> cause;
    private final List<String> lines = new ArrayList<>();

    StandaloneReport(Instances instances, long seed, StandaloneSearch search, Optional<Instance.Unsupported> stopped) {
        Application<?> application = instances.application();
        CheckCounts counts = search.counts();
        List<List<ReplicaFailure>> groups = search.failureGroups();
        failures = groups.stream().flatMap(List::stream).toList();
        unknownReasons = stopped.map(reason -> List.of(String.valueOf(reason.getMessage())))
                .orElseGet(() -> failures.isEmpty() ? gaps(application, counts) : List.of());
        cause = failures.stream()
                .flatMap(failure -> failure.thrown().stream())
                .findFirst()
                .or(() -> stopped.map(Throwable::getCause));

        lines.add(verdict().name() + "  " + application.name() + " on "
                + application.library().name() + " without a cluster, seed " + seed);
        describeFailures(groups);
        lines.addAll(unknownReasons);
        if (counts.cases.get() > 0) {
            describeCounts(application, counts);
        }
        if (failures.isEmpty() && search.outOfTime()) {
            addRow("stopped", "at the time limit; for more cases, use .check().timeLimit(...).verify()");
        }
        if (instances.isolated()) {
            addRow("isolation", "each instance had its own static fields");
        }
        if (!failures.isEmpty()) {
            addRow("reproduce", ".check().seed(" + seed + ").verify()");
        }
    }

    /**
     * Returns invalid if there is a failure, and otherwise unknown if the check stopped or a request never succeeded.
     */
    public Verdict verdict() {
        if (!failures.isEmpty()) {
            return Verdict.INVALID;
        }
        return unknownReasons.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN;
    }

    /**
     * Returns the distinct failures, by category. One bug can cause several. Up to three are shrunk, including the
     * first.
     */
    public List<ReplicaFailure> failures() {
        return failures;
    }

    Optional<Throwable> cause() {
        return cause;
    }

    private static List<String> gaps(Application<?> application, CheckCounts counts) {
        List<String> gaps = new ArrayList<>(counts.outcomes().neverSucceeded(application.requestNames()));
        if (counts.stateChanges.get() == 0 && application.queryNames().isEmpty()) {
            gaps.add(
                    "no command changed a compared field, and there are no queries; add one, or select the state with state(...)");
        }
        return gaps;
    }

    private void describeFailures(List<List<ReplicaFailure>> groups) {
        // Beside a wrong response, a differing field is more likely its cause than harmless.
        boolean mayBeHarmless =
                failures.stream().noneMatch(failure -> failure.category() == ReplicaFailure.Category.RESPONSE);
        for (int rank = 0; rank < groups.size(); rank++) {
            List<ReplicaFailure> group = groups.get(rank);
            ReplicaFailure failure = group.get(0);
            lines.add("");
            lines.add(failure.message());
            if (rank < StandaloneSearch.SHRUNK_FAILURES) {
                failure.steps().forEach(step -> lines.add("    " + step));
            }
            if (group.size() > 1) {
                lines.add(group.stream()
                        .skip(1)
                        .map(ReplicaFailure::subject)
                        .collect(Collectors.joining(
                                ", ", "  Other requests with wrong responses on this replica: ", ".")));
            }
            failure.ignoreLine()
                    .filter(line -> mayBeHarmless || failure.category() != ReplicaFailure.Category.STATE)
                    .ifPresent(line -> lines.add("  If this field may differ between replicas, add " + line));
        }
        if (!mayBeHarmless
                && failures.stream().anyMatch(failure -> failure.category() == ReplicaFailure.Category.STATE)) {
            lines.add("");
            lines.add("The diverged state may explain the wrong responses. Check that it depends only on the log,");
            lines.add("and that a snapshot saves and replaces all of it.");
        }
        if (!failures.isEmpty()) {
            lines.add("");
        }
    }

    private void describeCounts(Application<?> application, CheckCounts counts) {
        addRow(
                "compared",
                Formats.count(counts.responses.get(), "response") + " and "
                        + Formats.count(counts.states.get(), "state")
                        + " in " + Formats.count(counts.cases.get(), "case") + ", with "
                        + Formats.count(counts.restarts.get(), "restart")
                        + " and " + Formats.count(counts.installs.get(), "installed snapshot"));
        RequestOutcomes outcomes = counts.outcomes();
        addRow(
                "succeeded",
                application.requestNames().stream()
                        .map(request -> String.format(Locale.ROOT, "%s %,d", request, outcomes.successesOf(request)))
                        .collect(Collectors.joining(", ")));
        if (failures.isEmpty() && counts.installs.get() == 0) {
            addRow("not checked", "installing snapshots: the state machine took none that its library would send");
        }
        if (failures.isEmpty() && !counts.externalState.isEmpty()) {
            addRow(
                    "not checked",
                    "the files or databases of " + StateFields.abbreviate(String.join(", ", counts.externalState))
                            + "; return their content from state(...)");
        }
        if (failures.isEmpty() && counts.stateChanges.get() == 0) {
            addRow("not checked", "the state: no command changed a compared field; select it with state(...)");
        }
    }

    private void addRow(String label, String text) {
        lines.add(String.format(Locale.ROOT, "  %-12s %s", label, text));
    }

    @Override
    public String toString() {
        return String.join(System.lineSeparator(), lines);
    }
}
