package io.schism.checkers.history;

import io.schism.checkers.Exemption;
import io.schism.checkers.ExemptionRule;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The period in which a fault may have had an effect, as recorded by the nemesis. Times are in nanoseconds. Immutable.
 *
 * @param family the kind of fault, such as {@code kill}
 * @param variant the variant within the family, such as {@code slow-fsync}; empty if the history does not record it
 * @param name a human-readable description
 * @param targets the affected nodes
 * @param down the nodes taken out of service; all targets if the history does not record them
 * @param cut the links that were cut, each as {@code [sender, receiver]}
 * @param from the start of the injection
 * @param to the time of healing, or the end of the history if the fault was never healed
 * @see FaultTimeline
 */
public record FaultPeriod(
        long id,
        String family,
        String variant,
        String name,
        List<String> targets,
        List<String> down,
        List<List<String>> cut,
        long from,
        long to,
        boolean healed) {
    /** The family of a {@linkplain #stallsHarness harness stall}, in the history and in {@code faults.jsonl}. */
    public static final String STALL = "stall";

    /** The built-in families that checkers and reports treat specially. Plug-ins may add others. */
    public enum Family {
        CLOCK,
        CORRUPT_FILE,
        CPU_THROTTLE,
        DISK,
        FREEZE,
        KILL,
        LAG,
        MAINTENANCE,
        MEMBERSHIP,
        MEMORY,
        MESSAGE,
        PACKET,
        PARTITION,
        PAUSE,
        POWER,
        RESET,
        RESTART,
        RESTORE,
        TERMINATE,
        UPGRADE,
        WIPE;

        private final String id = name().toLowerCase(Locale.ROOT).replace('_', '-');

        /** Returns the family's name on the command line and in stored files. */
        public String id() {
            return id;
        }
    }

    public FaultPeriod {
        targets = List.copyOf(targets);
        down = List.copyOf(down);
        cut = List.copyOf(cut);
    }

    /** Returns whether the fault was active at some time of a closed interval. One that was not healed never ends. */
    public boolean overlaps(long start, long end) {
        return from <= end && (!healed || to >= start);
    }

    /** Returns whether the fault belongs to a family. */
    public boolean is(Family other) {
        return family.equals(other.id);
    }

    /** Returns whether the fault targets a node or takes it out of service. */
    public boolean affects(String node) {
        return targets.contains(node) || down.contains(node);
    }

    /** Returns whether the clocks of the targets jump or run at the wrong speed. */
    public boolean skewsClocks() {
        return is(Family.CLOCK);
    }

    /** Returns whether data files of the targets are damaged. */
    public boolean corruptsFiles() {
        return is(Family.CORRUPT_FILE);
    }

    /** Returns whether the targets lose the writes that they have not synced. */
    public boolean cutsPower() {
        return is(Family.POWER);
    }

    /** Returns whether the targets are added to the cluster, removed from it, or replaced. */
    public boolean changesMembership() {
        return is(Family.MEMBERSHIP) || is(Family.WIPE);
    }

    /** Returns whether this fault is a compaction of the store. */
    public boolean compacts() {
        return is(Family.MAINTENANCE) && variant.equals("compact");
    }

    /** Returns whether the whole cluster goes back to a snapshot, which resets terms and revisions. */
    public boolean restoresSnapshot() {
        return is(Family.RESTORE);
    }

    /** Returns whether the targets may come back without the state that they had persisted. */
    public boolean erasesState() {
        return changesMembership() || corruptsFiles() || restoresSnapshot();
    }

    /**
     * Returns whether the harness itself did not run, for example after Ctrl-Z or in a long garbage collection. Clients
     * and proxies stop with it, so to the nodes a stall is a partition of every link. It excuses missed deadlines,
     * never safety violations.
     */
    public boolean stallsHarness() {
        return family.equals(STALL);
    }

    /** Applies a rule to the targets, from the start of this fault until {@code recovery} after it was healed. */
    public Exemption exemption(ExemptionRule rule, Duration recovery) {
        return rule.on(targets, from, healed ? to + recovery.toNanos() : Exemption.OPEN);
    }

    FaultPeriod until(long time, boolean wasHealed) {
        return new FaultPeriod(id, family, variant, name, targets, down, cut, from, Math.max(from, time), wasHealed);
    }
}
