package io.schism.wire.spi.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.tap.FrameBuffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.com.google.protobuf.CodedOutputStream;

class AppendStreamTest {
    @Test
    void compactsOnlyAnAppendThatContinuesThePreviousOne() throws IOException {
        List<byte[]> appends =
                List.of(append(2, 4, "a"), append(2, 5, "b", "c"), append(2, 7), append(2, 5, "b"), append(3, 6, "d"));
        AppendStream encoder = new AppendStream();
        List<byte[]> decoded = new ArrayList<>();
        FrameBuffer decoder = new AppendStream()
                .decoder(message -> decoded.add(ByteString.copyFrom(message).toByteArray()));
        List<Boolean> compact = new ArrayList<>();

        for (byte[] append : appends) {
            byte[] frame = encoder.encode(append);
            compact.add(frame[0] == 1);
            for (int i = 0; i < frame.length; i++) {
                decoder.add(ByteBuffer.wrap(frame, i, 1));
            }
        }

        assertThat(compact).containsExactly(false, true, true, false, false);
        assertThat(decoded).containsExactlyElementsOf(appends);
    }

    private static byte[] append(long term, long index, String... entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeUInt64(RaftPb.TYPE, RaftPb.MSG_APP);
        out.writeUInt64(RaftPb.TO, 22);
        out.writeUInt64(RaftPb.FROM, 11);
        out.writeUInt64(RaftPb.TERM, term);
        out.writeUInt64(RaftPb.LOG_TERM, 2);
        out.writeUInt64(RaftPb.INDEX, index);
        for (String entry : entries) {
            out.writeString(RaftPb.ENTRIES, entry);
        }
        out.writeUInt64(RaftPb.COMMIT, index - 1);
        out.flush();
        return bytes.toByteArray();
    }
}
