package io.schism.harness.timeouts;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Measurement.Event;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Fails a cluster's leader repeatedly. Before each fault, all nodes must agree on leader and term and accept a write.
 * Not thread-safe.
 */
public final class LostLeaders implements AutoCloseable {
    /** The time that the failed leader stays down after the failover, so that it misses some writes. */
    private static final Duration WITHOUT_IT = Duration.ofMillis(300);

    private final Timeouts timeouts;
    private final Path directory;
    private final RealCluster cluster;

    /**
     * Starts the cluster and waits until it is ready.
     *
     * @param directory a new directory for the node logs
     * @throws IllegalArgumentException if the system rejects the timeouts
     * @throws EnvironmentException if the cluster does not start
     */
    public LostLeaders(Conditions conditions, Timeouts timeouts, Path directory, long seed) {
        this.timeouts = timeouts;
        this.directory = directory;
        cluster = new RealCluster(conditions, timeouts, directory, seed);
    }

    /**
     * Measures failovers, then stops the cluster. Pauses and failures alternate, so that each pause hits a new leader.
     *
     * @param pause the length of leader pauses; zero for none
     * @param most the maximum number of failovers
     * @param budget the time after which no failover starts, except the first
     * @param progress receives the number of failovers so far
     */
    public Measurement measure(Way way, Duration pause, int most, Duration budget, IntConsumer progress) {
        long end = System.nanoTime() + budget.toNanos();
        Optional<String> problem = Optional.empty();
        try {
            RealCluster.Leader before = cluster.whole();
            if (!pause.isZero() && before.term() == 0) {
                throw new EnvironmentException(
                        "cannot detect elections, because no term is logged; implement roles() or omit --pause");
            }
            TrialLog.begin(directory, cluster.now());
            for (int i = 0; i < most && (System.nanoTime() < end || i == 0); i++) {
                if (!pause.isZero()) {
                    long from = cluster.now();
                    cluster.anyMoment();
                    cluster.pause(before.node(), pause);
                    RealCluster.Leader after = cluster.whole();
                    TrialLog.add(directory, new Event(from, cluster.now(), false, !after.equals(before)));
                    before = after;
                }
                TrialLog.add(directory, lose(before.node(), way));
                before = cluster.whole();
                progress.accept(i + 1);
            }
            problem = cluster.unproven();
        } catch (EnvironmentException | FaultException e) {
            problem = Optional.of(String.valueOf(e.getMessage()));
        } finally {
            close();
        }
        if (Thread.currentThread().isInterrupted()) { // leave the log unfinished, so that a search can resume
            return Measurement.read(timeouts, directory).brokenOff("interrupted");
        }
        TrialLog.end(directory, problem);
        return Measurement.read(timeouts, directory);
    }

    private Event lose(Node leader, Way way) {
        cluster.anyMoment();
        long from = cluster.now();
        Runnable healing = cluster.inject(leader, way);
        try {
            Event lost = new Event(from, cluster.served(), true, true);
            RealCluster.sleep(WITHOUT_IT);
            cluster.anyMoment();
            return lost;
        } finally {
            healing.run();
        }
    }

    /** Stops the cluster and keeps its logs. Idempotent. */
    @Override
    public void close() {
        cluster.close();
    }
}
