package io.schism.nemesis.spi.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.crash.CrashPoint.Situation;
import io.schism.nemesis.spi.crash.CrashPointEntry.Attempt;
import io.schism.nemesis.spi.crash.CrashPointEntry.CrashOutcome;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Sweeps a simulated node that keeps replacing its state file, and cannot start without it. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
final class CrashPointSweepTest implements ClusterView {
    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Node node = cluster.node(1);
    private final List<CrashPointEntry> entries = new CopyOnWriteArrayList<>();
    private final AtomicInteger triggers = new AtomicInteger();
    private CrashPointSweep sweep;
    private volatile boolean hasState = true;

    /** The files that the node creates before it serves requests. */
    private List<String> startupFiles = List.of();

    /** The process that has loaded the state. */
    private volatile Optional<Long> serving = Optional.empty();

    @Test
    void findsTheWindowOfAReplacementThatIsNotAtomic() throws InterruptedException {
        sweep(
                List.of(Kind.UNLINK, Kind.RENAME),
                () -> !hasState && running() && !healthy(node).orElseThrow());

        assertThat(entries)
                .filteredOn(entry -> entry.attempt() != null && entry.attempt().outcome() == CrashOutcome.NOT_RECOVERED)
                .extracting(entry -> entry.attempt().mode().phase.id() + " "
                        + entry.point().step().describe())
                .isNotEmpty()
                .isSubsetOf("after unlink state.#", "before rename state.#");
    }

    @Test
    void recoversFromEveryModeIfTheReplacementIsAtomic() throws InterruptedException {
        sweep(List.of(Kind.RENAME), () -> !hasState || recoveredModes().count() == 5);

        assertThat(hasState).isTrue();
        assertThat(recoveredModes()).doesNotContain(CrashMode.IO_ERROR_AFTER);
    }

    @Test
    void crashesAgainAtTheNextStepsOfARecovery() throws InterruptedException {
        startupFiles = List.of("lock", "index", "cache");
        serving = cluster.processes().pid(node);

        sweep(List.of(Kind.RENAME), () -> entries.size() >= 4);

        assertThat(entries.subList(1, 4))
                .extracting(entry -> entry.point().step().pattern())
                .isEqualTo(startupFiles);
    }

    @Test
    void replacesANodeWhoseRestartFailedAndGoesOn() throws InterruptedException {
        SimulatedCluster three = new SimulatedCluster(3);
        FaultCatalog catalog = FaultCatalog.standard();
        Controls controls = three.allControls();
        BlockingQueue<String> begun = new LinkedBlockingQueue<>();
        long start = System.nanoTime();
        try (Nemesis nemesis =
                new Nemesis(catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, event -> {
                    sweep.faultChanged(event);
                    if (event.what() instanceof FaultEvent.Begun) {
                        begun.add(event.name());
                    }
                })) {
            sweep = new CrashPointSweep(catalog, controls, nemesis, 1, List.of(), entries::add);
            three.processes().kill(three.node(2));
            sweep.restartFailed(three.node(2));
            nemesis.drive(sweep::run);

            assertThat(begun.take()).isEqualTo("shrink by n2");
            assertThat(begun.take()).startsWith("defragment");
        }
    }

    private Stream<CrashMode> recoveredModes() {
        return entries.stream()
                .map(CrashPointEntry::attempt)
                .filter(Objects::nonNull)
                .filter(attempt -> attempt.outcome() == CrashOutcome.RECOVERED)
                .map(Attempt::mode)
                .distinct();
    }

    private void sweep(List<Kind> replacement, BooleanSupplier done) throws InterruptedException {
        Controls controls = Controls.builder(this, cluster.processes(), cluster.network())
                .add(DiskControl.class, cluster.disks())
                .build();
        FaultCatalog catalog = FaultCatalog.standard();
        long start = System.nanoTime();
        Nemesis nemesis =
                new Nemesis(catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, event -> {
                    triggers.addAndGet(event.what() instanceof FaultEvent.Triggered ? 1 : 0);
                    sweep.faultChanged(event);
                });
        sweep = new CrashPointSweep(catalog, controls, nemesis, 1, List.of(), entries::add);
        try (nemesis) {
            nemesis.drive(sweep::run);
            for (int round = 0; !done.getAsBoolean(); round++) {
                if (hasState && started()) {
                    replace(replacement, "state." + round);
                }
                Thread.sleep(10);
            }
        }
        assertThat(nemesis.summary().problems()).isEmpty();
        assertThat(cluster.healthy()).isTrue();
    }

    private boolean started() throws InterruptedException {
        Optional<Long> process = cluster.processes().pid(node);
        if (process.isPresent() && !process.equals(serving)) {
            for (String path : startupFiles) {
                for (Phase phase : Phase.values()) {
                    cluster.disks()
                            .report(new FileOperation(
                                    node, Kind.CREATE, phase, path, "", 1, 0, ByteBuffer.allocate(0)));
                    if (!process.equals(cluster.processes().pid(node))) {
                        return false;
                    }
                }
            }
            serving = process;
        }
        return process.isPresent();
    }

    private void replace(List<Kind> replacement, String path) throws InterruptedException {
        for (Kind kind : replacement) {
            if (!survives(kind, Phase.BEFORE, path)) {
                return;
            }
            hasState = kind == Kind.RENAME;
            if (!survives(kind, Phase.AFTER, path)) {
                return;
            }
        }
    }

    /** Only a fault that was triggered interrupts the node, so that no plain kill hits the window by chance. */
    private boolean survives(Kind kind, Phase phase, String path) throws InterruptedException {
        int before = triggers.get();
        return cluster.disks().report(new FileOperation(node, kind, phase, path, "", 1, 0, ByteBuffer.allocate(0)))
                && (triggers.get() == before || cluster.processes().pid(node).equals(serving));
    }

    private boolean running() {
        return cluster.processes().pid(node).isPresent();
    }

    @Override
    public List<Node> nodes() {
        return cluster.nodes();
    }

    @Override
    public Optional<Node> leader() {
        return cluster.leader();
    }

    @Override
    public Optional<Boolean> healthy(Node member) {
        return Optional.of(running() && cluster.processes().pid(member).equals(serving));
    }

    @Test
    void requiresAHitAndSaysHowManyPointsWereNotTried() {
        CrashPoint sync = new CrashPoint(Situation.LOAD, new CrashPoint.Step(Kind.SYNC, "log"));
        CrashPoint rename = new CrashPoint(Situation.LOAD, new CrashPoint.Step(Kind.RENAME, "log"));
        CrashPointEntry hit =
                new CrashPointEntry(sync, new Attempt(CrashMode.KILL_BEFORE, "n1", 1, CrashOutcome.RECOVERED));
        CrashPointEntry missed =
                new CrashPointEntry(rename, new Attempt(CrashMode.KILL_BEFORE, "n1", 2, CrashOutcome.MISSED));
        CrashPointEntry untried = new CrashPointEntry(rename, null);

        assertThat(CrashPointSweep.missing(List.of(hit, untried))).isEmpty();
        assertThat(CrashPointSweep.missing(List.of(missed))).isPresent();
        assertThat(CrashPointSweep.describe(List.of(hit, untried)))
                .startsWith("hit 1 of 2 crash points")
                .contains("did not try 1 of the points");
        assertThat(CrashPointSweep.describe(List.of(hit, missed, untried))).doesNotContain("did not try");
    }
}
