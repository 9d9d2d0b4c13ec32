package io.schism.nightly.internal.shard;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.MatrixFile;
import io.schism.nightly.internal.plan.ScopeAssembler;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignContents;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.triage.CampaignFindings;
import io.schism.nightly.internal.triage.RunReports;
import io.schism.results.spi.report.PathAliases;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Merges the shards of a campaign that ran on several machines. Does not modify the shards. */
public final class MergedCampaign {

    private MergedCampaign() {}

    /**
     * Merges the shards and writes the report, with the baseline that the first shard used.
     *
     * @param shardDirectories the shard directories, each with a {@code campaign.jsonl}
     * @param campaign the destination. It may hold an earlier merge of some of the shards, whose notes and reproducers stay.
     * @throws UsageException if the shards do not belong to one campaign
     * @throws RunStoreException if a shard differs from what it has stated
     */
    public static CampaignReport of(Plugins plugins, List<Path> shardDirectories, CampaignDirectory campaign) {
        return of(plugins, shardDirectories, campaign, BaselineFile.storedIn(shardDirectories.get(0)));
    }

    /** Merges the shards like {@link #of(Plugins, List, CampaignDirectory)}, but with another baseline. */
    public static CampaignReport of(
            Plugins plugins, List<Path> shardDirectories, CampaignDirectory campaign, Baseline baseline) {
        return of(plugins, shardDirectories, campaign, baseline, Circumstances.NONE);
    }

    /**
     * What only the caller of remote shards knows.
     *
     * @param paths the user's paths of the files that were sent to the shards
     * @param losses the reasons outside the shards why the campaign must not pass
     * @param matrix replaces that of the shards, because a resumed campaign may have other rules for passing
     */
    record Circumstances(PathAliases paths, List<String> lostNodes, List<String> losses, Optional<Matrix> matrix) {
        static final Circumstances NONE = new Circumstances(PathAliases.NONE, List.of(), List.of(), Optional.empty());
    }

    static CampaignReport of(
            Plugins plugins,
            List<Path> shardDirectories,
            CampaignDirectory campaign,
            Baseline baseline,
            Circumstances known) {
        shardDirectories.forEach(MergedCampaign::verify);
        MergeDestination destination = new MergeDestination(campaign, shardDirectories);
        Map<String, CampaignTarget> targets = new LinkedHashMap<>();
        Set<String> seen = new HashSet<>();
        List<CampaignRun> runs = new ArrayList<>();
        for (int i = 0; i < shardDirectories.size(); i++) {
            Path part = shardDirectories.get(i);
            CampaignTarget.read(part)
                    .forEach(target -> targets.merge(target.name(), target, CampaignTarget::mergedWith));
            for (CampaignRun run : CampaignDirectory.at(part).runs()) {
                if (!seen.add(MergeDestination.identity(run))) {
                    throw new UsageException(
                            part + " contains runs that are also in another shard; specify each shard only once");
                }
                runs.add(relocate(run.with(known.paths), destination.partName(i)));
            }
        }
        Matrix matrix = known.matrix.orElseGet(() -> matrix(plugins, shardDirectories));
        requireSamePlan(shardDirectories);
        Optional<StoredPlan> plan = StoredPlan.in(shardDirectories.get(0));
        Optional<String> missing = Stream.concat(known.losses.stream(), missing(shardDirectories).stream())
                .reduce((some, next) -> some + "; " + next);
        try (CampaignDirectory.Lock lock = destination.lock(seen)) {
            destination.copyShards();
            Gate gate = matrix.gate(baseline);
            CampaignFindings findings = CampaignFindings.of(runs, gate);
            RunReports reports = new RunReports(plugins, campaign, stale -> {});
            runs.replaceAll(run -> {
                CampaignRun decided = findings.appliedTo(run, gate);
                reports.reviseIfChanged(run, decided, gate);
                translateTest(run, campaign, known.paths);
                return decided;
            });
            campaign.replace(runs, shardDirectories, destination::partName);
            List<CampaignTarget> all = List.copyOf(targets.values());
            CampaignTarget.write(all, campaign);
            matrix.file().write(campaign);
            plan.ifPresent(stored -> campaign.write(StoredPlan.FILE, stored.json()));
            boolean isShort = shardDirectories.stream()
                    .allMatch(part -> CampaignShard.read(part)
                            .filter(CampaignShard::shortBudget)
                            .isPresent());
            CampaignReport report = new CampaignReport(
                    campaign,
                    EarlierCampaigns.before(campaign),
                    new ScopeAssembler(
                                    matrix,
                                    gate,
                                    campaign,
                                    plan.filter(StoredPlan::incidents).isPresent())
                            .of(all, runs, missing.orElse(""), isShort, false)
                            .withLostNodes(known.lostNodes),
                    gate);
            BaselineFile.store(baseline, campaign);
            report.write();
            String digest = plan.map(StoredPlan::digest).orElse("");
            new CampaignShard(1, 1, 0, missing.orElse(""), false, digest, isShort).write(campaign);
            return report;
        }
    }

