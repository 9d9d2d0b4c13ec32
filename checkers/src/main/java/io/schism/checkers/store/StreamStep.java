package io.schism.checkers.store;

import java.util.Locale;

/**
 * A step of the script with which a client opens a watch on a stream that carries other watches too. No request waits
 * for its response. A script has one {@link #WATCH} and, later, one {@link #READ}. Whatever else it has, the watch must
 * deliver the same events.
 */
public enum StreamStep {
    /** Creates the watch under test, without periodic progress notifications. */
    WATCH,
    /**
     * Starts to read the stream, and waits until the watch is confirmed. Until then, responses pile up in the server.
     */
    READ,
    /** Creates another watch with the same keys and start revision. */
    DUPLICATE,
    /** Creates several duplicates and waits, so that their backlogs can fill a stream that is not read. */
    FILL,
    /** Creates a batch of watches on keys that are never written. */
    IDLE,
    /** Creates a watch that must be rejected, because its range is empty. */
    EMPTY_RANGE,
    /** Creates a watch, and then one that must be rejected because it has the same ID. */
    TAKEN_ID,
    /** Cancels the latest other watch, which may be cancelled already or not exist. */
    CANCEL,
    /**
     * Requests a progress notification. It covers only the watches created so far, so it must follow {@link #WATCH}.
     */
    PROGRESS,
    /** Gives the server time to catch the watches up. */
    WAIT;

    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static StreamStep of(Object id) {
        return valueOf(id.toString().toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
