package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.spi.process.ControlledProcess;

/** Where a node is in its life cycle. Immutable. */
sealed interface NodeState {
    /** It has been named as a member, and has never run. */
    record Absent() implements NodeState {}

    /** It has a process. */
    sealed interface Alive extends NodeState {
        ControlledProcess process();
    }

    /** Its process has not become idle yet. If it has run before, it starts {@code again}. */
    record Starting(ControlledProcess process, boolean again) implements Alive {}

    /** It has completed its start. */
    record Running(ControlledProcess process) implements Alive {}

    /** It has been sent {@code SIGTERM}. */
    record Terminating(ControlledProcess process) implements Alive {}

    /** It is down until a {@code start} step. */
    record Stopped() implements NodeState {}

    /** It has shut itself down, and a {@code join} step starts it again. */
    record Resigned() implements NodeState {}

    /** Its process has ended, and no later step starts it: it has failed or left, or is about to be restarted. */
    record Exited() implements NodeState {}

    /** Returns whether the node is starting, and has run before. */
    default boolean restarting() {
        return this instanceof Starting starting && starting.again();
    }
}
