package io.schism.checkers.spi.raft;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftEvent.Synced;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the {@linkplain RaftRule rules of Raft} in one pass over a trace. It never looks ahead, so a violation is
 * final. Memory is bounded by the number of members: only recent terms, entries and reads are kept, and messages
 * about older ones are not checked. Not thread-safe.
 */
public final class RaftChecker implements Consumer<RaftEvent> {
    private final RuleTally tally;
    private @Nullable RaftEpoch epoch;
    private long position;
    private long messages;
    private long syncs;
    private long restarts;

    /** Creates the checker of a trace in real time. */
    public RaftChecker() {
        this(TimeFormat.SECONDS);
    }

    /** Creates a checker that dates what it could not check in the given format. */
    public RaftChecker(TimeFormat times) {
        tally = new RuleTally(times);
    }

    @Override
    public void accept(RaftEvent event) {
        if (event instanceof Bootstrapped cluster) {
            if (epoch == null || epoch.number != cluster.epoch()) {
                epoch = new RaftEpoch(cluster, tally);
            }
        } else if (event instanceof Gap gap) {
            tally.suspend(gap.time(), gap.reason());
        } else if (epoch == null) {
            tally.suspend(0, "the trace does not begin with the event bootstrapped");
        } else if (!tally.suspended()) {
            messages += event instanceof Sent ? 1 : 0;
            syncs += event instanceof Synced ? 1 : 0;
            restarts += event instanceof Started start && epoch.hasStarted(start.member()) ? 1 : 0;
            epoch.accept(new Traced(position++, event));
        }
    }

    /** Returns what has been checked and found so far. */
    public ProtocolReport report() {
        Map<String, Long> cases = tally.cases();
        long elections = cases.getOrDefault(RaftRule.ELECTED_BY_QUORUM.id(), 0L);
        List<String> gaps =
                elections == 0 && tally.gaps().isEmpty() ? List.of("the trace has no election") : tally.gaps();
        return new ProtocolReport(
                messages,
                syncs,
                elections,
                restarts,
                cases,
                tally.excused(),
                tally.findings(),
                tally.syncsNotSeen(),
                gaps,
                tally.notApplicable());
    }
}
