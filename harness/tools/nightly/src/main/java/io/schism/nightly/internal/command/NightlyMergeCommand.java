package io.schism.nightly.internal.command;

import io.schism.cli.spi.console.Subcommand;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.MergedCampaign;
import io.schism.nightly.internal.store.CampaignDirectory;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism nightly merge}: merges the shards from several machines into one campaign. */
@Command(name = "merge", description = "Merge the shards of a campaign that was run with --shard.")
final class NightlyMergeCommand extends Subcommand {
    @Parameters(
            paramLabel = "DIR",
            arity = "1..*",
            description = "Shard directories, such as runs/campaigns/2026-12-17 from each machine.")
    private List<Path> shards = List.of();

    @Option(
            names = "--runs",
            paramLabel = "DIR",
            description = "Write the merged campaign to DIR/campaigns/NAME (default: ./runs).")
    private Path runs = Path.of("runs");

    @Mixin
    private BaselineOptions baseline = new BaselineOptions();

    @Override
    public Integer call() {
        CampaignDirectory campaign = CampaignDirectory.named(runs, MergedCampaign.nameOf(shards));
        CampaignReport report = baseline.load(plugins(), out()::println)
                .map(accepted -> MergedCampaign.of(plugins(), shards, campaign, accepted))
                .orElseGet(() -> MergedCampaign.of(plugins(), shards, campaign));
        return NightlyCommand.printResult(campaign, report, out());
    }
}
