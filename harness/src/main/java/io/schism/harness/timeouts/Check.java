package io.schism.harness.timeouts;

import io.schism.checkers.Amounts;
import io.schism.checkers.Verdict;
import io.schism.harness.simulation.Outages.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks one setting against the user's requirements. Immutable.
 *
 * @param conditions the network and disk conditions
 * @param timeouts the setting
 * @param pause the longest leader pause that must not cause an election; zero for no requirement
 * @param longestOutage the highest acceptable p90 failover time; empty for no requirement
 */
public record Check(Conditions conditions, Timeouts timeouts, Duration pause, Optional<Duration> longestOutage) {
    /** The minimum number of failovers for a valid verdict. */
    public static final int FEWEST = 5;

    /**
     * The result of a check.
     *
     * @param verdict valid only if every requirement was measured and met
     * @param findings the unmet requirements, or the reason for an unknown verdict
     */
    public record Judgement(Verdict verdict, List<String> findings) {
        public Judgement {
            findings = List.copyOf(findings);
        }
    }

    /** Returns the problems that are evident without starting a cluster; empty if the setting may work. */
    public List<String> wrongByItself() {
        List<String> wrong = new ArrayList<>();
        Duration roundTrip = conditions.roundTrip().plus(conditions.jitter());
        if (timeouts.election().compareTo(timeouts.heartbeat()) <= 0) {
            wrong.add("The election timeout (" + Timeouts.words(timeouts.election()) + ") is not above the heartbeat ("
                    + Timeouts.words(timeouts.heartbeat())
                    + "): followers time out between heartbeats. Set the heartbeat to a tenth of the timeout.");
            return wrong;
        }
        if (timeouts.election().compareTo(roundTrip) <= 0) {
            wrong.add("The election timeout (" + Timeouts.words(timeouts.election())
                    + ") is not above the round trip ("
                    + Timeouts.words(roundTrip) + "): elections time out before the votes arrive. Use at least "
                    + Timeouts.words(roundTrip.multipliedBy(4)) + ".");
            return wrong;
        }
        try {
            var unused = conditions.model(timeouts, Duration.ZERO);
        } catch (IllegalArgumentException refused) {
            String why = String.valueOf(refused.getMessage());
            wrong.add(Character.toUpperCase(why.charAt(0)) + why.substring(1) + ".");
        }
        // No follower waits longer than twice the election timeout, in etcd or in Ratis.
        if (pause.compareTo(timeouts.election().multipliedBy(2)) > 0) {
            wrong.add("A leader pause of " + Timeouts.words(pause) + " always causes an election: it is more than twice"
                    + " the election timeout (" + Timeouts.words(timeouts.election()) + ").");
        }
        return wrong;
    }

    /** Returns why the setting does not tolerate the pause in the simulation; empty if it does. Starts no cluster. */
    public Optional<String> simulatedPauseProblem(Way way, long seed) {
        Duration tolerated =
                Forecast.of(conditions, timeouts, way, conditions.sync(), seed).riddenOut();
        return tolerated.compareTo(pause) >= 0
                ? Optional.empty()
                : Optional.of("A leader pause of " + Timeouts.words(pause) + " can cause an election: " + timeouts
                        + " tolerates up to " + Timeouts.words(tolerated) + " (simulated).");
    }

    /** Checks the requirements against the measurement, and against the simulation for what was not measured. */
    public Judgement judge(Measurement measured, Forecast simulated) {
        List<String> wrong = new ArrayList<>();
        if (!simulated.works()) {
            wrong.add("In the simulation, elections do not converge: the timeout is too close to the round trip.");
        }

        pauseProblem(measured, simulated).ifPresent(wrong::add);
        longestOutage
                .flatMap(limit -> outageProblem(measured, simulated, limit))
                .ifPresent(wrong::add);
        return judged(measured, wrong);
    }

    /** Returns invalid for a consistency violation or an unmet requirement, and valid only given enough failovers. */
    static Judgement judged(Measurement measured, List<String> unmet) {
        List<String> wrong = new ArrayList<>(unmet);
        if (measured.broke()) {
            wrong.add(
                    0,
                    "The cluster violated linearizability: "
                            + measured.consistency().reason() + ".");
        }
        if (!wrong.isEmpty()) {
            return new Judgement(Verdict.INVALID, wrong);
        }
        if (measured.problem().isPresent()) {
            return new Judgement(
                    Verdict.UNKNOWN,
                    List.of("The measurement was aborted: " + measured.problem().get()));
        }
        if (measured.lost().size() < FEWEST) {
            return new Judgement(
                    Verdict.UNKNOWN,
                    List.of("Too few failovers were measured ("
                            + measured.lost().size() + " of the required " + FEWEST + "); increase --budget."));
        }
        if (measured.consistency().verdict() != Verdict.VALID) {
            return new Judgement(
                    Verdict.UNKNOWN,
                    List.of("The client history could not be checked: "
                            + measured.consistency().reason() + "."));
        }
        return new Judgement(Verdict.VALID, List.of());
    }

    private Optional<String> pauseProblem(Measurement measured, Forecast simulated) {
        if (pause.isZero()) {
            return Optional.empty();
        }
        String name = "A leader pause of " + Timeouts.words(pause);
        String mend = " Pauses up to " + Timeouts.words(simulated.riddenOut()) + " cause none (simulated).";
        if (measured.pausesWithElection() > 0) {
            return Optional.of(name + " caused an election in " + measured.pausesWithElection() + " of "
                    + measured.pauses() + " trials."
                    + (simulated.riddenOut().compareTo(pause) < 0
                            ? mend
                            : " The simulation predicts none, so the machine probably adds its own pauses."));
        }
        return simulated.riddenOut().compareTo(pause) < 0
                ? Optional.of(name + " can cause an election in the simulation, although it caused none in "
                        + Amounts.count(measured.pauses(), "trial") + "." + mend)
                : Optional.empty();
    }

    private Optional<String> outageProblem(Measurement measured, Forecast simulated, Duration limit) {
        Optional<String> seen = longOutage(measured, limit);
        if (seen.isPresent()) {
            return seen;
        }
        if ((conditions.lossIsSimulated() || conditions.diskIsSimulated())
                && simulated.ninetieth().compareTo(limit) > 0) {
            return Optional.of("With the requested packet loss and disk delay, the p90 failover time is "
                    + Timeouts.words(simulated.ninetieth()) + " (simulated); the limit is " + Timeouts.words(limit)
                    + ".");
        }
        return Optional.empty();
    }

    static Optional<String> longOutage(Measurement measured, Duration limit) {
        if (!measured.isEmpty() && measured.outages().percentile(90).compareTo(limit) > 0) {
            return Optional.of("The p90 failover time is "
                    + Timeouts.words(measured.outages().percentile(90)) + "; the limit is " + Timeouts.words(limit)
                    + ".");
        }
        return Optional.empty();
    }
}
