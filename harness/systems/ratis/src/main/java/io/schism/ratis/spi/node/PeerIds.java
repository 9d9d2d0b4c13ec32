package io.schism.ratis.spi.node;

import io.schism.api.application.Application;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Converts between Schism's node names, such as {@code n1}, and the IDs that an application gives its peers. Immutable.
 */
public final class PeerIds {
    /** Uses the names as IDs. */
    public static final PeerIds NAMES = new PeerIds(number -> "n" + number);

    private static final Pattern NUMBERED = Pattern.compile("n[1-9]\\d{0,2}");

    private final IntFunction<String> format;

    private PeerIds(IntFunction<String> format) {
        this.format = format;
    }

    public static PeerIds of(Application<?> application) {
        return new PeerIds(application::nodeId);
    }

    /** Returns the ID of a node. A name without a number is its own ID. */
    public RaftPeerId id(String name) {
        return RaftPeerId.valueOf(
                NUMBERED.matcher(name).matches() ? format.apply(Integer.parseInt(name.substring(1))) : name);
    }

    /** Returns the name of a peer, or an empty string for none. */
    public String name(@Nullable RaftPeerId id) {
        return id == null ? "" : name(id.toString());
    }

    /** Like {@link #name(RaftPeerId)}, for the text of an ID. */
    public String name(String id) {
        for (int number = 1; number <= 999 && !id.isEmpty(); number++) {
            if (format.apply(number).equals(id)) {
                return "n" + number;
            }
        }
        return id;
    }

    /** Returns the sorted names of peers. */
    public List<String> names(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> name(peer.getId())).sorted().toList();
    }
}
