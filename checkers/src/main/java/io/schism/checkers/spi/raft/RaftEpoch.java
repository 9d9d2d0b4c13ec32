package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.IoFailed;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftEvent.Synced;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/** Passes the events of one cluster, from its bootstrap until it is replaced, to the rules that they concern. */
final class RaftEpoch {
    private static final Comparator<RaftMessage> PROGRESS =
            Comparator.comparingLong(RaftMessage::term).thenComparingLong(RaftMessage::index);

    public final long number;

    private final boolean pulls;
    private final RuleTally tally;
    private final LeaderLogs logs;
    private final ElectionRules elections;
    private final ReplicationRules replication;
    private final MembershipRules membership;
    private final DurabilityRules durability;
    private final ReadIndexRules reads;
    /** The furthest vote or acknowledgement that was sent on each route. */
    private final Map<Route, RaftMessage> furthestSent = new HashMap<>();

    private long highestIndex;

    private record Route(MessageType type, String from, String to) {
        static Route of(RaftMessage message) {
            return new Route(message.type(), message.from(), message.to());
        }
    }

    RaftEpoch(Bootstrapped cluster, RuleTally tally) {
        this.tally = tally;
        number = cluster.epoch();
        pulls = cluster.dialect().pulls();
        logs = new LeaderLogs(cluster);
        membership = new MembershipRules(cluster.voters(), logs, tally);
        elections = new ElectionRules(cluster.voters(), logs, tally);
        replication = new ReplicationRules(logs, tally);
        durability = new DurabilityRules(logs, tally);
        reads = new ReadIndexRules(logs, tally);
        cluster.voters().forEach(voter -> logs.member(voter).active = true);
        tally.resume();
        tally.optional(RaftRule.ACK_KEPT);
        if (cluster.quorums().changes() != Quorums.Changes.JOINT) {
            tally.optional(RaftRule.JOINT_CONSENSUS, RaftRule.CHANGE_FROM_LATEST);
        }
        cluster.dialect().inapplicableRules().forEach(rule -> tally.exclude(RaftRule.parse(rule)));
        if (cluster.voters().size() < 2) {
            tally.suspend(cluster.time(), ProtocolReport.SINGLE_VOTER);
        }
    }

    boolean hasStarted(String member) {
        return logs.member(member).incarnation > 0;
    }

    void accept(Traced traced) {
        RaftEvent event = traced.event();
        switch (event) {
            case Sent sent -> {
                MemberState sender = logs.member(sent.message().from());
                send(
                        sender,
                        sent.incarnation() > 0
                                ? traced
                                : new Traced(
                                        traced.position(),
                                        new Sent(sent.time(), sent.message(), sender.incarnation, sent.original())));
            }
            case Delivered delivered -> deliver(traced, delivered);
            case Written write -> {
                replication.store(traced, write);
                durability.store(logs.member(write.member()), traced, write);
                logs.member(write.member()).disk.write(traced, write);
            }
            case Configured report -> membership.configured(traced, report);
            case Synced sync -> logs.member(sync.member()).disk.sync(traced, sync.file());
            case Started start -> {
                MemberState member = logs.member(start.member());
                member.start = member.incarnation++ == 0 ? null : traced;
                member.appends = new ReceivedAppends();
                member.adoption = new TermAdoption();

                member.disk.restart();
            }
            case PowerLost loss -> {
                MemberState member = logs.member(loss.member());
                member.powerLoss = traced;
                member.disk.losePower();
            }
            case IoFailed error -> logs.member(error.member()).adoption.failIo();
            case DataLost loss -> loseData(loss.member());
            case Bootstrapped _, Gap _ -> {}
        }
    }

    private void loseData(String name) {
        MemberState member = logs.member(name);
        member.loss =
                new MemberState.Loss(member.incarnation, logs.terms.isEmpty() ? 0 : logs.terms.lastKey(), highestIndex);
        member.highestTerm = null;
        member.termBeforeRestart = null;
        member.lastAck = null;

        logs.terms.values().forEach(term -> term.release(name));
    }

    private void send(MemberState sender, Traced sent) {
        RaftMessage message = sent.message();
        if (countsTowardQuorum(message)) {
            furthestSent.merge(Route.of(message), message, BinaryOperator.maxBy(PROGRESS));
        }

        switch (message.type()) {
            case PRE_VOTE -> {
                durability.recoveredLog(sender, sent);
                membership.ask(sent);
            }
            case PRE_VOTE_RESPONSE -> {}
            case READ_INDEX -> reads.request(sent);
            case READ_INDEX_RESPONSE -> reads.respond(sent);
            default -> {
                sender.active = true;
                sender.incarnation = Math.max(sender.incarnation, MemberState.incarnationOf(sent));
                TermState term = logs.term(message.term());
                if (term != null) {
                    sendInTerm(sender, term, sent);
                }
            }
        }
    }

