package io.schism.api.application;

import io.schism.api.application.CasePlayer.Counterexample;
import io.schism.api.application.ReplicaFailure.Category;
import io.schism.api.spi.shrink.DeltaDebugging;
import io.schism.base.spi.thread.Deadline;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** Keeps the simplest counterexample of each failure, and shrinks those that a report shows. Not thread-safe. */
final class Counterexamples {
    /** The number of groups whose first failure is shrunk, and reported with its steps. */
    static final int SHRUNK_FAILURES = 3;

    private static final Comparator<Counterexample> SIMPLER = Comparator.comparing(Counterexample::replica)
            .thenComparing(each -> each.failure().steps().size());

    private final List<String> queries;
    private final BiFunction<TestCase, CaseDepth, List<Counterexample>> player;
    private final Map<String, Counterexample> found = new HashMap<>();
    private final Set<String> unfinished = new HashSet<>();

    Counterexamples(Application<?> application, BiFunction<TestCase, CaseDepth, List<Counterexample>> player) {
        this.queries = application.queryNames();
        this.player = player;
    }

    void add(Counterexample counterexample) {
        found.merge(counterexample.failure().id(), counterexample, BinaryOperator.minBy(SIMPLER));
    }

    void clear() {
        found.clear();
    }

    int size() {
        return found.size();
    }

    /** Returns whether the time limit ended the shrinking of a failure. */
    boolean unfinished(ReplicaFailure failure) {
        return unfinished.contains(failure.id());
    }

    /** Returns the failures in the order of a report. Each group is a failure, followed by its likely duplicates. */
    List<List<Counterexample>> groups() {
        return List.copyOf(found.values().stream()
                .filter(each -> !isAlias(each.failure()))
                .sorted(Comparator.comparing(
                                (Counterexample each) -> each.failure().category())
                        .thenComparing(Counterexample::replica)
                        .thenComparing(each -> !queries.contains(each.failure().subject()))
                        .thenComparing(each -> each.failure().subject()))
                .collect(Collectors.groupingBy(Counterexamples::groupId, LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    /** Returns whether a field has a wider name from another case, in which more paths reached it. */
    private boolean isAlias(ReplicaFailure failure) {
        return failure.difference().stream()
                .anyMatch(narrow -> found.values().stream()
                        .flatMap(other -> other.failure().difference().stream())
                        .anyMatch(wide -> wide.covers(narrow) && !narrow.covers(wide)));
    }

    /** Once a replica has diverged, most of its requests can return a wrong response. */
    private static String groupId(Counterexample each) {
        return each.failure().category() == Category.RESPONSE
                ? each.replica().name()
                : each.failure().id();
    }

    void shrink(Duration timeLimit) {
        Deadline deadline = Deadline.after(timeLimit);
        Set<String> shrunk = new HashSet<>();
        // Shrinking can reveal another failure, which changes the order.
        for (int rank = 0; rank < Math.min(SHRUNK_FAILURES, groups().size()); rank++) {
            Counterexample first = groups().get(rank).get(0);
            if (shrunk.add(first.failure().id())) {
                new Shrinking(first, deadline).run();
                rank = -1;
            }
        }
    }

    /** The shrinking of one failure, by delta debugging. */
    private final class Shrinking {
        private final String id;
        private final Deadline deadline;
        private final CaseDepth depth;
        private Counterexample smallest;

        Shrinking(Counterexample original, Deadline deadline) {
            this.id = original.failure().id();
            this.deadline = deadline;
            smallest = original;
            // A leader can stand in for the reference only if it agrees with it.
            boolean needsReference = original.failure().category() == Category.SNAPSHOT_INDEX
                    || found.values().stream()
                            .anyMatch(each -> each.replica() == ReplicaPath.LEADER
                                    && each.failure().category()
                                            == original.failure().category());
            depth = needsReference ? CaseDepth.DIAGNOSE : CaseDepth.SCREEN;
        }

        void run() {
            List<CaseStep> steps = smallest.testCase().steps();
            CaseDepth used = depth == CaseDepth.SCREEN && reproduces(steps, depth) ? depth : CaseDepth.DIAGNOSE;
            var _ = DeltaDebugging.minimal(steps, fewer -> reproduces(fewer, used));
            found.put(id, smallest);
            if (!unfinished.contains(id)) {
                // This gives related failures a short counterexample too, and this one its earliest index.
                player.apply(smallest.testCase(), CaseDepth.DIAGNOSE).forEach(Counterexamples.this::add);
            }
        }

        /** Returns whether other steps give the same failure, and if so, keeps them as its counterexample. */
        private boolean reproduces(List<CaseStep> steps, CaseDepth used) {
            if (deadline.passed()) {
                unfinished.add(id);
                return false;
            }
            for (Counterexample again : player.apply(smallest.testCase().with(steps), used)) {
                if (again.replica() == smallest.replica()
                        && again.failure().id().equals(id)) {
                    smallest = again;
                    return true;
                }
            }
            return false;
        }
    }
}
