package io.schism.nightly.internal.command;

import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.kubernetes.JobOptions;
import io.schism.nightly.internal.kubernetes.PortableCommand;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.Regressions;
import io.schism.results.spi.spec.TestKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The options of {@code nightly --on kubernetes}, and the command lines that it derives for pods. */
final class KubernetesOptions {
    private static final int MAX_SHARDS = 100;

    /** The options of {@code nightly} that the caller applies, or sets differently for each shard. */
    private static final Set<String> CALLER_ONLY = Set.of("--name", "--runs", "--keep", "--seed", "--plan");

    /** The options that do not apply to the caller in a CronJob. */
    private static final Set<String> NOT_SCHEDULED =
            Set.of("--name", "--runs", "--context", "--namespace", "--dry-run", "--schedule");

    /** The places where a campaign can run. */
    enum Platform {
        LOCAL,
        KUBERNETES
    }

    @Option(
            names = "--on",
            paramLabel = "PLATFORM",
            description =
                    "Where to run the campaign: local (default) or kubernetes, which takes the options of this section. See docs/how-to/run-campaigns-on-kubernetes.md.")
    private Platform platform = Platform.LOCAL;

    @Option(names = "--shards", paramLabel = "N", description = "Number of pods (default: 1).")
    private int shards = 1;

    @Option(names = "--context", paramLabel = "NAME", description = "Context of kubectl (default: the current one).")
    private String context = "";

    @Option(names = "--namespace", paramLabel = "NAME", description = "Namespace (default: that of the context).")
    private String namespace = "";

    @Option(names = "--privileged", description = "Use privileged pods, which add disk and power faults.")
    private boolean privileged;

    @Option(
            names = "--pod-cpu",
            paramLabel = "CPUS",
            description = "CPU request of a pod, and the number of cores that it uses (default: 2).")
    private String cpu = "2";

    @Option(
            names = "--pod-memory",
            paramLabel = "SIZE",
            description = "Memory request and limit of a pod (default: 4Gi).")
    private String memory = "4Gi";

    @Option(
            names = "--pod-spec",
            paramLabel = "FILE",
            description = "YAML with further fields of the pod spec, such as nodeSelector, tolerations or"
                    + " imagePullSecrets.")
    private Optional<Path> podSpec = Optional.empty();

    @Option(
            names = "--start-timeout",
            paramLabel = "TIME",
            description = "Give up a shard whose pod does not start within this time (default: 10m).")
    private Duration startTimeout = Duration.ofMinutes(10);

    @Option(names = "--dry-run", description = "Print a CronJob that runs this command, without creating it.")
    private boolean dryRun;

    @Option(
            names = "--schedule",
            paramLabel = "CRON",
            description = "Schedule of the CronJob that --dry-run prints (default: \"0 20 * * *\").")
    private String schedule = "0 20 * * *";

    /** Set by the CronJob: the name and the uid of its Job, and the node of its pod. */
    @Option(names = "--scheduled-as", arity = "3", hidden = true)
    private List<String> scheduledAs = new ArrayList<>();

    /** The value of {@code --image}, which names the image of the nodes on any other platform. */
    private String image = "";

    private Optional<Path> regressions = Optional.empty();

    @SuppressWarnings("NullAway.Init") // selected sets it
    private CommandSpec nightly;

