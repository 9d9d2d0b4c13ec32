package io.schism.harness.timeouts;

import io.schism.harness.simulation.Delay;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * A client that keeps a session (a lease, a lock) alive, simulated: it sends a keep-alive some time after the answer to the last one, and the session
 * ends when the servers have not heard of it for longer than its timeout. Immutable.
 *
 * @param conditions of the network between client and servers
 * @param timeout of the session
 * @param keepAlive time from an answer to the next keep-alive
 */
public record SessionForecast(Conditions conditions, Duration timeout, Duration keepAlive) {
    private static final int TRIALS = 2_000;
    private static final long STEP = Duration.ofMillis(10).toNanos();

    /** With a keep-alive after each third of the timeout, as the clients of etcd send them. */
    static SessionForecast usual(Conditions conditions, Duration timeout) {
        return new SessionForecast(conditions, timeout, timeout.dividedBy(3));
    }

    /** The share of sessions that end although their client lives, when it stands still once for this long. Equal seeds give equal results. */
    public double ended(Duration pause, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Delay oneWay = conditions.oneWay().withLoss(conditions.loss());
        int ended = 0;
        for (int i = 0; i < TRIALS; i++) {
            long heard = oneWay.draw(random);
            long answered = heard + oneWay.draw(random);
            long due = answered + keepAlive.toNanos();
            long resumed = answered + random.nextLong(keepAlive.toNanos() + 1) + pause.toNanos();
            long heardAgain = Math.max(due, resumed) + oneWay.draw(random);
            ended += heardAgain - heard > timeout.toNanos() ? 1 : 0;
        }
        return (double) ended / TRIALS;
    }

    /** The shortest timeout, to 10 ms, that ends no session when its client stands still for this long. */
    static Duration least(Conditions conditions, Duration pause, long seed) {
        long low = 0;
        long high =
                pause.plus(conditions.roundTrip()).plus(Duration.ofSeconds(30)).toNanos() * 4 / STEP;
        while (high - low > 1) {
            long middle = (low + high) / 2;
            if (usual(conditions, Duration.ofNanos(middle * STEP)).ended(pause, seed) == 0) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return Duration.ofNanos(high * STEP);
    }
}
