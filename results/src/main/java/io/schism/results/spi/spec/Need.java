package io.schism.results.spi.spec;

import io.schism.checkers.history.Effect;
import java.util.List;
import java.util.Locale;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * A fault or an event that a failure needs, in the terms of an operator. Real-time faults and the steps of a schedule
 * share this vocabulary. The constants are ordered from the most to the least ordinary.
 */
public enum Need {
    SNAPSHOT("a snapshot", Frequency.ROUTINE),
    LEADER_CHANGE("an election", Frequency.ROUTINE),
    RESTART("a restart", Frequency.ROUTINE),
    RETRY("a client retry", Frequency.ROUTINE),
    MESSAGE_LOSS("lost or delayed messages", Frequency.ROUTINE),
    PAUSE("a paused node", Frequency.ROUTINE),
    MAINTENANCE("maintenance", Frequency.ROUTINE),
    IDLE_CLIENTS("idle clients", Frequency.ROUTINE),
    LEARNER("a learner", Frequency.OCCASIONAL),
    MEMBERSHIP_CHANGE("a membership change", Frequency.OCCASIONAL),
    ROLLOUT("a rolling change of the version or settings", Frequency.OCCASIONAL),
    NAME_OUTAGE("a name that does not resolve", Frequency.OCCASIONAL),
    SLOW_DISK("a slow disk", Frequency.OCCASIONAL),
    CLOCK_SKEW("clock skew", Frequency.OCCASIONAL),
    POWER_FAILURE("a power failure", Frequency.OCCASIONAL),
    CUSTOM_FAULT("a custom fault", Frequency.OCCASIONAL),
    REPLACED_DATA("a wiped, corrupted or restored disk", Frequency.RARE),
    CRASH_POINT("a crash at one file operation", Frequency.RARE),
    IO_ERROR("an I/O error", Frequency.RARE),
    STALLED_THREAD("a thread that stalls at one line", Frequency.RARE);

    /** How often a production cluster meets a need. This is a judgment, and not a measurement. */
    enum Frequency {
        ROUTINE,
        OCCASIONAL,
        RARE
    }

    private final String label;
    private final Frequency frequency;

    Need(String label, Frequency frequency) {
        this.label = label;
        this.frequency = frequency;
    }

    /** Returns what a fault with these effects stands for. */
    public static Need of(List<Effect> effects) {
        return Effect.principal(effects)
                .map(effect -> switch (effect) {
                    case CUTS_LINKS, DISTURBS_LINKS, IMPAIRS_PACKETS, INTERCEPTS_MESSAGES -> MESSAGE_LOSS;
                    case KILLS, RESTARTS, CHANGES_ADDRESS -> RESTART;
                    case HIDES_NAMES -> NAME_OUTAGE;
                    case SUSPENDS, STARVES -> PAUSE;
                    case FAILS_IO -> IO_ERROR;
                    case STALLS_DISK -> SLOW_DISK;
                    case CORRUPTS_FILES, RESTORES_SNAPSHOT, WIPES -> REPLACED_DATA;
                    case ROLLS_OUT -> ROLLOUT;
                    case SKEWS_CLOCK -> CLOCK_SKEW;
                    case MAINTAINS, COMPACTS -> MAINTENANCE;
                    case CHANGES_MEMBERS -> MEMBERSHIP_CHANGE;
                    case LOSES_UNSYNCED -> POWER_FAILURE;
                    case IDLES_CLIENTS -> IDLE_CLIENTS;
                    case MOVES_LEADER -> LEADER_CHANGE;
                })
                .orElse(CUSTOM_FAULT);
    }

    /** Returns the name in files, such as {@code power-failure}. */
    @JsonValue
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a noun phrase, such as {@code a power failure}. */
    public String label() {
        return label;
    }

    Frequency frequency() {
        return frequency;
    }
}
