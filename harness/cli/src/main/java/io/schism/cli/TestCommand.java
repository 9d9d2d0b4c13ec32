package io.schism.cli;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.environment.provider.Placement;
import io.schism.api.system.DatabaseProvider;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.LivePage;
import io.schism.cli.spi.console.RunSeries;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.UsageException;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.report.CommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code schism test}: runs a test against a cluster. */
@Command(
        name = "test",
        abbreviateSynopsis = true,
        description = {
            "Start a cluster, run a workload while injecting faults, and check the history.",
            "By default: five local Apache Ratis nodes for 30 s, with partitions, kills and pauses."
        },
        footer = {"", "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.START, value = 10)
final class TestCommand extends Subcommand {
    /** The options that {@code --plan} replaces. */
    private static final List<String> REPLACED_BY_PLAN =
            List.of("--faults", "--optional-faults", "--intensity", "--targets", "--keep-quorum", "--fault-interval");

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @Option(
            names = "--repeat",
            paramLabel = "N",
            description = "Run up to N times with different seeds; stop at the first invalid run.")
    private int repeat = 1;

    @Option(names = "--live", description = "Print the URL of a page that shows the run as it happens.")
    private boolean live;

    @Option(names = "--help-all", description = "Show all options, workloads, faults and settings.")
    private boolean helpAll;

    @Mixin
    private RunOptions run = new RunOptions();

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that neither fail the run nor trigger --fail-fast, as for nightly; repeatable. "
                    + "builtin:known-bugs has the known bugs of released systems.")
    private List<String> baselines = List.of();

    @Override
    public Integer call() {
        if (helpAll) {
            TestHelp.showAll(spec.commandLine());
            spec.commandLine().usage(spec.commandLine().getOut());
            return 0;
        }
        List<String> command = new ArrayList<>(List.of(CommandLine.launcher()));
        command.addAll(spec.commandLine().getParent().getParseResult().originalArgs());
        Optional<Baseline> baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println);
        Optional<LivePage> page = live ? Optional.of(installedPage()) : Optional.empty();
        RunSeries series = new RunSeries(out(), err(), json, repeat, page, baseline);
        try {
            return series.execute(run.plugins(plugins()), command, isSpecified("--seed"), this::rejectIgnoredOptions);
        } finally {
            page.ifPresent(LivePage::close);
        }
    }

    private static LivePage installedPage() {
        return ServiceLoader.load(LivePage.class)
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        "--live needs the module schism-learn, which is not installed; add it or omit --live"));
    }

    /** Returns the names of the systems that {@code --plugin} added. */
    List<String> userSystemNames() {
        return plugins().userSystems().stream().map(DatabaseProvider::name).toList();
    }

    private void rejectIgnoredOptions(RunConfiguration configuration) {
        if (isSpecified("--plan")) {
            for (String option : REPLACED_BY_PLAN) {
                reject(option, "--plan", "the plan defines the faults, their times and their targets");
            }
        }
        String system = configuration.system().name();
        if (isSpecified("--client")
                && !system.equals(spec.commandLine().getParseResult().matchedOptionValue("--system", system))) {
            reject("--system", "--client", "your program is the adapter");
        }
        String environmentOption = "--env " + configuration.environment();
        if (configuration.keepData() && configuration.placement() != Placement.PROCESSES) {
            reject(
                    "--keep-data",
                    environmentOption,
                    "node data is removed with the nodes; only --env local can keep it");
        }
        if (configuration.placement() != Placement.CONTAINERS) {
            reject("--image", environmentOption, "only --env docker runs nodes from an image");
            if (!(configuration.system() instanceof OwnEnvironment)) {
                reject("--helper-image", environmentOption, "only containers have helpers");
            }
        }
    }

    /** Rejects an explicit option that another option, explicit or default, would override. */
    private void reject(String option, String other, String reason) {
        if (isSpecified(option)) {
            throw new UsageException(option + " has no effect with " + other + " (" + reason + "); remove one of them");
        }
    }

    private boolean isSpecified(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }
}
