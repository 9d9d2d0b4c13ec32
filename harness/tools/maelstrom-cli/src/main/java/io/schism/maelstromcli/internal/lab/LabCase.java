package io.schism.maelstromcli.internal.lab;

import static io.schism.maelstromcli.internal.lab.LabStage.ELECTIONS;
import static io.schism.maelstromcli.internal.lab.LabStage.PERSISTENCE;
import static io.schism.maelstromcli.internal.lab.LabStage.READS;
import static io.schism.maelstromcli.internal.lab.LabStage.REPLICATION;

import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A situation that Raft must handle. A case can fail by any rule of its own stage or an earlier one. */
public enum LabCase {
    ELECTION(ELECTIONS, 3, "§5.2", "A new leader replaces an isolated one"),
    RANDOM_TIMEOUT(ELECTIONS, 5, "§5.2", "Each election has a new random timeout"),
    TIMER_GRANTED_VOTE(ELECTIONS, 5, "figure 2", "Granting a vote restarts the election timer"),
    TIMER_REFUSED_VOTE(ELECTIONS, 3, "figure 2", "Refusing a vote leaves the election timer running"),
    TIMER_STALE_APPEND(ELECTIONS, 3, "figure 2", "An append of an earlier term leaves the election timer running"),
    STABLE_LEADER(ELECTIONS, 3, "§5.2", "Heartbeats keep an idle leader in office"),
    SPLIT_VOTE(ELECTIONS, 3, "§5.2", "A node votes once per term"),
    VOTE_AFTER_APPEND(ELECTIONS, 3, "§5.2", "A vote still holds once the term has a leader"),
    MINORITY_ELECTION(ELECTIONS, 5, "§5.2", "Two of five nodes elect no leader"),
    LATE_VOTE(ELECTIONS, 3, "§5.1", "A vote of an earlier term does not count"),
    DUPLICATE_VOTE(ELECTIONS, 5, "§5.1", "A vote counts once"),
    COMMIT_QUORUM(REPLICATION, 5, "§5.3", "Two of five nodes commit nothing"),
    CONFLICTING_LOGS(REPLICATION, 5, "§5.3", "A follower replaces entries that conflict"),
    TIMER_REJECTED_APPEND(REPLICATION, 5, "figure 2", "An append that does not match restarts the election timer"),
    TIMER_STALE_CANDIDATE(REPLICATION, 3, "figure 2", "A candidate that lacks an entry delays no other election"),
    LATE_APPEND(REPLICATION, 3, "§5.3", "An old append removes no entries"),
    LATE_ACK(REPLICATION, 5, "§5.1", "An acknowledgement of an earlier term does not count"),
    DUPLICATE_RESPONSES(REPLICATION, 5, "§5.1", "An acknowledgement counts once"),
    ELECTION_RESTRICTION(REPLICATION, 3, "§5.4.1", "A candidate that lacks an entry gets no vote"),
    LONGER_LOG(REPLICATION, 3, "§5.4.1", "A longer log of an earlier term gets no vote"),
    FIGURE_8(REPLICATION, 3, "§5.4.2", "Replicas alone commit no entry of an earlier term"),
    VOTE_AFTER_RESTART(PERSISTENCE, 3, "figure 2", "A vote survives a restart, in $SCHISM_DATA"),
    LOG_AFTER_RESTART(PERSISTENCE, 3, "figure 2", "The log survives a restart, in $SCHISM_DATA"),
    READ_AFTER_FAILOVER(READS, 5, "§8", "A new leader returns what was committed, and nothing else"),
    STALE_READ(READS, 3, "§8", "A deposed leader serves no stale read"),
    /** Has no script of its own: {@link LabSearch} draws one for each episode. */
    SEARCH(null, 0, "§5.1", "Random orders of messages break no rule");

    private final @Nullable LabStage stage;
    private final int nodes;
    private final String section;
    private final String summary;

    LabCase(@Nullable LabStage stage, int nodes, String section, String summary) {
        this.stage = stage;
        this.nodes = nodes;
        this.section = section;
        this.summary = summary;
    }

    /**
     * Returns the case with this id.
     *
     * @throws UsageException if there is none
     */
    static LabCase named(String id) {
        return Stream.of(values())
                .filter(known -> known.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new UsageException("case (" + id + ") is not known; use "
                        + Stream.of(values()).map(LabCase::id).collect(Collectors.joining(", "))));
    }

    /**
     * Returns the cases of the stage with this id, or else the case with it.
     *
     * @throws UsageException if there is neither
     */
    public static List<LabCase> select(String id) {
        return Stream.of(LabStage.values())
                .filter(stage -> stage.id().equals(id))
                .findFirst()
                .map(LabStage::cases)
                .orElseGet(() -> List.of(named(id)));
    }

    /** Returns the name on the command line and in results, such as {@code figure-8}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns where the extended Raft paper discusses the case. */
    public String section() {
        return section;
    }

    /** Returns what a correct node does. */
    public String summary() {
        return summary;
    }

    /** Returns its stage. The search has none, because what it finds depends on the nodes' timers. */
    public Optional<LabStage> stage() {
        return Optional.ofNullable(stage);
    }

    boolean isIn(LabStage other) {
        return stage == other;
    }

    int nodes() {
        return nodes;
    }

    /** Sets up the network before the nodes start. */
    void prepare(LabCluster cluster) {
        if (this == RANDOM_TIMEOUT) {
            new LabElections(cluster).holdVotes();
        }
    }

    void play(LabCluster cluster) {
        LabScripts scripts = new LabScripts(cluster);
        TimerScripts timers = new TimerScripts(cluster);
        Runnable script = switch (this) {
            case ELECTION -> scripts::election;
            case RANDOM_TIMEOUT -> timers::randomTimeout;
            case TIMER_GRANTED_VOTE -> timers::grantedVote;
            case TIMER_REFUSED_VOTE -> timers::refusedVote;
            case TIMER_STALE_APPEND -> timers::staleAppend;
            case STABLE_LEADER -> scripts::stableLeader;
            case SPLIT_VOTE -> () -> scripts.splitVote(false);
            case VOTE_AFTER_APPEND -> scripts::voteAfterAppend;
            case MINORITY_ELECTION -> scripts::minorityElection;
            case LATE_VOTE -> scripts::lateVote;
            case DUPLICATE_VOTE -> scripts::duplicateVote;
            case COMMIT_QUORUM -> scripts::commitQuorum;
            case CONFLICTING_LOGS -> scripts::conflictingLogs;
            case TIMER_REJECTED_APPEND -> timers::rejectedAppend;
            case TIMER_STALE_CANDIDATE -> timers::staleCandidate;
            case LATE_APPEND -> scripts::lateAppend;
            case LATE_ACK -> scripts::lateAck;
            case DUPLICATE_RESPONSES -> scripts::duplicateResponses;
            case ELECTION_RESTRICTION -> () -> scripts.electionRestriction(false);
            case LONGER_LOG -> scripts::longerLog;
            case FIGURE_8 -> scripts::figure8;
            case VOTE_AFTER_RESTART -> () -> scripts.splitVote(true);
            case LOG_AFTER_RESTART -> () -> scripts.electionRestriction(true);
            case READ_AFTER_FAILOVER -> scripts::readAfterFailover;
            case STALE_READ -> scripts::staleRead;
            case SEARCH -> throw new IllegalStateException("the search has no fixed script");
        };
        script.run();
    }
}
