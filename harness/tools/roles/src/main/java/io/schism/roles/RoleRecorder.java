package io.schism.roles;

import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.LeasedKey;
import io.schism.roles.RoleHistory.Period;
import io.schism.roles.RoleHistory.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the history of a run, and puts its notable events on the timeline. It compares {@link System#nanoTime}
 * across JVMs, which on one machine reads the same monotonic clock. Thread-safe.
 */
final class RoleRecorder {
    /** A longer gap between two heartbeats is a stall. */
    private static final long STALL = Duration.ofMillis(500).toNanos();

    /** After a longer gap, work appears on the timeline again. */
    private static final long IDLE = Duration.ofSeconds(2).toNanos();

    private final long origin;
    private final Timeline timeline;
    private final List<Report> reports = new ArrayList<>();
    private final List<Period> faults = new ArrayList<>();
    private final List<Period> stalls = new ArrayList<>();

    /** The last heartbeat of each running JVM, and that of the harness under {@link RoleHistory#ALL}. */
    private final Map<String, Long> heartbeats = new HashMap<>();

    private final Map<String, Long> lastWork = new HashMap<>();

    /** Shows an event of an instance, or of the test. */
    interface Timeline {
        void event(String instance, String text, long time);
    }

    /** Creates a recorder whose times count from a value of {@link System#nanoTime}. */
    RoleRecorder(long origin, Timeline timeline) {
        this.origin = origin;
        this.timeline = timeline;
    }

    long now() {
        return sinceStart(System.nanoTime());
    }

    long sinceStart(long nanoTime) {
        return nanoTime - origin;
    }

    void add(Report report) {
        store(report).ifPresent(text -> timeline.event(report.instance(), text, report.time()));
    }

    private synchronized Optional<String> store(Report report) {
        if (report.kind() == Kind.ENDED) {
            heartbeats.remove(report.instance());
        } else if (report.kind() == Kind.HEARTBEAT || report.kind() == Kind.STARTED) {
            Long previous = heartbeats.put(report.instance(), report.time());
            if (previous != null && report.time() - previous > STALL) {
                stalls.add(new Period(report.instance(), previous, report.time()));
            }
        }
        if (report.kind() != Kind.HEARTBEAT) {
            reports.add(report);
        }
        return switch (report.kind()) {
            case STARTED -> Optional.of("started as " + report.text());
            case ACQUIRED -> Optional.of("acquired the lock");
            case RELEASING -> Optional.of("releases the lock");
            case LOST -> Optional.of("was notified that it has lost the lock");
            case LISTED -> Optional.of("lists [" + report.text() + "]");
            case RECEIVED -> Optional.of("received value " + report.text());
            case WRITTEN -> Optional.of("wrote value " + report.text());
            case COMPACTED -> Optional.of("etcd was compacted behind it");
            case WORKED -> {
                Long previous = lastWork.put(report.instance(), report.time());
                yield Optional.of("starts working").filter(text -> previous == null || report.time() - previous > IDLE);
            }
            case READY, ENDED, HEARTBEAT -> Optional.empty();
        };
    }

    /** Records the start of a fault on an instance, or on {@link RoleHistory#ALL} for one on a member of etcd. */
    synchronized void faultBegan(String instance) {
        faults.add(new Period(instance, now(), RoleHistory.OPEN));
    }

    synchronized void faultsEnded() {
        faults.replaceAll(fault -> new Period(fault.instance(), fault.from(), Math.min(fault.to(), now())));
    }

    /** Returns the history. It is complete up to the last heartbeats, since a JVM may be stalled right now. */
    synchronized RoleHistory history(List<LeasedKey> keys, long keysKnownUntil) {
        long heard = heartbeats.values().stream().reduce(keysKnownUntil, Math::min);
        RoleHistory recent = new RoleHistory(reports, keys, faults, stalls, heard);
        long until = heard - RoleHistory.LAG;
        while (recent.seenBy(until) > heard) {
            until -= RoleHistory.LAG;
        }
        return new RoleHistory(recent.reports(), keys, faults, stalls, until);
    }
}
