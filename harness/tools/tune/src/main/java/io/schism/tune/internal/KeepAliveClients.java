package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.control.Node;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Keeps leases alive while the clients pause or the leader pauses or fails. Each client sends a keep-alive a third of
 * the TTL after the last response, and tries the next node on an error. Not thread-safe.
 */
public final class KeepAliveClients {
    private static final int CLIENTS = 12;
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A disruption that may expire a live client's lease. */
    public enum Disruption {
        CLIENT_PAUSES("A client pause"),
        LEADER_PAUSES("A leader pause"),
        LEADER_LOST("A leader failure");

        private final String name;

        Disruption(String name) {
            this.name = name;
        }

        /** Describes the disruption, including the length of a pause. */
        public String describe(Duration pause) {
            return this == LEADER_LOST ? name : name + " of " + Timeouts.format(pause);
        }

        /** Returns the disruptions to test: all of them, or only leader failure if the pause length is zero. */
        public static List<Disruption> of(Duration pause) {
            return pause.isZero() ? List.of(LEADER_LOST) : List.of(values());
        }
    }

    /** The number of leases that expired, out of the number of leases tested. */
    public record Expirations(int leases, int of) {
        private Expirations plus(Expirations more) {
            return new Expirations(leases + more.leases, of + more.of);
        }
    }

    /**
     * The lease expirations per disruption. Immutable.
     *
     * @param grantedTtl the TTL that the server granted
     * @param problem the reason the measurement was aborted, if any
     */
    public record Result(
            Duration grantedTtl,
            Map<Disruption, Expirations> byDisruption,
            Optional<String> problem,
            Measurement.Consistency consistency) {
        public Result {
            byDisruption = Map.copyOf(byDisruption);
        }

        public Expirations expired(Disruption disruption) {
            return byDisruption.getOrDefault(disruption, new Expirations(0, 0));
        }
    }

    private final TrialRun cluster;
    private final SplittableRandom random;
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS, DaemonThread.named("schism-lease"));
    private final List<List<Session>> clients = new ArrayList<>();
    private volatile Duration grantedTtl = Duration.ZERO;
    /** The {@link System#nanoTime} at which the disruption ended; {@link Long#MAX_VALUE} until then. */
    private volatile long disruptionEnd;

    /** Prepares one measurement, whose run is stored in a new directory. */
    public KeepAliveClients(Conditions conditions, Timeouts timeouts, Path directory, long seed) {
        cluster = new TrialRun(conditions, timeouts, directory, seed);
        random = new SplittableRandom(seed);
    }

    /**
     * Starts the cluster, and repeatedly exposes all clients to each {@link Disruption}.
     *
     * @param session the lease TTL
     * @param pause the length of client and leader pauses; zero for none
     * @param budget the time after which no new round starts
     * @throws EnvironmentException if the cluster does not start
     */
    public Result measure(Way way, Duration session, Duration pause, Duration budget) {
        Map<Disruption, Expirations> byDisruption = new EnumMap<>(Disruption.class);
        TrialRun.Ending ending = cluster.execute(() -> {
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    clients.add(cluster.nodes().stream().map(cluster::connect).toList());
                }
                do {
                    for (Disruption each : Disruption.of(pause)) {
                        byDisruption.merge(each, disruption(each, way, session, pause), Expirations::plus);
                    }
                } while (cluster.now() < budget.toNanos());
            } finally {
                threads.shutdownNow();
                clients.forEach(client -> client.forEach(Session::close));
            }
        });
        return new Result(grantedTtl, byDisruption, ending.problem(), ending.consistency());
    }

    /** Runs one disruption and counts the expired leases, omitting clients without a lease. */
    private Expirations disruption(Disruption disruption, Way way, Duration session, Duration pause) {
        Node leader = cluster.awaitHealthy().node();
        disruptionEnd = Long.MAX_VALUE;
        long start = System.nanoTime();
        // By this time, every client is at a random phase of its keep-alive interval.
        long disruptionStart = start + session.toNanos() * 2 / 3;
        long pauseEnd = disruptionStart + (disruption == Disruption.CLIENT_PAUSES ? pause.toNanos() : 0);
        List<Future<Optional<Boolean>>> futures = new ArrayList<>();
        for (List<Session> client : clients) {
            long first = start + random.nextLong(session.toNanos() / 3);
            futures.add(threads.submit(() -> expires(client, session, first, disruptionStart, pauseEnd)));
        }
        try {
            TrialRun.sleep(Duration.ofNanos(disruptionStart - System.nanoTime()));
            switch (disruption) {
                case CLIENT_PAUSES -> TrialRun.sleep(Duration.ofNanos(pauseEnd - System.nanoTime()));
                case LEADER_PAUSES -> cluster.stall(leader, pause);
                case LEADER_LOST -> cluster.failOver(leader, way, Duration.ZERO);
            }
        } finally {
            disruptionEnd = System.nanoTime();
        }
        List<Boolean> expired = new ArrayList<>();
        for (Future<Optional<Boolean>> future : futures) {
            try {
                future.get().ifPresent(expired::add);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new EnvironmentException("interrupted", e);
            } catch (ExecutionException e) {
                throw new EnvironmentException("a client failed: " + e.getCause(), e);
            }
        }
        return new Expirations(Collections.frequency(expired, true), expired.size());
    }

    /**
     * Acquires one lease, keeps it alive and returns whether it expired; empty if that cannot be determined. Sends no
     * keep-alives from {@code pauseStart} until {@code pauseEnd}.
     */
    private Optional<Boolean> expires(
            List<Session> nodes, Duration session, long first, long pauseStart, long pauseEnd) {
        long limit = first + session.plus(TIMEOUT).toNanos();
        int node = 0;
        long lease = 0;
        long next = first;
        while (System.nanoTime() < limit) {
            TrialRun.sleep(Duration.ofNanos(next - System.nanoTime()));
            long sent = System.nanoTime();
            if (sent >= pauseStart && lease == 0) {
                return Optional.empty(); // no lease was granted before the disruption
            }
            if (sent >= pauseStart && sent < pauseEnd) {
                next = pauseEnd;
                continue;
            }
            Leases leases = nodes.get(node).require(Leases.class);
            try {
                if (lease == 0) {
                    Leases.Lease grant = leases.grant(session);
                    lease = grant.id();
                    grantedTtl = grant.timeToLive();
                } else {
                    var _ = leases.keepAlive(lease);
                }
                if (sent >= disruptionEnd) {
                    // A stale leader may still renew an expired lease from memory, whereas a write needs a quorum.
                    leases.put("session", "", lease);
                    return Optional.of(false);
                }
                next = System.nanoTime() + grantedTtl.toNanos() / 3;
            } catch (StoreException e) {
                if (e.kind() == StoreException.Kind.NOT_FOUND && lease != 0) {
                    return Optional.of(true);
                }
                node = (node + 1) % nodes.size();
                next = System.nanoTime() + RETRY.toNanos();
            }
        }
        return Optional.empty();
    }
}
