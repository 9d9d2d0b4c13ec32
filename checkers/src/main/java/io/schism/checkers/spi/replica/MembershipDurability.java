package io.schism.checkers.spi.replica;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.replica.Observation.MemberList;
import io.schism.checkers.spi.replica.RevertedMembership.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks that no node forgets a committed membership change. A member joins, may be promoted from learner to voter, and
 * may be removed, in that order, and its ID is never reused. Linearizable member lists that do not overlap in time must
 * show each member's stages in the same order. A node that lacks a member is thus detected when the next list has it.
 */
record MembershipDurability(ReplicaObservations responses) {
    static final String NAME = "membership";

    /** The lifecycle of a member, which may only advance in this order. */
    private enum Stage {
        LEARNER("a learner"),
        VOTER("a voter"),
        REMOVED("absent");

        private final String label;

        Stage(String label) {
            this.label = label;
        }

        static Stage of(String member, MemberList list) {
            if (list.learners().contains(member)) {
                return LEARNER;
            }
            return list.voters().contains(member) ? VOTER : REMOVED;
        }
    }

    public CheckResult check() {
        ViolationCollector findings = new ViolationCollector(NAME);
        List<MemberList> lists = responses.memberLists();
        SortedSet<String> members = new TreeSet<>();
        for (MemberList list : lists) {
            members.addAll(list.voters());
            members.addAll(list.learners());
        }
        members.forEach(member -> check(member, findings));
        findings.guarantee("durable-membership").checked(lists.size());
        return findings.result(
                Map.of("lists", lists.size()),
                null,
                "no membership change was undone in " + Formats.count(lists.size(), "member list"));
    }

    /** Reports the first time that the member goes from voter back to learner, or returns after being absent. */
    private void check(String member, ViolationCollector findings) {
        Map<Long, MemberList> lastByRestores = new HashMap<>();
        for (MemberList list : responses.memberLists()) {
            long restores = responses.restoresBefore(list);
            MemberList last = lastByRestores.get(restores);
            Stage stage = Stage.of(member, list);
            boolean joined = last != null || stage != Stage.REMOVED;
            if (!joined || (last != null && overlap(last, list))) {
                continue;
            }
            if (last != null && stage.compareTo(Stage.of(member, last)) < 0) {
                findings.addOnNodes(
                        Anomaly.of("membership-reverted"),
                        "Membership change reverted: member " + member + " was " + describe(member, last) + ", but "
                                + describe(member, list),
                        List.of(list.node(), last.node()),
                        new RevertedMembership(List.of(Row.of(last), Row.of(list))),
                        list.occasion().responseTime());
                return;
            }
            lastByRestores.put(restores, list);
        }
    }

    private static boolean overlap(MemberList first, MemberList second) {
        return second.occasion().requestTime() < first.occasion().responseTime();
    }

    private static String describe(String member, MemberList list) {
        return Stage.of(member, list).label + " according to " + list.node()
                + Formats.at(list.occasion().responseTime());
    }
}
