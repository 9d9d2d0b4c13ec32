package io.schism.nemesis.schedule;

import io.schism.nemesis.target.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Whom a fault hits. A plan names the target; the nodes are drawn when the fault comes, from the fault's own seed. */
public enum Target {
    /** Any one node. */
    ONE("one node", Profile.CALM, 1),
    /** One node that is not the leader. */
    FOLLOWER("one follower", Profile.CALM, 2),
    /** The leader; any one node while there is none. */
    LEADER("the leader", Profile.NIGHTLY, 1),
    /** As many nodes as the cluster can lose and keep its quorum. */
    MINORITY("the largest minority", Profile.NIGHTLY, 3),
    /** Any non-empty set of nodes (Jepsen's {@code nil} target). */
    RANDOM("a random set of nodes", Profile.STORM, 1),
    /** The fewest nodes without which there is no quorum. */
    MAJORITY("the smallest majority", Profile.STORM, 1),
    /** Every node. */
    ALL("all nodes", Profile.STORM, 1);

    private final String meaning;
    private final Profile profile;
    private final int fewestNodes;

    Target(String meaning, Profile profile, int fewestNodes) {
        this.meaning = meaning;
        this.profile = profile;
        this.fewestNodes = fewestNodes;
    }

    /** {@code one}, {@code leader}, … */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** In a sentence: {@code "the leader"}. */
    public String meaning() {
        return meaning;
    }

    /** The calmest profile that takes it by itself. */
    public Profile profile() {
        return profile;
    }

    /** The size of the smallest cluster that has such a target. */
    public int fewestNodes() {
        return fewestNodes;
    }

    /** Whether it takes the quorum away, always or by chance. */
    public boolean againstQuorum() {
        return this == RANDOM || this == MAJORITY || this == ALL;
    }

    /**
     * Draws the nodes.
     *
     * @param nodes all members, not empty, at least {@link #fewestNodes()} of them
     * @param leader only asked for targets that need it
     * @return not empty, in order of name
     */
    public List<Node> draw(List<Node> nodes, Supplier<Optional<Node>> leader, Random random) {
        if (nodes.size() < fewestNodes) {
            throw new IllegalArgumentException("target (" + word() + ") needs at least " + fewestNodes
                    + " nodes, the cluster has " + nodes.size());
        }
        List<Node> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        int majority = nodes.size() / 2 + 1;
        return switch (this) {
            case ONE -> shuffled.subList(0, 1);
            case LEADER -> leader.get().map(List::of).orElse(shuffled.subList(0, 1));
            case FOLLOWER -> {
                leader.get().ifPresent(shuffled::remove);
                yield List.of(shuffled.get(0));
            }
            case MINORITY -> sorted(shuffled, nodes.size() - majority);
            case MAJORITY -> sorted(shuffled, majority);
            case ALL -> sorted(shuffled, nodes.size());
            case RANDOM -> sorted(shuffled, 1 + random.nextInt(nodes.size()));
        };
    }

    /**
     * Reads what {@link #word()} writes.
     *
     * @throws IllegalArgumentException in one line that lists the known ones
     */
    public static Target parse(String word) {
        return Arrays.stream(values())
                .filter(target -> target.word().equals(Aliases.resolve(Aliases.Kind.TARGET, word)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("target (" + word + ") is not known; take one of "
                        + Arrays.stream(values()).map(Target::word).collect(Collectors.joining(", "))));
    }

    private static List<Node> sorted(List<Node> shuffled, int count) {
        return shuffled.subList(0, count).stream().sorted().toList();
    }
}
