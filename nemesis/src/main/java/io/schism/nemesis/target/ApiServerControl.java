package io.schism.nemesis.target;

import io.schism.nemesis.target.ProcessControl.State;
import java.util.Optional;

/** The API servers between clients and nodes. One that ends is started again, as another process. Safe for several threads. */
public interface ApiServerControl {

    /** What can be sent to one. */
    enum Signal {
        KILL,
        STOP,
        CONT
    }

    /** Why there are none and how to get them, or empty. Asked before the run begins. */
    Optional<String> refusal();

    /** The process in front of this node; empty when there is none just now. */
    Optional<Long> pid(Node node);

    /** The state, read from the operating system. */
    State state(long pid);

    /**
     * Sends the signal and gives it time to take effect. Does nothing when the process is gone.
     *
     * @throws io.schism.nemesis.FaultException when it could not be sent
     */
    void signal(long pid, Signal signal);
}
