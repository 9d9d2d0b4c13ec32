package io.schism.checkers.raft;

import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One event of a Raft trace. Immutable.
 *
 * <p>A trace is in causal order: a delivery or sync precedes everything that the member does because of it. A message
 * may be recorded as sent long after it was created, but before it is delivered.
 */
public sealed interface RaftEvent {
    /** Returns when the event happened, in nanoseconds on a clock that all members share. */
    long time();

    /**
     * A new cluster begins, whose members have equal logs. It precedes the cluster's first election.
     *
     * @param epoch changes when the cluster is replaced, as by a restore. An event that repeats the epoch is ignored.
     * @param quorums how the members form quorums and change the voters
     * @param dialect how their messages differ from those of the Raft paper
     */
    record Bootstrapped(long time, long epoch, List<String> voters, Quorums quorums, Dialect dialect)
            implements RaftEvent {
        public Bootstrapped {
            voters = List.copyOf(voters);
        }

        /** Creates the event of a cluster with the {@linkplain Dialect#STANDARD standard} messages. */
        public Bootstrapped(long time, long epoch, List<String> voters, Quorums quorums) {
            this(time, epoch, voters, quorums, Dialect.STANDARD);
        }
    }

    /**
     * A message has left its sender, and binds it even if it is lost.
     *
     * @param incarnation which start of the member created the message, counted from 1; 0 for the latest
     * @param original the message as its sender wrote it, which reports show and no rule reads; may be empty
     */
    record Sent(long time, RaftMessage message, long incarnation, String original) implements RaftEvent {
        /** Creates an event without the original text. */
        public Sent(long time, RaftMessage message, long incarnation) {
            this(time, message, incarnation, "");
        }
    }

    /** A message is about to reach its receiver. {@code sentTime} is the time of its {@link Sent} event, or later. */
    record Delivered(long time, RaftMessage message, long sentTime, String original) implements RaftEvent {
        /** Creates an event without the {@linkplain Sent#original original text}. */
        public Delivered(long time, RaftMessage message, long sentTime) {
            this(time, message, sentTime, "");
        }
    }

    /**
     * A member wrote to a file. The rules about syncs apply to a member from its first write on.
     *
     * @param file identifies the file across renames
     * @param entries log entries, each of which replaces those from its index on
     * @param state the term and vote, or null if they were not written
     * @param snapshot the index of a snapshot, or 0
     */
    record Written(
            long time,
            String member,
            long file,
            List<LogEntry> entries,
            @Nullable HardState state,
            long snapshot) implements RaftEvent {
        public Written {
            entries = List.copyOf(entries);
        }
    }

    /** A sync made the earlier writes to a file durable. */
    record Synced(long time, String member, long file) implements RaftEvent {}

    /**
     * A member reports the configuration that it uses.
     *
     * @param applied an index that the member had applied when its configuration was read
     * @param index the log index of the configuration; may be 0 if the member has applied that entry
     * @param oldVoters the outgoing voters of a joint configuration, otherwise empty
     */
    record Configured(long time, String member, long applied, long index, List<String> voters, List<String> oldVoters)
            implements RaftEvent {
        public Configured {
            voters = List.copyOf(voters);
            oldVoters = List.copyOf(oldVoters);
        }
    }

    /** A member's process is about to start or restart. */
    record Started(long time, String member) implements RaftEvent {}

    /** A member lost power. Those of its writes that survived are durable. */
    record PowerLost(long time, String member) implements RaftEvent {}

    /** A file operation of a member failed. That excuses nothing: what the member sends still binds it. */
    record IoFailed(long time, String member) implements RaftEvent {}

    /** The data of a stopped member was deleted or corrupted, so its earlier messages no longer bind it. */
    record DataLost(long time, String member) implements RaftEvent {}

    /** Events are missing from here on, so the rest of the epoch is not checked. */
    record Gap(long time, String reason) implements RaftEvent {}

    /** What a member stores besides its log. {@code vote} is empty, and {@code commit} 0, if it stores none. */
    record HardState(long term, String vote, long commit) {}
}
