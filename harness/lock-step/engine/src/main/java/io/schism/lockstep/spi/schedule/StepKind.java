package io.schism.lockstep.spi.schedule;

import java.util.Locale;
import java.util.regex.Pattern;

/** What a {@link ScheduleStep} does. A, B and C are the step's nodes, in order. */
public enum StepKind {
    /** Hands B a message that A has sent. */
    DELIVER(2),
    /** Discards a message that A has sent to B. */
    DROP(2),
    /** Breaks the connection in the middle of a message from A to B. Both nodes notice that. */
    BREAK(2),
    /** Discards all messages from A to B: those that wait, and later ones. */
    CUT(2),
    /** Ends {@link #CUT}. */
    HEAL_LINK(2),
    /** Advances A's clock by one heartbeat interval. */
    TICK(1),
    /** Ticks for the shortest election timeout, after which A no longer ignores candidates. */
    WAIT(1),
    /** Ticks until A starts an election. A leader steps down on the way. */
    TIMEOUT(1),
    /** Advances A's clock by more than an election timeout at once. */
    PAUSE(1),
    /**
     * Asks A to append a new number to the list, or sends it a command of an application; see {@link CommandText}.
     * Steps with the same {@linkplain ScheduleStep#callId call ID} are attempts at one write.
     */
    WRITE(1, "(call=[1-9]\\d{0,5}( |$))?" + CommandText.OPTIONAL, CommandText.EXAMPLE),
    /** Like {@link #WRITE}, with an entry that fills a message. */
    WRITE_LARGE(1),
    /** Asks A for a linearizable read. */
    READ(1, CommandText.OPTIONAL, CommandText.EXAMPLE),
    /** Asks A for its own state. */
    READ_LOCAL(1, CommandText.OPTIONAL, CommandText.EXAMPLE),
    /** Sends A a store request or opens a watch; see {@link RequestText}. */
    REQUEST(1, "[a-z-]+ \\{.*\\}", "get {\"key\":\"k00\"}"),
    /** Sends A another attempt of an earlier write. */
    RETRY(1, "[a-z-]+ \\{.*\\}", "put {\"key\":\"k00\",\"value\":\"v1\"}"),
    /** Asks A to report the progress of its watches. */
    PROGRESS(1),
    /** Cancels the oldest watch at A; with {@code stream}, closes the stream of its watches instead. */
    CANCEL(1, "(stream)?", "stream"),
    /** Calls a method of A's own API, and delivers all messages; see {@link ApiCall}. */
    CALL(1, ApiCall.FORM, "KV/Put {\"key\":\"a\"}"),
    /** Cancels the open calls of a method at A, and delivers all messages. */
    HANG_UP(1, ApiCall.METHOD, "Watch/Watch"),
    /** Advances all clocks by 1 to 9,999 seconds at once, and delivers all messages. */
    JUMP(0, "[1-9]\\d{0,3}", "300"),
    /** Gives every node two ticks, and delivers all messages. It ends no fault, and checks nothing. */
    QUIESCE(0),
    /** Kills and restarts A. */
    CRASH(1),
    /** Like {@link #CRASH}, but A's disk also loses what is not synced. A may have been stopped. */
    POWER(1, "(pages=[1-9]\\d{0,3}|scatter=\\d{1,4}|(undo|rewind|tear|zeros)=(100|\\d\\d?))?", "pages=1"),
    /** Kills A, which stays down. */
    STOP(1),
    /** Starts A after {@link #STOP} or {@link #CRASH_AT}. */
    START(1),
    /** Stops A just before a later file operation, which may be one of its recovery. */
    CRASH_AT(1, ScheduleStep.FILE_OPERATION, "sync skip=1"),
    /** Fails a later file operation of A with an I/O error. */
    FAIL_AT(1, ScheduleStep.FILE_OPERATION, "sync skip=1"),
    /** Parks the next thread of A that reaches a site. The source line is only shown. */
    PARK(1, "[^\\s:]+:\\S+( skip=\\d{1,4})?( \\(\\S+\\))?", "Server.vote:synchronized#2"),
    /** Resumes the threads of A that are parked at a site, or all of them. */
    UNPARK(1, "([^\\s:]+:\\S+)?", "Server.vote:synchronized#2"),
    /** Keeps A's next log sync from completing; with {@code state}, the syncs of its other files instead. */
    HOLD_SYNC(1, "(state)?", "state"),
    /** Ends {@link #HOLD_SYNC}. */
    SYNC(1),
    /** Asks A to transfer its leadership to B. */
    TRANSFER(2),
    /** Asks A to add B, which has never been a member, as a voter. */
    ADD_VOTER(2),
    /** Like {@link #ADD_VOTER}, as a learner. */
    ADD_LEARNER(2),
    /** Asks A to make the learner B a voter. */
    PROMOTE(2),
    /** Asks A to remove B. */
    REMOVE(2),
    /** Asks A to exchange B for C, which has never been a member, in a single change. */
    REPLACE(3),
    /** Asks A to take a snapshot and to discard the log before it. */
    COMPACT(1),
    /** Asks A to give B the highest priority in elections, or to take it away again. */
    PREFER(2),
    /** Asks A to give up its leadership. */
    STEP_DOWN(1),
    /** Sends A an administrative request that must change neither the data nor the members. */
    MAINTAIN(1, "[a-z]+(-[a-z]+)*", "defragment"),
    /** Shuts A down gracefully, and starts it again. */
    RESTART(1),
    /** Starts A for the first time, once a member has applied its addition. */
    JOIN(1),
    /** Fails if a Java node has logged or responded with a failed assertion or a similar programming error. */
    CHECK_LOGS(0),
    /** Makes it a failure if a node crashes at its first start, or if the new cluster makes no progress. */
    CHECK_SETUP(0),
    /** Copies the data directories of all nodes. */
    BACKUP(0),
    /** Kills all nodes, and starts them from the last {@link #BACKUP}. */
    RESTORE(0),
    /** Like {@link #HEAL}, but without a write: runs until all members have caught up and responded. */
    SETTLE(0),
    /** Like {@link #SETTLE}, after which the voter A must serve requests. For an application, it gets this query. */
    SERVE(1, CommandText.OPTIONAL, CommandText.EXAMPLE),
    /**
     * Like {@link #SETTLE}, after which the leader must complete a transfer, remove a follower, or add a member and
     * remove it again.
     */
    ADMINISTER(0, "transfer|add-voter|add-learner|remove", "transfer"),
    /** Like {@link #SETTLE}, after which the leader is isolated until the others have served a write. */
    CHECK_FAILOVER(0),
    /** Like {@link #SETTLE}, after which a leader must stay in office, even if one follower times out. */
    CHECK_STABILITY(0),
    /** Like {@link #SETTLE}, after which a follower must win an election in which only the leader rejects it. */
    CHECK_ELECTION(0),
    /**
     * Drops all waiting messages, then runs all nodes fairly until each has served a new write. With {@code campaign},
     * followers must then start an election. For an application, the argument is the command to write.
     */
    HEAL(0, "campaign|" + CommandText.OPTIONAL, "campaign");

