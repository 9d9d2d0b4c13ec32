package io.schism.results.spi.spec;

import io.schism.checkers.spi.history.FaultPeriod;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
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

    /** The variants of the disk fault that fail operations. The others delay them. */
    private static final Set<String> DISK_ERRORS = Set.of("full", "read-only", "io-error");

    /** The built-in families that disturb no node, and therefore have no {@link FaultPeriod.Family}. */
    private static final Map<String, Need> OTHER_FAMILIES = Map.of("idle", IDLE_CLIENTS, "leadership", LEADER_CHANGE);

    private final String label;
    private final Frequency frequency;

    Need(String label, Frequency frequency) {
        this.label = label;
        this.frequency = frequency;
    }

    /** Returns what a fault of a real-time run stands for, given the names of its family and its variant. */
    public static Need of(String fault, String variant) {
        return Stream.of(FaultPeriod.Family.values())
                .filter(family -> family.id().equals(fault))
                .findFirst()
                .map(family -> switch (family) {
                    case PARTITION, PACKET, MESSAGE, RESET, LAG -> MESSAGE_LOSS;
                    case KILL, TERMINATE, RESTART -> RESTART;
                    case PAUSE, FREEZE, CPU_THROTTLE, MEMORY -> PAUSE;
                    case DISK -> DISK_ERRORS.contains(variant) ? IO_ERROR : SLOW_DISK;
                    case CORRUPT_FILE, RESTORE, WIPE -> REPLACED_DATA;
                    case RETUNE, UPGRADE -> ROLLOUT;
                    case CLOCK -> CLOCK_SKEW;
                    case MAINTENANCE -> MAINTENANCE;
                    case MEMBERSHIP -> MEMBERSHIP_CHANGE;
                    case POWER -> POWER_FAILURE;
                })
                .orElseGet(() -> OTHER_FAMILIES.getOrDefault(fault, CUSTOM_FAULT));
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
