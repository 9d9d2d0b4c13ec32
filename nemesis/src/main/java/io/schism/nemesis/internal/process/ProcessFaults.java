package io.schism.nemesis.internal.process;

import io.schism.nemesis.Fault;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.SharedProcesses;
import java.util.List;

/** The families of process faults. */
public final class ProcessFaults {
    private ProcessFaults() {}

    /** Returns the process fault families in display order. */
    public static List<FaultFamily> families() {
        return List.of(
                KillProcess.killing(),
                KillProcess.terminating(),
                PauseProcess.family(),
                FreezeProcess.family(),
                RestartProcess.family(),
                ReplaceContainer.family(),
                ThrottleCpu.family(),
                ExhaustMemory.family(),
                WipeNode.family());
    }

    /** Returns a fault that kills a process and later restarts it. */
    public static Fault kill(Node node, SharedProcesses processes) {
        return new KillProcess(false, List.of(node), processes);
    }

    /** Returns a fault that pauses a process. */
    public static Fault pause(Node node, SharedProcesses processes) {
        return new PauseProcess(List.of(node), processes);
    }
}
