package io.schism.harness.timeouts;

import io.schism.harness.disk.NodeDisks;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.local.LocalEnvironment;
import io.schism.harness.environment.local.LocalLayout;
import io.schism.harness.run.Environments;
import io.schism.harness.run.engine.Recorder;
import io.schism.harness.run.replica.RoleWatch;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.system.NodePoll;
import io.schism.harness.system.PinnedStores;
import io.schism.harness.system.Readiness;
import io.schism.harness.system.TestedSystem;
import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.Polling;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.DiskControl;
import io.schism.nemesis.target.DiskImpairment;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.Node;
import io.schism.workloads.Workload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Replica;
import io.schism.workloads.client.Replica.Standing;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;

/** A running cluster under the requested conditions, with continuous writes through every node. Not thread-safe. */
final class RealCluster implements AutoCloseable {
    /** The name of the client history file in the cluster's directory. */
    static final String HISTORY = "history.jsonl";

    private static final Duration READY = Duration.ofMinutes(2);
    private static final Duration ANSWER = Duration.ofSeconds(1);
    private static final long BETWEEN_LOOKS_MS = 5;

    /** The poll interval for plugins, which may open a connection per poll. */
    private static final long BETWEEN_OWN_LOOKS_MS = 100;

    private final TestedSystem system;
    private final Environment environment;
    private final Map<Node, Session> sessions = new LinkedHashMap<>();
    private final SplittableRandom random;
    private final long origin = System.nanoTime();
    private final Duration patience;
    private final Duration quiet;
    private final Duration cycle;
    private final Duration deadline;
    private final List<DiskControl.Impaired> slowed = new ArrayList<>();
    private final Optional<PacketLoss> loss;
    private final Recorder history;
    private final Probes probes;
    private final RoleWatch roles;
    private final boolean own;

    /** The leader and its term; the term is 0 if the system does not report it. */
    record Leader(Node node, long term) {}

