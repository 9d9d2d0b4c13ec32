package io.schism.checkers.spi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.Dialect;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftEvent.Synced;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.ArrayList;
import java.util.List;

/** Builds a trace step by step. It starts with a cluster of the members a, b and c. */
final class RaftScript {
    final List<RaftEvent> events = new ArrayList<>();

    RaftScript() {
        this(Quorums.majorities(Changes.ON_APPEND));
    }

    RaftScript(Quorums quorums) {
        this(quorums, Dialect.STANDARD);
    }

    RaftScript(Quorums quorums, Dialect dialect) {
        this(quorums, dialect, "a", "b", "c");
    }

    RaftScript(Quorums quorums, Dialect dialect, String... voters) {
        add(new Bootstrapped(0, 0, List.of(voters), quorums, dialect));
        List.of(voters).forEach(this::start);
    }

    static RaftMessage campaign(String from, String to, long term, long logTerm, long index) {
        return RaftMessage.of(MessageType.VOTE, from, to, term).at(logTerm, index);
    }

    static RaftMessage vote(String from, String to, long term) {
        return RaftMessage.of(MessageType.VOTE_RESPONSE, from, to, term);
    }

    static RaftMessage append(String from, String to, long term, LogEntry... entries) {
        return RaftMessage.of(MessageType.APPEND, from, to, term)
                .at(0, entries.length == 0 ? 0 : entries[0].index() - 1)
                .withEntries(List.of(entries));
    }

    static RaftMessage ack(String from, String to, long term, long index) {
        return RaftMessage.of(MessageType.APPEND_RESPONSE, from, to, term).at(0, index);
    }

    static RaftMessage heartbeat(String from, String to, long term, long commit) {
        return RaftMessage.of(MessageType.HEARTBEAT, from, to, term).withCommit(commit);
    }

    static LogEntry entry(long term, long index) {
        return new LogEntry(term, index, 7, null);
    }

    static LogEntry adding(long term, long index, String member) {
        return new LogEntry(term, index, 7, new Change(List.of(member), List.of(), List.of(), List.of()));
    }

    static LogEntry removing(long term, long index, String member) {
        return new LogEntry(term, index, index, new Change(List.of(), List.of(member), List.of(), List.of()));
    }

    static LogEntry configuration(long term, long index, List<String> voters, List<String> oldVoters) {
        return new LogEntry(term, index, 7, new Change(List.of(), List.of(), voters, oldVoters));
    }

    long now() {
        return events.size() * 1_000_000L;
    }

    RaftScript add(RaftEvent event) {
        events.add(event);
        return this;
    }

    RaftScript send(RaftMessage message) {
        return add(new Sent(now(), message, 0));
    }

    /** Sends and delivers a message. */
    RaftScript pass(RaftMessage message) {
        long sent = now();
        return send(message).add(new Delivered(now(), message, sent));
    }

    RaftScript passUnless(boolean lost, RaftMessage message) {
        return lost ? send(message) : pass(message);
    }

    RaftScript elect(String leader, String voter, long term, long logTerm, long index) {
        return pass(campaign(leader, voter, term, logTerm, index))
                .pass(vote(voter, leader, term))
                .send(append(leader, voter, term));
    }

    RaftScript replicate(String leader, String follower, long term, LogEntry entry) {
        return pass(append(leader, follower, term, entry)).pass(ack(follower, leader, term, entry.index()));
    }

    RaftScript commit(String leader, long term, long index) {
        return send(append(leader, "c", term).withCommit(index));
    }

    /** Lets a lead term 1, and commit entry 1 with b. */
    RaftScript firstTerm() {
        return elect("a", "b", 1, 0, 0).replicate("a", "b", 1, entry(1, 1)).commit("a", 1, 1);
    }

    RaftScript write(String member, LogEntry... entries) {
        return add(new Written(now(), member, 1, List.of(entries), null, 0));
    }

    RaftScript write(String member, long term, String vote, long commit) {
        return add(new Written(now(), member, 1, List.of(), new HardState(term, vote, commit), 0));
    }

    RaftScript sync(String member) {
        return add(new Synced(now(), member, 1));
    }

    /** Syncs the log, or else another file. */
    RaftScript syncUnless(boolean skipped, String member) {
        return add(new Synced(now(), member, skipped ? 2 : 1));
    }

    RaftScript reports(String member, long applied, String... voters) {
        return add(new Configured(now(), member, applied, 0, List.of(voters), List.of()));
    }

    RaftScript start(String member) {
        return add(new Started(now(), member));
    }

    /** Lets c ask for a read index. */
    RaftScript read(String leader, String follower, long term, long index, boolean confirmed) {
        long id = now();
        return pass(RaftMessage.of(MessageType.READ_INDEX, "c", leader, 0).withRequest(id))
                .passUnless(!confirmed, RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, follower, leader, term))
                .send(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, leader, "c", term)
                        .at(0, index)
                        .withRequest(id));
    }

    ProtocolReport report() {
        RaftChecker checker = new RaftChecker();
        events.forEach(checker);
        return checker.report();
    }

    /** Returns the broken rules. */
    List<String> broken() {
        return report().findings().stream()
                .map(ProtocolReport.Finding::rule)
                .distinct()
                .toList();
    }

    /** Returns the rule and the facts of each finding. */
    List<String> facts() {
        return report().findings().stream()
                .map(finding -> (finding.rule() + " " + String.join(" ", finding.facts())).strip())
                .toList();
    }

    void assertClean() {
        assertThat(report().findings()).isEmpty();
        assertThat(report().notChecked()).isEmpty();
    }
}
