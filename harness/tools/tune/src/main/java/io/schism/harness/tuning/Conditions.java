package io.schism.harness.tuning;

import io.schism.harness.disk.NodeDisks;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.ScratchFiles;
import io.schism.harness.environment.local.LocalEnvironment;
import io.schism.harness.environment.ssh.SshEnvironment;
import io.schism.harness.environment.ssh.SshProvider;
import io.schism.harness.plugin.Plugins;
import io.schism.harness.simulation.ClusterModel;
import io.schism.harness.simulation.Delay;
import io.schism.harness.simulation.Network;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.system.Database;
import io.schism.harness.system.SystemOptions;
import io.schism.nemesis.DirectoryTree;
import io.schism.nemesis.target.DiskImpairment;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The system under test and its network and disk conditions.
 *
 * @param system {@code etcd}, {@code ratis}, or a plugin system
 * @param nodes the cluster size
 * @param roundTrip the round-trip time between nodes
 * @param jitter the mean additional round-trip time
 * @param loss the fraction of packets lost between nodes
 * @param diskDelay the additional fsync latency
 * @param settings additional system settings, from {@code --set}
 * @param program the value of {@code --binary}; empty to use the etcd on the PATH
 * @param machines the remote hosts, if any; latency is then measured instead of imposed
 * @param plugins the registry that provides the system
 */
