package io.schism.lockstep.spi.engine;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.LockWaits;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Parks and resumes the threads of Java nodes, and detects their deadlocks. Not thread-safe. */
final class NodeThreads {
    private final SteppedCluster cluster;

    /** See {@link Stepper#parkWhere}. */
    @Nullable Function<SteppedNode, Preemption.Chooser> choosers;

    /** Set if the steps name the sites of another build. */
    @Nullable ParkTranslation translation;

    NodeThreads(SteppedCluster cluster) {
        this.cluster = cluster;
    }

    void beginStep(ScheduleStep step) {
        // A park step that preceded an unpark step could be undone by it.
        boolean chooses = step.kind() != StepKind.UNPARK;
        for (SteppedNode node : cluster.nodes()) {
            if (node.process instanceof VirtualProcess process) {
                process.preemption().beginStep(chooses && choosers != null ? choosers.apply(node) : null);
            }
        }
    }

    /** Returns whether the step applied. */
    boolean apply(SteppedNode node, ScheduleStep step) throws IOException {
        if (step.kind() == StepKind.UNPARK) {
            return resume(node, step.subject());
        }
        return node.process instanceof VirtualProcess process
                && process.preemption().arm(step.subject(), trapFor(node, step.subject(), step.option("skip")));
    }

    private Preemption.Trap trapFor(SteppedNode node, String site, int skip) {
        return translation == null ? new Preemption.Trap(site, skip) : translation.trapFor(node.name(), site, skip);
    }

    /** Resumes all threads of a node, and parks none for the rest of the step. */
    void release(SteppedNode node) throws IOException {
        if (node.process instanceof VirtualProcess process) {
            process.preemption().beginStep(null);
            var _ = resume(node, "");
        }
    }

    private boolean resume(SteppedNode node, String site) throws IOException {
        int parked = node.parked().size();
        boolean applied = node.process instanceof VirtualProcess process
                && process.preemption().resume(site);
        if (node.parked().size() < parked) {
            cluster.log.milestone("a parked thread of " + node.name() + " continued");
            cluster.settle(node);
        }
        return applied;
    }

    /** Ends the episode in the current step, and keeps what explains and reproduces that. */
    void recordStuck(String reason) {
        List<String> states = new ArrayList<>();
        for (SteppedNode node : cluster.nodes()) {
            cluster.fileFaults.observe(node);
            ControlledProcess process = node.process;
            if (process != null) {
                states.add("Threads of " + node.name() + " (" + Formats.count(node.gate.blocked(), "held sync") + "):");
                states.addAll(process.threadStates());
            }
            if (process instanceof VirtualProcess virtual) {
                recordStops(node, virtual);
            }
        }
        cluster.log.stuck(
                CrashReport.printable(reason),
                states.stream().map(CrashReport::printable).toList());
    }

    /** Records where the threads of an idle node have parked or wait for a lock, and whether some are deadlocked. */
    void observe(SteppedNode node) {
        if (node.process instanceof VirtualProcess process) {
            recordStops(node, process);
            for (String path : LockWaits.takeNewWaits(process)) {
                cluster.log.observed(
                        NodeActivity.Aspect.SCHEDULING, node.name() + " waits for a lock in " + path, Map.of());
            }
            recordDeadlock(node, process);
        }
    }

    private void recordStops(SteppedNode node, VirtualProcess process) {
        for (Preemption.Stop stop : process.preemption().takeStops()) {
            String source = " (" + stop.arrival().source() + ")";
            if (stop.chosen()) {
                cluster.log.insert(ScheduleStep.of(StepKind.PARK, node.name())
                        .with(stop.name() + (stop.skip() == 0 ? "" : " skip=" + stop.skip()) + source));
            }
            Optional<Preemption.Stop> recorded =
                    translation == null ? Optional.of(stop) : translation.originalOf(node.name(), stop);
            recorded.ifPresent(original -> cluster.log.parked(node.name(), original));
            // The recording has no line number, so that it holds for another build.
            cluster.log.reacted("parks at " + stop.name(), NodeActivity.Aspect.SCHEDULING, Map.of());
            cluster.log.milestone("a thread of " + node.name() + " was parked at "
                    + stop.arrival().site() + source);
        }
    }

    private void recordDeadlock(SteppedNode node, VirtualProcess process) {
        List<LockWaits.Blocked> cycle = LockWaits.deadlock(process);
        if (!cycle.isEmpty() && cluster.failures.isEmpty()) {
            String methods = cycle.stream()
                    .map(LockWaits.Blocked::method)
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining(" and "));
            cluster.log.reacted("deadlocks");
            cluster.failures.add(cluster.log.failure(
                    SystemFailure.DEADLOCK,
                    methods,
                    node.name(),
                    "threads of " + node.name() + " wait for each other's locks in " + methods,
                    stacks(cycle)));
        }
    }

    /** Returns the stacks of the threads that contend for locks, for the report of a stall. */
    List<String> contention() {
        List<String> lines = new ArrayList<>();
        for (SteppedNode node : cluster.nodes()) {
            List<String> stacks =
                    node.process instanceof VirtualProcess process ? stacks(LockWaits.contenders(process)) : List.of();
            if (!stacks.isEmpty()) {
                lines.add("Blocked threads of " + node.name() + ":");
                lines.addAll(stacks);
            }
        }
        return lines;
    }

    private static List<String> stacks(List<LockWaits.Blocked> threads) {
        return threads.stream()
                .flatMap(thread -> thread.stack().stream())
                .map(CrashReport::printable)
                .toList();
    }
}