    /**
     * Returns whether the campaign runs on Kubernetes. Call this first: picocli tells a group its command only if
     * one of its options is given.
     *
     * @throws UsageException if an option does not suit the platform
     */
    boolean selected(CommandSpec command) {
        nightly = command;
        if (platform == Platform.LOCAL) {
            reject(name -> isOwn(name) && !name.equals("--on"), "needs --on kubernetes");
            return false;
        }
        reject(Set.of("--shard", "--write-plan", "--list")::contains, "cannot be combined with --on kubernetes");
        if (!dryRun) {
            reject("--schedule"::equals, "needs --dry-run, which prints a CronJob for kubectl apply");
        }
        image = TestOptions.given(command).find(TestKey.IMAGE).orElse("");
        if (image.isBlank()) {
            throw new UsageException(
                    "--on kubernetes needs --image; build one with schism doctor --images harness and push it");
        }
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new UsageException("--shards (" + shards + ") must be from 1 to " + MAX_SHARDS);
        }
        return true;
    }

    /**
     * Rejects a cluster whose files would have to be sent to the pods. They refer to other files, and can hold secrets.
     */
    static void requirePortable(Matrix matrix) {
        for (TestKey<String> key : MatrixOptions.CLUSTER_FILES) {
            if (matrix.targets().stream().anyMatch(target -> target.test().has(key))) {
                throw new UsageException("--on kubernetes cannot send the file of " + key.option()
                        + " to its pods; omit --on, and use --shard to split the campaign across machines");
            }
        }
    }

    /** Sends the files in a directory with the commands for pods. */
    void sendRegressions(Path directory) {
        regressions = Optional.of(directory);
    }

    int shards() {
        return shards;
    }

    boolean dryRun() {
        return dryRun;
    }

    String schedule() {
        return schedule;
    }

    JobOptions job(Duration budget) {
        Optional<JobOptions.Night> night = Optional.of(scheduledAs)
                .filter(values -> !values.isEmpty())
                .map(values -> new JobOptions.Night(values.get(0), values.get(1), values.get(2)));
        return new JobOptions(
                image, shards, context, namespace, privileged, cpu, memory, podSpec, startTimeout, budget, night);
    }

    /** Returns the options that must not change when a campaign is resumed. */
    String settings() {
        return "--image " + image + " --shards " + shards + (privileged ? " --privileged" : "");
    }

    /** Returns the part of the user's command that every shard runs. */
    PortableCommand shardCommand(List<String> baselines) {
        return command(name -> !isOwn(name) && !CALLER_ONLY.contains(name), baselines);
    }

    /** Returns the user's command as a CronJob runs it. */
    PortableCommand scheduledCommand(List<String> baselines) {
        return command(name -> !NOT_SCHEDULED.contains(name), baselines);
    }

    /** Copies the selected options. The baselines are given separately, because the default file has no option. */
    private PortableCommand command(Predicate<String> included, List<String> baselines) {
        PortableCommand command = new PortableCommand();
        OptionSpec plugin = nightly.root().findOption("--plugin");
        if (plugin != null && !plugin.stringValues().isEmpty()) {
            command.addPlugin(plugin.stringValues().get(0));
        }
        OptionSpec baseline = nightly.findOption("--baseline");
        for (OptionSpec option : given()) {
            if (included.test(option.longestName())
                    && !option.equals(baseline)
                    && !option.longestName().equals("--regressions")) {
                add(command, option, option.stringValues());
            }
        }
        for (String source : baselines) {
            if (source.equals(Baseline.KNOWN_BUGS)) {
                add(command, baseline, List.of(source));
            } else {
                Path file = Path.of(source);
                command.addFile(
                        baseline.longestName(),
                        file,
                        BaselineFile.selfContained(file).getBytes(StandardCharsets.UTF_8));
            }
        }
        regressions.ifPresent(directory -> command.addDirectory("--regressions", Regressions.files(directory)));
        return command;
    }

    private static void add(PortableCommand command, OptionSpec option, List<String> values) {
        String name = option.longestName();
        if (option.arity().max() == 0) {
            command.add(name);
            return;
        }
        for (String value : values) {
            if (option.paramLabel().equals("FILE") && Files.isRegularFile(Path.of(value))) {
                command.addFile(name, Path.of(value));
            } else {
                command.add(name + "=" + value);
            }
        }
    }

    private boolean isOwn(String name) {
        return nightly.findOption(name).group() != null
                || (platform == Platform.KUBERNETES && name.equals(TestKey.IMAGE.option()));
    }

    private Set<OptionSpec> given() {
        return new LinkedHashSet<>(nightly.commandLine().getParseResult().matchedOptions());
    }

    private void reject(Predicate<String> rejected, String reason) {
        given().stream()
                .map(OptionSpec::longestName)
                .filter(rejected)
                .findFirst()
                .ifPresent(name -> {
                    throw new UsageException(name + " " + reason);
                });
    }
}
