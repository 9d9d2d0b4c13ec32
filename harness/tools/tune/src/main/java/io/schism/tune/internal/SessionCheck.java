package io.schism.tune.internal;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.tune.internal.KeepAliveClients.Disruption;
import io.schism.tune.internal.KeepAliveClients.Expirations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks that a live client keeps its lease with a given TTL (session timeout). Immutable.
 *
 * @param conditions the network and disk conditions
 * @param timeouts the cluster's timeouts
 * @param session the lease TTL
 * @param pause the longest client or leader pause that must not expire the lease; zero for no requirement
 */
public record SessionCheck(Conditions conditions, Timeouts timeouts, Duration session, Duration pause) {
    public SessionCheck {
        if (conditions.isPlugin() || !hasLeases(conditions.timeouts())) {
            String supported = Conditions.tunableSystems(conditions.plugins()).entrySet().stream()
                    .filter(system -> hasLeases(system.getValue()))
                    .map(system -> "--system " + system.getKey())
                    .collect(Collectors.joining(" or "));
            throw new UsageException("session-timeout needs "
                    + (supported.isEmpty() ? "a system with leases" : supported + ", whose leases it models")
                    + "; omit it for " + conditions.system());
        }
    }

    private static boolean hasLeases(TimeoutModel model) {
        return model.minLeaseTtl(model.defaults()).isPresent();
    }

    /** Returns the problems that are evident without starting a cluster; empty if the timeout may work. */
    public List<String> staticProblems() {
        if (session.toMillis() % 1000 != 0) {
            return List.of(conditions.timeouts().displayName() + " lease TTLs are whole seconds; use "
                    + Timeouts.format(wholeSeconds(session)) + ".");
        }
        Duration effectiveTtl =
                Grid.max(session, conditions.timeouts().minLeaseTtl(timeouts).orElse(session));
        return pause.compareTo(effectiveTtl) < 0
                ? List.of()
                : List.of("The session timeout (" + Timeouts.format(effectiveTtl) + ") is not above the pause ("
                        + Timeouts.format(pause) + "): a client that is paused for that long always loses its lease. "
                        + hint(1));
    }

    /**
     * Checks that no lease expired, either in the measurement or in a simulation of client pauses, which covers timings
     * that the measurement missed.
     */
    Requirement evaluate(Optional<KeepAliveClients.Result> measured, long seed) {
        if (!staticProblems().isEmpty()) {
            return row("", Requirement.CALCULATED).and(Verdict.INVALID, String.join(" ", staticProblems()));
        }
        if (measured.isEmpty()) {
            return row("", "not measured").and(Verdict.UNKNOWN, "No lease was tested.");
        }
        KeepAliveClients.Result measurement = measured.get();
        List<String> problems = new ArrayList<>();
        for (Disruption disruption : Disruption.values()) {
            Expirations expirations = measurement.expired(disruption);
            if (expirations.leases() > 0) {
                problems.add(disruption.describe(pause) + " expired " + expirations.leases() + " of "
                        + Formats.count(expirations.of(), "lease") + " although the client was alive."
                        + (disruption == Disruption.CLIENT_PAUSES ? " " + hint(seed) : ""));
            }
        }
        double simulated = simulated(measurement, seed);
        if (simulated > 0 && measurement.expired(Disruption.CLIENT_PAUSES).leases() == 0) {
            problems.add(String.format(
                    Locale.ROOT,
                    "A client pause of %s expires %.1f%% of leases (simulated), if it starts just before a keep-alive. %s",
                    Timeouts.format(pause),
                    100 * simulated,
                    hint(seed)));
        }
        Optional<String> tooFew = Disruption.of(pause).stream()
                .filter(disruption -> measurement.expired(disruption).of() < Evaluator.MIN_FAILOVERS)
                .map(disruption -> disruption.describe(pause) + " was tested on too few leases; increase --budget.")
                .findFirst();
        Collection<Expirations> all = measurement.byDisruption().values();
        Requirement row = row(
                Formats.count(all.stream().mapToInt(Expirations::leases).sum()),
                Formats.count(all.stream().mapToInt(Expirations::of).sum(), "lease") + " in real time");
        if (!problems.isEmpty()) {
            row = row.and(Verdict.INVALID, String.join(" ", problems));
        } else if (tooFew.isPresent()) {
            row = row.and(Verdict.UNKNOWN, tooFew.get());
        }
        return measurement.grantedTtl().compareTo(session) > 0
                ? row.and(
                        Verdict.VALID,
                        "The servers granted their minimum TTL of " + Timeouts.format(measurement.grantedTtl())
                                + " instead.")
                : row;
    }

    private Requirement row(String value, String source) {
        return new Requirement(
                "expired leases", "0 at a TTL of " + Timeouts.format(session), value, "", source, Verdict.VALID, "");
    }

    /** Returns the simulated fraction of leases that expire during a client pause, at the granted TTL. */
    public double simulated(KeepAliveClients.Result measurement, long seed) {
        return new SessionForecast(conditions, Grid.max(session, measurement.grantedTtl())).expired(pause, seed);
    }

    private String hint(long seed) {
        return "Use at least " + Timeouts.format(wholeSeconds(SessionForecast.minimumTimeout(conditions, pause, seed)))
                + ".";
    }

    private static Duration wholeSeconds(Duration time) {
        return Duration.ofSeconds((time.toMillis() + 999) / 1000);
    }
}
