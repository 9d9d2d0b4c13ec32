package io.schism.nemesis.run;

import io.schism.nemesis.Impact;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.Node;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tracks the combined impact of the faults that are active or being injected. Thread-safe. */
final class FaultsInForce {
    private final Map<Integer, Impact> impacts = new LinkedHashMap<>();

    /** Whether a fault may be injected alongside the active faults. */
    enum Room {
        FREE("no active fault conflicts with it"),
        MASKED("other faults already stop its targets or cut its links, which would mask its effect"),
        NO_QUORUM("together with the active faults it would break the quorum, which the plan forbids"),
        NO_DATA("together with the active faults it would leave no majority with intact data");

        private final String why;

        Room(String why) {
            this.why = why;
        }

        String why() {
            return why;
        }
    }

    /** Registers the fault if it is compatible with the active faults, and returns the decision. */
    synchronized Room enter(int id, Impact impact, List<Node> nodes, boolean keepQuorum) {
        Set<Node> down = new HashSet<>();
        Set<Link> cut = new HashSet<>();
        Set<Node> doubtful = new HashSet<>();
        impacts.values().forEach(other -> {
            down.addAll(other.down());
            cut.addAll(other.cut());
            doubtful.addAll(other.doubtful());
        });
        if (hidden(impact, down, cut)) {
            return Room.MASKED;
        }
        if (!impact.doubtful().isEmpty() && !dataLeft(doubtful, impact.doubtful(), nodes.size())) {
            return Room.NO_DATA;
        }
        down.addAll(impact.down());
        cut.addAll(impact.cut());
        if (keepQuorum && !Quorum.left(nodes, down, cut)) {
            return Room.NO_QUORUM;
        }
        impacts.put(id, impact);
        return Room.FREE;
    }

    /** Returns whether the other active faults mask this fault's effect. */
    synchronized boolean hide(int id) {
        Impact impact = impacts.get(id);
        Set<Node> down = new HashSet<>();
        Set<Link> cut = new HashSet<>();
        impacts.forEach((other, theirs) -> {
            if (other != id) {
                down.addAll(theirs.down());
                cut.addAll(theirs.cut());
            }
        });
        return impact != null && hidden(impact, down, cut);
    }

    /** Returns whether all of the fault's targets are down, or all links that it cuts already carry no traffic. */
    private static boolean hidden(Impact impact, Set<Node> down, Set<Link> cut) {
        boolean silent = !impact.cut().isEmpty()
                && impact.cut().stream()
                        .allMatch(link -> cut.contains(link) || down.contains(link.from()) || down.contains(link.to()));
        return silent || (!impact.targets().isEmpty() && down.containsAll(impact.targets()));
    }

    synchronized void leave(int id) {
        impacts.remove(id);
    }

    private static boolean dataLeft(Set<Node> doubtful, Set<Node> more, int nodes) {
        return Collections.disjoint(doubtful, more) && doubtful.size() + more.size() <= (nodes - 1) / 2;
    }
}
