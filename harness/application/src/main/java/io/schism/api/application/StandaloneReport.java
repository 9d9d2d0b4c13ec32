package io.schism.api.application;

import io.schism.api.application.CasePlayer.Counterexample;
import io.schism.api.application.ReplicaFailure.Category;
import io.schism.api.spi.request.RequestOutcomes;
import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.text.ConsoleText;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The result of a {@link StandaloneCheck}. Its {@link #toString} is the text for the user. Immutable. */
public final class StandaloneReport {
    /** A request is rare if it succeeds in fewer than one of this many attempts. */
    private static final int RARE = 10;

    private final List<ReplicaFailure> failures;
    private final Result result;
    private final Optional<Throwable> cause;
    private final List<String> lines = new ArrayList<>();

    StandaloneReport(Instances instances, long seed, StandaloneSearch search, Optional<CheckStopped> stopped) {
        Application<?> application = instances.application();
        List<List<ReplicaFailure>> groups = search.found().groups().stream()
                .map(group -> group.stream().map(Counterexample::failure).toList())
                .toList();
        failures = groups.stream().flatMap(List::stream).toList();
        Optional<String> unsupported = stopped.map(reason -> String.valueOf(reason.getMessage()));
        result = Judge.of(
                groups.stream().map(group -> findingOf(application, group)).toList(),
                unsupported.map(reason -> new Problem(Problem.Kind.STOPPED, reason)).stream()
                        .toList(),
                failures.isEmpty() && stopped.isEmpty()
                        ? StandaloneScope.of(application, search)
                        : StandaloneScope.exclusions(search),
                unsupported.orElse(""));
        cause = failures.stream()
                .flatMap(failure -> failure.thrown().stream())
                .findFirst()
                .or(() -> stopped.map(Throwable::getCause));

        Opening opening = Opening.of(result);
        lines.add(opening.title() + "  " + application.name() + " on "
                + application.library().name() + " without a cluster, seed " + seed);
        describeFailures(groups, search.found(), seed);
        if (!opening.reason().isEmpty()) {
            lines.add(opening.reason());
        }
        if (search.counts().cases > 0) {
            describeDepth(application, search.counts());
        }
        opening.gaps().forEach(gap -> addRow("not checked", gap));
        if (failures.isEmpty() && search.outOfTime()) {
            addRow("stopped", "at the time limit; for more cases, use .check().timeLimit(...).verify()");
        }
        if (instances.isolated()) {
            addRow("isolation", "each instance had its own static fields");
        }
        search.interference().ifPresent(this::describeInterference);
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
        return result.verdict();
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

    /** All have the same harm, so that they stay in the order of their categories. */
    private static Finding findingOf(Application<?> application, List<ReplicaFailure> group) {
        String library = application.library().name();
        return new Finding(
                group.get(0).id(),
                new TestTarget(application.name() + " on " + library, application.name(), library, false),
                Status.NEW,
                Harm.WRONG_RESULT,
                group.stream()
                        .map(failure -> new Failure(
                                "application",
                                Anomaly.of(failure.category().name().toLowerCase(Locale.ROOT)),
                                "",
                                1,
                                failure.message()))
                        .toList(),
                Optional.empty());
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

    private void describeInterference(CasePipeline.Interference interference) {
        addRow(
                interference.usedWorkers() && interference.inProcesses().isEmpty() ? "processes" : "one thread",
                "because this happened only while cases shared a JVM: " + interference.onThreads());
        interference.inProcesses().ifPresent(reason -> addRow("no processes", "because of this: " + reason));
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
        return ConsoleText.lines(lines.stream());
    }
}
