package io.schism.harness.commands.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.run.CombinedChecker;
import io.schism.harness.system.Spelling;
import io.schism.harness.system.catalog.Systems;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import io.schism.workloads.catalog.Workloads;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which checkers {@code --model} and {@code --workload} mean. A workload is judged by its own checkers, wherever the history comes from. A name
 * that only workloads or only the catalog of checkers know is known to both options. Stateless.
 */
final class CheckerChoice {
    private CheckerChoice() {}

    /** Every name that one of the two options takes. */
    static SortedSet<String> names() {
        SortedSet<String> names = CheckerCatalog.names();
        workloads().forEach(workload -> names.add(workload.name()));
        return names;
    }

    /**
     * The checker of this name, or else the workload's.
     *
     * @throws IllegalArgumentException when there is neither, or the options do not fit
     */
    static Checker model(String name, CheckerOptions given) {
        return CheckerCatalog.names().contains(name) ? checker(name, given) : workload(name, given);
    }

    /**
     * The workload's own checkers, or else the checker of this name.
     *
     * @throws IllegalArgumentException when there is neither, or the options do not fit
     */
    static Checker workload(String name, CheckerOptions given) {
        Optional<SessionWorkload> workload = find(name);
        if (workload.isPresent()) {
            refuseForeignOptions(workload.get(), given);
            return new WorkloadChecker(name, workload.get().checkers(given));
        }
        if (CheckerCatalog.names().contains(name)) {
            return checker(name, given);
        }
        throw new IllegalArgumentException(
                "there is no workload, model or checker '" + name + "'" + Spelling.choice(name, names()));
    }

    /** Returns the options of what {@link #workload} (if {@code workloadFirst}) or {@link #model} would choose. */
    static Set<CheckerOptions.Name> optionsOf(String name, boolean workloadFirst) {
        return find(name)
                .filter(workload -> workloadFirst || !CheckerCatalog.names().contains(name))
                .map(Workload::checkerOptions)
                .orElseGet(() -> CheckerCatalog.optionsOf(name));
    }

    private static Checker checker(String name, CheckerOptions given) {
        refuseForeignOptions("checker " + name, CheckerCatalog.optionsOf(name), given);
        return CheckerCatalog.named(name, given);
    }

    /** The workload of this name. */
    static Optional<SessionWorkload> find(String name) {
        return workloads().filter(workload -> workload.name().equals(name)).findFirst();
    }

    /** Whether this names a workload that only one system has. Those write the histories of its users, such as Maelstrom's. */
    static boolean ofOneSystem(@Nullable String name) {
        return name != null
                && find(name).isPresent()
                && Workloads.all().stream()
                        .noneMatch(workload -> workload.name().equals(name));
    }

    /** Those for stores, and those that only one system has. */
    private static Stream<SessionWorkload> workloads() {
        return Stream.concat(
                Workloads.all().stream(), Systems.all().stream().flatMap(system -> system.workloads().stream()));
    }

    /**
     * Refuses options that the workload's checkers would ignore.
     *
     * @throws UsageException that names the first of them
     */
    static void refuseForeignOptions(Workload workload, CheckerOptions given) {
        refuseForeignOptions("workload " + workload.name(), workload.checkerOptions(), given);
    }

    private static void refuseForeignOptions(String judge, Set<CheckerOptions.Name> taken, CheckerOptions given) {
        for (CheckerOptions.Name name : given.given()) {
            if (!taken.contains(name)) {
                throw new UsageException(name.flag() + " has no effect with " + judge + "; "
                        + (taken.isEmpty()
                                ? "leave it out"
                                : "it takes "
                                        + taken.stream()
                                                .map(CheckerOptions.Name::flag)
                                                .collect(Collectors.joining(", ")))
                        + ", or choose another checker with --model");
            }
        }
    }

    /** The checkers of a workload, for a file. The one that decides speaks for all. */
    private record WorkloadChecker(String name, List<Checker> checkers) implements Checker {
        @Override
        public CheckResult check(History history, Budget budget) {
            History known = ForeignWords.translated(history);
            CheckResult result = decisive(known, budget);
            if (result.verdict() != Verdict.UNKNOWN) {
                return result;
            }
            CheckResult atEnd = ForeignWords.withFinalReads(known)
                    .map(marked -> decisive(marked, budget))
                    .orElse(result);
            return atEnd.verdict() == Verdict.INVALID
                    ? CheckResult.unknown(
                            atEnd.checker(),
                            atEnd.reason()
                                    + "; whether the nodes had time to agree before that read, the file does not say (:final? true does)")
                    : atEnd;
        }

        private CheckResult decisive(History history, Budget budget) {
            CheckResult all = new CombinedChecker(name, checkers, List.of()).check(history, budget);
            CheckResult decisive = all.parts().stream()
                    .filter(part -> part.verdict() == all.verdict())
                    .findFirst()
                    .orElseThrow();
            return all.parts().size() == 1
                    ? decisive
                    : new CheckResult(
                            decisive.checker(),
                            all.verdict(),
                            decisive.reason(),
                            all.details(),
                            all.evidence(),
                            all.parts());
        }
    }
}
