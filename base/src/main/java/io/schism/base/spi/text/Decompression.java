package io.schism.base.spi.text;

import io.schism.base.InputException;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.apache.commons.compress.archivers.ArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.ArchiveInputStream;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import shaded.schism.org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;
import shaded.schism.org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import shaded.schism.org.apache.commons.io.IOUtils;
import shaded.schism.org.apache.commons.io.input.CloseShieldInputStream;
import shaded.schism.org.apache.commons.io.input.ProxyInputStream;

/**
 * Reads gzip, tar and zip. {@link InputLimit#EXPANSION} applies to the whole input: all gzip members, all entries of an
 * archive, and all gzipped files in it.
 */
public final class Decompression {
    /** Small, because bytes that are read ahead count as compressed input. */
    private static final int BUFFER_BYTES = 8_192;

    /** Any input may expand to this size, because a small file of equal lines compresses very well. */
    private static final long GRACE_BYTES = 4 << 20;

    private final String name;
    private final long knownSize;
    private long stored;

    /** The size of the layer that has expanded most. */
    private long expanded;

    /** Receives the files in an archive. */
    @FunctionalInterface
    public interface EntryVisitor {
        /**
         * Reads a file, and may close it.
         *
         * @param name its path in the archive
         * @param content its bytes, decompressed if it is gzipped
         */
        void visit(String name, InputStream content) throws IOException;
    }

    private Decompression(String name, long knownSize) {
        this.name = name;
        this.knownSize = knownSize;
    }

    /**
     * Returns the bytes of a stream, decompressed if they are gzipped. Returns the streams of this class as they are.
     * The result supports marks. Reading it throws an {@link InputException} if the gzip data is corrupt or expands
     * beyond the limit.
     *
     * @param name the name of the stream in messages
     */
    public static InputStream open(InputStream bytes, String name) throws IOException {
        return bytes instanceof Plain ? bytes : new Decompression(name, 0).openStored(bytes);
    }

    /** Returns whether a file is named like an archive that {@link #forEachEntry} reads. */
    public static boolean isArchive(Path file) {
        return file.toString().matches("(?s).*\\.(zip|tar|tgz|tar\\.gz)");
    }

    /**
     * Visits the files in a zip or tar archive, without extracting them to the disk.
     *
     * @throws InputException if the archive expands beyond the limit, even if the visitor has caught that exception
     */
    public static void forEachEntry(Path file, EntryVisitor visitor) throws IOException {
        // Inflating is far faster than parsing, so a first pass refuses a bomb within seconds.
        Decompression trial = new Decompression(file.toString(), Files.size(file));
        try {
            visitEntries(trial, file, (name, content) -> IOUtils.consume(content));
        } catch (IOException | InputException e) {
            trial.requireWithinLimit(); // The second pass reports damage, after the entries that precede it.
        }
        visitEntries(new Decompression(file.toString(), Files.size(file)), file, visitor);
    }

    private static void visitEntries(Decompression input, Path file, EntryVisitor visitor) throws IOException {
        boolean zip = file.toString().endsWith(".zip");
        Layer entries = input.new Layer();
        Layer gzippedEntries = input.new Layer();
        try (InputStream stored = new FileInputStream(file.toFile());
                InputStream bytes = input.openStored(stored);
                ArchiveInputStream<?> archive = ArchiveReaders.open(bytes, zip)) {
            for (ArchiveEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                InputStream content = counted(CloseShieldInputStream.wrap(archive), entries);
                String name = Texts.replaceControls(entry.getName(), '?');
                if (!entry.isDirectory()) {
                    visitor.visit(name, gunzip(content, file + "/" + name, gzippedEntries));
                }
                if (zip) { // To skip an entry, the library would inflate it without a limit.
                    IOUtils.consume(counted(archive, entries));
                }
                input.requireWithinLimit();
            }
        }
    }

    private InputStream openStored(InputStream bytes) throws IOException {
        return gunzip(counted(bytes, count -> stored += count), name, new Layer());
    }

    private static InputStream gunzip(InputStream bytes, String name, Layer layer) throws IOException {
        Plain buffered = new Plain(bytes);
        buffered.mark(2);
        boolean gzipped = buffered.read() == 0x1f && buffered.read() == 0x8b;
        buffered.reset();
        return gzipped ? new Plain(counted(new Gzip(buffered, name), layer)) : buffered;
    }

    private static InputStream counted(InputStream bytes, LongConsumer counter) {
        return new ProxyInputStream(bytes) {
            @Override
            protected void afterRead(int count) {
                counter.accept(Math.max(0, count));
            }

            @Override
            public long skip(long count) throws IOException {
                return IOUtils.skip(this, count); // Reads, because skipped bytes count too, and a pipe cannot seek.
            }
        };
    }

    private void requireWithinLimit() {
        if (expanded > Math.max(GRACE_BYTES, InputLimit.EXPANSION.value() * Math.max(knownSize, stored))) {
            throw InputLimit.EXPANSION.exceededBy(
                    "the expansion of " + name, "if you trust the file, decompress it first");
        }
    }

    /** A class of its own, so that opening a plain file does not load the readers of archives. */
    private static final class ArchiveReaders {
        static ArchiveInputStream<?> open(InputStream bytes, boolean zip) {
            return zip ? new ZipArchiveInputStream(bytes) : new TarArchiveInputStream(bytes);
        }
    }

    /** Counts the output of one stage of decompression. */
    private final class Layer implements LongConsumer {
        private long total;

        @Override
        public void accept(long count) {
            total += count;
            expanded = Math.max(expanded, total);
            requireWithinLimit();
        }
    }

    /** Marks bytes as decompressed, so that opening them again cannot multiply the limit. */
    private static final class Plain extends BufferedInputStream {
        Plain(InputStream bytes) {
            super(bytes, BUFFER_BYTES);
        }
    }

    /** Inflates all members. Reads even the header lazily, so that a corrupt file does not end its archive. */
    private static final class Gzip extends InputStream {
        private final Plain compressed;
        private final String name;
        private @Nullable InputStream member;

        Gzip(Plain compressed, String name) {
            this.compressed = compressed;
            this.name = name;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            try {
                int count = member == null ? -1 : member.read(buffer, offset, length);
                while (count < 0 && skipPadding()) {
                    IOUtils.close(member);
                    member = new GzipCompressorInputStream(CloseShieldInputStream.wrap(compressed));
                    count = member.read(buffer, offset, length);
                }
                return count;
            } catch (IOException e) {
                throw new InputException(
                        name + ": the gzip data is corrupt or truncated ("
                                + Objects.requireNonNullElse(e.getMessage(), "it ends early")
                                + "); copy the file again",
                        e);
            }
        }

        /** Skips the zeros with which BSD tar fills its last block, and returns whether anything follows. */
        private boolean skipPadding() throws IOException {
            int next;
            do {
                compressed.mark(1);
                next = compressed.read();
            } while (next == 0);
            compressed.reset();
            return next > 0;
        }

        @Override
        public void close() throws IOException {
            IOUtils.close(member, compressed);
        }
    }
}
