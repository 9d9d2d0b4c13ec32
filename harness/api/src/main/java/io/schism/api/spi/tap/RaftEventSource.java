package io.schism.api.spi.tap;

import io.schism.checkers.raft.RaftEvent;
import java.util.function.Consumer;

/** A database that writes its own Raft trace, and can show the events to a live page as they happen. */
public interface RaftEventSource {
    /** Sets the observer, before the nodes start. It is called with one event at a time, and must not block. */
    void observeRaft(Consumer<RaftEvent> observer);
}
