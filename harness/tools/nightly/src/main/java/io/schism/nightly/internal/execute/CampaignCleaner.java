package io.schism.nightly.internal.execute;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.KilledRuns;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.OwnedRun;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Removes what the runs of a campaign have left on the machine. Use it only while no run is in progress. */
final class CampaignCleaner {
    private final Plugins plugins;
    private final CampaignDirectory campaignDirectory;
    private final Consumer<String> progress;

    CampaignCleaner(Plugins plugins, CampaignDirectory campaignDirectory, Consumer<String> progress) {
        this.plugins = plugins;
        this.campaignDirectory = campaignDirectory;
        this.progress = progress;
    }

    /**
     * Removes the mounts, containers and data of the runs that were killed before their teardown, as {@code schism
     * clean} does. A run that was recorded with a violation keeps its data.
     */
    void cleanKilledRuns() {
        try {
            for (OwnedRun run : KilledRuns.in(campaignDirectory.path().resolve("runs"))) {
                if (!run.isLive(true)) {
                    clean(run);
                }
            }
        } catch (EnvironmentException | RunStoreException e) {
            progress.accept("cannot clean up after a killed run: " + e.getMessage());
        }
    }

    private void clean(OwnedRun killed) {
        RunDirectory run = killed.directory();
        String name = String.valueOf(run.path().getFileName());
        String used = run.readInfo().map(RunInfo::environment).orElse("");
        for (EnvironmentProvider environment : plugins.environments()) {
            if (environment.name().equals(used)) {
                environment.clean(Optional.of(name), List.of(), progress).ifPresent(progress);
            }
        }
        boolean recorded = campaignDirectory.runs().stream()
                .flatMap(each -> each.trustedDirectory().stream())
                .anyMatch(directory -> directory.endsWith(name));
        if (!recorded) {
            KilledRuns.removeNodeData(killed, true).forEach(progress);
        }
    }

    /** Removes the containers of runs that lost contact with their engine, if the engine is reachable again. */
    void removeLeakedContainers() {
        for (EnvironmentProvider environment : plugins.environments()) {
            if (environment.placement() == Placement.CONTAINERS) {
                removeLeakedContainers(environment);
            }
        }
    }

    private void removeLeakedContainers(EnvironmentProvider environment) {
        try {
            for (CampaignRun run : campaignDirectory.runs()) {
                String name = String.valueOf(Path.of(run.directory()).getFileName());
                if (run.verdict() == Verdict.UNKNOWN
                        && run.request().test().find(TestKey.ENV).equals(Optional.of(environment.name()))
                        && KilledRuns.live(campaignDirectory.path().resolve("runs"), name)
                                .isEmpty()
                        && environment
                                .clean(
                                        Optional.of(name),
                                        List.of(),
                                        line -> progress.accept(line + ", leaked by " + name))
                                .isPresent()) {
                    return;
                }
            }
        } catch (EnvironmentException e) {
            progress.accept(String.valueOf(e.getMessage()));
        }
    }
}
