package io.schism.nightly.internal.command;

import io.schism.base.spi.input.Sizes;
import io.schism.checkers.UsageException;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.execute.Campaign;
import io.schism.nightly.internal.execute.CampaignSetup;
import io.schism.nightly.internal.kubernetes.KubernetesCampaign;
import io.schism.nightly.internal.kubernetes.Manifests;
import io.schism.nightly.internal.kubernetes.PortableCommand;
import io.schism.nightly.internal.plan.LocalBuilds;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.Regressions;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.RemoteShards;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code schism nightly}: runs a campaign of many tests and reports one overall verdict. */
@Command(
        name = "nightly",
        subcommands = {NightlyAcceptCommand.class, NightlyMergeCommand.class, NightlyPodCommand.class},
        description = {
            "Run a test campaign on your cluster or your build, or else on etcd and Ratis.",
            "The report lists failures, commands to reproduce them, and coverage. Run the same command "
                    + "again to resume an interrupted campaign."
        },
        footer = {
            "",
            "Exit codes: 0 nothing new failed, 1 invalid (a new violation, a failing regression file or an exceeded limit), 2 unknown (an undecided failure, a missing reference, or too little was tested)."
        })
@HelpPosition(group = HelpPosition.Group.START, value = 20)
public final class NightlyCommand extends Subcommand {
    private static final Pattern SHARD = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

    @Option(names = "--budget", paramLabel = "TIME", description = "Time limit for the campaign (default: 8h).")
    private Duration budget = Duration.ofHours(8);

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Most clusters to run at once per machine (default: by cores and memory).")
    private Optional<Integer> jobs = Optional.empty();

    @Option(
            names = "--keep",
            paramLabel = "SIZE",
            description =
                    "Disk quota of all campaigns together. Above it, the oldest runs are reduced to their summaries (default: 20GB).")
    private String keep = "20GB";

    @Option(
            names = "--regressions",
            paramLabel = "DIR",
            description =
                    "Reproducers to replay first (default: ./" + Regressions.DEFAULT_DIRECTORY + ", if it exists).")
    private Optional<Path> regressions = Optional.empty();

    @Option(
            names = "--matrix",
            paramLabel = "FILE",
            description =
                    "YAML file that selects targets, workloads and faults. See docs/how-to/run-nightly-campaigns.md.")
    private Optional<Path> matrixFile = Optional.empty();

    @Option(
            names = "--keep-settings",
            description = "Test only the cluster that you run: the nodes and settings of the matrix, or the defaults.")
    private boolean keepSettings;

    @Option(
            names = "--fail-on-new-harm",
            description = "Also fail if an old failure harms a client in a way that no earlier campaign listed.")
    private boolean failOnNewHarm;

