package io.schism.results.spi.replay;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.internal.replay.TermLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of a Raft trace, as {@code replay.js} steps through it. Times are nanoseconds since the start of the run,
 * and 0 while the cluster starts. Immutable.
 *
 * @param members the state of each member before the first step
 */
public record RaftReplay(List<Member> members, List<Step> steps, List<Fault> faults, List<StepDown> stepDowns) {
    /** Returns a copy with what the run recorded besides Raft events, as far as it concerns the steps. */
    public RaftReplay with(List<FaultPeriod> all, List<RoleChange> roles) {
        long from = steps.stream().mapToLong(Step::time).min().orElse(0);
        long to = steps.stream().mapToLong(Step::time).max().orElse(0);
        return new RaftReplay(
                members,
                steps,
                all.stream()
                        .filter(fault -> fault.begun() != null && fault.start() <= to && fault.endOr(to) >= from)
                        .map(Fault::of)
                        .toList(),
                stepDowns(roles, members.stream().mapToLong(Member::term).min().orElse(0), to));
    }

    private static List<StepDown> stepDowns(List<RoleChange> roles, long minTerm, long end) {
        Map<String, RoleChange> previous = new HashMap<>();
        List<StepDown> found = new ArrayList<>();
        for (RoleChange change : roles) {
            RoleChange before = previous.put(change.node(), change);
            if (before != null
                    && before.role() == Role.LEADER
                    && before.term() >= minTerm
                    && change.role() != Role.LEADER
                    && change.time() <= end) {
                found.add(new StepDown(change.time(), change.node(), before.term()));
            }
        }
        return found;
    }

    /** A leader has logged that it no longer leads a term, which no message shows. */
    public record StepDown(long time, String member, long term) {}

    /**
     * What the events so far show of a member.
     *
     * @param role {@code follower}, {@code pre-candidate}, {@code candidate} or {@code leader}
     * @param vote whom it voted for in this term, or an empty string
     * @param votes who voted for it in this term
     * @param value its own copy of the register of the live page, or null if that is unknown
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Member(
            String name,
            String role,
            long term,
            String vote,
            List<String> votes,
            long commit,
            TermLog log,
            @Nullable String value) {
        /** Returns the index of the last entry in its log, or 0. */
        public long lastIndex() {
            return log.last();
        }

        /** Returns the term of an entry in its log, or 0 if it is unknown or there is no such entry. */
        public long termAt(long index) {
            return log.termAt(index);
        }
    }

    /**
     * One event.
     *
     * @param number its position in the whole trace
     * @param event {@code sent}, {@code delivered}, {@code written}, {@code synced}, {@code started},
     *     {@code power-lost}, {@code data-lost} or {@code applied}
     * @param state the member afterwards, or null if it has not changed
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Step(
            long number,
            long time,
            String event,
            String member,
            @Nullable Message message,
            @Nullable Member state) {}

    /**
     * A {@link RaftMessage} without its payload. An append without entries counts as a heartbeat.
     *
     * @param id the number of the step that sent it
     */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public record Message(
            long id,
            String type,
            String from,
            String to,
            long term,
            long index,
            long logTerm,
            long commit,
            boolean rejected,
            int entries) {
        static Message of(long id, RaftMessage message) {
            boolean empty =
                    message.type() == MessageType.APPEND && message.entries().isEmpty();
            return new Message(
                    id,
                    (empty ? MessageType.HEARTBEAT : message.type()).id(),
                    message.from(),
                    message.to(),
                    message.term(),
                    message.index(),
                    message.logTerm(),
                    message.commit(),
                    message.rejected(),
                    message.entries().size());
        }
    }

    /** The part of a {@link FaultPeriod} that the diagram draws. {@code healed} is null while it is active. */
    public record Fault(
            String family,
            String name,
            List<String> targets,
            long begun,
            @Nullable Long healed,
            List<String> down,
            List<List<String>> cut) {
        static Fault of(FaultPeriod fault) {
            return new Fault(
                    fault.family(),
                    fault.name(),
                    fault.targets(),
                    fault.start(),
                    fault.healed(),
                    fault.down(),
                    fault.cut());
        }
    }
}
