package io.schism.checkers.store;

/**
 * The options of a watch on a key or a range.
 *
 * @param previous whether events include prev_kv
 * @param idleWatches the number of additional watches on the same connection. Their keys are never written, so any
 *     event that they deliver is a violation.
 * @param requireLeader whether the node cancels the watch when it has no leader
 * @param pauseMillis for how long the client does not read the stream, which other watches of the keys fill; or 0
 */
public record WatchOptions(
        KeyRange keys,
        boolean previous,
        long idleWatches,
        EventFilter events,
        boolean requireLeader,
        long pauseMillis) {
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
