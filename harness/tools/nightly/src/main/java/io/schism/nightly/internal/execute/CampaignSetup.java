package io.schism.nightly.internal.execute;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.budget.RunSizer;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.plan.CampaignPlan;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.MatrixFile;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.Regressions;
import io.schism.nightly.internal.plan.Rehearsals;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.plan.TargetResolver;
import io.schism.nightly.internal.store.CampaignContents;
import io.schism.nightly.internal.store.CampaignDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What a campaign settles before it runs or writes anything: the directory that it starts or resumes, and its plan.
 *
 * @param matrix the matrix, with the paths of its builds on this machine
 * @param earlier the campaigns before that directory
 */
public record CampaignSetup(Matrix matrix, CampaignDirectory directory, EarlierCampaigns earlier, StoredPlan plan) {
    /**
     * Reads the matrix, and finds the directory and the plan.
     *
     * @param first the directory of the first campaign with this name
     * @throws UsageException if the matrix or the plan is invalid, or the campaign was started with another plan
     * @throws EnvironmentException if nothing can be tested on this machine
     */
    static CampaignSetup of(
            Plugins plugins,
            CampaignDirectory first,
            MatrixOptions options,
            PlanOptions planOptions,
            Baseline baseline,
            BiFunction<Matrix, Consumer<String>, List<CampaignTarget>> findTargets,
            Function<CampaignDirectory, EarlierCampaigns> readEarlier,
            Consumer<String> progress) {
        Matrix written = options.read(plugins);
        Matrix matrix = written.withBuildsAt(options.sentBuilds());
        Gate gate = matrix.gate(baseline);
        // Several targets can have the same thing to say.
        Set<String> said = ConcurrentHashMap.newKeySet();
        List<CampaignTarget> found = findTargets.apply(matrix, line -> {
            if (said.add(line)) {
                progress.accept(line);
            }
        });
        CampaignDirectory directory = directoryFor(first, written, found, progress);
        EarlierCampaigns earlier = readEarlier.apply(directory);
        return new CampaignSetup(
                matrix, directory, earlier, loadOrMakePlan(directory, earlier, matrix, found, planOptions, gate));
    }

    /** Returns the first of a directory and its numbered siblings that has no runs of another matrix or build. */
    private static CampaignDirectory directoryFor(
            CampaignDirectory first, Matrix matrix, List<CampaignTarget> targets, Consumer<String> progress) {
        CampaignDirectory directory = first;
        for (int number = 2; hasRuns(directory); number++) {
            if (MatrixFile.of(matrix.plugins(), directory).definesSameCampaign(matrix)
                    && StoredPlan.in(directory.path())
                            .flatMap(plan -> plan.otherBuilds(targets))
                            .isEmpty()) {
                return directory;
            }
            directory = first.another(number);
        }
        if (!directory.name().equals(first.name())) {
            progress.accept("campaign " + first.name() + " had another build or matrix, so this is a new one");
        }
        return directory;
    }

    /** Refuses a campaign that has lost a record, because repeating a run must not replace what it had found. */
    private static boolean hasRuns(CampaignDirectory directory) {
        new CampaignContents(directory).verify(CampaignContents.RECORDS);
        return !directory.runs().isEmpty();
    }

    /** Returns the plan that the campaign has followed so far, or else the given one, or else a new one. */
    private static StoredPlan loadOrMakePlan(
            CampaignDirectory directory,
            EarlierCampaigns earlier,
            Matrix matrix,
            List<CampaignTarget> found,
            PlanOptions planOptions,
            Gate gate) {
        Optional<StoredPlan> given = planOptions.file().map(StoredPlan::read);
        Optional<StoredPlan> followed = directory.runs().isEmpty() ? Optional.empty() : StoredPlan.in(directory.path());
        followed.ifPresent(plan -> {
            if (given.filter(other -> !other.digest().equals(plan.digest())).isPresent()
                    || planOptions.seed().filter(seed -> seed != plan.seed()).isPresent()) {
                throw new UsageException("campaign " + directory.name()
                        + " was started with another --seed or --plan; choose a new --name");
            }
        });

        if (found.stream().noneMatch(CampaignTarget::usable)) {
            throw new EnvironmentException("nothing can be tested on this machine; see the skipped targets above");
        }
        Optional<StoredPlan> stored = followed.or(() -> given);
        stored.ifPresent(plan -> plan.requireWithin(matrix, found));
        return stored.orElseGet(() -> StoredPlan.of(directory, earlier, found, planOptions.seed(), gate));
    }

    /** Returns the time limit, less what an interrupted campaign in the directory has spent. */
    TimeBudget timeBudget(Duration budget, LongSupplier clock, long startNanos) {
        long usable = plan.targets().stream().filter(CampaignTarget::usable).count();
        return new TimeBudget(directory, budget, usable, clock, startNanos);
    }

    /**
     * Returns the number of the run with which a plan ends, unless its budget does so first. Whoever gives a few minutes
     * to the upgrade of a deployment waits for the answer, and gets it as soon as the rehearsals have ended.
     */
    static int lastRun(Matrix matrix, StoredPlan stored, CampaignPlan plan, PlanOptions options, TimeBudget time) {
        return time.isShort(options.shards())
                        && options.shards() == 1
                        && Rehearsals.areAllThatIsAsked(matrix, stored.targets())
                ? Math.min(plan.openingRuns(), options.maxRuns())
                : options.maxRuns();
    }

    /**
     * Describes what a campaign with these arguments would run. Writes nothing, executes no program that the matrix
     * names, and contacts none of its hosts.
     *
     * @throws UsageException if the matrix, one of its files or a regression file is invalid
     */
    public static List<String> preview(
            Plugins plugins,
            CampaignDirectory campaignDirectory,
            Duration budget,
            MatrixOptions matrix,
            PlanOptions planOptions,
            Baseline baseline,
            Optional<Path> regressions,
            Consumer<String> progress) {
        long startNanos = System.nanoTime();
        CampaignSetup setup = of(
                plugins,
                campaignDirectory,
                matrix,
                planOptions,
                baseline,
                TargetResolver::preview,
                EarlierCampaigns::previewBefore,
                progress);
        regressions.filter(_ -> planOptions.shard() == 1).ifPresent(directory -> {
            int replays = Regressions.plan(directory, plugins, setup.plan.targets(), progress)
                    .size();
            progress.accept(directory + ": " + Formats.count(replays, "replay") + " before the planned runs");
        });
        TimeBudget time = setup.timeBudget(budget, System::nanoTime, startNanos);
        long runs = new RunSizer(time, setup.plan.targets()).estimateRuns(setup.directory.runs());
        CampaignPlan plan = new CampaignPlan(plugins, setup.plan);
        return plan.lines(Math.min(runs, lastRun(setup.matrix, setup.plan, plan, planOptions, time)));
    }
}
