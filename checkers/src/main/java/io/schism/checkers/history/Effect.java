package io.schism.checkers.history;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * What a fault does to its targets. Checkers, exemptions, coverage and diagnoses ask for the effect, whatever the fault
 * is called. An effect can excuse a violation, so a fault must declare only those that it has.
 */
public enum Effect {
    /** The whole cluster goes back to a snapshot, which resets terms and revisions. */
    RESTORES_SNAPSHOT,
    /** A node is replaced by a member without data. */
    WIPES,
    /** Data files are damaged. */
    CORRUPTS_FILES,
    /** Writes that were not synced are lost. */
    LOSES_UNSYNCED,
    /** Disk operations fail. */
    FAILS_IO,
    /** Disk operations are delayed or blocked, but none fails. */
    STALLS_DISK,
    /** Clocks jump, or run at the wrong speed. */
    SKEWS_CLOCK,
    /** Members are added, removed or replaced. */
    CHANGES_MEMBERS,
    /** Nodes change to another version, or to other settings. */
    ROLLS_OUT,
    /** The clients send no requests. */
    IDLES_CLIENTS,
    /** A running node does maintenance, such as defragmentation. */
    MAINTAINS,
    /** The store discards its old revisions. */
    COMPACTS,
    /** The leader hands over to another node. */
    MOVES_LEADER,
    /** The names of the targets do not resolve. The fault lasts until the nodes' caches have forgotten that. */
    HIDES_NAMES,
    /** A process is dead until the fault is healed. */
    KILLS,
    /** A process is stopped, and starts again without waiting for the fault to be healed. */
    RESTARTS,
    /** A process stands still, and later resumes with its state intact. */
    SUSPENDS,
    /** A process runs short of CPU time or memory. */
    STARVES,
    /** Links pass nothing until the fault is healed. */
    CUTS_LINKS,
    /** Links are interrupted or slowed down, but only briefly. */
    DISTURBS_LINKS,
    /** Packets are delayed, lost, duplicated, reordered or damaged. */
    IMPAIRS_PACKETS,
    /** Single Raft messages are held or dropped. */
    INTERCEPTS_MESSAGES,
    /** A node may return with another address. If so, the fault lasts until the nodes' caches have forgotten the old one. */
    CHANGES_ADDRESS;

    /** Returns the effect that best describes a fault that has several: the first in the order of the constants. */
    public static Optional<Effect> principal(Collection<Effect> effects) {
        return effects.stream().sorted().findFirst();
    }

    /** Returns the name in stored files, such as {@code loses-unsynced}. */
    @JsonValue
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the targets may come back without the state that they had persisted. */
    public boolean erasesState() {
        return this == RESTORES_SNAPSHOT || this == WIPES || this == CORRUPTS_FILES || this == CHANGES_MEMBERS;
    }
}
