package io.schism.cli.spi.console;

import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.Target;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The command-line options that derive from the {@link TestKey}s. */
public final class TestOptions {

    private TestOptions() {}

    /** Adds the option of every key to a command. Its help lists only those that are {@code shown}. */
    public static void addTo(CommandSpec command, Predicate<TestKey<?>> shown) {
        TestKey.all().stream()
                .filter(key -> key.isOption() && key.section() != TestKey.Section.COMPARISON)
                .forEach(key -> command.addOption(option(key)
                        .hidden(!shown.test(key) || key.is(TestKey.Trait.HIDDEN))
                        .build()));
    }

    /**
     * Adds the options that a stored run cannot supply: settings, and whatever names a program, an image or a host. The
     * caller adds {@code --binary}.
     */
    public static void addProgramsAndHosts(CommandSpec command) {
        add(
                command,
                TestKey.SET,
                "A setting that overrides the recorded one, or that could name a program; repeatable.");
        addCluster(command, key -> key.is(TestKey.Trait.EXTERNAL) && !key.equals(TestKey.BINARY));
    }

    /**
     * Adds the selected options that describe a cluster, apart from those that the command already has. The help lists
     * only those that take the user's own cluster.
     */
    public static void addCluster(CommandSpec command, Predicate<TestKey<?>> selected) {
        TestKey.all().stream()
                .filter(key -> key.section() == TestKey.Section.CLUSTER && selected.test(key))
                .filter(key -> command.findOption(key.option()) == null)
                .forEach(key -> command.addOption(
                        option(key).hidden(!TestKey.OWN_CLUSTER.contains(key)).build()));
    }

    /** Adds the option of one key to a command. {@code help} replaces the key's own, if there is any. */
    public static void add(CommandSpec command, TestKey<?> key, String... help) {
        command.addOption((help.length == 0 ? option(key) : option(key).description(help)).build());
    }

    private static OptionSpec.Builder option(TestKey<?> key) {
        OptionSpec.Builder option = OptionSpec.builder(key.option())
                .paramLabel(key.label())
                .description(key.help().stream()
                        .map(text -> text.replace("%", "%%").replace("{values}", "${COMPLETION-CANDIDATES}"))
                        .toArray(String[]::new));
        if (key.help().stream().anyMatch(text -> text.contains("{values}"))) {
            option.completionCandidates(() -> values(key).iterator());
        }
        return switch (key.syntax()) {
            case SWITCH ->
                option.type(Boolean.class).negatable(key.defaultValue().isEmpty());
            // The shell completes a path.
            case SINGLE -> option.type(List.of("FILE", "DIR").contains(key.label()) ? Path.class : String.class);
            case REPEATABLE -> option.type(List.class).auxiliaryTypes(String.class);
        };
    }

    /**
     * Returns the test that the parsed options of a command describe.
     *
     * @throws UsageException if a value is malformed
     */
    public static TestSpec given(CommandSpec command) {
        Map<TestKey<?>, List<String>> arguments = new LinkedHashMap<>();
        for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
            Object value = option.getValue();
            keyOf(option)
                    .ifPresent(key -> arguments.put(
                            key, value instanceof Boolean on ? List.of(on.toString()) : option.originalStringValues()));
        }
        return TestSpec.ofArguments(arguments);
    }

    /**
     * Returns the test in a file, if there is one, overridden by the parsed options of a command.
     *
     * @throws UsageException if the file or a value is malformed
     */
    public static TestSpec given(CommandSpec command, Optional<Path> file) {
        return file.map(TestFile::read).orElse(TestSpec.EMPTY).overriddenBy(given(command));
    }

    /** Returns the command that repeats a test. It spells out a test file where possible, because that may change. */
    public static List<String> commandLine(CommandSpec command, TestSpec test) {
        List<String> line = new ArrayList<>(List.of(CommandLine.launcher()));
        if (command.commandLine().getParseResult().matchedPositionals().isEmpty()
                || test.inlinePlan().isPresent()) {
            line.addAll(command.root().commandLine().getParseResult().originalArgs());
        } else {
            line.addAll(otherOptions(command.root()));
            line.add(command.name());
            line.addAll(test.arguments());
            line.addAll(otherOptions(command));
        }
        return line;
    }

    /** Returns the parsed options of a command that are not keys, with their arguments. */
    private static List<String> otherOptions(CommandSpec command) {
        return command.commandLine().getParseResult().matchedOptionsSet().stream()
                .filter(option -> keyOf(option).isEmpty())
                .flatMap(option -> option.arity().max() == 0
                        ? Stream.of(option.longestName())
                        : option.originalStringValues().stream()
                                .flatMap(value -> Stream.of(option.longestName(), value)))
                .toList();
    }

    private static Optional<TestKey<?>> keyOf(OptionSpec option) {
        return TestKey.named(option.longestName().substring("--".length()));
    }

    /**
     * Returns what help and completion offer. Only installed plug-ins count, so that neither depends on
     * {@code --plugin}.
     */
    private static Stream<String> values(TestKey<?> key) {
        Plugins plugins = Plugins.installed();
        return switch (key.name()) {
            case "system" -> plugins.systemNames().stream();
            case "env" -> plugins.environments().stream().map(EnvironmentProvider::name);
            case "workload" ->
                plugins.systems().stream()
                        .flatMap(system -> SystemWorkloads.of(system).workloads().stream())
                        .filter(workload -> !workload.description().lesson())
                        .map(Workload::name)
                        .distinct();
            case "faults" -> plugins.faults().families().stream().map(FaultFamily::name);
            case "intensity" ->
                Stream.of(Intensity.values())
                        .map(intensity -> intensity.id() + " (a fault every "
                                + intensity.interval().toSeconds() + " s)");
            case "targets" -> Stream.of(Target.values()).map(Target::id);
            case "set" ->
                plugins.systems().stream()
                        .map(system -> "for " + system.name() + " "
                                + system.parameters().stream()
                                        .map(Parameter::name)
                                        .collect(Collectors.joining(", ")));
            default -> throw new IllegalStateException("the help of " + key + " lists values, but there are none");
        };
    }
}
