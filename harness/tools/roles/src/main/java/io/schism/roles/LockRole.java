package io.schism.roles;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.LeasedKey;
import io.schism.roles.RoleHistory.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Every instance waits for the lock, and holds it until the test asks for it, or the library reports its loss. */
record LockRole<C>(
        Etcd.Connector<C> connect,
        Etcd.Call<C> acquire,
        Etcd.Call<C> release,
        Etcd.@Nullable Subscriber<C, Runnable> onLoss)
        implements Role {
    private static final long RETRY_MILLIS = 300;
    private static final int RELEASE_ATTEMPTS = 3;

    /**
     * A time for which an instance relied on the lock.
     *
     * @param number counts the acquisitions of one JVM
     * @param after when its previous hold ended
     */
    private record Hold(String instance, String number, long after, long from, long to) {}

    @Override
    public String name() {
        return "lock";
    }

    @Override
    public void play(InstanceAgent self) throws Exception {
        C client = connect.connect(self);
        AtomicLong acquisitions = new AtomicLong();
        AtomicBoolean holding = new AtomicBoolean();
        Semaphore ended = new Semaphore(0);
        if (onLoss != null) {
            onLoss.subscribe(client, () -> end(self, Kind.LOST, holding, ended));
        }
        var _ = DaemonThread.start("schism-release", () -> {
            try {
                while (true) {
                    if (Long.parseLong(self.receive()) == acquisitions.get()) {
                        end(self, Kind.RELEASING, holding, ended);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        self.report(Kind.READY, "");
        while (true) {
            if (succeeds(self, "acquire", acquire, client)) {
                synchronized (holding) {
                    holding.set(true);
                    self.report(Kind.ACQUIRED, Long.toString(acquisitions.incrementAndGet()));
                }
                ended.acquire();
                for (int left = RELEASE_ATTEMPTS; left > 0 && !succeeds(self, "release", release, client); left--) {
                    Thread.sleep(RETRY_MILLIS);
                }
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private static void end(InstanceAgent self, Kind reason, AtomicBoolean holding, Semaphore ended) {
        synchronized (holding) {
            if (holding.getAndSet(false)) {
                self.report(reason, "");
                ended.release();
            }
        }
    }

    private boolean succeeds(InstanceAgent self, String name, Etcd.Call<C> call, C client) {
        try {
            call.call(client);
            return true;
        } catch (Exception e) {
            self.failed(name, e);
            return false;
        }
    }

    @Override
    public boolean hasOwner() {
        return true;
    }

    @Override
    public Optional<String> owner(RoleHistory history) {
        return current(history).map(Hold::instance).reduce((earlier, later) -> later);
    }

    /** Passes the lock on while the target waits for it. */
    @Override
    public void disturb(RoleRun run, String target, boolean first) {
        List<Hold> holders = current(run.history()).toList();
        if (holders.stream().noneMatch(hold -> hold.instance().equals(target))
                && run.history()
                        .latest(target, Kind.LOST)
                        .filter(lost -> lost.time() > run.faultStart())
                        .isEmpty()) {
            holders.forEach(hold -> run.instance(hold.instance()).send(hold.number()));
        }
    }

    /** Passes the lock on once per instance, because an orphaned key blocks it only on reaching the head of a queue. */
    @Override
    public void awaitRecovery(RoleRun run) {
        for (int turn = 0; turn < run.names().size(); turn++) {
            long since = run.now();
            run.await(history -> {
                current(history)
                        .filter(hold -> hold.from() < since)
                        .forEach(hold -> run.instance(hold.instance()).send(hold.number()));
                return current(history).anyMatch(hold -> hold.from() >= since)
                        ? Optional.empty()
                        : Optional.of(new RoleViolation(
                                "lock-not-acquired",
                                "Lock not acquired: no instance acquired the free lock" + history.describeOldestKey(),
                                run.now(),
                                run.names()));
            });
        }
    }

    private static Stream<Hold> current(RoleHistory history) {
        return holds(history).stream().filter(hold -> hold.to() == RoleHistory.OPEN);
    }

    private static List<Hold> holds(RoleHistory history) {
        List<Hold> holds = new ArrayList<>();
        Map<String, Hold> open = new HashMap<>();
        Map<String, Long> lastEnd = new HashMap<>();
        for (Report report : history.reports()) {
            String name = report.instance();
            switch (report.kind()) {
                case ACQUIRED ->
                    open.put(
                            name,
                            new Hold(
                                    name,
                                    report.text(),
                                    lastEnd.getOrDefault(name, 0L),
                                    report.time(),
                                    RoleHistory.OPEN));
                case RELEASING, LOST, ENDED -> {
                    lastEnd.put(name, report.time());
                    Optional.ofNullable(open.remove(name))
                            .ifPresent(hold ->
                                    holds.add(new Hold(name, hold.number(), hold.after(), hold.from(), report.time())));
                }
                default -> {}
            }
        }
        holds.addAll(open.values());
        holds.sort(Comparator.comparingLong(Hold::from));
        return holds;
    }

    @Override
    public Findings check(RoleHistory history, Duration grace) {
        List<Hold> holds = holds(history);
        List<RoleViolation> violations = new ArrayList<>();
        List<String> limits = new ArrayList<>();
        for (int i = 0; i < holds.size(); i++) {
            Hold first = holds.get(i);
            lostKey(history, first).ifPresent(key -> checkNotified(history, grace, first, key, violations, limits));
            for (Hold second : holds.subList(i + 1, holds.size())) {
                if (second.from() >= Math.min(first.to(), history.until())) {
                    break;
                }
                if (!hadExpired(history, first, second.from()) && !hadExpired(history, second, second.from())) {
                    violations.add(twoHolders(history, first, second));
                }
            }
        }
        return new Findings(violations.stream().min(Comparator.comparingLong(RoleViolation::time)), limits);
    }

    /** Returns the keys that an instance has had between the end of its previous hold and the start of this one. */
    private static List<LeasedKey> candidates(RoleHistory history, Hold hold) {
        long seen = Math.min(history.seenBy(hold.from()), hold.to());
        return history.keysOf(hold.instance()).stream()
                .filter(key -> key.created() <= seen)
                .filter(key -> key.created() > hold.after() || key.deleted() > hold.from())
                .toList();
    }

    /**
     * Returns the lock's key, if it was deleted before the hold ended. That is the newest key that outlived the
     * acquisition, or else the one that was deleted last, since a delayed response can arrive after the loss.
     */
    private static Optional<LeasedKey> lostKey(RoleHistory history, Hold hold) {
        List<LeasedKey> keys = candidates(history, hold);
        long acquired = history.seenBy(hold.from());
        return keys.stream()
                .filter(key -> key.deleted() > acquired)
                .reduce((older, newer) -> newer)
                .or(() -> keys.stream().max(Comparator.comparingLong(LeasedKey::deleted)))
                .filter(key -> key.deleted() < history.seenBy(hold.to()) && key.deleted() != RoleHistory.OPEN);
    }

    /** Returns whether a holder's lease had expired by a time, for a reason that excuses an overlap. */
    private boolean hadExpired(RoleHistory history, Hold hold, long time) {
        long seen = history.seenBy(time);
        return candidates(history, hold).stream()
                        .anyMatch(key ->
                                key.deleted() <= seen && key.deleted() > hold.from() && history.explainsExpiry(key))
                || lostKey(history, hold)
                        .filter(key -> key.deleted() <= seen)
                        .filter(key -> history.explainsExpiry(key) || (onLoss != null && key.leaseEnded()))
                        .isPresent();
    }

    private void checkNotified(
            RoleHistory history,
            Duration grace,
            Hold hold,
            LeasedKey key,
            List<RoleViolation> violations,
            List<String> limits) {
        long lost = Math.max(key.deleted(), hold.from());
        long end = Math.min(hold.to(), history.until());
        long deadline = history.deadline(lost, grace, hold.instance());
        if (onLoss != null && end > deadline) {
            violations.add(new RoleViolation(
                    "holder-not-notified",
                    "Holder not notified: " + hold.instance() + " lost the lock when " + cause(key)
                            + Formats.at(key.deleted()) + ", and had not been notified " + Formats.duration(end - lost)
                            + " later",
                    end,
                    history.reports(Kind.STARTED)
                            .map(Report::instance)
                            .distinct()
                            .toList()));
        } else if (end - lost > grace.toNanos() && history.explainsExpiry(key)) {
            limits.add(hold.instance() + " relied on the lock for " + Formats.duration(end - lost)
                    + " after its lease had expired" + Formats.at(key.deleted()) + ", because "
                    + (end <= deadline ? "it was paused" : "the lock has no loss notification"));
        }
    }

    private static RoleViolation twoHolders(RoleHistory history, Hold first, Hold second) {
        String state = lostKey(history, first)
                .filter(key -> key.deleted() <= history.seenBy(second.from()))
                .map(key -> ", although " + cause(key) + (key.leaseEnded() ? " without a fault" : "")
                        + Formats.at(key.deleted()))
                .orElse(", and had lost no key in etcd");
        return new RoleViolation(
                "two-holders",
                "Two lock holders: " + second.instance() + " acquired the lock" + Formats.at(second.from()) + ". "
                        + first.instance() + " had held it since " + Formats.timestamp(first.from()) + state,
                second.from(),
                List.of(first.instance(), second.instance()));
    }

    private static String cause(LeasedKey key) {
        return key.leaseEnded()
                ? "the lease of " + key.key() + " ended"
                : key.key() + " was deleted under a live lease";
    }
}