    private void sendInTerm(MemberState sender, TermState term, Traced sent) {
        RaftMessage message = sent.message();
        switch (message.type()) {
            case VOTE -> {
                elections.campaign(term, sent);
                membership.ask(sent);
            }
            case APPEND -> lead(sender, term, sent);
            case HEARTBEAT -> {
                lead(sender, term, sent);
                reads.heartbeat(sent);
            }
            case SNAPSHOT -> {
                lead(sender, term, sent);
                replication.snapshot(sent);
            }
            case SNAPSHOT_RESPONSE -> {
                if (!message.rejected()) {
                    replication.snapshot(sent);
                    sender.disk.synced.addSnapshot(message.index());
                }
            }
            default -> replication.reportedCommit(sent);
        }
        if (!sender.boundBy(sent)) {
            return;
        }
        durability.term(sender, sent);
        if (isFetch(message)) {
            durability.recoveredLog(sender, sent);
        }
        if (message.type() == MessageType.VOTE
                || (message.type() == MessageType.VOTE_RESPONSE && !message.rejected())) {
            elections.vote(term, sent);
            durability.vote(sender, term, sent);
        } else if (message.type() == MessageType.APPEND_RESPONSE && message.index() > logs.bootstrapIndex) {
            replication.respond(term, sent);
            if (message.rejected()) {
                durability.reject(sender, term, sent);
            } else {
                replication.acknowledge(term, sent);
                if (!pulls || membership.hasBeenVoter(message.from())) {
                    durability.acknowledge(sender, term, sent);
                }
                elections.acknowledged(term, message.from());
            }
        }
    }

    private boolean isFetch(RaftMessage message) {
        return pulls
                && !message.rejected()
                && (message.type() == MessageType.APPEND_RESPONSE
                        || (message.type() == MessageType.HEARTBEAT_RESPONSE && message.index() > 0));
    }

    private void lead(MemberState sender, TermState term, Traced sent) {
        if (!elections.lead(term, sent)) {
            return;
        }
        highestIndex = Math.max(highestIndex, Traced.lastIndex(sent));
        replication.replicate(term, sent);
        membership.replicate(term, sent);
        membership.suspendIfLeftAlone(term, sent);
        if (sent.message().commit() > Math.max(term.commit(), logs.bootstrapIndex)) {
            if (replication.commit(term, sent)) {
                durability.commit(sender, term, sent);
            }
            elections.committed(term);
        }
    }

    private static boolean countsTowardQuorum(RaftMessage message) {
        return !message.rejected()
                && (message.type() == MessageType.VOTE_RESPONSE || message.type() == MessageType.APPEND_RESPONSE);
    }

    private void deliver(Traced traced, Delivered delivered) {
        RaftMessage message = delivered.message();
        if (countsTowardQuorum(message)) {
            // The rules about a sender run when it sends, so such a message would escape them.
            RaftMessage furthest = furthestSent.get(Route.of(message));
            if (furthest == null || PROGRESS.compare(message, furthest) > 0) {
                tally.suspend(
                        delivered.time(),
                        "the trace delivers a message that was never sent: %s from %s to %s in term %s"
                                .formatted(message.type().id(), message.from(), message.to(), message.term()));
                return;
            }
        }
        MemberState receiver = logs.member(message.to());
        receiver.adoption.receive(message);
        message.entries().forEach(receiver.disk::offer);
        if (message.type() == MessageType.SNAPSHOT) {
            receiver.snapshot = traced;
            receiver.disk.offerSnapshot(message.index());
        } else if (message.type() == MessageType.READ_INDEX) {
            reads.deliver(traced);
        }
        TermState term = logs.terms.get(message.term());
        if (term == null) {
            return;
        }
        switch (message.type()) {
            case VOTE_RESPONSE -> {
                if (!message.rejected()) {
                    term.grantsTo(message.to()).putIfAbsent(message.from(), traced);
                }
            }
            case APPEND, SNAPSHOT -> replication.offer(term, traced);
            case APPEND_RESPONSE, HEARTBEAT_RESPONSE, SNAPSHOT_RESPONSE -> {
                if (message.to().equals(term.leader)) {
                    term.heard.merge(
                            message.from(),
                            traced,
                            (old, next) -> ((Delivered) old.event()).sentTime() > delivered.sentTime() ? old : next);
                    if (!message.rejected()) {
                        term.reportedCommits.merge(message.from(), message.commit(), Math::max);
                    }
                    if (!message.rejected() && message.type() != MessageType.HEARTBEAT_RESPONSE) {
                        term.matched.merge(message.from(), traced, Traced::further);
                    }
                }
            }
            default -> {}
        }
    }
}
