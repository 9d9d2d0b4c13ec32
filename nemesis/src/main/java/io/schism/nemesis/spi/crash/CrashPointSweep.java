package io.schism.nemesis.spi.crash;

import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Subscription;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.crash.CrashMode.Effect;
import io.schism.nemesis.spi.crash.CrashPoint.Situation;
import io.schism.nemesis.spi.crash.CrashPoint.Step;
import io.schism.nemesis.spi.crash.CrashPointChooser.Crash;
import io.schism.nemesis.spi.crash.CrashPointEntry.Attempt;
import io.schism.nemesis.spi.crash.CrashPointEntry.CrashOutcome;
import io.schism.nemesis.spi.family.PerNode;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.run.Nemesis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Crashes one node at a time at the least-tried {@link CrashPoint}. It first puts a node through each
 * {@link Situation} to see which steps it takes there, and tries one of them. It uses only ordinary faults with
 * triggers, so the fault log replays and shrinks like any plan.
 *
 * <p>No situation begins until all nodes serve requests again. A node whose failed restart has been recorded is
 * replaced with an empty member where possible; any other node that cannot recover ends the sweep. Each instance serves
 * one run. {@link #faultChanged}, {@link #logged} and {@link #restartFailed} are thread-safe.
 */
public final class CrashPointSweep {
    /** The value of {@code --faults} that selects the sweep. */
    public static final String ID = "crash-point";

    private static final String REPLACEMENT = "membership:shrink";

    /** The labels of the faults that a sweep may inject. */
    public static final Set<String> FAULTS = Set.of(
            "kill@one",
            "power@one",
            "disk:io-error",
            "disk:slow-fsync",
            "partition@one",
            "reset@one",
            "maintenance:compact",
            "maintenance:defragment",
            "maintenance:snapshot",
            "maintenance:roll-log",
            REPLACEMENT);

    /** How long the workload gets to make a node take a step. */
    private static final Duration LOAD_TIME = Duration.ofSeconds(4);

    /** How long the effects of a situation may trail it, and how long clients get to read a node that has recovered. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(400);

    private static final Duration MAX_ISOLATION = Duration.ofSeconds(10);

    private static final Duration REPLACEMENT_RETRY_INTERVAL = Duration.ofSeconds(5);

    /** The syncs per node that a follower misses. Systems keep a few hundred entries with frequent snapshots. */
    private static final int MISSED_SYNCS = 500;

    /** The most crashes of a node before it may recover. More would obscure which of them did the damage. */
    private static final int MAX_CRASHES_IN_A_ROW = 4;

    private final FaultCatalog catalog;
    private final Controls controls;
    private final SweepFaults faults;
    private final Consumer<CrashPointEntry> log;
    private final Random random;
    private final CrashPointChooser chooser;
    private final boolean observesFiles;
    private final AtomicLong syncs = new AtomicLong();

    /** What the steps of each node are attributed to. A node is absent while that is unclear. */
    private final Map<Node, Consumer<Step>> observers = new ConcurrentHashMap<>();

    /** The crashes that are armed or whose node is recovering, by fault ID. */
    private final Map<Integer, Crash> pending = new ConcurrentSkipListMap<>();

    /** The nodes that cannot restart and are to be replaced. */
    private final Set<Node> abandoned = ConcurrentHashMap.newKeySet();

    /**
     * Creates a sweep without starting it.
     *
     * @param earlier the attempts of earlier runs, which only affect the order
     * @param log receives each attempt when it is over, and all discovered points at the end
     */
    public CrashPointSweep(
            FaultCatalog catalog,
            Controls controls,
            Nemesis nemesis,
            long seed,
            List<CrashPointEntry> earlier,
            Consumer<CrashPointEntry> log) {
        this.catalog = catalog;
        this.controls = controls;
        this.faults = new SweepFaults(nemesis);
        this.log = log;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.chooser = new CrashPointChooser(random);
        this.observesFiles = fallbackReason(controls).isEmpty();
        earlier.forEach(chooser::count);
    }

    /** Returns why file operations cannot be observed, so that log messages stand in for them, or empty if they can. */
    public static Optional<String> fallbackReason(Controls controls) {
        return controls.find(Control.DISKS)
                .map(DiskControl::lossUnsupportedReason)
                .orElse(Optional.of("this environment has no disk control"));
    }

    /** Throws {@link IllegalArgumentException} if neither file operations nor log messages can be observed. */
    public static void requireSupported(FaultCatalog catalog, Controls controls) {
        fallbackReason(controls)
                .flatMap(noFiles -> catalog.source(new Trigger("log", Map.of())).unsupportedReason(controls))
                .ifPresent(reason -> {
                    throw new UsageException("--faults crash-point needs FUSE or logs, but " + reason);
                });
    }

    /** Must receive every event of the nemesis as it happens. */
    public void faultChanged(FaultEvent event) {
        if (pending.containsKey(event.id()) && event.what() instanceof FaultEvent.Begun) {
            observers.clear();
        }
        faults.changed(event);
    }

    /** Must receive every line that a node logs. */
    public void logged(Node node, String line) {
        if (!observesFiles) {
            Step.ofLogLine(line).ifPresent(step -> passed(node, step));
        }
    }

    /** Must be called for each node that is left dead because it keeps exiting. */
    public void restartFailed(Node node) {
        if (supports(REPLACEMENT)) {
            abandoned.add(node);
        }
    }

    private Decision performed(FileOperation operation) {
        Step step = Step.of(operation);
        if (operation.kind() == Kind.SYNC) {
            passed(operation.node(), new Step(Kind.WRITE, step.pattern()));
            syncs.incrementAndGet();
        }
        passed(operation.node(), step);
        return Decision.PROCEED;
    }

    private void passed(Node node, Step step) {
        observers.getOrDefault(node, unattributed -> {}).accept(step);
    }

    /** Sweeps until the nemesis stops. */
    public void run() {
        // A round trip for every written page would slow the nodes down, so writes are inferred from their syncs.
        Interest interest = new Interest(EnumSet.complementOf(EnumSet.of(Kind.WRITE, Kind.READ)), Set.of(Phase.BEFORE));
        try (PerNode<Subscription> listeners = PerNode.of(
                observesFiles ? controls.nodes() : List.of(),
                node -> controls.get(Control.DISKS).listen(node, interest, this::performed))) {
            for (Situation situation : Situation.values()) {
                if (!faults.stopped() && possible(situation)) {
                    explore(situation);
                    chooser.next(situation).ifPresent(this::attempt);
                }
            }
            while (!faults.stopped()) {
                chooser.next().ifPresentOrElse(this::attempt, () -> explore(Situation.LOAD));
            }
        } finally {
            chooser.points().forEach(point -> log.accept(new CrashPointEntry(point, null)));
        }
    }

    private boolean possible(Situation situation) {
        return switch (situation) {
            case LOAD -> true;
            case RECOVERY -> supports("kill@one");
            case DEFRAGMENTATION, COMPACTION, SNAPSHOT, LOG_ROLL -> supports(maintenance(situation));
            case CATCH_UP -> controls.nodes().size() >= 3 && supports("partition@one");
            case ELECTION, STEP_DOWN ->
                possible(Situation.CATCH_UP) && controls.leader().isPresent();
        };
    }

    private boolean supports(String label) {
        FaultLabel fault = FaultLabel.parse(label);
        return catalog.variant(fault.fault(), fault.variant())
                .unsupportedReason(controls)
                .isEmpty();
    }

    private static String maintenance(Situation situation) {
        return switch (situation) {
            case DEFRAGMENTATION -> "maintenance:defragment";
            case COMPACTION -> "maintenance:compact";
            case SNAPSHOT -> "maintenance:snapshot";
            case LOG_ROLL -> "maintenance:roll-log";
            default -> throw new IllegalArgumentException(situation + " is no maintenance operation");
        };
    }

    private void explore(Situation situation) {
        provoke(situation, victim(situation), () -> SweepFaults.NONE);
        awaitRecovery();
    }

    private void attempt(Crash crash) {
        Crash precursor = chooser.precursor(crash.point());
        Crash first = precursor == null ? crash : precursor;
        if (first.point().situation() == Situation.CATCH_UP && supports("kill@one")) {
            restartLeader();
        }
        Node node = victim(first.point().situation());
        int fault = provoke(first.point().situation(), node, () -> arm(first, node, Duration.ZERO));
        int down = keepDown(fault, first, node);
        if (precursor != null) {
            fault = arm(crash, node, Duration.ZERO);
            faults.heal(down);
            awaitStep(fault, node);
            down = keepDown(fault, crash, node);
        }
        if (faults.fired(fault)) {
            recover(crash, node, down);
        }
        faults.await(() -> settled(node));
        boolean restarted = !abandoned.contains(node);
        CrashOutcome outcome =
                (awaitRecovery() || healthy(node)) && restarted ? CrashOutcome.RECOVERED : CrashOutcome.NOT_RECOVERED;
        pending.forEach((id, armed) -> {
            if (faults.verified(id) || !faults.stopped()) {
                CrashPointEntry entry = new CrashPointEntry(
                        armed.point(),
                        new Attempt(
                                armed.mode(), node.name(), id, faults.verified(id) ? outcome : CrashOutcome.MISSED));
                chooser.count(entry);
                log.accept(entry);
            }
        });
        pending.clear();
    }

    /**
     * Restarts a crashed node, and crashes it again whenever it takes a new step before it has recovered. A restart is
     * the dearest part of a crash, and this way each one ends in a hit.
     *
     * @param firstDown the fault that keeps the node down after the first crash
     */
    private void recover(Crash first, Node node, int firstDown) {
        Crash last = first;
        int down = firstDown;
        while (true) {
            int fault = restart(node, last, down);
            if (fault == SweepFaults.NONE) {
                return;
            }
            last = Objects.requireNonNull(pending.get(fault));
            awaitStep(fault, node);
            down = keepDown(fault, last, node);
        }
    }

    /** Waits until the node has recovered from a crash, or the next is armed. Returns the fault of the latter. */
    private int restart(Node node, Crash last, int down) {
        observers.put(node, step -> chooser.passedAfter(last, step));
        Ambush ambush = new Ambush(
                step -> chooser.nextAfter(last, step, pending.values()), (crash, waited) -> arm(crash, node, waited));
        Interest interest = new Interest(Kind.changes(), Set.of(Phase.BEFORE));
        try (PerNode<Subscription> listener = PerNode.of(
                observesFiles && pending.size() < MAX_CRASHES_IN_A_ROW ? List.of(node) : List.of(),
                each -> controls.get(Control.DISKS).listen(each, interest, ambush))) {
            faults.heal(down);
            faults.await(() -> ambush.armed() || settled(node));
            faults.await(ambush::armed, SETTLE_TIME);
            return ambush.end();
        }
    }

    /** A leader that has sent a snapshot may keep its log for a while, so that the next follower would need none. */
    private void restartLeader() {
        observers.clear();
        controls.leader().ifPresent(leader -> faults.perform("kill@one", leader));
        awaitRecovery();
    }

    private int arm(Crash crash, Node node, Duration watched) {
        int fault = faults.arm(crash, node, watched);
        pending.put(fault, crash);
        return fault;
    }

    /**
     * Returns the fault that keeps a crashed node down. A node that got an I/O error has a moment to carry on, and then
     * loses its power, which shows what it wrongly took to be on disk.
     */
    private int keepDown(int fault, Crash crash, Node node) {
        if (!faults.fired(fault)) {
            faults.heal(fault);
            return SweepFaults.NONE;
        }
        faults.awaitVerified(fault);
        if (crash.mode().effect != Effect.IO_ERROR) {
            return fault;
        }
        faults.await(() -> controls.processes().stopped(node), SETTLE_TIME);
        faults.heal(fault);
        return faults.cutPower(node);
    }

    /** Returns the leader or a follower if the situation calls for one, and otherwise any node. */
    private Node victim(Situation situation) {
        List<Node> candidates = new ArrayList<>(controls.nodes());
        if (situation == Situation.STEP_DOWN) {
            controls.leader().ifPresent(leader -> candidates.retainAll(List.of(leader)));
        } else if (situation == Situation.ELECTION || situation == Situation.CATCH_UP) {
            controls.leader().ifPresent(candidates::remove);
        }
        return candidates.get(random.nextInt(candidates.size()));
    }

    /**
     * Puts a node through a situation, until it is over or the node has crashed.
     *
     * @param arming arms the crash and returns its fault; called just before the node takes the steps of the situation
     * @return that fault
     */
    private int provoke(Situation situation, Node node, Supplier<Integer> arming) {
        observers.clear();
        int preparation = prepare(situation, node);
        observers.clear();
        if (situation == Situation.LOAD) {
            controls.nodes().forEach(each -> observe(each, situation));
        }
        observe(node, situation);
        int crash = arming.get();
        switch (situation) {
            case LOAD -> faults.await(() -> faults.fired(crash), LOAD_TIME);
            case DEFRAGMENTATION, SNAPSHOT, LOG_ROLL -> faults.perform(maintenance(situation), node);
            case ELECTION -> controls.leader().ifPresent(leader -> faults.heal(depose(leader, crash)));
            case COMPACTION, RECOVERY, STEP_DOWN, CATCH_UP -> faults.heal(preparation);
        }
        awaitStep(crash, node);
        return crash;
    }

    /** Does what precedes the steps of a situation, and returns the fault whose end sets them off. */
    private int prepare(Situation situation, Node node) {
        return switch (situation) {
            case RECOVERY -> faults.inject("kill@one", node);
            case STEP_DOWN -> depose(node, SweepFaults.NONE);
            case CATCH_UP -> leaveBehind(node);
            // The request returns before the work is done.
            case COMPACTION -> faults.perform(maintenance(situation), node);
            case LOAD, DEFRAGMENTATION, SNAPSHOT, ELECTION, LOG_ROLL -> SweepFaults.NONE;
        };
    }

    private int depose(Node leader, int crash) {
        int partition = faults.inject("partition@one", leader);
        faults.await(
                () -> faults.fired(crash)
                        || controls.cluster()
                                .leader()
                                .filter(next -> !next.equals(leader))
                                .isPresent(),
                MAX_ISOLATION);
        return partition;
    }

    private int leaveBehind(Node follower) {
        controls.nodes().stream().filter(node -> !node.equals(follower)).forEach(node -> observe(node, Situation.LOAD));
        int partition = faults.inject("partition@one", follower);
        long goal = syncs.get() + MISSED_SYNCS * (controls.nodes().size() - 1L);
        faults.await(() -> syncs.get() >= goal, MAX_ISOLATION);
        if (supports("reset@one")) {
            // Otherwise the follower would catch up from the messages that are queued on its connections.
            faults.perform("reset@one", follower);
        }
        return partition;
    }

    private void observe(Node node, Situation situation) {
        long since = System.nanoTime();
        observers.put(node, step -> {
            // The node may have crashed by itself.
            boolean restarted = controls.processes().restartedAfter(node, since);
            chooser.passed(restarted ? Situation.RECOVERY : situation, step);
        });
    }

    private void awaitStep(int crash, Node node) {
        faults.await(() -> faults.fired(crash) || settled(node));
        faults.await(() -> faults.fired(crash), SETTLE_TIME);
    }

    /** Waits for each node in turn, because on a busy machine all probes rarely succeed at once. */
    private boolean awaitRecovery() {
        return controls.nodes().stream().allMatch(this::awaitRecovery);
    }

    private boolean awaitRecovery(Node node) {
        while (faults.await(() -> settled(node)) && abandoned.remove(node)) {
            observers.clear();
            if (!faults.begun(faults.perform(REPLACEMENT, node))) {
                abandoned.add(node);
                faults.await(() -> false, REPLACEMENT_RETRY_INTERVAL);
            }
        }
        return !faults.stopped();
    }

    private boolean settled(Node node) {
        return abandoned.contains(node) || healthy(node);
    }

    private boolean healthy(Node node) {
        return !controls.processes().stopped(node)
                && controls.cluster().healthy(node).orElse(true);
    }

    /**
     * Returns why a sweep has tested nothing, or empty if it has hit a point. It need not try them all, because few
     * runs have the time for that; {@link #describe} says how many are left.
     */
    public static Optional<String> missing(List<CrashPointEntry> entries) {
        if (entries.isEmpty()) {
            return Optional.of(
                    "no crash point was discovered; make the nodes store their state in their data directories");
        }
        if (entries.stream()
                .noneMatch(entry -> entry.attempt() != null && entry.attempt().outcome() != CrashOutcome.MISSED)) {
            return Optional.of("no crash point was hit; increase --time-limit, or limit --rate if requests time out");
        }
        return Optional.empty();
    }

    /** Returns how many points a sweep has hit and how many it has not tried, in one line. */
    public static String describe(List<CrashPointEntry> entries) {
        long found = entries.stream().map(CrashPointEntry::point).distinct().count();
        long tried = entries.stream()
                .filter(entry -> entry.attempt() != null)
                .map(CrashPointEntry::point)
                .distinct()
                .count();
        String hits = CrashPointTable.of(entries, Set.of()).describe();
        return tried == found
                ? hits
                : hits + "; this run did not try " + (found - tried)
                        + " of the points; increase --time-limit, or sweep in parts with --crash-points FILE";
    }
}
