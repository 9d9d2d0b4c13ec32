package io.schism.nemesis.control;

import java.util.List;
import java.util.Optional;

/** Starts, stops and pauses node processes. Killing a paused process leaves it dead. Thread-safe. */
public interface ProcessControl {
    /** The state of a node's process. */
    enum State {
        RUNNING,
        PAUSED,
        DEAD
    }

    /** Returns why nodes cannot be stopped and started again; empty if they can. */
    default Optional<String> killUnsupportedReason() {
        return Optional.empty();
    }

    /** Returns why nodes cannot be paused; empty if they can. */
    default Optional<String> pauseUnsupportedReason() {
        return Optional.empty();
    }

    /** Returns the current state, read from the operating system. */
    State state(Node node);

    /** Returns the process ID, or empty if the node is dead. A changed ID shows that the node has restarted. */
    Optional<Long> pid(Node node);

    /** Sends SIGKILL and waits for the process to exit. Does nothing if it is dead. */
    void kill(Node node);

    /** Sends SIGTERM, then SIGKILL if necessary, and waits for the process to exit. Does nothing if it is dead. */
    void terminate(Node node);

    /** Starts the node with its existing data, without waiting for it to be ready. Does nothing if it is running. */
    void start(Node node);

    /** Pauses the process with SIGSTOP or the freezer, and waits until it has stopped. */
    void pause(Node node);

    /** Resumes the process with SIGCONT or by thawing it. Does nothing if it is not paused. */
    void resume(Node node);

    /**
     * Returns the exits since the previous call that neither {@link #kill} nor {@link #terminate} caused, including
     * those of nodes that have been started again. Always empty if the environment cannot observe processes.
     */
    default List<ProcessExit> takeExits() {
        return List.of();
    }

    /** Returns whether the deployment's own restart policy would keep starting a node after such an exit. */
    default boolean policyRestarts(ProcessExit exit) {
        return false;
    }
}
