package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.spi.change.CodeChange;
import io.schism.lockstep.spi.change.GoChange;
import io.schism.lockstep.spi.change.JavaChange;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.ProbeRuntime;
import io.schism.lockstep.spi.process.RewritingLoader;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the changed lines that the nodes of one episode execute. Not thread-safe. */
final class LineRecorder {
    /** A sample reads every probe or counter. */
    private static final int STEPS_PER_SAMPLE = 10;

    private final CodeChange change;
    private final Set<ProbeRuntime> runtimes = new HashSet<>();
    private final Map<Integer, Integer> firstSteps = new HashMap<>();
    private final BitSet seen = new BitSet();
    private final BitSet inInitializers = new BitSet();

    /** The lines of the native nodes that have exited since the last sample. */
    private final BitSet atExit = new BitSet();

    private int nextSample;

    LineRecorder(CodeChange change) {
        this.change = change;
    }

    /** Prepares the class loader of a node that is about to start. */
    void instrument(RewritingLoader loader) {
        if (change instanceof JavaChange java && runtimes.add(loader.coverage())) {
            loader.coverage().instrumentWith(java.probes());
            // The threads of the previous episode have run their finally blocks since. Initializers will not run again.
            loader.coverage().drainTo(new BitSet(), inInitializers);
        }
    }

    /** Prepares a native node that has been launched, because its counters end with its process. */
    void instrument(SteppedProcess process) {
        if (change instanceof GoChange go) {
            process.beforeExit(() -> atExit.or(go.reachedBy(process)));
        }
    }

    /** Samples the nodes between two steps, if that is due. */
    void afterStep(Collection<SteppedNode> nodes, int step) {
        if (step >= nextSample) {
            nextSample = step + STEPS_PER_SAMPLE;
            sample(nodes, step);
        }
    }

    /** Attributes the lines that nodes have newly executed to a step. Call this before killing a node. */
    void sample(Collection<SteppedNode> nodes, int step) {
        BitSet lines = (BitSet) atExit.clone();
        atExit.clear();
        runtimes.forEach(runtime -> runtime.drainTo(lines, inInitializers));
        for (SteppedNode node : nodes) {
            if (change instanceof GoChange go && node.process() instanceof ControlledProcess.Native running) {
                lines.or(go.reachedBy(running.process()));
            }
        }
        lines.andNot(seen);
        seen.or(lines);
        lines.stream().forEach(line -> firstSteps.put(line, step));
    }

    /** Returns the lines so far. */
    ReachedLines result(Collection<SteppedNode> nodes, int lastStep) {
        sample(nodes, lastStep);
        return new ReachedLines(firstSteps, inInitializers.stream().boxed().collect(Collectors.toSet()));
    }
}
