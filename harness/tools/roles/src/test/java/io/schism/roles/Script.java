package io.schism.roles;

import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.LeasedKey;
import io.schism.roles.RoleHistory.Period;
import io.schism.roles.RoleHistory.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds a history. Times are in seconds, and leases have a TTL of 3 s. */
final class Script {
    static final double NEVER = 1_000;
    static final Duration GRACE = Duration.ofSeconds(2);

    private final List<Report> reports = new ArrayList<>();
    private final List<LeasedKey> keys = new ArrayList<>();
    private final List<Period> faults = new ArrayList<>();
    private final List<Period> stalls = new ArrayList<>();

    private static long nanos(double seconds) {
        return seconds == NEVER ? RoleHistory.OPEN : Math.round(seconds * 1e9);
    }

    Script report(double time, String instance, Kind kind, Object text) {
        reports.add(new Report(kind, instance, nanos(time), text.toString()));
        return this;
    }

    Script report(double time, String instance, Kind kind) {
        return report(time, instance, kind, "");
    }

    /** Adds work twice per second. */
    Script works(String instance, double from, double to) {
        for (double time = from; time <= to; time += 0.5) {
            report(time, instance, Kind.WORKED);
        }
        return this;
    }

    /** Adds a key that ends with its lease. */
    Script key(String owner, double created, double expired) {
        return key(owner, created, expired, true);
    }

    Script key(String owner, double created, double deleted, boolean leaseEnded) {
        keys.add(new LeasedKey(
                "/" + owner, Optional.of(owner), Duration.ofSeconds(3), nanos(created), nanos(deleted), leaseEnded));
        return this;
    }

    Script fault(String instance, double from, double to) {
        faults.add(new Period(instance, nanos(from), nanos(to)));
        return this;
    }

    Script stall(String instance, double from, double to) {
        stalls.add(new Period(instance, nanos(from), nanos(to)));
        return this;
    }

    Script pause(String instance, double from, double to) {
        return stall(instance, from, to).fault(instance, from, to);
    }

    RoleHistory until(double time) {
        return new RoleHistory(reports, keys, faults, stalls, nanos(time));
    }

    Role.Findings check(Role role) {
        return role.check(until(100), GRACE);
    }

    /** Returns the id of the first violation, or {@code none}. */
    String anomaly(Role role) {
        return check(role).first().map(RoleViolation::anomaly).orElse("none");
    }
}
