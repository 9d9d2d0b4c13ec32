package io.schism.maelstrom.internal;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.spi.system.Documented;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.maelstrom.internal.bus.Latency.Distribution;
import io.schism.maelstrom.internal.workload.MaelstromWorkloads;
import io.schism.nemesis.plan.Parameter;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.TransactionShape;
import io.schism.workloads.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The {@code maelstrom} system: user-supplied nodes, in any language, that speak the Maelstrom protocol. */
public final class MaelstromProvider implements DatabaseProvider, Documented, TestDefaults, SystemWorkloads, Binaries {
    static final Parameter<Duration> LATENCY = Parameter.duration(
            "latency", "0ms", Duration.ZERO, Duration.ofMinutes(1), "mean latency of messages between nodes");
    static final Parameter<Distribution> DISTRIBUTION =
            Parameter.choice("latency-dist", Distribution.CONSTANT, "distribution of message latencies");
    static final Parameter<BroadcastTopology> TOPOLOGY = Parameter.choice(
            "topology", BroadcastTopology.GRID, "network topology that the `broadcast` workload sends to the nodes");
    static final Parameter<String> CONSISTENCY = Parameter.text(
            "consistency",
            "strict-serializable",
            "comma-separated consistency models to check in transactional workloads, e.g. `read-committed`");
    static final Parameter<Double> AVAILABILITY = Parameter.number(
                    "availability", "0", "minimum percentage of requests that must succeed, even during faults")
            .restrict("0 to 100", share -> share >= 0 && share <= 100);
    static final Parameter<Boolean> KEEP_DISK =
            Parameter.onOff("keep-disk", true, "keep the contents of `$SCHISM_DATA` when a killed node restarts");
    static final Parameter<Long> MAX_TXN_LENGTH =
            Parameter.number("max-txn-length", 4, 1, 100, "maximum number of reads and writes per transaction");
    static final Parameter<Long> KEY_COUNT =
            Parameter.number("key-count", 6, 1, 1_000, "number of keys that transactions use at a time");
    static final Parameter<Long> MAX_WRITES_PER_KEY = Parameter.number(
            "max-writes-per-key", 64, 1, 100_000, "number of writes after which transactions move to a new key");
    static final Parameter<Boolean> LOG_SENT =
            Parameter.onOff("log-net-send", false, "log every message when it is sent");
    static final Parameter<Boolean> LOG_RECEIVED =
            Parameter.onOff("log-net-recv", false, "log every message when it is received");
    static final Parameter<Boolean> LOG_STDERR =
            Parameter.onOff("log-stderr", false, "log the standard error of each node as it is written");
    static final Parameter<String> MAPPING = Parameter.text(
            "mapping", "", "file with your names for Raft's messages and fields, for the rules in `lin-kv`");
    static final Parameter<String> ARGUMENTS =
            Parameter.text("args", "", "space-separated arguments for your program; `--arg` adds a single argument");

    @Override
    public String name() {
        return "maelstrom";
    }

    @Override
    public String summary() {
        return "Your own nodes, in any language: programs that speak the [Maelstrom](https://github.com/jepsen-io/maelstrom)"
                + " protocol, with one JSON message per line on standard input and output."
                + " `--binary` specifies the program. See [the guide](../how-to/test-maelstrom-nodes.md).";
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(
                LATENCY,
                DISTRIBUTION,
                TOPOLOGY,
                CONSISTENCY,
                AVAILABILITY,
                MAX_TXN_LENGTH,
                KEY_COUNT,
                MAX_WRITES_PER_KEY,
                KEEP_DISK,
                MAPPING,
                LOG_STDERR,
                LOG_SENT,
                LOG_RECEIVED,
                ARGUMENTS);
    }

    @Override
    public Set<Class<?>> defaultCapabilities() {
        return create().capabilities();
    }

    @Override
    public List<SessionWorkload> workloads() {
        return MaelstromWorkloads.all();
    }

    /** Returns 0, because Maelstrom numbers its nodes n0, n1, …, and programs rely on that. */
    @Override
    public int firstNodeNumber() {
        return 0;
    }

    /** Returns {@code none}, because users of Maelstrom expect to get their program working before they add faults. */
    @Override
    public String defaultFaults() {
        return "none";
    }

    @Override
    public TransactionShape transactions(Map<String, String> settings) {
        Settings parsed = Settings.of(parameters(), settings);
        return new TransactionShape(
                parsed.get(MAX_TXN_LENGTH).intValue(),
                parsed.get(KEY_COUNT).intValue(),
                parsed.get(MAX_WRITES_PER_KEY).intValue());
    }

    /** Makes client partitions opt-in, because Maelstrom only partitions nodes from each other. */
    @Override
    public Set<String> optInFaults() {
        return Set.of(
                "partition:client-node",
                "partition:leader-clients",
                "partition:client-node-drop-inbound",
                "partition:client-node-drop-outbound");
    }

    /** Returns Maelstrom's client timeout: 5 s (1 s for {@code lin-kv}), or ten times the mean latency if longer. */
    @Override
    public Duration defaultCallTimeout(Workload workload, Map<String, String> settings) {
        Duration latency = Settings.of(parameters(), settings).get(LATENCY);
        Duration latencyTimeout = latency.multipliedBy(10);
        Duration minTimeout = Duration.ofSeconds(workload.name().equals(MaelstromWorkloads.LIN_KV) ? 1 : 5);
        return latencyTimeout.compareTo(minTimeout) > 0 ? latencyTimeout : minTimeout;
    }

    @Override
    public CheckerOptions checkerOptions(Workload workload, Map<String, String> settings) {
        return models(settings);
    }

    private CheckerOptions models(Map<String, String> settings) {
        List<String> models = List.of(
                Settings.of(parameters(), settings).get(CONSISTENCY).strip().split("\\s*,\\s*"));
        return models.equals(List.of("strict-serializable"))
                ? CheckerOptions.ofDefaults()
                : CheckerOptions.ofDefaults().withConsistency(models);
    }

    @Override
    public boolean needsProgram() {
        return true;
    }

    @Override
    public Database create(SystemOptions options) {
        if (options.containers().isPresent()) {
            throw new UsageException(
                    "--system maelstrom communicates with its nodes over standard input and output; use --env local");
        }
        // Fail fast on an unknown consistency model.
        var _ = models(options.settings()).isolation();
        return new MaelstromSystem(Settings.of(parameters(), options.settings()), options);
    }

    @Override
    public List<DoctorCheck> doctorChecks() {
        return List.of(new DoctorCheck(name(), true, "your own nodes; specify the program with --binary"));
    }

    @Override
    public List<Optional<String>> programs() {
        return List.of();
    }
}
