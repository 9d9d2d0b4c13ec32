package io.schism.nemesis.control;

import io.schism.checkers.UsageException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import shaded.schism.com.fasterxml.jackson.annotation.JsonCreator;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * A cluster member, identified by the name that its directory, container and log lines also use.
 *
 * @param name a name such as {@code n1}; embedded numbers sort numerically, so {@code n2} precedes {@code n10}
 */
public record Node(@JsonValue String name) implements Comparable<Node> {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,30}");

    /** Represents all clients in a {@link Link}. Never a cluster member. */
    public static final Node CLIENTS = new Node("clients");

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Compares strings that contain node names, sorting embedded numbers numerically. */
    static final Comparator<String> BY_NUMBER =
            Comparator.<String, String>comparing(Node::padded).thenComparing(Comparator.naturalOrder());

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Node {
        if (!NAME.matcher(name).matches()) {
            throw new UsageException("node name (" + name
                    + ") must start with a letter and contain only lower-case letters, digits and dashes");
        }
    }

    /** Joins the node names with commas: {@code n1,n2}. */
    public static String names(List<Node> nodes) {
        return nodes.stream().map(Node::name).collect(Collectors.joining(","));
    }

    @Override
    public int compareTo(Node other) {
        return BY_NUMBER.compare(name, other.name);
    }

    private static String padded(String text) {
        return NUMBER.matcher(text)
                .replaceAll(number -> "0".repeat(Math.max(0, 20 - number.group().length())) + number.group());
    }

    @Override
    public String toString() {
        return name;
    }
}
