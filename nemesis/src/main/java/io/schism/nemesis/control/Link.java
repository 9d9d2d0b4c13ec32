package io.schism.nemesis.control;

import java.util.List;
import shaded.schism.com.fasterxml.jackson.annotation.JsonFormat;

/**
 * A directed network link between two nodes, or between the clients ({@link Node#CLIENTS}) and a node.
 *
 * @param from the sender
 * @param to the receiver
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record Link(Node from, Node to) implements Comparable<Link> {
    public Link {
        if (from.equals(to)) {
            throw new IllegalArgumentException("a link needs two different ends, but both are " + from);
        }
    }

    /** Creates a link from node names. */
    public Link(String from, String to) {
        this(new Node(from), new Node(to));
    }

    /** Returns the names of the sender and the receiver, the form in which a recorded fault lists its links. */
    public List<String> ends() {
        return List.of(from.name(), to.name());
    }

    /** Returns the link in the opposite direction. */
    public Link reversed() {
        return new Link(to, from);
    }

    @Override
    public int compareTo(Link other) {
        int bySender = from.compareTo(other.from);
        return bySender == 0 ? to.compareTo(other.to) : bySender;
    }

    @Override
    public String toString() {
        return from + "→" + to;
    }
}
