package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nightly.internal.shard.ShardFiles;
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
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodProtocolTest {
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

    @Test
    void rejectsMessageWithTooManyValues() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PodProtocol wire = new PodProtocol(InputStream.nullInputStream(), bytes, () -> {});
        wire.sendMarker();
        wire.send(PodProtocol.Kind.LINE, Collections.nCopies(1_025, "").toArray());
        wire.flush();

        assertThatThrownBy(() -> receive(bytes.toByteArray())).hasMessageContaining("1025 values");
    }

    @Test
    void quotaCountsEmptyFilesButNotDeletedOnes() throws IOException {
        TransferQuota quota = new TransferQuota(root, 8_192);
        assertThatThrownBy(() -> quota.reserve("runs/large", 8_193)).hasMessageContaining("increase --keep");
        for (String name : new String[] {"a", "b"}) {
            quota.reserve(name, 0);
            Files.createFile(root.resolve(name));
        }
        assertThatThrownBy(() -> quota.reserve("c", 0)).hasMessageContaining("increase --keep");

        Files.delete(root.resolve("a"));

        quota.reserve("c", 0);
    }

    @Test
    void quotaAllowsLargeFilesOnlyInRuns() throws IOException {
        TransferQuota quota = new TransferQuota(root, Long.MAX_VALUE);

        quota.reserve("runs/set/1/history.jsonl", 1 << 30);

        assertThatThrownBy(() -> quota.reserve("runs/../campaign.jsonl", 1 << 30))
                .hasMessageContaining("exceeds the limit of 67,108,864 bytes");
    }

    private static byte[] sent(String name) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write("[warning][os,container] something\n\0".getBytes(StandardCharsets.UTF_8));
        PodProtocol wire = new PodProtocol(InputStream.nullInputStream(), bytes, () -> {});
        wire.sendMarker();
        wire.sendFile(name, "content".getBytes(StandardCharsets.UTF_8));
        wire.flush();
        return bytes.toByteArray();
    }

    private void receive(byte[] bytes) throws IOException {
        PodProtocol wire = new PodProtocol(new ByteArrayInputStream(bytes), OutputStream.nullOutputStream(), () -> {});
        wire.awaitMarker();
        wire.receiveFile(wire.receive(), root.resolve("shard"));
    }
}
