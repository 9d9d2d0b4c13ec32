package io.schism.nemesis.run;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Something that went wrong; the run is not valid then.
 *
 * @param fault number of the planned fault, 0 when it is about the nemesis itself
 * @param kind what went wrong
 * @param sentence what, in words
 */
public record Problem(
        @JsonIgnore int fault,
        Kind kind,
        @JsonProperty("problem") String sentence) implements FaultEvent.What {
    @Override
    public String event() {
        return "problem";
    }

    /** What can go wrong. */
    public enum Kind {
        /** It could not be injected. */
        NOT_INJECTED("not-injected"),
        /** It broke off after it had begun to destroy data that the system needs; what the system did from then on does not count. */
        HALF_DONE("partially-injected"),
        /** It was in force at first and not any more when it was to be healed. */
        NOT_PROVED("not-verified"),
        /** It could not be undone. */
        NOT_HEALED("not-healed"),
        /** The thread that carried it out, or the nemesis itself, broke down. */
        DIED("died");

        private final String id;

        Kind(String id) {
            this.id = id;
        }

        /** Returns the stable id used in {@code faults.jsonl}. */
        @JsonValue
        public String word() {
            return id;
        }
    }
}
