package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Measurement.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks one setting (a heartbeat interval and an election timeout) against the user's limits on leader pauses and
 * failover time. Immutable.
 *
 * @param conditions the network and disk conditions
 * @param timeouts the setting to check
 * @param pause the longest leader pause that must not cause an election; zero for no requirement
 * @param maxOutage the highest acceptable p90 failover time; empty for no requirement
 */
public record Check(Conditions conditions, Timeouts timeouts, Duration pause, Optional<Duration> maxOutage) {
    /** The minimum number of failovers for a valid verdict. */
    public static final int MIN_FAILOVERS = 5;

    /**
     * The result of a check.
     *
     * @param verdict valid only if the requirements on pause tolerance and failover time were measured and met
     * @param findings the unmet requirements, or the reason for an unknown verdict
     */
    public record Result(Verdict verdict, List<String> findings) {
        public Result {
            findings = List.copyOf(findings);
        }

        /**
         * Returns invalid if the run is invalid or a requirement is unmet. Otherwise returns unknown if the measurement was
         * aborted, its sample is too small, or the run is not valid.
         */
        static Result of(List<String> unmet, Optional<String> aborted, Optional<String> tooFew, Consistency run) {
            List<String> problems = new ArrayList<>(unmet);
            if (run.verdict() == Verdict.INVALID) {
                problems.add(0, "The run is invalid: " + run.reason() + ".");
            }
            if (!problems.isEmpty()) {
                return new Result(Verdict.INVALID, problems);
            }
            aborted.map(reason -> "The measurement was aborted: " + reason)
                    .or(() -> tooFew)
                    .ifPresent(problems::add);
            if (problems.isEmpty() && run.verdict() != Verdict.VALID) {
                problems.add("The run could not be checked: " + run.reason() + ".");
            }
            return new Result(problems.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN, problems);
        }
    }

    /** Returns the problems that are evident without starting a cluster; empty if the setting may work. */
    public List<String> staticProblems() {
        List<String> problems = new ArrayList<>();
        Duration roundTrip = conditions.meanRoundTrip();
        if (timeouts.election().compareTo(timeouts.heartbeat()) <= 0) {
            problems.add(
                    "The election timeout (" + Timeouts.format(timeouts.election()) + ") is not above the heartbeat ("
                            + Timeouts.format(timeouts.heartbeat())
                            + "): followers time out between heartbeats. Set the heartbeat to a tenth of the timeout.");
            return problems;
        }
        if (timeouts.election().compareTo(roundTrip) <= 0) {
            problems.add("The election timeout (" + Timeouts.format(timeouts.election())
                    + ") is not above the round trip ("
                    + Timeouts.format(roundTrip) + "): elections time out before the votes arrive. Use at least "
                    + Timeouts.format(roundTrip.multipliedBy(4)) + ".");
            return problems;
        }
        try {
            var unused = conditions.model(timeouts, Duration.ZERO);
        } catch (UsageException rejection) {
            String reason = String.valueOf(rejection.getMessage());
            problems.add(Character.toUpperCase(reason.charAt(0)) + reason.substring(1) + ".");
        }
        // No follower waits longer than twice the election timeout, in etcd or in Ratis.
        if (pause.compareTo(timeouts.election().multipliedBy(2)) > 0) {
            problems.add(
                    "A leader pause of " + Timeouts.format(pause) + " always causes an election: it is more than twice"
                            + " the election timeout (" + Timeouts.format(timeouts.election()) + ").");
        }
        return problems;
    }

    /**
     * Simulates the leader pause without starting a cluster. Returns a message if the pause can cause an election, and
     * otherwise empty.
     */
    public Optional<String> simulatedPauseProblem(Way way, long seed) {
        Duration tolerated =
                Forecast.of(conditions, timeouts, way, conditions.sync(), seed).toleratedPause();
        return tolerated.compareTo(pause) >= 0
                ? Optional.empty()
                : Optional.of("A leader pause of " + Timeouts.format(pause) + " can cause an election: " + timeouts
                        + " tolerates up to " + Timeouts.format(tolerated) + " (simulated).");
    }

    /**
     * Checks that the timeouts tolerate the leader pause and meet the limit on p90 failover time. Uses the results from
     * the real cluster, and the simulation for what the measurement may have missed: rare pause timings, and packet
     * loss or disk delay that this machine cannot inject.
     */
    public Result evaluate(Measurement measured, Forecast simulated) {
        List<String> problems = new ArrayList<>();
        if (!simulated.works()) {
            problems.add("In the simulation, elections do not converge: the timeout is too close to the round trip.");
        }

        pauseProblem(measured, simulated).ifPresent(problems::add);
        maxOutage.flatMap(limit -> outageProblem(measured, simulated, limit)).ifPresent(problems::add);
        return verdictOf(measured, problems);
    }

    static Result verdictOf(Measurement measured, List<String> unmet) {
        Optional<String> tooFew = Optional.of(measured.sample().lost().size())
                .filter(count -> count < MIN_FAILOVERS)
                .map(count -> "Too few failovers were measured (" + count + " of the required " + MIN_FAILOVERS
                        + "); increase --budget.");
        return Result.of(unmet, measured.problem(), tooFew, measured.consistency());
    }

    private Optional<String> pauseProblem(Measurement measured, Forecast simulated) {
        if (simulated.toleratedPause().compareTo(pause) >= 0) {
            String hint = " The simulation predicts none, so the machine probably adds its own pauses.";
            return measured.pauseElections(pause).map(elections -> elections + hint);
        }
        String possible = "A leader pause of " + Timeouts.format(pause)
                + " can cause an election in the simulation, although it caused none in "
                + Formats.count(measured.pauses(), "trial") + ".";
        return Optional.of(measured.pauseElections(pause).orElse(possible) + " Pauses up to "
                + Timeouts.format(simulated.toleratedPause()) + " cause none (simulated).");
    }

    private Optional<String> outageProblem(Measurement measured, Forecast simulated, Duration limit) {
        Optional<String> measuredProblem = longOutage(measured, limit);
        if (measuredProblem.isPresent()) {
            return measuredProblem;
        }
        if ((conditions.lossIsSimulated() || conditions.diskIsSimulated())
                && simulated.p90().compareTo(limit) > 0) {
            return Optional.of("With the requested packet loss and disk delay, the p90 failover time is "
                    + Timeouts.format(simulated.p90()) + " (simulated); the limit is " + Timeouts.format(limit)
                    + ".");
        }
        return Optional.empty();
    }

    static Optional<String> longOutage(Measurement measured, Duration limit) {
        if (!measured.isEmpty() && measured.outages().percentile(90).compareTo(limit) > 0) {
            return Optional.of("The p90 failover time is "
                    + Timeouts.format(measured.outages().percentile(90)) + "; the limit is " + Timeouts.format(limit)
                    + ".");
        }
        return Optional.empty();
    }
}
