package io.schism.checkers.spi.replica;

import io.schism.checkers.spi.replica.Observation.MemberList;
import java.util.List;

/** The details of a reverted membership change: the earlier member list and the later one. */
public record RevertedMembership(List<Row> responses) {
    /** One member list. */
    public record Row(String node, long requestMs, long responseMs, String voters, String learners) {
        static Row of(MemberList list) {
            return new Row(
                    list.node(),
                    list.occasion().requestTime() / 1_000_000,
                    list.occasion().responseTime() / 1_000_000,
                    String.join(", ", list.voters()),
                    String.join(", ", list.learners()));
        }
    }
}
