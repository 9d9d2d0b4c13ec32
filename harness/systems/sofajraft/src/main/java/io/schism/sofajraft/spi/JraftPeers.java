package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.entity.PeerId;

/** The IDs of members that have no real address. The host of such an ID is the member's name. */
public final class JraftPeers {
    /** The port of all these IDs. */
    public static final int NO_PORT = 1;

    private JraftPeers() {}

    /** Returns the ID of a member. */
    public static PeerId id(String name) {
        return new PeerId(name, NO_PORT);
    }

    /** Returns the name of the member with an ID. */
    public static String name(String id) {
        return PeerId.parsePeer(id).getIp();
    }
}