    /**
     * Returns the name of the campaign to which the shards belong.
     *
     * @throws UsageException if a directory holds no shard
     */
    public static String nameOf(List<Path> shardDirectories) {
        for (Path part : shardDirectories) {
            if (StoredPlan.in(part).isEmpty() && CampaignDirectory.at(part).lineCount() == 0) {
                throw new UsageException(
                        part + " contains no campaign runs; pass the directory that contains campaign.jsonl");
            }
        }
        Path first = shardDirectories.get(0);
        return StoredPlan.in(first)
                .map(StoredPlan::name)
                .orElse(CampaignDirectory.at(first).name());
    }

    /** Rejects a shard that was not copied completely, or has changed since. */
    private static void verify(Path part) {
        if (CampaignShard.read(part).isEmpty() && missingInEarlyMerge(part).isEmpty()) {
            throw new RunStoreException(part.resolve(CampaignShard.FILE) + " is missing; copy the whole shard again");
        }
        new CampaignContents(CampaignDirectory.at(part)).verify(CampaignContents.RECORDS);
    }

    /** Returns the missing work of a campaign that an earlier build merged, without {@code shard.json}; else empty. */
    private static Optional<String> missingInEarlyMerge(Path part) {
        CampaignDirectory campaign = CampaignDirectory.at(part);
        return CampaignShard.read(part).isEmpty() && campaign.runs().stream().anyMatch(MergeDestination::isMerged)
                ? new CampaignContents(campaign).missingInSummary()
                : Optional.empty();
    }

    /** Rejects shards of different plans, which would repeat some runs and omit others. */
    private static void requireSamePlan(List<Path> shardDirectories) {
        Map<String, Path> plans = new LinkedHashMap<>();
        for (Path part : shardDirectories) {
            CampaignShard.read(part)
                    .filter(shard -> !shard.plan().isEmpty())
                    .ifPresent(shard -> plans.putIfAbsent(shard.plan() + " in " + shard.parts() + " shards", part));
        }
        if (plans.size() > 1) {
            throw new UsageException("the shards followed different plans: "
                    + plans.entrySet().stream()
                            .map(plan -> plan.getValue() + " has plan " + plan.getKey())
                            .collect(Collectors.joining(", "))
                    + "; make one plan with --write-plan, and pass it to every shard with --plan");
        }
    }

    /** Returns the matrix that all shards share. */
    private static Matrix matrix(Plugins plugins, List<Path> shardDirectories) {
        Matrix first = MatrixFile.of(plugins, CampaignDirectory.at(shardDirectories.get(0)));
        for (Path part : shardDirectories) {
            if (!MatrixFile.of(plugins, CampaignDirectory.at(part)).definesSameCampaign(first)) {
                throw new UsageException(part + " used a different --matrix than " + shardDirectories.get(0)
                        + "; merge only shards of one campaign");
            }
        }
        return first;
    }

    /** Describes the missing shards and the unfinished work of the shards that are present. */
    private static Optional<String> missing(List<Path> shardDirectories) {
        List<CampaignShard> shards = shardDirectories.stream()
                .flatMap(part -> CampaignShard.read(part).stream())
                .toList();
        int all = shards.stream().mapToInt(CampaignShard::parts).max().orElse(0);
        Stream<String> absent = IntStream.rangeClosed(1, all)
                .filter(part -> shards.stream().noneMatch(shard -> shard.part() == part))
                .mapToObj(part -> "shard " + part + " is missing");
        Stream<String> unfinished = shards.stream()
                .filter(shard -> !shard.missing().isEmpty())
                .map(shard -> "shard " + shard.part() + ": " + shard.missing());
        // A shard without runs that neither says why nor counts them was not copied completely.
        Stream<String> empty = shardDirectories.stream()
                .filter(part -> CampaignDirectory.at(part).lineCount() == 0)
                .filter(part -> !new CampaignContents(CampaignDirectory.at(part)).countsRuns())
                .filter(part -> CampaignShard.read(part)
                        .filter(shard -> !shard.missing().isEmpty())
                        .isEmpty())
                .map(part -> part + " has no runs");
        Stream<String> merged = shardDirectories.stream()
                .flatMap(part -> missingInEarlyMerge(part).filter(missing -> !missing.isEmpty()).stream());
        return Stream.of(absent, unfinished, empty, merged)
                .flatMap(clauses -> clauses)
                .reduce((some, next) -> some + ", " + next);
    }

    private static void translateTest(CampaignRun run, CampaignDirectory campaign, PathAliases paths) {
        run.trustedDirectory()
                .map(directory -> campaign.path().resolve(directory).resolve(TestFile.NAME))
                .filter(file -> !paths.equals(PathAliases.NONE) && Files.isRegularFile(file))
                .ifPresent(file -> {
                    try {
                        AtomicFile.write(file, TestFile.versioned(paths.apply(TestFile.parse(Files.readString(file)))));
                    } catch (IOException | InputException damaged) {
                        // The record of the run has the same test, and the verdict needs neither.
                    }
                });
    }

    /** Returns the directory of the files of a shard, which is counted from 0. */
    static Path partOf(CampaignDirectory campaign, int part) {
        return campaign.path().resolve(MergeDestination.name(part));
    }

    /** Relocates a run into the merged campaign. */
    private static CampaignRun relocate(CampaignRun run, String part) {
        String directory = run.trustedDirectory().map(path -> part + "/" + path).orElse("");
        return run.at(run.target(), directory);
    }
}