    /**
     * Starts the cluster and waits until it is ready.
     *
     * @param directory a new directory for the node logs
     * @throws IllegalArgumentException if the system rejects the timeouts
     * @throws EnvironmentException if the cluster does not start
     */
    RealCluster(Conditions conditions, Timeouts timeouts, Path directory, long seed) {
        random = new SplittableRandom(seed);
        Duration roundTrip = conditions.roundTrip().plus(conditions.jitter());
        patience = Duration.ofSeconds(20).plus(timeouts.election().multipliedBy(20));
        // Connections between followers may recover last, and their state cannot be queried.
        quiet = Duration.ofMillis(200).plus(timeouts.heartbeat()).plus(roundTrip.multipliedBy(2));
        // An etcd follower resets its timer on each heartbeat. A Ratis follower checks for heartbeats only when its
        // timer expires.
        cycle = conditions.system().equals("ratis") ? timeouts.election() : timeouts.heartbeat();
        deadline = ANSWER.plus(roundTrip.multipliedBy(4));
        own = conditions.own();
        system = conditions.create(timeouts);
        Conditions here = conditions.here();
        environment = environment(here, system, directory);
        try {
            environment.prepare(Set.of(Control.LINKS));
            system.prepare(directory);
            environment.start(system);
            Readiness.await(environment, system, READY);
            if (!system.knowsLeader()) {
                throw new EnvironmentException(
                        "tune cannot identify the leader; implement roles() or leader() for " + system.name());
            }
            LinkImpairment delay = conditions.delay();
            if (!roundTrip.isZero() && conditions.machines().isEmpty()) {
                environment.network().impose(delay, links(environment.nodes()));
            }
            if (!here.diskDelay().isZero()) {
                DiskControl disks = environment.disks().orElseThrow();
                environment
                        .nodes()
                        .forEach(node -> slowed.add(disks.impair(node, new DiskImpairment.SlowSync(here.diskDelay()))));
            }
            loss = here.loss() == 0
                    ? Optional.empty()
                    : Optional.of(PacketLoss.start(environment.sites(), here.loss()));
            if (!own) {
                environment.nodes().forEach(node -> sessions.put(node, connect(node)));
            }
            long gap =
                    Math.max(4_000_000, Math.min(25_000_000, timeouts.election().toNanos() / 40));
            history = Recorder.open(directory.resolve(HISTORY), this::now);
            Duration brief = Duration.ofMillis(250).plus(roundTrip.multipliedBy(4));
            probes = new Probes(clients(conditions, brief), environment, brief, Duration.ofNanos(gap), history);
            roles = RoleWatch.start(system, environment, this::now, directory.resolve("roles.jsonl"));
        } catch (IOException | RuntimeException e) {
            boolean interrupted = Thread.interrupted(); // close() waits, which an interrupted thread cannot
            environment.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
                throw new EnvironmentException("interrupted while the cluster was starting", e);
            }
            throw e instanceof RuntimeException known
                    ? known
                    : new EnvironmentException("cannot write the history: " + e.getMessage(), e);
        }
    }

    private Function<Node, Client> clients(Conditions conditions, Duration callDeadline) {
        Workload registers = Systems.named(conditions.system()).workload("register");
        Stores stores = own
                ? system.stores(environment, callDeadline)
                : new PinnedStores<>(nodes(), node -> system.session(environment.clientAddress(node), callDeadline));
        return node -> registers.open(stores, nodes().indexOf(node));
    }

    private static Environment environment(Conditions here, TestedSystem system, Path directory) {
        if (here.machines().isPresent()) {
            return Environments.machines(here.machines().get().hosts(), here.nodes(), system, directory, line -> {});
        }
        LocalLayout layout = LocalLayout.of(here.nodes(), directory).withPeerPorts(system.peerPorts());
        return here.diskDelay().isZero()
                ? LocalEnvironment.create(layout)
                : LocalEnvironment.create(
                        layout, Optional.empty(), Optional.of(NodeDisks.create(layout.nodes(), directory, false)));
    }

    /** Opens a client session to the node. */
    Session connect(Node node) {
        return system.session(environment.clientAddress(node), deadline);
    }

    List<Node> nodes() {
        return environment.nodes();
    }

    /** Returns the nanoseconds since the cluster was created, which is the clock of the role log. */
    long now() {
        return System.nanoTime() - origin;
    }

    /** Returns why the packet loss or disk delay could not be verified; empty if both took effect. */
    Optional<String> unproven() {
        if (loss.filter(packets -> packets.dropped() == 0).isPresent()) {
            return Optional.of("no packet was dropped; increase --budget or --loss");
        }
        return slowed.stream().anyMatch(disk -> disk.affected() == 0)
                ? Optional.of("the disk delay had no effect on at least one node")
                : Optional.empty();
    }

    /** Sleeps for a random part of the followers' timer cycle, so that faults hit every phase of it. */
    void anyMoment() {
        sleep(Duration.ofNanos(random.nextLong(cycle.toNanos() + 1)));
    }

    /** Waits until a write sent after this call succeeds, and returns that time on the clock of {@link #now}. */
    long served() {
        long from = System.nanoTime();
        probes.await(from);
        while (probes.served() == Long.MAX_VALUE) {
            if (System.nanoTime() - from > patience.toNanos()) {
                throw new EnvironmentException(
                        "no write succeeded within " + patience.toSeconds() + " s of the leader failure");
            }
            sleep(Duration.ofMillis(1));
        }
        return probes.served() - origin;
    }

    /** Pauses the leader for the given time. */
    void pause(Node leader, Duration time) {
        long from = System.nanoTime();
        environment.processes().pause(leader);
        try {
            sleep(time.minusNanos(System.nanoTime() - from));
        } finally {
            environment.processes().resume(leader);
        }
    }

    /** Fails the leader and returns the action that heals it. */
    Runnable inject(Node leader, Way way) {
        return switch (way) {
            case KILL -> {
                environment.processes().kill(leader);
                yield () -> environment.processes().start(leader);
            }
            case PAUSE -> {
                environment.processes().pause(leader);
                yield () -> environment.processes().resume(leader);
            }
            case PARTITION -> {
                List<Node> all = new ArrayList<>(environment.nodes());
                all.add(Node.CLIENTS);
                List<Link> leaderLinks = links(all).stream()
                        .filter(link -> link.from().equals(leader) || link.to().equals(leader))
                        .toList();
                yield environment.network().impose(new LinkImpairment.Drop(), leaderLinks)::close;
            }
        };
    }

    /** Waits until the cluster is healthy and stable, and returns its leader. */
    Leader whole() {
        long limit = System.nanoTime() + patience.toNanos();
        long since = System.nanoTime();
        Optional<Leader> before = Optional.empty();
        // Followers of other systems may refuse writes.
        int writable = own ? 1 : nodes().size();
        while (true) {
            Optional<Leader> leader = own
                    ? named()
                    : agreed(NodePoll.ask(environment.nodes(), this::standing).values());
            long now = System.nanoTime();
            if (leader.isEmpty() || !leader.equals(before)) {
                since = now;
                before = leader;
            } else if (now - since > quiet.toNanos() && probes.through(since) >= writable) {
                return leader.get();
            }
            if (now > limit) {
                throw new EnvironmentException("the cluster did not recover within " + patience.toSeconds() + " s");
            }
            sleep(Duration.ofMillis(own ? BETWEEN_OWN_LOOKS_MS : BETWEEN_LOOKS_MS));
        }
    }

    /** Returns a plugin system's leader if all nodes are healthy. The term is the highest in any log. */
    private Optional<Leader> named() {
        if (!nodes().stream().allMatch(node -> system.healthy(environment, node, deadline))) {
            return Optional.empty();
        }

        return system.leader(environment, deadline).map(node -> new Leader(node, roles.highestTerm()));
    }

    private Optional<Standing> standing(Node node) {
        Session session = sessions.get(node);
        return session == null
                ? Optional.empty()
                : Optional.of(session.need(Replica.class).standing());
    }

    /** Returns the leader if all nodes agree on it and on the term. */
    private Optional<Leader> agreed(Collection<Standing> answers) {
        List<Standing> leading = answers.stream().filter(Standing::leads).toList();
        if (answers.size() < environment.nodes().size() || leading.size() != 1) {
            return Optional.empty();
        }
        Standing leader = leading.get(0);
        boolean all = answers.stream()
                .allMatch(each -> each.term() == leader.term() && each.leader().equals(Optional.of(leader.node())));
        return all ? Optional.of(new Leader(new Node(leader.node()), leader.term())) : Optional.empty();
    }

    private static List<Link> links(List<Node> nodes) {
        List<Link> links = new ArrayList<>();
        for (Node from : nodes) {
            for (Node to : nodes) {
                if (!from.equals(to)) {
                    links.add(new Link(from, to));
                }
            }
        }
        return links;
    }

    static void sleep(Duration time) {
        if (!Polling.sleep(time)) {
            throw new EnvironmentException("interrupted");
        }
    }

    /** Stops the cluster and keeps its logs. Idempotent. */
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted(); // even after an interrupt, wait for the nodes to exit
        try {
            probes.close();
            history.close();
            loss.ifPresent(PacketLoss::close);
            sessions.values().forEach(Session::close);
            roles.close();
            environment.close();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
