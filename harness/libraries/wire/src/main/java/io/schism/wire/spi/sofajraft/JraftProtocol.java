package io.schism.wire.spi.sofajraft;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.Quorums;
import io.schism.nemesis.control.Node;
import java.nio.ByteBuffer;

/** The Bolt transport of SOFAJRaft. Its log is in RocksDB, whose files are not decoded. */
public final class JraftProtocol implements WireProtocol {
    @Override
    public String id() {
        return "sofajraft";
    }

    @Override
    public String name() {
        return "SOFAJRaft over Bolt";
    }

    @Override
    public boolean matches(byte[] opening) {
        return BoltFrames.beginsRequest(ByteBuffer.wrap(opening));
    }

    @Override
    public boolean omitsLeaseReads() {
        return true;
    }

    @Override
    public Decoder decoder() {
        return new Decoder() {
            @Override
            public Quorums quorums() {
                return Quorums.majorities(Quorums.Changes.ON_APPEND);
            }

            @Override
            public ConnectionDecoder connection(Node client, Node server, Sink sink) {
                return new BoltConnection(client, server, sink);
            }
        };
    }
}
