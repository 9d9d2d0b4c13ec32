package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.spi.admin.ImpairmentProbe;
import io.schism.api.spi.admin.LatencyProbe;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.system.ComposeSettings;
import io.schism.api.spi.system.TimeoutProperties;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.api.system.timeouts.Tunable;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.Delay;
import io.schism.simulation.FailoverStatistics.Way;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The system under test and its network and disk conditions.
 *
 * @param system the name of the system
 * @param topology the nodes and the round-trip times between them
 * @param jitter the mean additional round-trip time
 * @param loss the fraction of packets lost between nodes
 * @param diskDelay the additional fsync latency
 * @param fsyncStalls whether trials can block the fsyncs of a node
 * @param settings additional system settings, from {@code --set}
 * @param options the options that tune passes on to each run, such as {@code --binary}
 * @param machines the remote hosts, if any; latency is then measured instead of imposed
 * @param plugins the registry that provides the system
 */
public record Conditions(
        String system,
        Topology topology,
        Duration jitter,
        double loss,
        Duration diskDelay,
        boolean fsyncStalls,
        Map<String, String> settings,
        TestSpec options,
        Optional<Machines> machines,
        Plugins plugins) {

    /**
     * Remote hosts that are reached over SSH.
     *
     * @param hosts the SSH destinations
     * @param sync the fsync latency of the slowest disk
     */
    public record Machines(List<String> hosts, Duration sync) {
        public Machines {
            hosts = List.copyOf(hosts);
        }
    }

    /** The one-way latency of a local cluster's proxies. */
    private static final Duration LOOPBACK = Duration.ofNanos(150_000);

    public Conditions {
        DatabaseProvider provider = plugins.system(system);
        if (!declaresTimeouts(provider) && !plugins.userSystems().contains(provider)) {
            throw new UsageException("--system (" + system + ") must be "
                    + plugins.systems().stream()
                            .filter(Conditions::declaresTimeouts)
                            .map(DatabaseProvider::name)
                            .sorted()
                            .collect(Collectors.joining(", "))
                    + " or a system from --plugin");
        }
        system = provider.name();
        settings = Secrets.seal(settings);
        if (provider instanceof Tunable && !(provider instanceof ComposeSettings) && options.has(TestKey.COMPOSE)) {
            throw new UsageException("tune cannot set the timeouts of " + system
                    + " in a Compose file; omit --compose, and state them with --current");
        }
        if (topology.nodes() < 3 || topology.nodes() > 9) {
            throw new UsageException("--nodes (" + topology.nodes() + ") must be 3 to 9");
        }
        if (!(loss >= 0 && loss < 0.5)) {
            throw new UsageException("--loss must be at least 0% and below 50%");
        }
        options.find(TestKey.BINARY)
                .flatMap(Binaries.of(provider)::unsupportedReason)
                .ifPresent(reason -> {
                    throw new UsageException("--binary: " + reason);
                });
        settings = Collections.unmodifiableMap(new TreeMap<>(settings)); // sorted, for a stable plan.txt
        for (String tunedSetting : List.of("heartbeat", "election-timeout", "pre-vote")) {
            if (provider instanceof Tunable && settings.containsKey(tunedSetting)) {
                throw new UsageException("--set " + tunedSetting + " is not allowed: tune sets it");
            }
        }
    }

    private static boolean declaresTimeouts(DatabaseProvider provider) {
        return provider instanceof Tunable || provider instanceof TimeoutProperties;
    }

    /**
     * Returns a copy with the network and disk latencies measured on these hosts.
     *
     * @throws EnvironmentException if a host cannot be used
     */
    public Conditions measuredOn(List<String> hosts) throws IOException {
        Path directory = ScratchFiles.directory("tune");
        try {
            LatencyProbe.Latencies speed = ((LatencyProbe) plugins.environmentForHosts())
                    .measure(hosts.subList(0, nodes()), create(defaultTimeouts()), directory);
            return new Conditions(
                    system,
                    Topology.uniform(nodes(), speed.roundTrip()),
                    speed.jitter(),
                    0,
                    Duration.ZERO,
                    false,
                    settings,
                    options,
                    Optional.of(new Machines(hosts.subList(0, nodes()), speed.sync())),
                    plugins);
        } finally {
            ScratchFiles.remove(directory);
        }
    }

    /** Returns the timeout models of all systems that have one, by name. */
    public static Map<String, TimeoutModel> tunableSystems(Plugins plugins) {
        Map<String, TimeoutModel> models = new TreeMap<>();
        for (DatabaseProvider provider : plugins.systems()) {
            if (provider instanceof Tunable tunable) {
                models.put(provider.name(), tunable.timeoutModel());
            }
        }
        return models;
    }

    /** Returns whether the system has no {@link TimeoutModel}, as a user's own has none, so that it cannot be simulated. */
    public boolean isPlugin() {
        return !(plugins.system(system) instanceof Tunable);
    }

    /**
     * Returns the system's timeout model.
     *
     * @throws UsageException if it {@linkplain #isPlugin has none}
     */
    public TimeoutModel timeouts() {
        if (plugins.system(system) instanceof Tunable tunable) {
            return tunable.timeoutModel();
        }
        throw new UsageException(system + " does not implement Tunable, so it cannot be simulated");
    }

    /** Formats timeouts in the system's own terms. */
    public String describe(Timeouts timeouts) {
        return timeouts().describe(timeouts);
    }

    public DatabaseProvider provider() {
        return plugins.system(system);
    }

    /** Returns the value of {@code --binary}; empty for the default binary. */
    Optional<String> program() {
        return options.find(TestKey.BINARY);
    }

    /** Reads the file of {@code --compose}, if there is one, with these settings. */
    Optional<Compose> compose() {
        return options.has(TestKey.COMPOSE)
                ? runOptions(defaultTimeouts()).build().compose()
                : Optional.empty();
    }

    public int nodes() {
        return topology.nodes();
    }

    /** Returns the round-trip time of the slowest link. */
    public Duration roundTrip() {
        return topology.longestRoundTrip();
    }

    /** Returns the round-trip time of the slowest link, including jitter. */
    public Duration meanRoundTrip() {
        return roundTrip().plus(jitter);
    }

    /** Returns whether followers check for heartbeats only when they wake up. */
    boolean followersSleep() {
        return !isPlugin() && timeouts().timer() == TimeoutModel.Timer.SLEEPING;
    }

    /** Returns the longest election timeout that is considered. etcd does not start with one above 50 s. */
    Duration maxTimeout() {
        return followersSleep() ? Duration.ofHours(1) : Duration.ofSeconds(50);
    }

    /** Returns whether a leader keeps sending heartbeats during a slow fsync. */
    public boolean syncsInBackground() {
        return followersSleep();
    }

    /** Returns whether a leader sends to each follower on its own, so that its failure often leaves their logs uneven. */
    public boolean replicatesUnevenly() {
        return followersSleep();
    }

    /** Returns a copy in which trials can block fsyncs. */
    public Conditions withFsyncStalls() {
        return new Conditions(system, topology, jitter, loss, diskDelay, true, settings, options, machines, plugins);
    }

    /** Returns whether the test machine can block fsyncs. */
    public boolean canBlockSyncs() {
        return withFsyncStalls().supportedLocally().fsyncStalls();
    }

    /** Returns a copy with more settings. */
    public Conditions with(Map<String, String> more) {
        Map<String, String> merged = new HashMap<>(settings);
        merged.putAll(more);
        return new Conditions(
                system, topology, jitter, loss, diskDelay, fsyncStalls, merged, options, machines, plugins);
    }

    /** Describes where the nodes run: {@code this machine}, or a comma-separated list of SSH hosts. */
    public String location() {
        return machines.map(remote -> String.join(", ", remote.hosts)).orElse("this machine");
    }

    /** Returns the fsync latency that simulations assume, without the disk delay. */
    public Duration sync() {
        return machines.map(Machines::sync).orElse(Duration.ofMillis(2));
    }

    /**
     * Describes the conditions that the user requested, without measured values, so that the same command always yields
     * the same text.
     */
    public String describeRequest() {
        return machines.isEmpty()
                ? List.of(system, topology, jitter, loss, diskDelay, fsyncStalls, settings, options.toMap())
                        .toString()
                : List.of(system, location(), settings, options.toMap()).toString();
    }

    /** Returns the system's default timeouts. Without a model, returns a placeholder that has no effect. */
    public Timeouts defaultTimeouts() {
        return isPlugin()
                ? new Timeouts(Duration.ofMillis(75), Duration.ofMillis(300))
                : timeouts().defaults();
    }

    /**
     * Returns the system's name and version, such as {@code etcd 3.5.16}.
     *
     * @throws UsageException if the system rejects the timeouts
     * @throws EnvironmentException if the system is not installed
     */
    public String software(Timeouts timeouts) {
        Map<String, String> description = create(timeouts).description();
        return description.get("software") + " " + description.get("version");
    }

    /** Creates the system. Throws {@link UsageException} if it rejects a setting. */
    public Database create(Timeouts timeouts) {
        return hasOwnCluster() && declaresTimeouts(provider())
                ? cluster(timeouts).build().createSystem(false, line -> {})
                : provider().create(SystemOptions.local(settings(timeouts), program()));
    }

    /** Returns these timeouts, unless this is a plugin system, and the user's settings, which take precedence. */
    Map<String, String> settings(Timeouts timeouts) {
        Map<String, String> all =
                new TreeMap<>(isPlugin() ? Map.of() : timeouts().settings(timeouts));
        all.putAll(settings);
        return all;
    }

    private RunOptions cluster(Timeouts timeouts) {
        RunOptions run =
                new RunOptions().with(options).plugins(plugins).system(system).settings(settings(timeouts));
        return options.has(TestKey.IMAGE)
                ? run.environment(plugins.environmentForContainers().name())
                : run;
    }

    /** Returns whether the servers come from the user's Compose file, configuration, backup or image. */
    public boolean hasOwnCluster() {
        return TestKey.OWN_CLUSTER.stream().anyMatch(options::has);
    }

    /** Returns whether trials can change the timeouts member by member. */
    boolean supportsRollout() {
        return timeouts().supportsRollout() && !options.has(TestKey.COMPOSE);
    }

    /** Returns the options of a run that offers the faults that these conditions need. */
    RunOptions runOptions(Timeouts timeouts) {
        RunOptions run = cluster(timeouts)
                .nodes(nodes())
                .faults("kill,terminate,pause,partition,retune" + (machines.isEmpty() ? ",packet:delay" : "")
                        + (loss > 0 ? ",packet:loss" : "")
                        + (fsyncStalls || !diskDelay.isZero() ? ",disk:slow-fsync" : ""))
                // Tracing adds to the measured times, but a user's system may show its roles in no other way.
                .protocol(isPlugin() ? ProtocolMode.ADVISORY : ProtocolMode.OFF)
                .readyTimeout(Duration.ofMinutes(2));
        machines.ifPresent(
                remote -> run.environment(plugins.environmentForHosts().name()).hosts(remote.hosts));
        return run;
    }

    /**
     * Returns a copy without the conditions that this machine cannot impose: packet loss needs root, and slow disks
     * need FUSE.
     */
    Conditions supportedLocally() {
        return new Conditions(
                system,
                topology,
                jitter,
                loss > 0 && Permitted.LOSS ? loss : 0,
                !diskDelay.isZero() && Permitted.SLOW_SYNCS ? diskDelay : Duration.ZERO,
                fsyncStalls && machines.isEmpty() && Permitted.SLOW_SYNCS,
                settings,
                options,
                machines,
                plugins);
    }

    /** Returns the default leader fault: pause if followers sleep, because a candidate then waits for an unresponsive
     * node but not for a dead one; otherwise kill. */
    public Way defaultLeaderFault() {
        return followersSleep() ? Way.PAUSE : Way.KILL;
    }

    /** Returns whether packet loss is only simulated, because this machine cannot inject it. */
    public boolean lossIsSimulated() {
        return supportedLocally().loss != loss;
    }

    /** Returns whether the disk delay is only simulated, because this machine cannot inject it. */
    public boolean diskIsSimulated() {
        return !supportedLocally().diskDelay.equals(diskDelay);
    }

    /**
     * Returns the simulation model of this cluster, with pre-vote.
     *
     * @param disk the mean disk write latency of the measured cluster
     * @throws UsageException if the system rejects the timeouts
     */
    ClusterModel model(Timeouts timeouts, Duration disk) {
        if (timeouts.election().compareTo(maxTimeout()) > 0) {
            throw new UsageException("the election timeout (" + Timeouts.format(timeouts.election())
                    + ") must not exceed " + Timeouts.format(maxTimeout()));
        }
        ClusterModel model;
        try {
            model = timeouts().timer() == TimeoutModel.Timer.TICKING
                    ? ClusterModel.etcd(nodes(), timeouts.heartbeat(), timeouts.election())
                    : ClusterModel.ratis(nodes(), timeouts.heartbeat(), timeouts.election());
        } catch (IllegalArgumentException rejected) {
            // The simulation depends only on the JDK, so it cannot throw a UsageException itself.
            throw new UsageException(String.valueOf(rejected.getMessage()), rejected);
        }
        return topology.applyTo(model, this::oneWay)
                .withLoss(loss)
                .withDisk(Delay.atLeast(Duration.ZERO, disk.plus(diskDelay)));
    }

    /** Returns the one-way latency of the slowest link, without packet loss. */
    Delay oneWay() {
        return oneWay(roundTrip());
    }

    Delay oneWay(Duration roundTrip) {
        return Delay.atLeast(roundTrip.dividedBy(2).plus(LOOPBACK), jitter.dividedBy(2));
    }

    private static boolean permits(Predicate<ImpairmentProbe> impairment) {
        return Plugins.installed().defaultEnvironment() instanceof ImpairmentProbe probe && impairment.test(probe);
    }

    /** Caches what this machine permits, because finding out starts processes. */
    private static final class Permitted {
        static final boolean LOSS = permits(ImpairmentProbe::canDropPackets);
        static final boolean SLOW_SYNCS = permits(ImpairmentProbe::canDelaySyncs);
    }
}
