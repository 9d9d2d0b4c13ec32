package io.schism.roles;

import io.schism.base.spi.text.Formats;
import io.schism.nemesis.Polling;
import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.LeasedKey;
import io.schism.roles.RoleHistory.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Every instance campaigns, and reports its work. */
record ElectionRole(Etcd.Subscriber<Etcd.Instance, Runnable> campaign) implements Role {
    private static final String DEPOSED = "deposed-leader-works";
    private static final Duration AFTERMATH = Duration.ofSeconds(3);
    private static final long MIN_REPORT_INTERVAL = Duration.ofMillis(50).toNanos();

    /** Work of an instance that no change in etcd has interrupted, and that therefore belongs to one term of office. */
    private record Tenure(String instance, long first, long last) {}

    @Override
    public String name() {
        return "election";
    }

    @Override
    public void play(InstanceAgent self) throws Exception {
        AtomicLong reported = new AtomicLong(System.nanoTime() - MIN_REPORT_INTERVAL);
        campaign.subscribe(self, () -> {
            long now = System.nanoTime();
            if (now - reported.get() >= MIN_REPORT_INTERVAL) {
                reported.set(now);
                self.report(Kind.WORKED, "");
            }
        });
        self.report(Kind.READY, "");
    }

    @Override
    public boolean hasOwner() {
        return true;
    }

    @Override
    public Optional<String> owner(RoleHistory history) {
        return history.reports(Kind.WORKED).map(Report::instance).reduce((earlier, later) -> later);
    }

    @Override
    public void awaitRecovery(RoleRun run) {
        long since = run.now();
        run.await(history -> history.reports(Kind.WORKED).anyMatch(work -> work.time() > since)
                ? Optional.empty()
                : Optional.of(new RoleViolation(
                        "no-leader",
                        "No leader: no instance worked" + history.describeOldestKey(),
                        run.now(),
                        run.names())));
    }

    /** Tells a leader that stops late from one that does not stop. */
    @Override
    public Optional<String> aftermath(RoleRun run, RoleViolation violation) {
        return violation.anomaly().equals(DEPOSED) && Polling.sleep(AFTERMATH)
                ? lastWork(run.history(), violation.time(), run.now())
                : Optional.empty();
    }

    /** Says how long the instance that worked at a time went on. */
    static Optional<String> lastWork(RoleHistory history, long time, long now) {
        return history.reports(Kind.WORKED)
                .filter(work -> work.time() == time)
                .findFirst()
                .flatMap(late -> history.latest(late.instance(), Kind.WORKED))
                .map(last -> now - last.time() > RoleHistory.LAG
                        ? "It last worked " + Formats.duration(last.time() - time) + " later, and was then idle for "
                                + Formats.duration(now - last.time())
                        : "It was still working " + Formats.duration(last.time() - time) + " later");
    }

    @Override
    public Findings check(RoleHistory history, Duration grace) {
        List<Report> works = history.reports(Kind.WORKED)
                .filter(work -> work.time() <= history.until())
                .toList();
        Map<String, List<LeasedKey>> keys = new HashMap<>();
        Map<Long, String> limits = new LinkedHashMap<>();
        for (Report work : works) {
            long deposed = deposedAt(history, keys.computeIfAbsent(work.instance(), history::keysOf), work)
                    .orElse(work.time());
            if (work.time() > history.deadline(deposed, grace, work.instance())) {
                return new Findings(Optional.of(deposedLeader(history, work, deposed)), List.of());
            } else if (work.time() - deposed > grace.toNanos()) {
                limits.put(
                        deposed,
                        work.instance() + " worked " + Formats.duration(work.time() - deposed)
                                + " after its lease had expired" + Formats.at(deposed) + ", because it was paused");
            }
        }
        List<Tenure> tenures = tenures(history, works);
        Optional<RoleViolation> overlap = works.stream()
                .flatMap(work -> tenures.stream()
                        .filter(other -> overlaps(history, grace, other, work))
                        .map(other -> twoLeaders(other, work)))
                .findFirst();
        return new Findings(overlap, List.copyOf(limits.values()));
    }

    /** Returns when an instance lost its last key, if it has none while it works. */
    private static Optional<Long> deposedAt(RoleHistory history, List<LeasedKey> keys, Report work) {
        long seen = history.seenBy(work.time());
        return keys.stream()
                .filter(key -> key.created() <= seen)
                .map(LeasedKey::deleted)
                .max(Long::compare)
                .filter(deleted -> deleted < work.time());
    }

    private static List<Tenure> tenures(RoleHistory history, List<Report> works) {
        List<Tenure> tenures = new ArrayList<>();
        Map<String, Tenure> open = new HashMap<>();
        for (Report work : works) {
            Tenure earlier = open.get(work.instance());
            long first = work.time();
            if (earlier != null && mayHaveEnded(history, earlier, work.time())) {
                tenures.add(earlier);
            } else if (earlier != null) {
                first = earlier.first();
            }
            open.put(work.instance(), new Tenure(work.instance(), first, work.time()));
        }
        tenures.addAll(open.values());
        return tenures;
    }

    /**
     * Returns whether an instance has lost a key before its next work. If it was idle meanwhile, any deleted key
     * counts, because its last work may have followed its own loss, and another leader may have come and gone.
     */
    private static boolean mayHaveEnded(RoleHistory history, Tenure tenure, long next) {
        long seen = history.seenBy(next);
        boolean idle = next - tenure.last() > RoleHistory.LAG;
        return history.keys().stream()
                .filter(key -> key.deleted() > tenure.last() && key.deleted() <= seen)
                .anyMatch(key -> idle || key.owner().equals(Optional.of(tenure.instance())));
    }

    private static boolean overlaps(RoleHistory history, Duration grace, Tenure other, Report work) {
        return !other.instance().equals(work.instance())
                && other.first() < work.time()
                && work.time() < other.last()
                && work.time() > history.deadline(other.first(), grace, work.instance(), other.instance());
    }

    private static RoleViolation deposedLeader(RoleHistory history, Report work, long deposed) {
        return new RoleViolation(
                DEPOSED,
                "Deposed leader still works: " + work.instance() + " worked" + Formats.at(work.time()) + ", "
                        + Formats.duration(work.time() - deposed) + " after it had lost its last key in etcd",
                work.time(),
                history.reports(Kind.WORKED).map(Report::instance).distinct().toList());
    }

    private static RoleViolation twoLeaders(Tenure other, Report work) {
        return new RoleViolation(
                "two-leaders",
                "Two leaders: " + work.instance() + " worked" + Formats.at(work.time()) + ", although "
                        + other.instance()
                        + " worked from " + Formats.timestamp(other.first()) + " to " + Formats.timestamp(other.last())
                        + " without losing a key in etcd",
                work.time(),
                List.of(work.instance(), other.instance()));
    }
}
