package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.UsageException;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A situation that Raft must handle. All rules are checked in every case, so it can fail by any of them. */
public enum LabCase {
    ELECTION(3, "§5.2", "A new leader replaces an isolated one", LabScripts::election),
    STABLE_LEADER(3, "§5.2", "Heartbeats keep an idle leader in office", LabScripts::stableLeader),
    LATE_VOTE(3, "§5.1", "A vote of an earlier term does not count", LabScripts::lateVote),
    LATE_APPEND(3, "§5.3", "An old append removes no entries", LabScripts::lateAppend),
    LATE_ACK(5, "§5.1", "An acknowledgement of an earlier term does not count", LabScripts::lateAck),
    DUPLICATE_RESPONSES(5, "§5.1", "A vote or an acknowledgement counts once", LabScripts::duplicateResponses),
    MINORITY_ELECTION(5, "§5.2", "Two of five nodes elect no leader", LabScripts::minorityElection),
    SPLIT_VOTE(3, "§5.2", "A node votes once per term", scripts -> scripts.splitVote(false)),
    VOTE_AFTER_APPEND(3, "§5.2", "A vote still holds once the term has a leader", LabScripts::voteAfterAppend),
    ELECTION_RESTRICTION(
            3, "§5.4.1", "A candidate that lacks an entry gets no vote", scripts -> scripts.electionRestriction(false)),
    LONGER_LOG(3, "§5.4.1", "A longer log of an earlier term gets no vote", LabScripts::longerLog),
    CONFLICTING_LOGS(3, "§5.3", "A follower replaces entries that conflict", LabScripts::conflictingLogs),
    COMMIT_QUORUM(5, "§5.3", "Two of five nodes commit nothing", LabScripts::commitQuorum),
    FIGURE_8(3, "§5.4.2", "Replicas alone commit no entry of an earlier term", LabScripts::figure8),
    VOTE_AFTER_RESTART(3, "figure 2", "A vote survives a restart, in $SCHISM_DATA", scripts -> scripts.splitVote(true)),
    LOG_AFTER_RESTART(
            3, "figure 2", "The log survives a restart, in $SCHISM_DATA", scripts -> scripts.electionRestriction(true)),
    STALE_READ(3, "§8", "A deposed leader serves no stale read", LabScripts::staleRead),
    /** Has no script of its own: {@link LabSearch} draws one for each episode. */
    SEARCH(0, "§5.1", "Random orders of messages break no rule", scripts -> {
        throw new IllegalStateException("the search has no fixed script");
    });

    private final int nodes;
    private final String section;
    private final String summary;

    @SuppressWarnings("ImmutableEnumChecker") // the scripts capture nothing
    private final Consumer<LabScripts> script;

    LabCase(int nodes, String section, String summary, Consumer<LabScripts> script) {
        this.nodes = nodes;
        this.section = section;
        this.summary = summary;
        this.script = script;
    }

    /**
     * Returns the case with this id.
     *
     * @throws UsageException if there is none
     */
    public static LabCase named(String id) {
        return Stream.of(values())
                .filter(known -> known.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new UsageException("case (" + id + ") is not known; use "
                        + Stream.of(values()).map(LabCase::id).collect(Collectors.joining(", "))));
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

    /** Returns whether only a node with persistent state can pass. */
    public boolean needsPersistence() {
        return this == VOTE_AFTER_RESTART || this == LOG_AFTER_RESTART;
    }

    int nodes() {
        return nodes;
    }

    void play(LabCluster cluster) {
        script.accept(new LabScripts(cluster));
    }
}
