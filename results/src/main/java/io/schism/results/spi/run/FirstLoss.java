package io.schism.results.spi.run;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.raft.ProtocolReport.Occurrence;
import java.util.List;
import java.util.OptionalLong;

/**
 * The first {@link DataLoss} of a run, which decides what counts as after a loss. A node without its data can show the
 * symptoms of any bug, so no known bug explains that.
 *
 * @param time that of its operation in the history; empty if no data was lost
 */
public record FirstLoss(OptionalLong time) {
    /** That of a run that has lost nothing. */
    public static final FirstLoss NONE = new FirstLoss(OptionalLong.empty());

    /** Scans the nemesis operations of a run, so keep the result. */
    public static FirstLoss of(RunRecord run) {
        FirstLoss first = NONE;
        for (Operation operation : run.activity().nemesis()) {
            first = first.with(operation);
        }
        return first;
    }

    /** Returns the first loss once the history also has its next operation. */
    public FirstLoss with(Operation next) {
        return time.isEmpty() && !next.ofClient() && DataLoss.of(next).isPresent()
                ? new FirstLoss(OptionalLong.of(next.time()))
                : this;
    }

    /** Returns whether something may have happened after the loss, which is so if its time is unknown. */
    public boolean mayPrecede(OptionalLong event) {
        return time.isPresent() && time.getAsLong() <= event.orElse(Long.MAX_VALUE);
    }

    /** The same for any of the {@code count} violations of a rule, of which only some may be listed. */
    public boolean mayPrecede(long count, List<Occurrence> listed) {
        return mayPrecede(
                listed.size() == count
                        ? listed.stream().mapToLong(Occurrence::time).max()
                        : OptionalLong.empty());
    }
}
