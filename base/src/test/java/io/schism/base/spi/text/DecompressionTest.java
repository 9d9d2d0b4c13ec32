package io.schism.base.spi.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.org.apache.commons.io.IOUtils;

class DecompressionTest {
    private static final String LIMIT = "exceeds the limit of " + InputLimit.EXPANSION;

    /** Expands a thousandfold, but is small enough to be accepted alone. */
    private static final byte[] ZEROS = new byte[3 << 20];

    @TempDir
    Path directory;

    static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    /** Opens the parts as a pipe delivers them: with nothing available at the end of each. */
    private static InputStream open(List<byte[]> parts) throws IOException {
        return Decompression.open(
                new SequenceInputStream(Collections.enumeration(
                        parts.stream().map(ByteArrayInputStream::new).toList())),
                "in.gz");
    }

    private Path zip(List<byte[]> entries) throws IOException {
        Path file = directory.resolve("logs.zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < entries.size(); i++) {
                out.putNextEntry(new ZipEntry("m" + i));
                out.write(entries.get(i));
            }
        }
        return file;
    }

    @Test
    void readsAllMembersOfPipe() throws IOException {
        assertThat(open(List.of(gzip("a".getBytes(UTF_8)), gzip("b".getBytes(UTF_8)))))
                .hasContent("ab");
    }

    @Test
    void skipsTheZerosThatPadAMember() throws IOException {
        byte[] padding = new byte[10_000];

        assertThat(open(List.of(gzip("a".getBytes(UTF_8)), padding, gzip("b".getBytes(UTF_8)), padding)))
                .hasContent("ab");
    }

    @Test
    void refusesTruncatedGzipAndTextAppendedToIt() throws IOException {
        byte[] whole = gzip("a line".getBytes(UTF_8));

        for (List<byte[]> parts : List.of(List.of(Arrays.copyOf(whole, 14)), List.of(whole, "more".getBytes(UTF_8)))) {
            assertThatThrownBy(() -> open(parts).readAllBytes())
                    .isInstanceOf(InputException.class)
                    .hasMessageContaining("in.gz: the gzip data is corrupt or truncated");
        }
    }

    @Test
    void countsExpansionOverAllMembers() throws IOException {
        byte[] member = gzip(ZEROS);

        assertThat(IOUtils.consume(open(List.of(member)))).isEqualTo(ZEROS.length);
        assertThatThrownBy(() -> IOUtils.consume(open(Collections.nCopies(700, member))))
                .hasMessageContaining("in.gz " + LIMIT);
    }

    @Test
    void countsExpansionOverAllGzippedEntries() throws IOException {
        Path file = zip(Collections.nCopies(700, gzip(ZEROS)));

        assertThatThrownBy(() -> Decompression.forEachEntry(file, (name, in) -> IOUtils.consume(in)))
                .hasMessageContaining("logs.zip " + LIMIT);
    }

    @Test
    void countsEntriesThatAreSkipped() throws IOException {
        Path file = zip(Collections.nCopies(3, ZEROS));

        assertThatThrownBy(() -> Decompression.forEachEntry(file, (name, in) -> {}))
                .hasMessageContaining(LIMIT);
    }

    @Test
    void visitsPlainAndGzippedEntries() throws IOException {
        List<String> seen = new ArrayList<>();

        Decompression.forEachEntry(zip(List.of("a".getBytes(UTF_8), gzip("b".getBytes(UTF_8)))), (name, in) -> {
            try (in) {
                seen.add(name + "=" + new String(in.readAllBytes(), UTF_8));
            }
        });

        assertThat(seen).containsExactly("m0=a", "m1=b");
    }
}