    @Option(names = "--list", description = "Show what would be tested, without running anything.")
    private boolean list;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the campaign. The same name resumes it (default: the date).")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Make a repeatable plan, which depends on this number and not on earlier campaigns.")
    private Optional<Long> seed = Optional.empty();

    @Option(
            names = "--max-runs",
            paramLabel = "N",
            description = "End after the first N runs of the plan, over all shards, even if budget is left.")
    private int maxRuns = Integer.MAX_VALUE;

    @Option(
            names = "--write-plan",
            paramLabel = "FILE",
            description = "Write the plan to FILE for use with --plan, without running anything.")
    private Optional<Path> writePlan = Optional.empty();

    @Option(names = "--plan", paramLabel = "FILE", description = "Follow the plan that --write-plan has written.")
    private Optional<Path> plan = Optional.empty();

    @Option(
            names = "--shard",
            paramLabel = "I/N",
            description = "Run only shard I of N, such as 1/3, to split a campaign across machines that have the same "
                    + "systems.")
    private String shard = "1/1";

    @Option(
            names = "--runs",
            paramLabel = "DIR",
            description = "Write the campaign to DIR/campaigns/NAME (default: ./runs).")
    private Path runs = Path.of("runs");

    @Option(names = "--no-fail-fast", description = "Let each run continue after its first violation.")
    private boolean noFailFast;

    @Mixin
    private BaselineOptions baseline = new BaselineOptions();

    /** Set for the shards of {@code --on kubernetes}, whose own verdicts and reports do not concern the user. */
    @Option(names = "--no-summary", hidden = true)
    private boolean noSummary;

    /** Pairs of paths, which may contain any separator. */
    @Option(names = PortableCommand.SENT_BUILD, arity = "2", hidden = true)
    private List<String> sentBuilds = new ArrayList<>();

    @ArgGroup(validate = false, heading = "%nOn Kubernetes:%n")
    private KubernetesOptions kubernetes = new KubernetesOptions();

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Main main;

    @Spec
    void addTestOptions(CommandSpec command) {
        TestOptions.add(command, TestKey.SYSTEM, "Test only this system (default: all that are installed).");
        TestOptions.add(command, TestKey.BINARY, "Test only this build of the system: a path, or a version (3.7).");
        TestOptions.add(
                command,
                TestKey.AGAINST,
                "Reference build or image, whose own failures do not fail a changed build; none to count every failure (default: the release that the build derives from). With another version, the upgrade is rehearsed.");
        TestOptions.add(
                command,
                TestKey.TARGET_NAME,
                "Name of that build in ids and output, such as our-fork (default: system and version).");
        TestOptions.add(
                command,
                TestKey.IMAGE,
                "Container image for the nodes. With --on kubernetes, the image with Schism, from doctor --images harness.");
        TestOptions.add(command, TestKey.SET, "System setting, as for schism test; repeatable.");
        TestOptions.addCluster(command, MatrixOptions.TEST_KEYS::contains);
    }

    @Override
    public Integer call() {
        PrintWriter out = out();
        boolean onKubernetes = kubernetes.selected(spec);
        PlanOptions planOptions = planOptions(onKubernetes ? "1/" + kubernetes.shards() : shard);
        CampaignDirectory directory = CampaignDirectory.named(
                runs,
                name.or(planOptions::campaignName)
                        .orElseGet(() -> CampaignDirectory.dayOf(Instant.now()).toString()));
        long limit = Sizes.parse("--keep", keep);
        Baseline accepted = baseline.load(plugins(), noSummary || kubernetes.dryRun() ? line -> {} : out::println)
                .orElse(Baseline.EMPTY);
        MatrixOptions matrix = new MatrixOptions(matrixFile, target(onKubernetes), switches(), sentBuilds());
        Optional<Path> reproducers = regressions.or(
                () -> Optional.of(Path.of(Regressions.DEFAULT_DIRECTORY)).filter(Files::isDirectory));
        if (onKubernetes) {
            KubernetesOptions.requirePortable(matrix.read(plugins()));
            reproducers.ifPresent(kubernetes::sendRegressions);
            return runOnKubernetes(directory, matrix, planOptions, accepted, limit);
        }
        if (list) {
            CampaignSetup.preview(
                            plugins(), directory, budget, matrix, planOptions, accepted, reproducers, out::println)
                    .forEach(out::println);
            out.flush();
            return ExitCode.VALID.number();
        }
        Campaign campaign = new Campaign(
                plugins(),
                main.relaunchCommand(),
                directory,
                budget,
                matrix,
                planOptions,
                accepted,
                limit,
                out::println,
                System::nanoTime);
        if (writePlan.isPresent()) {
            String description = campaign.writePlan(writePlan.get());
            if (!noSummary) {
                out.println(description);
            }
            return ExitCode.VALID.number();
        }
        campaign.failFast(!noFailFast);
        reproducers.ifPresent(campaign::replayFirst);
        try (Interrupts interrupts = Interrupts.handledBy(campaign::stop)) {
            CampaignReport report = campaign.run();
            return noSummary
                    ? ExitCode.of(report.verdict()).number()
                    : printResult(campaign.campaignDirectory(), report, out);
        }
    }

    /** Returns the keys that the options give to the only target. */
    private TestSpec target(boolean onKubernetes) {
        TestSpec given =
                TestOptions.given(spec).only(MatrixOptions.TEST_KEYS::contains).without(TestKey.KEEP_SETTINGS);
        return onKubernetes ? given.without(TestKey.IMAGE) : given;
    }

    private List<String> switches() {
        List<String> keys = new ArrayList<>();
        if (keepSettings) {
            keys.add("keep-settings");
        }
        if (failOnNewHarm) {
            keys.add("fail-on-new-harm");
        }
        return keys;
    }

    private Map<String, String> sentBuilds() {
        Map<String, String> paths = new HashMap<>();
        for (int i = 0; i < sentBuilds.size(); i += 2) {
            paths.put(sentBuilds.get(i), sentBuilds.get(i + 1));
        }
        return paths;
    }

    private int runOnKubernetes(
            CampaignDirectory directory, MatrixOptions matrix, PlanOptions planOptions, Baseline accepted, long limit) {
        PrintWriter out = out();
        Manifests manifests = new Manifests(kubernetes.job(budget));
        if (kubernetes.dryRun()) {
            LocalBuilds.namedBy(plugins(), matrix).stream()
                    .filter(program -> Files.exists(Path.of(program)))
                    .forEach(program -> err().println("schism: the CronJob looks for " + program
                            + " in its own pod; copy the build to its volume, and name its path below runs/"));
            out.print(manifests.dryRun(kubernetes.scheduledCommand(baseline.sources()), kubernetes.schedule()));
            out.flush();
            return ExitCode.VALID.number();
        }
        PortableCommand command = kubernetes.shardCommand(baseline.sources());
        StringBuilder settings = new StringBuilder(kubernetes.settings());
        LocalBuilds.of(plugins(), matrix, out::println).forEach((program, files) -> {
            String build = command.addBuild(program, files);
            out.println("sending " + build);
            settings.append(" and the build ").append(build);
        });
        try (RemoteShards shards =
                RemoteShards.open(plugins(), directory, matrix, planOptions, accepted, settings.toString())) {
            KubernetesCampaign campaign = new KubernetesCampaign(manifests, shards, command, limit, out::println);
            try (Interrupts interrupts = Interrupts.handledBy(campaign::stop)) {
                Optional<CampaignReport> report = campaign.run();
                if (report.isEmpty()) {
                    out.println("UNKNOWN  the campaign was stopped before its first run ended");
                    return ExitCode.UNKNOWN.number();
                }
                return printResult(shards.campaign(), report.get(), out);
            }
        }
    }

    /**
     * Prints the campaign's verdict, appends it to the GitHub job summary if there is one, and returns the exit code.
     */
    static int printResult(CampaignDirectory directory, CampaignReport report, PrintWriter out) {
        out.println();
        report.consoleLines().forEach(out::println);
        String summary = System.getenv("GITHUB_STEP_SUMMARY");
        if (summary != null && !summary.isEmpty()) {
            try {
                Files.writeString(
                        Path.of(summary),
                        Files.readString(directory.path().resolve("summary.md")),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            } catch (IOException e) {
                out.println("cannot write the GitHub job summary: " + e);
            }
        }
        out.flush();
        return ExitCode.of(report.verdict()).number();
    }

    private PlanOptions planOptions(String shardOfAll) {
        Matcher matcher = SHARD.matcher(shardOfAll);
        if (!matcher.matches() || Integer.parseInt(matcher.group(1)) > Integer.parseInt(matcher.group(2))) {
            throw new UsageException("--shard (" + shard + ") must be I/N with I from 1 to N; write it as 1/4");
        }
        int shards = Integer.parseInt(matcher.group(2));
        if (maxRuns < shards) {
            throw new UsageException("--max-runs (" + maxRuns + ") must be at least " + shards + ", one per shard");
        }
        if (seed.isPresent() && plan.isPresent()) {
            throw new UsageException("--seed has no effect on an existing --plan; pass it with --write-plan instead");
        }
        return new PlanOptions(
                seed, plan, maxRuns, Integer.parseInt(matcher.group(1)), shards, MachineCapacity.of(Jobs.of(jobs)));
    }
}
