package io.schism.cli.internal.check;

import io.schism.base.spi.input.Spelling;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.HistoryStream.NotStreamableException;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.core.spi.plugin.Plugins;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves {@code --model} and {@code --workload} to checkers. A workload always uses its own checkers, whatever the
 * source of the history. {@code --model} also accepts a workload name, and {@code --workload} a model name.
 */
final class CheckerChoice {
    private CheckerChoice() {}

    /** Returns every name that {@code --model} or {@code --workload} accepts. */
    static SortedSet<String> names(Plugins plugins) {
        SortedSet<String> names = CheckerCatalog.names();
        plugins.workloads().forEach(workload -> names.add(workload.name()));
        return names;
    }

    /**
     * Returns the checker with this name, or else the checkers of the workload with this name.
     *
     * @throws UsageException if the name is unknown or the options are invalid
     */
    static Checker model(Plugins plugins, String name, CheckerOptions options) {
        return CheckerCatalog.names().contains(name) ? checker(name, options) : workload(plugins, name, options);
    }

    /**
     * Returns the checkers of the workload with this name, falling back to the checker catalog.
     *
     * @throws UsageException if the name is unknown or the options are invalid
     */
    static Checker workload(Plugins plugins, String name, CheckerOptions options) {
        Optional<SessionWorkload> workload = find(plugins, name);
        if (workload.isPresent()) {
            rejectUnsupportedOptions(workload.get(), options);
            return new WorkloadChecker(name, workload.get().checkers(options));
        }
        if (CheckerCatalog.names().contains(name)) {
            return checker(name, options);
        }
        throw new UsageException(
                "there is no workload, model or checker '" + name + "'" + Spelling.hint(name, names(plugins)));
    }

    /**
     * Returns the options supported by the checker that {@link #workload} (if {@code workloadFirst}) or {@link #model}
     * would return for this name.
     */
    static Set<CheckerOptions.Name> optionsOf(Plugins plugins, String name, boolean workloadFirst) {
        if (!workloadFirst && CheckerCatalog.names().contains(name)) {
            return CheckerCatalog.optionsOf(name);
        }
        return find(plugins, name).map(Workload::checkerOptions).orElseGet(() -> CheckerCatalog.optionsOf(name));
    }

    private static Checker checker(String name, CheckerOptions options) {
        rejectUnsupportedOptions("checker " + name, CheckerCatalog.optionsOf(name), options);
        return CheckerCatalog.named(name, options);
    }

    /** Returns the checkers that a checker combines, or else the checker itself. */
    static List<Checker> parts(Checker checker) {
        if (checker instanceof RecheckedRun run) {
            return parts(run.checker());
        }
        if (checker instanceof WorkloadChecker workload) {
            return workload.checkers();
        }
        return checker instanceof CombinedChecker combined ? combined.checkers() : List.of(checker);
    }

    /** Returns the workload with this name. */
    static Optional<SessionWorkload> find(Plugins plugins, String name) {
        return plugins.workloads().stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst();
    }

    /**
     * Returns whether the workload is system-specific. Such workloads use their system's history format, such as
     * Maelstrom's.
     */
    static boolean isSystemSpecific(Plugins plugins, @Nullable String name) {
        return name != null
                && find(plugins, name).isPresent()
                && Stream.concat(Workloads.all().stream(), plugins.userWorkloads().stream())
                        .noneMatch(workload -> workload.name().equals(name));
    }

    /**
     * Rejects options that the workload's checkers would ignore.
     *
     * @throws UsageException naming the first such option
     */
    static void rejectUnsupportedOptions(Workload workload, CheckerOptions options) {
        rejectUnsupportedOptions("workload " + workload.name(), workload.checkerOptions(), options);
    }

    private static void rejectUnsupportedOptions(
            String subject, Set<CheckerOptions.Name> supportedOptions, CheckerOptions options) {
        for (CheckerOptions.Name name : options.overrides()) {
            if (!supportedOptions.contains(name)) {
                throw new UsageException(name.flag() + " has no effect with " + subject + "; "
                        + (supportedOptions.isEmpty()
                                ? "remove it"
                                : "use only "
                                        + supportedOptions.stream()
                                                .map(CheckerOptions.Name::flag)
                                                .collect(Collectors.joining(", ")))
                        + ", or choose another checker with --model");
            }
        }
    }

    /** Runs a workload's checkers on a history, and reports the reason from the checker that determines the verdict. */
    private record WorkloadChecker(String name, List<Checker> checkers) implements StreamedRecording.Wrapper {
        @Override
        public CheckResult check(History history, Budget budget) {
            History known = HistoryTranslator.translated(history);
            CheckResult result = decisive(known, budget);
            if (result.verdict() != Verdict.UNKNOWN) {
                return result;
            }
            CheckResult atEnd = HistoryTranslator.withFinalReads(known)
                    .map(marked -> decisive(marked, budget))
                    .orElse(result);
            return atEnd.verdict() == Verdict.INVALID
                    ? CheckResult.unknown(
                            atEnd.checker(),
                            atEnd.reason()
                                    + "; the history does not show whether the nodes had time to converge before that read (mark final reads with :final? true)")
                    : atEnd;
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            IncrementalCheck check = StreamedRecording.start(combined(), budget, archive);
            Set<String> names = new HashSet<>();
            return IncrementalCheck.decidedAtEnd(
                    operation -> {
                        if (HistoryTranslator.isForeign(operation)) {
                            throw new NotStreamableException("the history must be translated");
                        }
                        names.add(operation.f());
                        check.accept(operation);
                    },
                    () -> {
                        CheckResult result = decisive(check.finish());
                        if (result.verdict() == Verdict.UNKNOWN && names.contains(HistoryTranslator.ADD)) {
                            throw new NotStreamableException("the last reads may have to be marked as final");
                        }
                        return result;
                    });
        }

        private CombinedChecker combined() {
            return new CombinedChecker(name, checkers, List.of());
        }

        private CheckResult decisive(History history, Budget budget) {
            return decisive(combined().check(history, budget));
        }

        private static CheckResult decisive(CheckResult all) {
            CheckResult decisive = all.parts().stream()
                    .filter(part -> part.verdict() == all.verdict())
                    .findFirst()
                    .orElseThrow();
            return all.parts().size() == 1
                    ? decisive
                    : all.withChecker(decisive.checker()).withReason(decisive.reason());
        }
    }
}
