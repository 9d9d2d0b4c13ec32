package io.schism.etcd.internal.raft;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Checks the properties of a write-ahead log that a member needs only after a torn write or a purge, so that an
 * ordinary restart does not test them. They are specified in the documentation of etcd's package {@code wal}.
 */
final class WalLayout {
    /** The index of the last entry so far, or zero. */
    private long lastIndex;

    private WalLayout() {}

    /** Returns the first defect of an unpurged WAL that has received no snapshot, or the number of its segments. */
    static String describe(Path wal) throws IOException {
        List<Path> segments = DirectoryTree.entries(wal).stream()
                .filter(file -> file.toString().endsWith(".wal"))
                .sorted()
                .toList();
        WalLayout layout = new WalLayout();
        for (int sequence = 0; sequence < segments.size(); sequence++) {
            Optional<String> defect = layout.defectOf(segments.get(sequence), sequence);
            if (defect.isPresent()) {
                return segments.get(sequence).getFileName() + " " + defect.get();
            }
        }
        return segments.size() + " intact segments";
    }

    private Optional<String> defectOf(Path segment, int sequence) throws IOException {
        // Recovery selects the segments after a snapshot by their names.
        String name = String.format(Locale.ROOT, "%016x-%016x.wal", sequence, sequence == 0 ? 0 : lastIndex + 1);
        if (!segment.endsWith(name)) {
            return Optional.of("should be named " + name);
        }
        List<Integer> types = new ArrayList<>();
        ByteBuffer frames = ByteBuffer.wrap(Files.readAllBytes(segment));
        ByteBuffer frame = WalSegment.takeRecord(frames);
        while (frame != null && frame.hasRemaining()) {
            // Alignment keeps the length of the next record within one sector.
            if (frames.position() % Long.BYTES != 0) {
                return Optional.of("has an unaligned record");
            }
            ProtoFields record = new ProtoFields(frame);
            types.add((int) record.number(1));
            if (record.number(1) == WalSegment.ENTRY) {
                lastIndex = record.message(3).number(3);
            }
            frame = WalSegment.takeRecord(frames);
        }
        List<Integer> head =
                types.stream().takeWhile(type -> type != WalSegment.ENTRY).toList();
        boolean standsAlone = head.containsAll(List.of(WalSegment.CHECKSUM, WalSegment.METADATA, WalSegment.STATE));
        return sequence == 0 || standsAlone
                ? Optional.empty()
                : Optional.of("does not begin with the checksum, the metadata and the hard state");
    }
}
