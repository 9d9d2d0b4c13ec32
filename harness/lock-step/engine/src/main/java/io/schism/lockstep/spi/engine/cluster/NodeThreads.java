package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.LockWaits;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Parks and resumes the threads of Java nodes, and detects their deadlocks. Not thread-safe. */
public final class NodeThreads {
    private final NodeRoster nodes;
    private final FileFaults faults;
    private final EpisodeLog log;

    private @Nullable Function<SteppedNode, Preemption.Chooser> choosers;

    /** Set if the steps name the sites of another build. */
    private @Nullable SiteTranslation translation;

    NodeThreads(NodeRoster nodes, FileFaults faults, EpisodeLog log) {
        this.nodes = nodes;
        this.faults = faults;
        this.log = log;
    }

    /** See {@code Stepper.parkWhere}. */
    void chooseWith(Function<SteppedNode, Preemption.Chooser> newChoosers) {
        choosers = newChoosers;
    }

    void translateWith(SiteTranslation newTranslation) {
        translation = newTranslation;
    }

    void beginStep(ScheduleStep step) {
        // A park step that preceded an unpark step could be undone by it.
        boolean chooses = step.kind() != StepKind.UNPARK;
        for (SteppedNode node : nodes.all()) {
            if (node.process() instanceof VirtualProcess process) {
                process.preemption().beginStep(chooses && choosers != null ? choosers.apply(node) : null);
            }
        }
    }

    /** Parks a later thread of a node at a site, and returns false if it has no such site or no Java threads. */
    boolean arm(SteppedNode node, String site, int skip) {
        return node.process() instanceof VirtualProcess process
                && process.preemption().arm(site, trapFor(node, site, skip));
    }

    private Preemption.Trap trapFor(SteppedNode node, String site, int skip) {
        return translation == null ? new Preemption.Trap(site, skip) : translation.trapFor(node.name(), site, skip);
    }

    /** Parks no thread of a node for the rest of the step. */
    static void stopChoosing(SteppedNode node) {
        if (node.process() instanceof VirtualProcess process) {
            process.preemption().beginStep(null);
        }
    }

    /** Lets the threads at a site continue, or all if it is empty. Returns whether that changed anything. */
    static boolean resume(SteppedNode node, String site) {
        return node.process() instanceof VirtualProcess process
                && process.preemption().resume(site);
    }

    /** Ends the episode in the current step, and keeps what explains and reproduces that. */
    void recordStuck(String reason) {
        List<String> states = new ArrayList<>();
        for (SteppedNode node : nodes.all()) {
            faults.observe(node);
            ControlledProcess process = node.process();
            if (process != null) {
                states.add("Threads of " + node.name() + " ("
                        + Formats.count(node.disk().gate().blocked(), "held sync") + "):");
                states.addAll(process.threadStates());
            }
            if (process instanceof VirtualProcess virtual) {
                recordStops(node, virtual);
            }
        }
        log.gotStuck(
                CrashReport.printable(reason),
                states.stream().map(CrashReport::printable).toList());
    }

    /** Records where the threads of an idle node have parked or wait for a lock, and whether some are deadlocked. */
    void observe(SteppedNode node) {
        if (node.process() instanceof VirtualProcess process) {
            recordStops(node, process);
            for (String path : LockWaits.takeNewWaits(process)) {
                log.observed(NodeActivity.Aspect.SCHEDULING, node.name() + " waits for a lock in " + path, Map.of());
            }
            recordDeadlock(node, process);
        }
    }

    private void recordStops(SteppedNode node, VirtualProcess process) {
        for (Preemption.Stop stop : process.preemption().takeStops()) {
            String source = " (" + stop.arrival().source() + ")";
            if (stop.chosen()) {
                log.insert(ScheduleStep.of(StepKind.PARK, node.name())
                        .with(stop.name() + (stop.skip() == 0 ? "" : " skip=" + stop.skip()) + source));
            }
            Optional<Preemption.Stop> recorded =
                    translation == null ? Optional.of(stop) : translation.originalOf(node.name(), stop);
            recorded.ifPresent(original -> log.parked(node.name(), original));
            // The recording has no line number, so that it holds for another build.
            log.reacted("parks at " + stop.name(), NodeActivity.Aspect.SCHEDULING, Map.of());
            log.milestone("a thread of " + node.name() + " was parked at "
                    + stop.arrival().site() + source);
        }
    }

    private void recordDeadlock(SteppedNode node, VirtualProcess process) {
        List<LockWaits.Blocked> cycle = LockWaits.deadlock(process);
        if (!cycle.isEmpty() && log.failures().isEmpty()) {
            String methods = cycle.stream()
                    .map(LockWaits.Blocked::method)
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining(" and "));
            log.reacted("deadlocks");
            log.fail(
                    SystemFailure.DEADLOCK,
                    methods,
                    node.name(),
                    "threads of " + node.name() + " wait for each other's locks in " + methods,
                    stacks(cycle));
        }
    }

    /** Returns the stacks of the threads that contend for locks, for the report of a stall. */
    public static List<String> contention(Collection<SteppedNode> all) {
        List<String> lines = new ArrayList<>();
        for (SteppedNode node : all) {
            List<String> stacks = node.process() instanceof VirtualProcess process
                    ? stacks(LockWaits.contenders(process))
                    : List.of();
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
