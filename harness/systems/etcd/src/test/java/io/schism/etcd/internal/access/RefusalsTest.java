package io.schism.etcd.internal.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import shaded.schism.io.netty.buffer.ByteBuf;
import shaded.schism.io.netty.buffer.ByteBufUtil;
import shaded.schism.io.netty.buffer.Unpooled;
import shaded.schism.io.netty.handler.codec.http2.DefaultHttp2Headers;
import shaded.schism.io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import shaded.schism.io.netty.handler.codec.http2.Http2Exception;

class RefusalsTest {
    private final List<String> messages = new ArrayList<>();
    private final Refusals refusals = new Refusals(messages::add);
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();

    private void respond(String status, String message) throws Http2Exception {
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(
                1, new DefaultHttp2Headers().add("grpc-status", status).add("grpc-message", message), block);
        ByteBuf frame = Unpooled.buffer()
                .writeMedium(block.readableBytes())
                .writeByte(1)
                .writeByte(5)
                .writeInt(1)
                .writeBytes(block);
        for (byte next : ByteBufUtil.getBytes(frame)) {
            refusals.read(new byte[] {next}, 1);
        }
    }

    @Test
    void reportsEachRefusedCallButNoOtherError() throws Http2Exception {
        respond("7", "permission denied");
        respond("14", "no leader");
        respond("0", "");
        respond("7", "permission denied");

        assertThat(messages).containsExactly("permission denied", "permission denied");
    }

    @Test
    void ignoresAnotherProtocol() throws Http2Exception {
        byte[] response = "HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII);
        refusals.read(response, response.length);
        respond("7", "permission denied");

        assertThat(messages).isEmpty();
    }
}
