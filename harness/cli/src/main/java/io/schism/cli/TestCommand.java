package io.schism.cli;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.environment.Placement;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.LivePage;
import io.schism.cli.spi.console.RunSeries;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.options.TestNames;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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

    /** The keys that a plan replaces. */
    private static final List<TestKey<?>> REPLACED_BY_PLAN = List.of(
            TestKey.FAULTS,
            TestKey.OPTIONAL_FAULTS,
            TestKey.INTENSITY,
            TestKey.TARGETS,
            TestKey.KEEP_QUORUM,
            TestKey.FAULT_INTERVAL);

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A YAML test file, such as a run's test.yaml. Options override its keys.")
    private Optional<Path> file = Optional.empty();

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

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that neither fail the run nor trigger --fail-fast, as for nightly; repeatable. "
                    + Baseline.KNOWN_BUGS + " has the known bugs of released systems.")
    private List<String> baselines = List.of();

    @Spec
    void addTestOptions(CommandSpec command) {
        TestOptions.addTo(command, key -> true);
    }

    @Override
    public Integer call() {
        if (helpAll) {
            TestHelp.showAll(spec.commandLine());
            spec.commandLine().usage(spec.commandLine().getOut());
            return 0;
        }
        TestSpec given = TestOptions.given(spec);
        TestSpec written = file.map(path -> TestFile.read(path, input -> TestNames.read(input, given, plugins())))
                .orElse(TestSpec.EMPTY)
                .overriddenBy(given);
        FromFile.Resolved resolved = FromFile.read(written, plugins(), json ? line -> {} : err()::println);
        TestSpec test = resolved.test();
        err().flush();
        Optional<Baseline> baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println);
        Optional<LivePage> page = live ? Optional.of(installedPage()) : Optional.empty();
        RunSeries series = new RunSeries(out(), err(), json, repeat, page, baseline);
        try {
            return series.execute(
                    new RunOptions().plugins(plugins()).with(test).droppedSettings(resolved.dropped()),
                    TestOptions.commandLine(spec, test),
                    run -> rejectIgnoredOptions(test, run));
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

    private static void rejectIgnoredOptions(TestSpec test, RunConfiguration configuration) {
        if (test.has(TestKey.PLAN)) {
            for (TestKey<?> key : REPLACED_BY_PLAN) {
                reject(test, key, "--plan", "the plan defines the faults, their times and their targets");
            }
        }
        String system = configuration.system().name();
        if (test.has(TestKey.CLIENT) && !system.equals(test.find(TestKey.SYSTEM).orElse(system))) {
            reject(test, TestKey.SYSTEM, "--client", "your program is the adapter");
        }
        String environmentOption = "--env " + configuration.environment();
        if (configuration.keepData() && configuration.placement() != Placement.PROCESSES) {
            reject(
                    test,
                    TestKey.KEEP_DATA,
                    environmentOption,
                    "node data is removed with the nodes; only --env local can keep it");
        }
        if (configuration.placement() != Placement.CONTAINERS) {
            reject(test, TestKey.IMAGE, environmentOption, "only --env docker runs nodes from an image");
            if (!(configuration.system() instanceof OwnEnvironment)) {
                reject(test, TestKey.HELPER_IMAGE, environmentOption, "only containers have helpers");
            }
        }
    }

    /** Rejects an explicit option that another option, explicit or default, would override. */
    private static void reject(TestSpec test, TestKey<?> key, String other, String reason) {
        if (test.has(key)) {
            throw new UsageException(
                    key.option() + " has no effect with " + other + " (" + reason + "); remove one of them");
        }
    }
}
