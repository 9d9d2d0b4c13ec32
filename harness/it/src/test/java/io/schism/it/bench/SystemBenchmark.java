package io.schism.it.bench;

import io.schism.api.environment.Environment;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.local.internal.LocalEnvironment;
import io.schism.local.internal.LocalNodes;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.spi.catalog.Workloads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs the register workload unthrottled on a local cluster with three load generators, called drivers: the harness, a
 * plain request loop through the fault-injection proxies, and a plain request loop that bypasses the client proxies.
 * The drivers alternate in short time slices, so that background load affects them equally. Peer links are always
 * proxied. Not thread-safe.
 */
public final class SystemBenchmark implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    private final Database system;
    private final Environment environment;
    private final Path directory;
    private final Workload register = Workloads.named("register");

    private SystemBenchmark(Database system, Environment environment, Path directory) {
        this.system = system;
        this.environment = environment;
        this.directory = directory;
    }

    /**
     * Starts a cluster.
     *
     * @param directory an empty directory for data, logs and histories
     */
    public static SystemBenchmark start(Database system, int nodes, Path directory) {
        LocalEnvironment environment =
                LocalEnvironment.create(LocalNodes.layout(nodes, directory), Optional.empty(), Optional.empty());
        SystemBenchmark benchmark = new SystemBenchmark(system, environment, directory);
        try {
            Lifecycle.of(system).prepare(environment, directory);
            environment.start(system);
            Readiness.await(environment, system, STARTUP_TIMEOUT);
            return benchmark;
        } catch (RuntimeException e) {
            benchmark.close();
            throw e;
        }
    }

    /** Returns the nodes' direct addresses, which bypass the proxies. */
    public List<InetSocketAddress> addresses() {
        return environment.nodeConfigs().stream().map(SystemBenchmark::straight).toList();
    }

    /**
     * Measures all three drivers at one concurrency level.
     *
     * @param slices the number of slices per driver
     * @param slice the duration of a slice
     * @param warmUp the warm-up time per driver, including the time to connect
     */
    public Row measure(int processes, int slices, Duration slice, Duration warmUp) throws IOException {
        WorkloadOptions options = WorkloadOptions.builder()
                .concurrency(processes)
                .nodes(nodesFor(processes, environment.nodes().size()))
                .rate(0)
                .timeLimit(slice)
                .seed(1)
                .build();
        SessionFactory proxied = ClientContext.sessions(system, environment, register.name(), CALL_TIMEOUT);
        SessionFactory straight = new SessionFactory() {
            @Override
            public int nodes() {
                return environment.nodes().size();
            }

            @Override
            public Session open(int node) {
                return directSession(environment.nodeConfigs().get(Math.floorMod(node, nodes())));
            }
        };
        try (Driver harness = new HarnessLoop(system, environment, proxied, register, options, directory);
                Driver bare = bare(proxied, options);
                Driver direct = bare(straight, options)) {
            List<Driver> drivers = List.of(harness, bare, direct);
            drivers.forEach(driver -> driver.slice(warmUp, new Tally()));
            List<Tally> tallies = List.of(new Tally(), new Tally(), new Tally());
            for (int round = 0; round < slices; round++) {
                // Rotate the order, so that no driver always finds the store in the same state.
                for (int turn = 0; turn < drivers.size(); turn++) {
                    int driver = (round + turn) % drivers.size();
                    drivers.get(driver).slice(slice, tallies.get(driver));
                }
            }
            return new Row(
                    processes,
                    tallies.get(0).sample(),
                    tallies.get(1).sample(),
                    tallies.get(2).sample(),
                    RelativeSpeed.of(
                            tallies.get(0).throughputs(), tallies.get(1).throughputs()),
                    RelativeSpeed.of(
                            tallies.get(0).throughputs(), tallies.get(2).throughputs()));
        }
    }

    /** Measures puts like those of {@code etcdctl check perf}, without proxies. */
    public Sample puts(int processes, Duration warmUp, Duration time) {
        List<NodeConfig> nodes = environment.nodeConfigs();
        try (Driver puts = new BareLoop(
                processes, process -> new BareLoop.PutCaller(directSession(nodes.get(process % nodes.size()))))) {
            puts.slice(warmUp, new Tally());
            Tally tally = new Tally();
            puts.slice(time, tally);
            return tally.sample();
        }
    }

    private Session directSession(NodeConfig node) {
        return system.connect(
                ClientContext.of(environment, node.node(), CALL_TIMEOUT).at(straight(node)));
    }

    private Driver bare(SessionFactory stores, WorkloadOptions options) {
        return new BareLoop(
                options.concurrency(),
                process -> new BareLoop.RegisterCaller(
                        register.open(stores, process % options.nodes()), process, options));
    }

    /**
     * Returns the largest node count, up to {@code maxNodes}, at which the client processes divide evenly among the
     * keys. The register workload assigns up to twice as many processes to each key as there are nodes.
     */
    static int nodesFor(int processes, int maxNodes) {
        int nodes = maxNodes;
        while (processes > 2 * nodes && processes % (2 * nodes) != 0) {
            nodes--;
        }
        return nodes;
    }

    private static InetSocketAddress straight(NodeConfig site) {
        return new InetSocketAddress(site.listenHost(), site.clientPort());
    }

    @Override
    public void close() {
        environment.close();
    }

    /** Generates load on the cluster, one time slice at a time, over its own connections. Not thread-safe. */
    interface Driver extends AutoCloseable {
        /** Makes calls for the given time and adds the results to the tally. */
        void slice(Duration time, Tally tally);

        @Override
        void close();
    }

    /**
     * The results at one concurrency level.
     *
     * @param processes the number of processes, each with its own connection
     * @param harness the register workload as in a test run, with engine, history and node monitoring
     * @param bare the same calls through the same proxies, without the harness
     * @param straight the same calls without the harness and the client proxies
     * @param ofBare the throughput of the harness relative to {@code bare}
     * @param ofStraight the throughput of the harness relative to {@code straight}
     */
    public record Row(
            int processes,
            Sample harness,
            Sample bare,
            Sample straight,
            RelativeSpeed ofBare,
            RelativeSpeed ofStraight) {}

    /**
     * The metrics of one driver.
     *
     * @param operations completed calls
     * @param errors failed calls
     * @param perSecond completed calls per second
     * @param p50Micros median latency, in microseconds
     * @param p99Micros p99 latency, in microseconds
     * @param processorMicros the CPU time of driver and proxies per completed call, in microseconds
     */
    public record Sample(
            long operations,
            long errors,
            double perSecond,
            double p50Micros,
            double p99Micros,
            double processorMicros) {}
}
