package io.schism.harness.run;

import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.nemesis.run.Aiming;
import io.schism.nemesis.schedule.Durations;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What one run is to be. {@link #builder()} starts from the defaults of {@code ./schism test}; {@link RunOptions} says what each option
 * means.
 *
 * @param environment {@code local}, {@code docker} or {@code ssh}
 * @param hosts the machines of {@code ssh}, as the user's {@code ssh} knows them
 * @param faults as {@code --faults} takes them
 * @param optionalFaults whether one of these families may never happen without leaving the run unknown
 * @param targets whom faults may hit; empty leaves it to the profile
 * @param faultInterval mean time between the beginnings of two faults; empty leaves it to the profile
 * @param plan a {@code faults.jsonl}, or {@code builtin:NAME}, to be carried out in place of a plan drawn from the seed
 * @param rate operations a second, all processes together; 0 for as fast as it goes
 * @param operationsPerKey 0 leaves it to the rate
 * @param program the program to test, for systems that take one; empty leaves it to the system
 * @param image image of the nodes in containers; empty leaves it to the system
 * @param commandLine program and arguments that repeat the run
 */
public record RunConfiguration(
        SystemType system,
        String environment,
        List<String> hosts,
        int nodes,
        String workload,
        String faults,
        boolean optionalFaults,
        Profile profile,
        Set<Target> targets,
        Optional<Duration> faultInterval,
        boolean keepQuorum,
        Optional<Path> plan,
        Duration timeLimit,
        double rate,
        int concurrency,
        int operationsPerKey,
        long seed,
        Map<String, String> settings,
        Optional<String> program,
        Optional<String> image,
        Duration callTimeout,
        Duration readyTimeout,
        Duration checkBudget,
        Path runs,
        boolean keepData,
        List<String> commandLine) {
    private static final int MOST_NODES = 31;
    /** What ssh takes as a machine and not as an option. */
    private static final Pattern HOST = Pattern.compile("[\\w@.:%][\\w@.:%-]*");

    private static final int MOST_PROCESSES = 10_000;

    /**
     * Checks the ranges.
     *
     * @throws IllegalArgumentException that names the option and what it may be, in one line
     */
    public RunConfiguration {
        if (!List.of("local", "docker", "ssh").contains(environment)) {
            throw new IllegalArgumentException("--env (" + environment + ") is not known; it is local, docker or ssh");
        }
        hosts = List.copyOf(hosts);
        checkHosts(environment, hosts, nodes);
        if (nodes < 1 || nodes > MOST_NODES) {
            throw new IllegalArgumentException(
                    "--nodes (" + nodes + ") must be between 1 and " + MOST_NODES + "; 3 or 5 are usual");
        }
        if (!(rate >= 0) || rate > 1e9) {
            throw new IllegalArgumentException(
                    "--rate (" + written(rate) + ") must not be negative; 0 means as fast as it goes");
        }
        if (concurrency < 1 || concurrency > MOST_PROCESSES) {
            throw new IllegalArgumentException("--concurrency (" + concurrency + ") must be between 1 and "
                    + MOST_PROCESSES + "; 4n means four a node");
        }
        faultInterval.ifPresent(interval -> positive("--fault-interval", interval));
        positive("--time-limit", timeLimit);
        positive("--call-timeout", callTimeout);
        positive("--ready-timeout", readyTimeout);
        positive("--check-budget", checkBudget);
        targets = Set.copyOf(targets);
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        commandLine = List.copyOf(commandLine);
    }

    /** Throws an {@link IllegalArgumentException} of one line unless {@code --env}, {@code --hosts} and {@code --nodes} go together. */
    public static void checkHosts(String environment, List<String> hosts, int nodes) {
        if (environment.equals("ssh") == hosts.isEmpty()) {
            throw new IllegalArgumentException(
                    hosts.isEmpty()
                            ? "--env ssh needs machines; name them: --hosts a,b,c"
                            : "--hosts is for --env ssh, not for --env " + environment + "; leave one of them out");
        }
        for (String host : hosts) {
            if (!HOST.matcher(host).matches()) {
                throw new IllegalArgumentException("--hosts (" + host + ") is no name for ssh; write a,b,c or user@a");
            }
        }
        if (hosts.stream().distinct().count() < hosts.size()) {
            throw new IllegalArgumentException("--hosts names a machine twice; each can have one node");
        }
        if (!hosts.isEmpty() && nodes > hosts.size()) {
            throw new IllegalArgumentException(
                    "--nodes (" + nodes + ") needs as many --hosts, and there are " + hosts.size());
        }
    }

    /** Starts from the defaults. */
    public static RunOptions builder() {
        return new RunOptions();
    }

    /** The nodes that the run begins with, in order. */
    List<Node> members() {
        return IntStream.range(system.firstNode(), system.firstNode() + nodes)
                .mapToObj(number -> new Node("n" + number))
                .toList();
    }

    /** Whether faults are chosen while the run goes on. */
    boolean aimed() {
        return plan.isEmpty() && faults.equals(Aiming.WORD);
    }

    boolean inContainers() {
        return environment.equals("docker");
    }

    /** What the run says about its system. */
    SystemOptions systemOptions(boolean versionsChange, Consumer<String> narrator) {
        return new SystemOptions(settings, program, workload, inContainers(), image, versionsChange, narrator);
    }

    /**
     * Everything that is in force, by the name of its option, values as JSON has them, in a stable order. A plan replaces the options from which
     * faults are drawn, so these are null then.
     */
    public Map<String, @Nullable Object> toMap() {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("system", system.name());
        map.put("env", environment);
        map.put("hosts", hosts);
        map.put("nodes", nodes);
        map.put("workload", workload);
        boolean drawn = plan.isEmpty();
        map.put("faults", drawn ? faults : null);
        map.put("optional-faults", drawn ? optionalFaults : null);
        map.put("intensity", drawn ? profile.word() : null);
        map.put("targets", drawn ? targets.stream().map(Target::word).sorted().toList() : null);
        map.put(
                "fault-interval",
                faultInterval.map(Durations::written).filter(interval -> drawn).orElse(null));
        map.put("keep-quorum", drawn ? keepQuorum : null);
        map.put("plan", plan.map(Path::toString).orElse(null));
        map.put("time-limit", Durations.written(timeLimit));
        map.put("rate", rate);
        map.put("concurrency", concurrency);
        map.put("ops-per-key", operationsPerKey);
        map.put("seed", seed);
        map.put("set", settings);
        map.put("binary", program.orElse(null));
        map.put("image", image.orElse(null));
        map.put("call-timeout", Durations.written(callTimeout));
        map.put("ready-timeout", Durations.written(readyTimeout));
        map.put("check-budget", Durations.written(checkBudget));
        map.put("runs", runs.toString());
        map.put("keep-data", keepData);
        return map;
    }

    private static void positive(String option, Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException(
                    option + " (" + Durations.written(duration) + ") must be longer than nothing, such as 30s");
        }
    }

    private static String written(double number) {
        return number == Math.rint(number) && Math.abs(number) < 1e15
                ? Long.toString((long) number)
                : Double.toString(number);
    }
}
