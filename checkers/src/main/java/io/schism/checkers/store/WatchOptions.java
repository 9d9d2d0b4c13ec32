package io.schism.checkers.store;

import java.util.List;

/**
 * The options of a watch on a key or a range.
 *
 * @param previous whether events include prev_kv
 * @param idleWatches the number of additional watches on the same connection. Their keys are never written, so any
 *     event that they deliver is a violation.
 * @param requireLeader whether the node cancels the watch when it has no leader
 * @param pauseMillis for how long the client does not read the stream, which other watches of the keys fill; or 0
 * @param script how the client opens the watch among other requests on its stream; empty to just open it
 */
public record WatchOptions(
        KeyRange keys,
        boolean previous,
        long idleWatches,
        EventFilter events,
        boolean requireLeader,
        long pauseMillis,
        List<StreamStep> script) {

    public WatchOptions {
        script = List.copyOf(script);
    }

    /** Creates the options of a watch that a script opens. */
    public WatchOptions(KeyRange keys, List<StreamStep> script) {
        this(keys, false, 0, EventFilter.ALL, false, 0, script);
    }

    /** Creates the options of a watch without a script. */
    public WatchOptions(
            KeyRange keys,
            boolean previous,
            long idleWatches,
            EventFilter events,
            boolean requireLeader,
            long pauseMillis) {
        this(keys, previous, idleWatches, events, requireLeader, pauseMillis, List.of());
    }

    /** Creates the options of a watch whose client keeps up. */
    public WatchOptions(KeyRange keys, boolean previous, long idleWatches, EventFilter events, boolean requireLeader) {
        this(keys, previous, idleWatches, events, requireLeader, 0);
    }

    /** Creates the options of a watch that delivers both puts and deletes. */
    public WatchOptions(KeyRange keys, boolean previous, long idleWatches) {
        this(keys, previous, idleWatches, EventFilter.ALL, false);
    }

    /** Returns whether the watch delivers a change of a key. */
    public boolean delivers(String key, boolean deletion) {
        return keys.contains(key) && events.accepts(deletion);
    }
}
