package io.schism.lockstep.spi.engine.log;

import io.schism.base.spi.text.Formats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A case that an episode excused or could not check. Each is counted, because a bug can hide behind it. {@code
 * docs/tolerances.md} has their bounds.
 */
public enum Tolerance {
    /** A check of progress or lease expiry reached no verdict. */
    UNSETTLED("unsettled", "check", "%s of progress or lease expiry, for lack of a stable leader"),

    /** A step such as {@code administer} settled, but a correct cluster in that state could have failed it. */
    WAIVED(
            "waived",
            "check",
            "%s of administration or failover, because the leader changed or the cluster was free to refuse"),

    /** A step such as {@code settle} checked no progress, because a {@code call} step may rightly have ended it. */
    AFTER_CALLS("afterCalls", "check", "%s of progress and data after calls, whose effects no checker knows"),
    /** A known bug kept a progress notification from being checked for a new watch. */
    WITHHELD("withheld", "progress notification", "%s for new watches, because of a known bug"),

    /** A watch without a start revision delivered a write that fell between its creation and its confirmation. */
    EARLY_WATCH("earlyWatches", "watch confirmation", "the revision in %s that a write had overtaken"),

    /**
     * A watch ended at a node that had not served one yet, as a learner never does, or that had had an I/O error or was
     * shutting down. Or it was one that Schism emulates for a library.
     */
    ENDED_WATCH("endedWatches", "watch error", "%s at nodes that were not required to serve watches"),

    /** A member did not serve a local read after {@code settle} or {@code heal}, as a joining one does not. */
    UNAUDITED("unaudited", "audit", "%s of a member's store and watches, because it served no read"),

    /** The episode ended early, because a node with an internal error flooded its log. */
    FLOODED("flooded", "episode", "the rest of %s in which a node with an internal error flooded its log"),

    /**
     * A node logged a kind of programming error whose innermost frame outside the JDK is Schism's. It is a bug in the
     * harness, or a misuse of a library that the harness replaces.
     */
    HARNESS_ERROR("harnessErrors", "logged exception", "%s that Schism's own code threw inside a node"),

    /** A node had its first I/O error since its latest start. */
    IMPAIRED("impaired", "I/O error", "exits and stalls after %s, until that node restarted"),

    /** An added node shut itself down although its removal was not requested. */
    SHUTDOWN("shutdowns", "shutdown", "%s of added nodes, which did not count as crashes");

    private final String id;
    private final String noun;
    private final String template;

    Tolerance(String id, String noun, String template) {
        this.id = id;
        this.noun = noun;
        this.template = template;
    }

    /** Returns the count of every tolerance by its key in JSON, including those that are zero. */
    public static Map<String, Long> byId(Map<Tolerance, Long> counts) {
        Map<String, Long> all = new LinkedHashMap<>();
        for (Tolerance tolerance : values()) {
            all.put(tolerance.id, counts.getOrDefault(tolerance, 0L));
        }
        return all;
    }

    /** Returns a noun phrase for each tolerance that was used, which says what was left unchecked. */
    public static List<String> describe(Map<Tolerance, Long> counts) {
        return Stream.of(values())
                .filter(counts::containsKey)
                .map(used -> used.template.formatted(Formats.count(counts.getOrDefault(used, 0L), used.noun)))
                .toList();
    }
}
