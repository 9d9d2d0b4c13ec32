package io.schism.wire.spi.etcd;

import io.schism.api.spi.tap.WireProtocol;
import java.nio.charset.StandardCharsets;

/** etcd's {@code rafthttp}, which products that embed etcd use too. */
public final class EtcdProtocol implements WireProtocol {
    @Override
    public String id() {
        return "etcd";
    }

    @Override
    public String name() {
        return "etcd";
    }

    /** etcd reuses idle connections, so one that begins with any request may carry Raft messages later. */
    @Override
    public boolean matches(byte[] opening) {
        return new String(opening, StandardCharsets.ISO_8859_1).matches("(?s)(GET|POST|PUT|DELETE|HEAD) /.*");
    }

    @Override
    public Decoder decoder() {
        return new EtcdDecoder();
    }
}
