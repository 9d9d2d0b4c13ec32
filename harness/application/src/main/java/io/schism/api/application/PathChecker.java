package io.schism.api.application;

import io.schism.api.application.ReplicaFailure.Category;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares the replica of one path with the reference, and keeps the first failure of each kind. Not thread-safe. */
final class PathChecker {
    private final Application<?> application;
    private final ReplicaPath path;
    private final CheckCounts counts;
    private final List<String> steps = new ArrayList<>();
    private final Map<String, ReplicaFailure> failures = new LinkedHashMap<>();
    private final Set<String> excluded;
    private final List<FieldDifference> differences = new ArrayList<>();
    private String circumstance = "";

    /** Creates a checker that does not compare the excluded paths of the state. */
    PathChecker(Application<?> application, ReplicaPath path, CheckCounts counts, Set<String> excluded) {
        this.excluded = excluded;
        this.application = application;
        this.path = path;
        this.counts = counts;
    }

    ReplicaPath path() {
        return path;
    }

    CheckCounts counts() {
        return counts;
    }

    Collection<ReplicaFailure> failures() {
        return failures.values();
    }

    List<FieldDifference> differences() {
        return differences;
    }

    /** Adds a line to the counterexample of later failures. */
    void step(String description) {
        steps.add(description);
    }

    /** Adds a line only to the counterexamples of one check. */
    void withNote(Optional<String> note, Runnable check) {
        note.ifPresent(steps::add);
        check.run();
        note.ifPresent(steps::remove);
    }

    /** Sets the event that later messages mention, such as {@code a restart}. */
    void after(String event) {
        circumstance = " after " + event;
    }

    void compare(long index, ReferenceLog.Exchange expected, ApplicationResponse actual) {
        counts.responses++;
        ApplicationRequest request = expected.request();
        application
                .difference(request.name(), expected.response(), actual)
                .ifPresent(difference -> fail(
                        Category.RESPONSE,
                        request.name(),
                        "Wrong response" + where(index) + request.describe() + " returned " + difference + "."));
    }

    void compare(long index, StateFields expected, StateFields actual) {
        counts.states++;
        List<FieldDifference> found = differences(expected, actual);
        differences.addAll(found);
        for (FieldDifference difference : StateFields.byField(found)) {
            String message = "State diverged" + where(index) + difference.describe() + ".";
            add(new ReplicaFailure(
                    Category.STATE, difference.field(), message, steps, Optional.of(difference), Optional.empty()));
        }
    }

    /** Returns the differences between two states, without counting or reporting them. */
    List<FieldDifference> differences(StateFields expected, StateFields actual) {
        return expected.allDifferences(actual).stream()
                .filter(difference -> !excluded.contains(difference.path()))
                .toList();
    }

    private String where(long index) {
        return " on " + path.replica() + circumstance + ", at index " + index + ": ";
    }

    void fail(Category category, String subject, String message) {
        add(new ReplicaFailure(category, subject, message, steps, Optional.empty(), Optional.empty()));
    }

    void fail(Instance.Failed failed) {
        Throwable thrown = failed.thrown();
        if (thrown instanceof ContractViolation violation) {
            String message =
                    "Contract violation (" + violation.rule() + ")" + circumstance + ": " + violation.getMessage();
            add(new ReplicaFailure(
                    Category.CONTRACT,
                    violation.rule(),
                    message,
                    steps,
                    Optional.empty(),
                    Optional.ofNullable(violation.getCause())));
            return;
        }
        String message =
                "Exception while " + failed.getMessage() + circumstance + ": " + Excerpts.describe(thrown) + ".";
        String subject = thrown.getClass().getName() + " while " + failed.getMessage();
        add(new ReplicaFailure(Category.EXCEPTION, subject, message, steps, Optional.empty(), Optional.of(thrown)));
    }

    private void add(ReplicaFailure failure) {
        failures.putIfAbsent(failure.id(), failure);
    }
}
