package io.schism.harness.campaign.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WireTest {
    @TempDir
    Path root;

    @Test
    void skipsOutputBeforeTheMarker() throws IOException {
        receive(sent("runs/a/history.jsonl"));

        assertThat(root.resolve("shard/runs/a/history.jsonl")).hasContent("content");
    }

    @Test
    void rejectsFileOutsideTheDirectory() throws IOException {
        for (String name : new String[] {"../other", root.resolve("other").toString()}) {
            assertThatThrownBy(() -> receive(sent(name))).hasMessageContaining("outside the shard's directory");
        }
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void keepsPreviousVersionWhenConnectionBreaks() throws IOException {
        Path file =
                Files.writeString(Files.createDirectory(root.resolve("shard")).resolve("file"), "previous");
        byte[] sent = sent("file");

        assertThatThrownBy(() -> receive(Arrays.copyOf(sent, sent.length - 1))).isInstanceOf(EOFException.class);

        assertThat(file).hasContent("previous");
        assertThat(ShardFiles.list(root, root)).containsExactly("shard/file");
    }

    private static byte[] sent(String name) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write("[warning][os,container] something\n\0".getBytes(StandardCharsets.UTF_8));
        Wire wire = new Wire(InputStream.nullInputStream(), bytes, () -> {});
        wire.sendMarker();
        wire.sendFile(name, "content".getBytes(StandardCharsets.UTF_8));
        wire.flush();
        return bytes.toByteArray();
    }

    private void receive(byte[] bytes) throws IOException {
        Wire wire = new Wire(new ByteArrayInputStream(bytes), OutputStream.nullOutputStream(), () -> {});
        wire.awaitMarker();
        wire.receiveFile(wire.receive(), root.resolve("shard"));
    }
}
