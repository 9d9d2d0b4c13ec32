package io.schism.lockstep.spi.schedule;

import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Node;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The cluster that an episode starts from. Its voters come first in the order of names, and n1 is its leader.
 * Immutable.
 *
 * @param disks whether the nodes run on Schism's disks, which show syncs and can lose power
 * @param settings the settings of the system, as for {@code --set}
 */
public record ClusterShape(int voters, int learners, boolean disks, Map<String, String> settings, EpisodeKind kind) {
    /** The most voters that a cluster starts with. */
    public static final int MAX_VOTERS = 5;

    public ClusterShape {
        if (voters < 1 || voters > MAX_VOTERS || learners < 0 || learners > 1) {
            throw new UsageException("a cluster has 1 to " + MAX_VOTERS + " voters, and 0 or 1 learners");
        }
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** Creates the shape of an episode of the default kind. */
    public ClusterShape(int voters, int learners, boolean disks, Map<String, String> settings) {
        this(voters, learners, disks, settings, EpisodeKind.DEFAULT);
    }

    /** Returns the node with the given number, counted from 1. */
    public static Node node(int number) {
        return new Node("n" + number);
    }

    /** Returns the nodes n1 to n{@code count}. */
    public static List<Node> nodes(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(ClusterShape::node).toList();
    }

    /** Returns the number of voters and learners. */
    public int size() {
        return voters + learners;
    }

    /** Returns this shape with other settings. */
    public ClusterShape withSettings(Map<String, String> others) {
        return new ClusterShape(voters, learners, disks, others, kind);
    }
}
