package io.schism.checkers.raft;

import java.util.List;

/**
 * How an implementation's messages differ from those of the Raft paper. Immutable.
 *
 * @param pulls whether followers fetch entries from the leader. The response to a fetch is then an
 *     {@code APPEND}. The fetch itself has the index and log term of its sender's last entry, and is an {@code
 *     APPEND_RESPONSE} if that entry is known to match the leader's log, or else a {@code HEARTBEAT_RESPONSE}. Members
 *     that are no voters may fetch without syncing.
 * @param inapplicableRules the IDs of the rules that the implementation gives no occasion for, such as {@code
 *     joint-consensus}. They are not checked, and the result names them.
 */
public record Dialect(boolean pulls, List<String> inapplicableRules) {
    /** A leader sends entries to its followers, and any rule may apply. */
    public static final Dialect STANDARD = new Dialect(false, List.of());

    public Dialect {
        inapplicableRules = List.copyOf(inapplicableRules);
    }
}
