package io.schism.api.application;

import io.schism.api.application.CasePlayer.Counterexample;
import io.schism.api.application.ReplicaFailure.Category;
import io.schism.api.spi.request.RequestOutcomes;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The result of a {@link StandaloneCheck}. Its {@link #toString} is the text for the user. Immutable. */
public final class StandaloneReport {
    /** The cases with three or more successful commands that a valid verdict needs. */
    static final int MIN_DEEP_CASES = 100;

    /** A request is rare if it succeeds in fewer than one of this many attempts. */
    private static final int RARE = 10;

    private final List<ReplicaFailure> failures;
    private final List<String> unknownReasons;
    private final Optional<Throwable> cause;
    private final List<String> lines = new ArrayList<>();

    StandaloneReport(Instances instances, long seed, StandaloneSearch search, Optional<Instance.Unsupported> stopped) {
        Application<?> application = instances.application();
        List<List<ReplicaFailure>> groups = search.found().groups().stream()
                .map(group -> group.stream().map(Counterexample::failure).toList())
                .toList();
        failures = groups.stream().flatMap(List::stream).toList();
        unknownReasons = stopped.map(reason -> List.of(String.valueOf(reason.getMessage())))
                .orElseGet(() -> failures.isEmpty() ? gaps(application, search) : List.of());
        cause = failures.stream()
                .flatMap(failure -> failure.thrown().stream())
                .findFirst()
                .or(() -> stopped.map(Throwable::getCause));

        lines.add(verdict().name() + "  " + application.name() + " on "
                + application.library().name() + " without a cluster, seed " + seed);
        describeFailures(groups, search.found(), seed);
        lines.addAll(unknownReasons);
        if (search.counts().cases > 0) {
            describeDepth(application, search.counts());
            describeExclusions(search);
        }
        if (failures.isEmpty() && search.outOfTime()) {
            addRow("stopped", "at the time limit; for more cases, use .check().timeLimit(...).verify()");
        }
        if (instances.isolated()) {
            addRow("isolation", "each instance had its own static fields");
        }
        search.interference()
                .ifPresent(failure ->
                        addRow("one thread", "because this happened only while cases ran in parallel: " + failure));
        if (!failures.isEmpty() && search.counts().opaqueRequests) {
            addRow("hint", "to show what binary requests hold, add describeRequests(...)");
        }
        if (!failures.isEmpty()) {
            addRow("reproduce", ".check().seed(" + seed + ").verify()");
        }
    }

    /**
     * Returns invalid if there is a failure. Otherwise, returns unknown if the check stopped, a request never
     * succeeded, or fewer than 100 cases had three successful commands.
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

    private static List<String> gaps(Application<?> application, StandaloneSearch search) {
        CheckCounts counts = search.counts();
        List<String> gaps = new ArrayList<>(counts.outcomes().neverSucceeded(application.requestNames()));
        if (!counts.stateChanged && application.queryNames().isEmpty()) {
            gaps.add("no command changed a compared field, and there are no queries;"
                    + " add one, or select the state with state(...)");
        }
        if (counts.deepCases < MIN_DEEP_CASES) {
            gaps.add("too few cases: " + counts.deepCases + " had at least " + CheckCounts.DEEP
                    + " successful commands, and a valid verdict needs " + MIN_DEEP_CASES + "; raise .check()."
                    + (search.outOfTime() ? "timeLimit(...)" : "cases(...)"));
        }
        return gaps;
    }

    private void describeFailures(List<List<ReplicaFailure>> groups, Counterexamples found, long seed) {
        for (int rank = 0; rank < groups.size(); rank++) {
            List<ReplicaFailure> group = groups.get(rank);
            ReplicaFailure failure = group.get(0);
            if (rank == Counterexamples.SHRUNK_FAILURES) {
                addParagraph("These failures are not shrunk. To see their steps, fix or ignore those above.");
            } else if (rank < Counterexamples.SHRUNK_FAILURES) {
                lines.add("");
            }
            lines.add(failure.message());
            if (rank < Counterexamples.SHRUNK_FAILURES) {
                failure.steps().forEach(step -> lines.add("    " + step));
            }
            if (found.unfinished(failure)) {
                lines.add("  Shrinking stopped at its time limit. To shrink further, use .check().seed(" + seed
                        + ").shrinkLimit(...).verify()");
            }
            if (group.size() > 1) {
                lines.add(group.stream()
                        .skip(1)
                        .map(ReplicaFailure::subject)
                        .collect(Collectors.joining(
                                ", ", "  Other requests with wrong responses on this replica: ", ".")));
            }
        }
        describeFields();
        if (!failures.isEmpty()) {
            lines.add("");
        }
    }

    private void describeFields() {
        List<String> fields = failures.stream()
                .flatMap(failure -> failure.difference().stream())
                .map(FieldDifference::field)
                .filter(field -> !field.isEmpty())
                .toList();
        if (failures.stream().noneMatch(failure -> failure.category() == Category.STATE)) {
            return;
        }
        // Beside a wrong response, a differing field is more likely its cause than harmless.
        if (failures.stream().anyMatch(failure -> failure.category() == Category.RESPONSE)) {
            addParagraph("The diverged state may explain the wrong responses. Check that it depends only on the log,");
            lines.add("and that a snapshot saves and replaces all of it.");
        } else if (!fields.isEmpty()) {
            addParagraph("If " + (fields.size() == 1 ? "this field" : "these fields")
                    + " may differ between replicas, add " + FieldDifference.ignoreCall(fields));
        }
    }

    private void describeDepth(Application<?> application, CheckCounts counts) {
        addRow(
                "depth",
                Formats.count(counts.cases, "case") + " with up to "
                        + Formats.count(counts.mostCommands, "successful command") + "; "
                        + Formats.count(counts.deepCases) + " had at least " + CheckCounts.DEEP);
        addRow(
                "compared",
                Formats.count(counts.responses, "response") + " and " + Formats.count(counts.states, "state")
                        + ", with " + Formats.count(counts.restarts, "restart") + " and "
                        + Formats.count(counts.installs, "installed snapshot"));
        RequestOutcomes outcomes = counts.outcomes();
        addRow(
                "succeeded",
                application.requestNames().stream()
                        .map(request -> request + " " + Formats.count(outcomes.successesOf(request)))
                        .collect(Collectors.joining(", ")));
        String rare = application.requestNames().stream()
                .filter(request -> outcomes.successesOf(request) * RARE < counts.attemptsOf(request))
                .map(request -> request + " " + Formats.count(outcomes.successesOf(request)) + " of "
                        + Formats.count(counts.attemptsOf(request)))
                .collect(Collectors.joining(", "));
        if (failures.isEmpty() && !rare.isEmpty()) {
            addRow("rarely", rare + "; if they need earlier commands, give those to .check().setUp(...)");
        }
    }

    private void describeExclusions(StandaloneSearch search) {
        if (!search.excludedFields().isEmpty()) {
            addRow("not checked", "what differs before any command: " + String.join(", ", search.excludedFields()));
        }
        if (!failures.isEmpty()) {
            return;
        }
        if (search.counts().installs == 0) {
            addRow("not checked", "installing snapshots: in these cases, the leader had none to send");
        }
        if (!search.externalState().isEmpty()) {
            addRow(
                    "not checked",
                    "the files or databases of " + StateFields.abbreviate(String.join(", ", search.externalState()))
                            + "; return their content from state(...)");
        }
        if (!search.counts().stateChanged) {
            addRow("not checked", "the state: no command changed a compared field; select it with state(...)");
        }
    }

    private void addParagraph(String firstLine) {
        lines.add("");
        lines.add(firstLine);
    }

    private void addRow(String label, String text) {
        lines.add(String.format(Locale.ROOT, "  %-12s %s", label, text));
    }

    @Override
    public String toString() {
        return String.join(System.lineSeparator(), lines);
    }
}
