package io.schism.lockstep.spi.engine.log;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * A part of a node's behavior, for the comparison of two builds. Unlike the recording in a schedule, observations cover
 * the setup, {@code settle} and {@code heal}, and the state of the nodes. Immutable.
 *
 * @param time see {@code Episode.stepOfEvent}
 * @param subject what happened, such as {@code n1 sends append to n2}; for a state, its owner, such as {@code n1 has}
 * @param fields the values that belong to it, in a fixed order
 */
public record NodeActivity(long time, Aspect aspect, String subject, Map<String, String> fields) {
    /** The field with the time of the request. */
    public static final String ASKED = "asked";

    /** The field that says how the request has ended, without the text of an error; empty for an item of a stream. */
    public static final String STATUS = "status";

    /** The field with the response or the item as JSON. */
    public static final String VALUE = "value";

    /** What an observation is about. */
    public enum Aspect {
        /** A message, a response or an exit. */
        OUTPUT,
        /** What a client has received. The subject is the method; the fields are {@link #ASKED} and the next two. */
        RESPONSE,
        /** What responses rightly depend on after a step: who runs and leads, the clocks, and Schism's own writes. */
        SITUATION,
        /** A file operation. */
        FILE,
        /** Values in memory or on disk, each of which holds until a later observation replaces it. */
        STATE,
        /** A thread that was parked, or that waits for a lock beyond the end of its step. */
        SCHEDULING,
        /** An error that a setting has injected. */
        INJECTED
    }

    /** Returns the subject with its fields, in one line. */
    public String describe() {
        return subject + describe(fields);
    }

    static String describe(Map<String, String> fields) {
        return fields.isEmpty()
                ? ""
                : fields.entrySet().stream()
                        .map(field -> field.getKey() + (field.getValue().isEmpty() ? "" : "=" + field.getValue()))
                        .collect(Collectors.joining(" ", " (", ")"));
    }
}
