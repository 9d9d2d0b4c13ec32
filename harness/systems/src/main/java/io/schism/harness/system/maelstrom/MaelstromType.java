package io.schism.harness.system.maelstrom;

import io.schism.checkers.catalog.CheckerOptions;
import io.schism.harness.environment.Finding;
import io.schism.harness.system.Settings;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.harness.system.maelstrom.bus.Latency.Distribution;
import io.schism.harness.system.maelstrom.workload.ProtocolWorkloads;
import io.schism.nemesis.schedule.Parameter;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.TransactionShape;
import io.schism.workloads.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The user's own nodes, in any language. */
public final class MaelstromType implements SystemType {
    static final Parameter<Duration> LATENCY = Parameter.duration(
            "latency",
            "0ms",
            Duration.ZERO,
            Duration.ofMinutes(1),
            "how long a message between two nodes takes on average");
    static final Parameter<Distribution> DISTRIBUTION =
            Parameter.choice("latency-dist", Distribution.CONSTANT, "how latencies vary around the mean");
    static final Parameter<Topology> TOPOLOGY =
            Parameter.choice("topology", Topology.GRID, "which neighbours the workload `broadcast` tells each node");
    static final Parameter<String> CONSISTENCY = Parameter.text(
            "consistency",
            "strict-serializable",
            "the consistency model that the workloads with transactions must keep, such as `read-committed`; several"
                    + " separated by commas");
    static final Parameter<Double> AVAILABILITY = Parameter.number(
                    "availability", "0", "how many of 100 requests must succeed, whatever the faults")
            .in("0 to 100", share -> share >= 0 && share <= 100);
    static final Parameter<Boolean> KEEP_DISK =
            Parameter.onOff("keep-disk", true, "whether a node that was killed finds what it wrote to `$SCHISM_DATA`");
    static final Parameter<Long> LONGEST =
            Parameter.number("max-txn-length", 4, 1, 100, "the most reads and writes in one transaction");
    static final Parameter<Long> KEYS =
            Parameter.number("key-count", 6, 1, 1_000, "how many keys transactions use at a time");
    static final Parameter<Long> WRITES =
            Parameter.number("max-writes-per-key", 64, 1, 100_000, "after so many writes transactions use a new key");
    static final Parameter<Boolean> LOG_SENT =
            Parameter.onOff("log-net-send", false, "show every message when it is sent");
    static final Parameter<Boolean> LOG_RECEIVED =
            Parameter.onOff("log-net-recv", false, "show every message when it arrives");
    static final Parameter<Boolean> LOG_STDERR =
            Parameter.onOff("log-stderr", false, "show what nodes write to standard error while they run");
    static final Parameter<String> ARGUMENTS =
            Parameter.text("args", "", "arguments of your program, separated by blanks; `--arg` adds one");

    @Override
    public String name() {
        return "maelstrom";
    }

    @Override
    public String summary() {
        return "Your own nodes, in any language: programs for the protocol of"
                + " [Maelstrom](https://github.com/jepsen-io/maelstrom), which read and write one JSON message a line."
                + " `--binary` names the program. See [the guide](../maelstrom.md).";
    }

    @Override
    public List<Parameter<?>> settings() {
        return List.of(
                LATENCY,
                DISTRIBUTION,
                TOPOLOGY,
                CONSISTENCY,
                AVAILABILITY,
                LONGEST,
                KEYS,
                WRITES,
                KEEP_DISK,
                LOG_STDERR,
                LOG_SENT,
                LOG_RECEIVED,
                ARGUMENTS);
    }

    @Override
    public List<SessionWorkload> workloads() {
        return ProtocolWorkloads.all();
    }

    /** Maelstrom calls its nodes n0, n1, …, and programs rely on it. */
    @Override
    public int firstNode() {
        return 0;
    }

    /** As learners expect: first the program, then the faults. */
    @Override
    public String usualFaults() {
        return "none";
    }

    @Override
    public TransactionShape transactions(Map<String, String> settings) {
        Settings given = Settings.of(settings(), settings);
        return new TransactionShape(
                given.get(LONGEST).intValue(),
                given.get(KEYS).intValue(),
                given.get(WRITES).intValue());
    }

    /** Maelstrom cuts nodes from nodes, never clients. */
    @Override
    public Set<String> faultsOnlyNamed() {
        return Set.of("partition:client-node", "partition:leader-clients");
    }

    /** As long as Maelstrom's clients. */
    @Override
    public Duration usualCallTimeout(Workload workload, Map<String, String> settings) {
        Duration latency = Settings.of(settings(), settings).get(LATENCY);
        Duration ten = latency.multipliedBy(10);
        Duration shortest = Duration.ofSeconds(workload.name().equals(ProtocolWorkloads.LIN_KV) ? 1 : 5);
        return ten.compareTo(shortest) > 0 ? ten : shortest;
    }

    @Override
    public CheckerOptions promise(Map<String, String> settings) {
        List<String> wanted = List.of(
                Settings.of(settings(), settings).get(CONSISTENCY).strip().split("\\s*,\\s*"));
        return wanted.equals(List.of("strict-serializable"))
                ? CheckerOptions.ofDefaults()
                : CheckerOptions.ofDefaults().withConsistency(wanted);
    }

    @Override
    public boolean needsProgram() {
        return true;
    }

    @Override
    public TestedSystem create(SystemOptions options) {
        if (options.containers()) {
            throw new IllegalArgumentException(
                    "--system maelstrom talks to its nodes over standard input and output; take --env local");
        }
        // Refuses now a model that nobody knows.
        var unused = promise(options.settings()).isolation();
        return new MaelstromSystem(Settings.of(settings(), options.settings()), options);
    }

    @Override
    public List<Finding> findings(Optional<String> program) {
        return List.of(new Finding(name(), true, "your own nodes; name the program with --binary"));
    }

    @Override
    public List<Optional<String>> programs() {
        return List.of();
    }
}
