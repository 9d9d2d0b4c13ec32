package io.schism.nightly.internal.replay;

import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A real-time test that is to be replayed, such as the one that {@code schism shrink} writes. Immutable.
 */
public record RunReproducer(TestSpec test) {
    /** How often a reproducer repeats its faults. This prolongs only passing trials, because the others fail fast. */
    public static final int ROUNDS = 4;

    private static final int MAX_DESCRIBED_FAULTS = 3;
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*");

    /**
     * Takes a test from a source that the user {@linkplain TestSpec#untrusted may not trust}. If that has the arguments
     * of its client in clear, also in its target's name, they are not passed on.
     */
    public static RunReproducer untrusted(TestSpec recorded) {
        TestSpec sealed = recorded.withProgramSealed();
        Optional<String> target =
                recorded.find(TestKey.TARGET_NAME).map(name -> name.replace(programIn(recorded), programIn(sealed)));
        return new RunReproducer(
                sealed.withOptional(TestKey.TARGET_NAME, target).untrusted());
    }

    /** Returns a test's client program as the name of its target has it. */
    private static String programIn(TestSpec test) {
        String setting = ClientProgramProvider.SETTING;
        Map<String, String> program = Map.of(setting, test.get(TestKey.SET).getOrDefault(setting, ""));
        return Fingerprint.software("", "", Optional.empty(), program);
    }

    /** Returns the failure to look for; by default, any. */
    public Expectation expected() {
        return test.find(TestKey.EXPECT).orElse(Expectation.of(""));
    }

    /** Returns whether a failure is the expected one. */
    boolean isReproducedBy(Failure failure) {
        return Fingerprint.meets(expected(), failure);
    }

    /** Returns the faults that the test lists. */
    public List<FaultPlan.Step> faults() {
        return test.inlinePlan().map(FaultPlan.Inline::steps).orElse(List.of());
    }

    /** Returns the name of the system that a replay with these options tests. */
    String system(Replayer.Options options) {
        TestSpec played = test.overriddenBy(options.overrides());
        return played.has(TestKey.CLIENT)
                ? options.plugins().systemForClientPrograms().name()
                : played.find(TestKey.SYSTEM)
                        .orElseGet(() -> options.plugins().defaultSystem().name());
    }

    /**
     * Checks the faults, and that the settings are only data, apart from those that the user has given.
     *
     * @throws UsageException if anything is unknown, or could name a program, a file or a host
     */
    public void validate(Replayer.Options options) {
        Plugins plugins = options.plugins();
        String system = system(options);
        DatabaseProvider provider = plugins.findSystem(system)
                .orElseThrow(() -> new UsageException(
                        "it is for the system " + system + ", which is not installed; add its --plugin"));
        TestSpec played = test.overriddenBy(options.overrides());
        test.get(TestKey.SET).forEach((name, value) -> {
            if (!NAME.matcher(name).matches()) {
                throw new UsageException("its setting " + name + " is malformed; remove it");
            }
            if (!options.settings().containsKey(name)
                    && played.get(TestKey.SET).containsKey(name)
                    && !Secrets.isSealed(name, value)
                    && couldNameProgram(value)
                    && !isChoice(provider, name)) {
                boolean isClient =
                        provider instanceof ClientProgramProvider && name.equals(ClientProgramProvider.SETTING);
                throw new UsageException(
                        isClient
                                ? "it needs a client, which a replay takes only from you; add --client PROGRAM"
                                : "it sets " + name + " to a value that could name a program;"
                                        + " read it, and repeat it with --set " + name + "=VALUE if you trust it");
            }
        });
        Secrets.missing(played.get(TestKey.SET)).ifPresent(reason -> {
            throw new UsageException(reason);
        });
        test.inlinePlan().ifPresent(faults -> plugins.faults().check(faults.plan()));
    }

    /** Even {@code 1} names a program if the reproducer came with a file of that name. */
    private static boolean couldNameProgram(String value) {
        return !CommandLine.isPlain(value) || Files.exists(Path.of(value));
    }

    /** Returns whether a setting exists and takes no free text. */
    private static boolean isChoice(DatabaseProvider provider, String name) {
        return provider.parameters().stream()
                .anyMatch(parameter -> parameter.matches(name)
                        && Stream.of("any-program", "/any/file", "--any-flag").noneMatch(parameter::accepts));
    }

    public Duration timeLimit() {
        return test.get(TestKey.TIME_LIMIT);
    }

    public RunReproducer expecting(Expectation other) {
        return new RunReproducer(test.with(TestKey.EXPECT, other));
    }

    /** Describes the run in one line, such as {@code kill@one for 2s; 12 clients of watch on 3 nodes for 6s}. */
    public String describe() {
        List<String> all = faults().stream().map(RunReproducer::describeStep).toList();
        int round = IntStream.range(1, all.size())
                .filter(size -> all.size() % size == 0
                        && all.subList(size, all.size()).equals(all.subList(0, all.size() - size)))
                .limit(1)
                .filter(size -> all.size() / size <= ROUNDS)
                .findFirst()
                .orElse(all.size());
        String injected = round == 0 || round > MAX_DESCRIBED_FAULTS
                ? Formats.count(round, "fault")
                : String.join(", ", all.subList(0, round));
        String faults = (round < all.size() ? all.size() / round + " rounds of " : "") + injected;
        if (all.isEmpty() && !test.find(TestKey.FAULTS).equals(Optional.of("none"))) {
            faults = test.has(TestKey.PLAN)
                    ? "planned faults"
                    : test.find(TestKey.FAULTS).orElse("default") + " faults";
        }
        return faults + "; "
                + test.find(TestKey.CONCURRENCY)
                        .map(count -> count + " clients of ")
                        .orElse("") + test.find(TestKey.WORKLOAD).orElse("the default workload")
                + test.find(TestKey.NODES)
                        .map(count -> " on " + Formats.count(count, "node"))
                        .orElse("") + " for " + Durations.format(timeLimit());
    }

    private static String describeStep(FaultPlan.Step step) {
        PlannedFault fault = step.fault();
        return fault.label()
                + (step.hits().isEmpty() ? "" : " (" + step.hits() + ")")
                + (fault.hold().isZero()
                        ? ""
                        : " for " + Formats.duration(fault.hold().toNanos()));
    }
}
