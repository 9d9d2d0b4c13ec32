package io.schism.core.spi.options;

import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.environment.provider.EnvironmentRequest.Containers;
import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.VariedSettings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Completes a test with the defaults that depend on its system, its workload and its environment. */
record RunDefaults(
        TestSpec test,
        DatabaseProvider system,
        SessionWorkload workload,
        EnvironmentProvider environment,
        Containers containers) {

    /** The number of slow starts that fit into the default {@code --ready-timeout}. */
    private static final int STARTS_PER_READY_TIMEOUT = 4;

    /** Returns a copy whose test has a time scale. */
    RunDefaults withTimeScale(int scale) {
        return new RunDefaults(test.with(TestKey.TIME_SCALE, scale), system, workload, environment, containers);
    }

    /** Returns the default call timeout at a time scale of 1. */
    Duration usualCallTimeout() {
        return TestDefaults.of(system).defaultCallTimeout(workload, test.get(TestKey.SET));
    }

    /** Returns the test with every default but the {@linkplain #impliedSettings implied settings}. */
    TestSpec applied() {
        Optional<Integer> recorded = recordedTimeScale();
        Optional<Integer> chosen = test.find(TestKey.TIME_SCALE).or(() -> recorded);
        int scale = chosen.orElse(1);
        Duration usualReadyTimeout = TestSpec.EMPTY.get(TestKey.READY_TIMEOUT);
        // Only generated faults are stretched, so only they and their replay need a longer run.
        boolean stretched =
                (!test.has(TestKey.PLAN) || recorded.isPresent()) && !faultsAre("none") && !test.has(TestKey.ENDPOINTS);
        TestDefaults defaults = TestDefaults.of(system);
        boolean external = test.has(TestKey.ENDPOINTS);
        int perNode = external ? workload.defaultProcessesPerNode() : defaults.defaultProcessesPerNode(workload);
        String concurrency = test.find(TestKey.CONCURRENCY).orElse(perNode + "n");
        String faults = targeted() ? Scenarios.ID : external ? ExternalCluster.FAULTS : defaultFaults(defaults);
        return test.with(TestKey.ENV, environment.name())
                .with(TestKey.NODES, nodes())
                .withOptional(TestKey.TIME_SCALE, chosen)
                .withOptional(TestKey.COMPOSE_NODES, containers.compose().map(Compose::services))
                .withDefault(TestKey.FAULTS, faults)
                .with(TestKey.OPTIONAL_FAULTS, test.get(TestKey.OPTIONAL_FAULTS) || !test.has(TestKey.FAULTS))
                .withDefault(TestKey.RATE, external ? ExternalCluster.RATE : workload.defaultRate())
                .with(TestKey.CONCURRENCY, processes(concurrency))
                .withDefault(TestKey.CALL_TIMEOUT, usualCallTimeout().multipliedBy(scale))
                .withDefault(
                        TestKey.READY_TIMEOUT,
                        Calibration.allowingForStarts(STARTS_PER_READY_TIMEOUT, scale, usualReadyTimeout))
                .withDefault(
                        TestKey.TIME_LIMIT,
                        TestSpec.EMPTY.get(TestKey.TIME_LIMIT).multipliedBy(stretched ? scale : 1))
                .withDefault(TestKey.FAIL_FAST, false)
                .withDefault(TestKey.KEEP_DATA, false)
                .withSettings(programSettings(test))
                .without(TestKey.CLIENT, TestKey.ARG)
                .withDefaults();
    }

    /** A single node has no peer to be partitioned from. */
    private String defaultFaults(TestDefaults defaults) {
        List<String> faults = Stream.of(defaults.defaultFaults().split(",", -1))
                .filter(fault -> nodes() > 1 || !fault.equals("partition"))
                .toList();
        return faults.isEmpty() ? "none" : String.join(",", faults);
    }

    /** Returns the time scale of the slow run whose {@code faults.jsonl} is the plan. */
    private Optional<Integer> recordedTimeScale() {
        return test.find(TestKey.PLAN)
                .map(plan -> plan instanceof FaultPlan.Reference file ? Path.of(file.location()) : null)
                .flatMap(RunStore::infoOfFaultLog)
                .map(info -> info.configuration().get(TestKey.TIME_SCALE.name()) instanceof Number scale
                        ? scale.intValue()
                        : null)
                .filter(scale -> scale > 1 && scale <= Calibration.MAX_SCALE);
    }

    private int nodes() {
        List<String> members = test.get(test.has(TestKey.ENDPOINTS) ? TestKey.ENDPOINTS : TestKey.HOSTS);
        return test.find(TestKey.NODES)
                .or(() -> containers.compose().map(Compose::nodes))
                .orElseGet(
                        () -> members.isEmpty() ? TestDefaults.of(system).defaultNodeCount(workload) : members.size());
    }

    /** Multiplies out a concurrency such as {@code 3n}. */
    private String processes(String concurrency) {
        return concurrency.endsWith("n")
                ? Long.toString(Long.parseLong(concurrency.replace("n", "")) * nodes())
                : concurrency;
    }

    /** Returns the settings for which {@code --client} and {@code --arg} are shorthand. */
    static Map<String, String> programSettings(TestSpec test) {
        Map<String, String> settings = new LinkedHashMap<>();
        test.find(TestKey.CLIENT).ifPresent(client -> settings.put(ClientProgramProvider.SETTING, client));
        test.find(TestKey.ARG).ifPresent(arguments -> settings.put("args", String.join("\n", arguments)));
        return settings;
    }

    /**
     * Returns the settings that the faults call for and the test does not have. They depend on the seed and on the load
     * of the machine. A cluster that Schism does not start has none, and one with {@code --keep-settings} only those
     * that restore the system's own defaults.
     */
    Map<String, String> impliedSettings() {
        if (containers.definedByUser() || test.has(TestKey.ENDPOINTS)) {
            return Map.of();
        }
        Map<String, String> explicit = test.get(TestKey.SET);
        Map<String, String> implied = new TreeMap<>();
        if (test.get(TestKey.KEEP_SETTINGS)) {
            implied.putAll(TestDefaults.of(system).asReleasedSettings());
        } else if (test.has(TestKey.PLAN)) {
            if (test.get(TestKey.PLAN) instanceof FaultPlan.Reference plan) {
                implied.putAll(TargetedSettings.ofReplay(system, Path.of(plan.location()), explicit));
            }
        } else if (targeted() || faultsAre(CrashPointSweep.ID)) {
            TestDefaults defaults = TestDefaults.of(system);
            implied.putAll(defaults.frequentSnapshotSettings());
            // The timers of a client library do not shrink with those of the servers, and other machines are not
            // measured.
            if (!workload.testsClients() && environment.placement() == Placement.PROCESSES) {
                implied.putAll(VariedSettings.of(system)
                        .realTimeSettings(explicit)
                        .draw(new SplittableRandom(test.get(TestKey.SEED))));
                if (!test.get(TestKey.KEEP_TIMEOUTS)) {
                    implied.putAll(TargetedSettings.shortTimeouts(defaults, nodes(), explicit));
                }
            }
        }
        implied.keySet().removeAll(explicit.keySet());
        return implied;
    }

    /**
     * Returns whether the run uses {@code --faults targeted}. Some workloads default to targeted faults, unless an
     * option configures random faults.
     */
    private boolean targeted() {
        boolean randomFaultsConfigured = !test.get(TestKey.INTENSITY).equals(Intensity.MEDIUM.id())
                || test.has(TestKey.TARGETS)
                || test.has(TestKey.FAULT_INTERVAL)
                || test.get(TestKey.KEEP_QUORUM);
        if ((faultsAre(Scenarios.ID) || faultsAre(CrashPointSweep.ID)) && randomFaultsConfigured) {
            throw new UsageException("--faults " + test.get(TestKey.FAULTS)
                    + " chooses its own targets and timing; omit --intensity, --targets,"
                    + " --fault-interval and --keep-quorum");
        }
        if (test.has(TestKey.ENDPOINTS) || test.has(TestKey.PLAN)) {
            return false;
        }
        boolean byDefault =
                test.has(TestKey.SCENARIOS) || TestDefaults.of(system).defaultsToTargetedFaults(workload);
        return test.has(TestKey.FAULTS) ? faultsAre(Scenarios.ID) : byDefault && !randomFaultsConfigured;
    }

    private boolean faultsAre(String source) {
        return test.find(TestKey.FAULTS).equals(Optional.of(source));
    }
}
