package io.schism.harness.timeouts;

import io.schism.checkers.Amounts;
import io.schism.checkers.Verdict;
import io.schism.harness.timeouts.Check.Judgement;
import io.schism.harness.timeouts.LivingClients.Ended;
import io.schism.harness.timeouts.LivingClients.Trouble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Checks that a live client keeps its lease under a session timeout. Only etcd has leases. Immutable.
 *
 * @param conditions the network and disk conditions
 * @param timeouts the cluster's timeouts
 * @param session the lease TTL
 * @param pause the longest client or leader pause that must not expire the lease; zero for no requirement
 */
public record SessionCheck(Conditions conditions, Timeouts timeouts, Duration session, Duration pause) {
    public SessionCheck {
        if (!conditions.system().equals("etcd")) {
            throw new IllegalArgumentException("session-timeout needs --system etcd: Apache Ratis has no leases");
        }
    }

    /** Returns the problems that are evident without starting a cluster; empty if the timeout may work. */
    public List<String> wrongByItself() {
        if (session.toMillis() % 1000 != 0) {
            return List.of("etcd lease TTLs are whole seconds; use " + Timeouts.words(wholeSeconds(session)) + ".");
        }
        // etcd raises shorter TTLs to this minimum (server.go: minTTL), so that leases outlive an election.
        Duration given = Grid.max(
                session, wholeSeconds(timeouts.election().multipliedBy(3).dividedBy(2)));
        return pause.compareTo(given) < 0
                ? List.of()
                : List.of("The session timeout (" + Timeouts.words(given) + ") is not above the pause ("
                        + Timeouts.words(pause) + "): a client that is paused for that long always loses its lease. "
                        + mend(1));
    }

    /** Checks that no lease expired. The simulation covers pause timings that the measurement missed. */
    public Judgement judge(LivingClients.Found found, long seed) {
        List<String> wrong = new ArrayList<>();
        for (Trouble trouble : Trouble.values()) {
            Ended ended = found.ended(trouble);
            if (ended.leases() > 0) {
                wrong.add(trouble.words(pause) + " expired " + ended.leases() + " of "
                        + Amounts.count(ended.of(), "lease") + " although the client was alive."
                        + (trouble == Trouble.CLIENT_PAUSES ? " " + mend(seed) : ""));
            }
        }
        double simulated = simulated(found, seed);
        if (simulated > 0 && found.ended(Trouble.CLIENT_PAUSES).leases() == 0) {
            wrong.add(String.format(
                    Locale.ROOT,
                    "A client pause of %s expires %.1f%% of leases (simulated), if it starts just before a keep-alive. %s",
                    Timeouts.words(pause),
                    100 * simulated,
                    mend(seed)));
        }
        if (!wrong.isEmpty()) {
            return new Judgement(Verdict.INVALID, wrong);
        }
        if (found.problem().isPresent()) {
            return new Judgement(
                    Verdict.UNKNOWN,
                    List.of("The measurement was aborted: " + found.problem().get()));
        }
        for (Trouble trouble : Trouble.of(pause)) {
            if (found.ended(trouble).of() < Check.FEWEST) {
                return new Judgement(
                        Verdict.UNKNOWN,
                        List.of(trouble.words(pause) + " was tested on too few leases; increase --budget."));
            }
        }
        return new Judgement(Verdict.VALID, List.of());
    }

    /** Returns the simulated fraction of leases that expire during a client pause, at the TTL that etcd granted. */
    public double simulated(LivingClients.Found found, long seed) {
        return SessionForecast.usual(conditions, Grid.max(session, found.granted()))
                .ended(pause, seed);
    }

    private String mend(long seed) {
        return "Use at least " + Timeouts.words(wholeSeconds(SessionForecast.least(conditions, pause, seed))) + ".";
    }

    private static Duration wholeSeconds(Duration time) {
        return Duration.ofSeconds((time.toMillis() + 999) / 1000);
    }
}