public record Conditions(
        String system,
        int nodes,
        Duration roundTrip,
        Duration jitter,
        double loss,
        Duration diskDelay,
        Map<String, String> settings,
        Optional<String> program,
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
        if (isPlugin(system)
                && plugins.userSystems().stream().noneMatch(type -> type.name().equals(system))) {
            throw new IllegalArgumentException(
                    "--system (" + system + ") must be etcd, ratis or a system from --plugin");
        }
        if (nodes < 3 || nodes > 9) {
            throw new IllegalArgumentException("--nodes (" + nodes + ") must be 3 to 9");
        }
        if (!(loss >= 0 && loss < 0.5)) {
            throw new IllegalArgumentException("--loss must be at least 0% and below 50%");
        }
        if (program.isPresent() && !system.equals("etcd")) {
            throw new IllegalArgumentException("--binary needs --system etcd");
        }
        settings = Collections.unmodifiableMap(new TreeMap<>(settings)); // sorted, for a stable plan.txt
        for (String tunedSetting : List.of("heartbeat", "election-timeout", "pre-vote")) {
            if (!isPlugin(system) && settings.containsKey(tunedSetting)) {
                throw new IllegalArgumentException("--set " + tunedSetting + " is not allowed: tune sets it");
            }
        }
    }

    /** Creates conditions with the system's default settings. */
    public Conditions(String system, int nodes, Duration roundTrip, Duration jitter, double loss, Duration diskDelay) {
        this(
                system,
                nodes,
                roundTrip,
                jitter,
                loss,
                diskDelay,
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Plugins.installed());
    }

    /**
     * Returns a copy with the network and disk latencies measured on these hosts.
     *
     * @throws EnvironmentException if a host cannot be used
     */
    public Conditions measuredOn(List<String> hosts) throws IOException {
        Path directory = ScratchFiles.directory("tune");
        try (SshEnvironment ssh = SshProvider.create(hosts, nodes, create(defaultTimeouts()), directory, line -> {})) {
            SshEnvironment.Latencies speed = ssh.measure();
            return new Conditions(
                    system,
                    nodes,
                    speed.roundTrip(),
                    speed.jitter(),
                    0,
                    Duration.ZERO,
                    settings,
                    program,
                    Optional.of(new Machines(hosts.subList(0, nodes), speed.sync())),
                    plugins);
        } finally {
            DirectoryTree.remove(directory);
        }
    }

    /** Returns whether the system comes from a plugin. Such a system has no simulation model. */
    public boolean isPlugin() {
        return isPlugin(system);
    }

    private static boolean isPlugin(String system) {
        return !system.equals("etcd") && !system.equals("ratis");
    }

    /** Returns a copy with one more setting. */
    public Conditions with(String name, String value) {
        Map<String, String> merged = new HashMap<>(settings);
        merged.put(name, value);
        return new Conditions(system, nodes, roundTrip, jitter, loss, diskDelay, merged, program, machines, plugins);
    }

    /** Describes where the nodes run: {@code this machine}, or a comma-separated list of SSH hosts. */
    public String location() {
        return machines.map(isPlugin -> String.join(", ", isPlugin.hosts)).orElse("this machine");
    }

    /** Returns the fsync latency that simulations assume until the latency has been fitted to measured failovers. */
    public Duration sync() {
        return machines.map(Machines::sync).orElse(Duration.ofMillis(2));
    }

    /**
     * Describes the conditions that the user requested, without measured values, so that the same command always yields
     * the same text.
     */
    public String describeRequest() {
        return machines.isEmpty()
                ? "Conditions[system=%s, nodes=%s, roundTrip=%s, jitter=%s, loss=%s, diskDelay=%s, settings=%s, program=%s, machines=%s]"
                        .formatted(system, nodes, roundTrip, jitter, loss, diskDelay, settings, program, machines)
                : List.of(system, location(), settings, program).toString();
    }

    /**
     * Returns the system's default heartbeat interval and election timeout. For Ratis, the heartbeat interval is half
     * of its minimum election timeout of 150 ms.
     */
    public Timeouts defaultTimeouts() {
        return system.equals("etcd")
                ? new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1))
                : new Timeouts(Duration.ofMillis(75), Duration.ofMillis(300));
    }

    /**
     * Returns the system's name and version, such as {@code etcd 3.5.16}.
     *
     * @throws IllegalArgumentException if the system rejects the timeouts
     * @throws EnvironmentException if the system is not installed
     */
    public String software(Timeouts timeouts) {
        Map<String, String> description = create(timeouts).description();
        return description.get("software") + " " + description.get("version");
    }

    /**
     * Creates the system with the given timeout settings. The user's {@code --set} values take precedence.
     *
     * @throws IllegalArgumentException if the system rejects a setting
     */
    public Database create(Map<String, String> timeouts) {
        Map<String, String> all = new HashMap<>(timeouts);
        if (system.equals("ratis")) {
            // Read through the Raft log. Linearizable reads in Ratis 3.3.0 can be stale with any timeouts, so every
            // setting would fail the consistency check.
            all.put("read", "logged");
            // By default, a leader that steps down cannot campaign for ten seconds, which delays the next failover.
            all.put("step-down-wait", timeouts.getOrDefault("election-timeout", "0s"));
        }
        all.putAll(settings);
        return plugins.system(system).create(SystemOptions.local(all, program));
    }

    /** Creates the system with these timeouts and pre-vote; a plugin system keeps its own timeouts. */
    Database create(Timeouts timeouts) {
        if (isPlugin()) {
            return create(Map.of());
        }
        return create(Map.of(
                "heartbeat", timeouts.heartbeat().toMillis() + "ms",
                "election-timeout", timeouts.election().toMillis() + "ms",
                "pre-vote", "on"));
    }

    /**
     * Returns a copy without the conditions that this machine cannot impose: packet loss needs root, and slow disks
     * need FUSE.
     */
    Conditions supportedLocally() {
        return new Conditions(
                system,
                nodes,
                roundTrip,
                jitter,
                loss > 0 && Packets.CAN_BE_LOST ? loss : 0,
                !diskDelay.isZero() && Disks.CAN_BE_SLOWED ? diskDelay : Duration.ZERO,
                settings,
                program,
                machines,
                plugins);
    }

    /** Returns a copy with another disk delay. */
    Conditions withDiskDelay(Duration delay) {
        return new Conditions(system, nodes, roundTrip, jitter, loss, delay, settings, program, machines, plugins);
    }

    /** Returns the default leader fault: pause for Ratis, whose JVM restarts slowly, otherwise kill. */
    public Way defaultLeaderFault() {
        return system.equals("ratis") ? Way.PAUSE : Way.KILL;
    }

    /** Returns whether packet loss is only simulated, because this machine cannot inject it. */
    public boolean lossIsSimulated() {
        return supportedLocally().loss != loss;
    }

    /** Returns whether the disk delay is only simulated, because this machine cannot inject it. */
    public boolean diskIsSimulated() {
        return !supportedLocally().diskDelay.equals(diskDelay);
    }

    /** Returns the delay for each direction of each peer link. */
    LinkImpairment.Delay delay() {
        Duration half = jitter.dividedBy(2);
        return new LinkImpairment.Delay(roundTrip.dividedBy(2).plus(half), half, 0);
    }

    /**
     * Returns the simulation model of this cluster, with pre-vote.
     *
     * @param disk the mean disk write latency of the measured cluster
     * @throws IllegalArgumentException if the system rejects the timeouts
     */
    ClusterModel model(Timeouts timeouts, Duration disk) {
        ClusterModel model = system.equals("etcd")
                ? ClusterModel.etcd(nodes, timeouts.heartbeat(), timeouts.election())
                : ClusterModel.ratis(nodes, timeouts.heartbeat(), timeouts.election());
        return model.withNetwork(Network.uniform(oneWay()))
                .withLoss(loss)
                .withDisk(Delay.atLeast(Duration.ZERO, disk.plus(diskDelay)));
    }

    /** Returns the one-way latency without packet loss. */
    Delay oneWay() {
        return Delay.atLeast(roundTrip.dividedBy(2).plus(LOOPBACK), jitter.dividedBy(2));
    }

    /** Caches whether this machine can drop packets, because finding out starts a process. */
    private static final class Packets {
        static final boolean CAN_BE_LOST =
                LocalEnvironment.packetLossUnsupportedReason().isEmpty();
    }

    /** Caches whether this machine can slow down disks, because finding out starts a process. */
    private static final class Disks {
        static final boolean CAN_BE_SLOWED = probe();

        private static boolean probe() {
            try {
                Path directory = ScratchFiles.directory("tune");
                try (NodeDisks disks = NodeDisks.create(List.of(new Node("n1")), directory, false)) {
                    return disks.unsupportedReason(new DiskImpairment.SlowSync(Duration.ZERO))
                            .isEmpty();
                } finally {
                    DirectoryTree.remove(directory);
                }
            } catch (IOException e) {
                return false; // without a temporary directory, nothing can be mounted
            }
        }
    }
}
