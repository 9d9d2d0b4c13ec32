package io.schism.nightly.internal.triage;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Decides which entries that accept a failure must prove that their bug is still there. Only {@link #stop} is thread-safe. */
final class EntryLapses {
    /** The reproducers of entries may take {@code budget / CANARY_BUDGET_DIVISOR}. */
    private static final int CANARY_BUDGET_DIVISOR = 5;

    private final Plugins plugins;
    private final List<String> schism;
    private final List<CampaignTarget> targets;
    private final CampaignDirectory campaignDirectory;
    private final TimeBudget time;
    private final BugCatalog catalog;
    private final EntryCanaries canaries;

    /** {@code mayPlay} returns whether a reproducer may start, once the machine is free. */
    EntryLapses(
            Plugins plugins,
            List<String> schism,
            List<CampaignTarget> targets,
            CampaignDirectory campaignDirectory,
            TimeBudget time,
            BooleanSupplier mayPlay,
            Consumer<String> progress) {
        this.plugins = plugins;
        this.schism = schism;
        this.targets = targets;
        this.campaignDirectory = campaignDirectory;
        this.time = time;
        this.catalog = BugCatalog.of(plugins);
        this.canaries = new EntryCanaries(
                time.total().dividedBy(CANARY_BUDGET_DIVISOR), mayPlay, line -> progress.accept("        " + line));
    }

    /** Stops the current reproducer, if there is one. */
    void stop() {
        canaries.stop();
    }

    /** Returns the evidence against an accepted failure whose entry has a reproducer that passes. */
    Optional<ReferenceEvidence> of(CampaignRun run, String id, Baseline baseline) {
        CampaignTarget target = CampaignTarget.named(run.target(), targets).orElse(null);
        if (target == null || !run.plannedTest() || run.rehearsal() || time.stopped()) {
            return Optional.empty();
        }
        Optional<KnownBug> own = baseline.find(id)
                .filter(entry -> !entry.builtin() && entry.reproducer().isPresent());
        // The settings of a target could keep a shipped reproducer from showing a bug that the build has.
        TestSpec overrides = own.isPresent()
                ? target.replayOverrides()
                : target.replayOverrides().without(TestKey.SET);
        Replayer.Options options = new Replayer.Options(
                plugins, schism, overrides, campaignDirectory.path().resolve("reproducers"));
        return own.or(() -> catalog.find(id).filter(bug -> !bug.documented() && mayHaveFixed(run, bug)))
                .flatMap(bug -> canaries.lapse(
                        target.name(),
                        bug.with("system", target.options().get(TestKey.SYSTEM)),
                        own.isEmpty(),
                        options));
    }

    /** An unmodified release keeps the bugs that are listed for its version, but a newer one may have a fix. */
    private boolean mayHaveFixed(CampaignRun run, KnownBug bug) {
        return run.trustedDirectory()
                .map(campaignDirectory.path()::resolve)
                .filter(directory -> Files.exists(directory.resolve("run.json")))
                .flatMap(directory -> RunStore.open(directory).readInfo())
                .filter(info -> !KnownBugs.isRelease(info.versions())
                        || bug.caveat(info.softwareVersion()).isPresent())
                .isPresent();
    }
}