    private final int nodes;

    private final Pattern argument;
    private final String example;

    StepKind(int nodes) {
        this(nodes, "", "");
    }

    StepKind(int nodes, String argument, String example) {
        this.nodes = nodes;
        this.argument = Pattern.compile(argument);
        this.example = example;
    }

    boolean accepts(String text) {
        return argument.matcher(text).matches();
    }

    /** Returns an example of the text that follows the nodes, or an empty string if nothing may. */
    String example() {
        return example;
    }

    /** Returns whether a step of this kind names a waiting message. */
    public boolean namesMessage() {
        return this == DELIVER || this == DROP || this == BREAK;
    }

    /** Returns whether a step of this kind takes effect only in a later step, after skipping some arrivals. */
    public boolean setsTrap() {
        return this == PARK || this == CRASH_AT || this == FAIL_AT;
    }

    /** Returns how many nodes a step of this kind names. */
    public int nodes() {
        return nodes;
    }

    /** Returns whether a step of this kind sends a client request to its first node. */
    public boolean isRequest() {
        return switch (this) {
            case WRITE,
                    WRITE_LARGE,
                    READ,
                    READ_LOCAL,
                    TRANSFER,
                    ADD_VOTER,
                    ADD_LEARNER,
                    PROMOTE,
                    REMOVE,
                    REPLACE,
                    PREFER,
                    STEP_DOWN,
                    MAINTAIN,
                    COMPACT -> true;
            default -> false;
        };
    }

    /** Returns whether a step of this kind ends all faults, and then takes other steps that adapt to the cluster. */
    public boolean adapts() {
        return switch (this) {
            case SETTLE, SERVE, ADMINISTER, CHECK_FAILOVER, CHECK_STABILITY, CHECK_ELECTION, HEAL -> true;
            default -> false;
        };
    }

    /** Returns whether a step of this kind delivers all messages itself, and records only the replies to calls. */
    public boolean deliversAll() {
        return this == CALL || this == HANG_UP || this == JUMP || this == QUIESCE;
    }

    /** Returns whether a step of this kind belongs to the {@code store} workload. */
    public boolean needsStore() {
        return this == REQUEST || this == RETRY || this == PROGRESS || this == CANCEL;
    }

    /** Returns the name in schedule files, such as {@code hold-sync}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
