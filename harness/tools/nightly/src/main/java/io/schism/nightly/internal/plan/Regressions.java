package io.schism.nightly.internal.plan;

import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.base.InputException;
import io.schism.base.spi.file.Sha256;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Plans the replays of the reproducers that the user keeps as regression tests. */
public final class Regressions {
    /** The directory that is used if it exists and no other is named. */
    public static final String DEFAULT_DIRECTORY = "schism-regressions";

    private Regressions() {}

    /**
     * Returns a replay of each file in a directory on each target of its system, by the purpose of its run.
     * Leaves out the {@link #unplayable} ones.
     *
     * @param progress receives a line for each file that no target can play
     * @throws UsageException if the directory is unreadable, or a file is not an intact reproducer
     */
    public static Map<Purpose, PlannedRun> plan(
            Path directory, Plugins plugins, List<CampaignTarget> targets, Consumer<String> progress) {
        // A file is only read here. Each replay checks its settings against those of one target.
        Map<String, String> settings = new HashMap<>();
        targets.forEach(target -> settings.putAll(target.options().get(TestKey.SET)));
        Replayer.Options options =
                new Replayer.Options(plugins, List.of(), TestSpec.EMPTY.withSettings(settings), directory);
        Map<Purpose, PlannedRun> runs = new LinkedHashMap<>();
        for (Path file : files(directory)) {
            if (lacksLockStep(file)) {
                continue;
            }
            Replayer.Recording recording = Replayer.open(file, options);
            List<CampaignTarget> ofSystem = targets.stream()
                    .filter(target -> target.usable()
                            && target.options().find(TestKey.SYSTEM).equals(Optional.of(recording.system())))
                    .toList();
            List<CampaignTarget> able = ofSystem.stream()
                    .filter(target -> !recording.lockStep()
                            || target.options()
                                    .find(TestKey.ENV)
                                    .map(plugins::environment)
                                    .map(EnvironmentProvider::placement)
                                    .equals(Optional.of(Placement.PROCESSES)))
                    .toList();
            if (ofSystem.isEmpty()) {
                progress.accept("skipped " + file + ": it is for " + recording.system()
                        + ", which this campaign does not test");
            } else if (able.isEmpty()) {
                throw new UsageException(file + " needs local nodes of " + recording.system()
                        + "; add such a target, or name another directory with --regressions");
            }
            able.forEach(target -> runs.put(purpose(file, target), PlannedRun.replaying(target, file, recording)));
        }
        return runs;
    }

    /** Names the schedules in a directory if lock-step is not installed; empty if every file can be played. */
    public static Optional<String> unplayable(Path directory) {
        List<String> names = files(directory).stream()
                .filter(Regressions::lacksLockStep)
                .map(file -> String.valueOf(file.getFileName()))
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("regression schedules were not run (" + String.join(", ", names) + "), because "
                        + LockStepService.MISSING);
    }

    private static boolean lacksLockStep(Path file) {
        try {
            return LockStepService.installed().isEmpty()
                    && (file.toString().endsWith(".schedule")
                            || Replayer.testAt(file)
                                    .map(TestFile::read)
                                    .filter(TestSpec::isSchedule)
                                    .isPresent());
        } catch (InputException damaged) {
            return false; // opening it reports that
        }
    }

    private static Purpose purpose(Path file, CampaignTarget target) {
        try {
            return new Purpose.Regression(
                    target.name(),
                    String.valueOf(file.getFileName()),
                    Files.isRegularFile(file) ? Sha256.of(file) : "");
        } catch (IOException e) {
            throw new UsageException(file + " cannot be read (" + e + ")", e);
        }
    }

    /**
     * Returns a replay with the comparisons that its file implies. The bug of the file counts even if the reference has
     * it or a baseline accepts it, because the file says that it was fixed.
     *
     * @param run the replay, with the comparisons that any other run with these failures would get
     * @param played the test that the replay has stored
     * @param failed whether the replay has reported the failure that its file expects
     */
    public static CampaignRun compare(CampaignRun run, TestSpec played, boolean failed) {
        boolean lockStep = played.has(TestKey.STEPS);
        // Any other test is about no particular bug, so a baseline applies to it as usual.
        ReferenceEvidence ofOwnBug = lockStep || played.has(TestKey.EXPECT)
                ? new ReferenceEvidence.Regression("a regression file expects this bug to be fixed")
                : new ReferenceEvidence.NoReference();
        CampaignRun compared = run;
        for (List<Failure> group :
                Fingerprint.group(run.target(), run.failures()).values()) {
            if (failed && group.stream().anyMatch(failure -> isBugOf(played, failure, run))) {
                compared = compared.withComparison(group, ofOwnBug);
            } else if (lockStep && group.get(0).comparison() instanceof ReferenceEvidence.Sampled) {
                // Trials on the reference run in real time, so they cannot decide this failure.
                compared = compared.withComparison(group, new ReferenceEvidence.NoReference());
            }
        }
        return compared;
    }

    /** A file that expects nothing is about the unexplained failures of its run or, without any, about all of them. */
    private static boolean isBugOf(TestSpec played, Failure failure, CampaignRun run) {
        boolean unexplained = failure.bug().isEmpty();
        return played.find(TestKey.EXPECT)
                .map(expected -> Fingerprint.meets(expected, failure))
                .orElse(unexplained
                        || run.failures().stream()
                                .noneMatch(other -> other.bug().isEmpty()));
    }

    /** Names the planned replays that have no conclusive run, none of which a campaign tolerates; empty if all have. */
    public static Optional<String> unproven(Map<Purpose, PlannedRun> planned, List<CampaignRun> runs, Gate gate) {
        List<String> problems = new ArrayList<>();
        planned.forEach((purpose, replay) -> {
            String problem = runs.stream()
                    .filter(run -> run.purpose().equals(purpose))
                    .map(run -> gate.assess(run).incomplete())
                    .reduce((first, last) -> last)
                    .orElse("not played; increase --budget");
            if (!problem.isEmpty()) {
                problems.add(replay.workload() + " on " + replay.target() + " (" + problem + ")");
            }
        });
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of("every regression file must pass, but these did not: " + String.join("; ", problems));
    }

    /** Returns the regression files in a directory, sorted by name. */
    public static List<Path> files(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(file -> String.valueOf(file.getFileName()).matches("(?!\\.|README).*"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UsageException(
                    "--regressions (" + directory + ") is not a readable directory; check the path", e);
        }
    }
}
