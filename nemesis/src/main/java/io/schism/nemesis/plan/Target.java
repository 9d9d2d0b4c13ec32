package io.schism.nemesis.plan;

import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Selects the nodes that a fault targets. The nodes are chosen at injection time, using the fault's seed. */
public enum Target {
    /** Any one node. */
    ONE("one node", Intensity.LOW, 1),
    /** One node that is not the leader. */
    FOLLOWER("one follower", Intensity.LOW, 2),
    /** The leader. */
    LEADER("the leader", Intensity.MEDIUM, 1),
    /** The largest set of nodes whose loss keeps the quorum. */
    MINORITY("the largest minority", Intensity.MEDIUM, 3),
    /** Any non-empty set of nodes (Jepsen's {@code nil} target). */
    RANDOM("a random set of nodes", Intensity.HIGH, 1),
    /** The smallest set of nodes whose loss breaks the quorum. */
    MAJORITY("the smallest majority", Intensity.HIGH, 1),
    /** Every node. */
    ALL("all nodes", Intensity.HIGH, 1);

    private final String description;
    private final Intensity intensity;
    private final int minNodes;

    Target(String description, Intensity intensity, int minNodes) {
        this.description = description;
        this.intensity = intensity;
        this.minNodes = minNodes;
    }

    /** Returns the name used on the command line, such as {@code one} or {@code leader}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns a noun phrase for descriptions, such as {@code "the leader"}. */
    public String description() {
        return description;
    }

    /** Returns the lowest intensity that includes this target by default. */
    public Intensity intensity() {
        return intensity;
    }

    /** Returns the minimum cluster size for this target. */
    public int minNodes() {
        return minNodes;
    }

    /** Returns whether the nodes are chosen by their Raft role. */
    public boolean isRole() {
        return this == LEADER || this == FOLLOWER;
    }

    /** Returns whether losing the targeted nodes can break the quorum. */
    public boolean canBreakQuorum() {
        return this == RANDOM || this == MAJORITY || this == ALL;
    }

    /**
     * Chooses the nodes.
     *
     * @param nodes all members; at least {@link #minNodes()}
     * @param leader supplies the leader; called only for targets that depend on it
     * @return at least one node, sorted by name
     */
    public List<Node> draw(List<Node> nodes, Supplier<Node> leader, Random random) {
        if (nodes.size() < minNodes) {
            throw new UsageException(
                    "target (" + id() + ") needs at least " + minNodes + " nodes, but the cluster has " + nodes.size());
        }
        List<Node> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        int majority = nodes.size() / 2 + 1;
        return switch (this) {
            case ONE -> shuffled.subList(0, 1);
            case LEADER -> List.of(leader.get());
            case FOLLOWER -> {
                shuffled.remove(leader.get());
                yield List.of(shuffled.get(0));
            }
            case MINORITY -> sorted(shuffled, nodes.size() - majority);
            case MAJORITY -> sorted(shuffled, majority);
            case ALL -> sorted(shuffled, nodes.size());
            case RANDOM -> sorted(shuffled, 1 + random.nextInt(nodes.size()));
        };
    }

    /**
     * Parses a value returned by {@link #id()}.
     *
     * @throws UsageException if the value is unknown; the message lists the valid ones
     */
    public static Target parse(String id) {
        return Arrays.stream(values())
                .filter(target -> target.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new UsageException("target (" + id + ") is not known; the targets are "
                        + Arrays.stream(values()).map(Target::id).collect(Collectors.joining(", "))));
    }

    private static List<Node> sorted(List<Node> shuffled, int count) {
        return shuffled.subList(0, count).stream().sorted().toList();
    }
}
