package io.schism.wire.spi.ratis;

import io.schism.api.spi.tap.WireProtocol;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/** The gRPC transport of Apache Ratis. */
public final class RatisProtocol implements WireProtocol {
    @Override
    public String id() {
        return "ratis";
    }

    @Override
    public String name() {
        return "Ratis over gRPC";
    }

    @Override
    public boolean matches(byte[] opening) {
        return new String(opening, StandardCharsets.ISO_8859_1).startsWith("PRI * HTTP/2.0");
    }

    @Override
    public Decoder decoder() {
        return new RatisDecoder(UnaryOperator.identity());
    }
}
