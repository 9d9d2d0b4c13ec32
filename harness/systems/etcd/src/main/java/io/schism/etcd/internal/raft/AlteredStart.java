package io.schism.etcd.internal.raft;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a runbook changes one start of a member. The member's own data directory is never damaged. Immutable.
 *
 * @param flags further command-line flags, which override the usual ones
 * @param environment further environment variables, which override the usual ones
 * @param corrupted a text in the WAL of the scratch directory, in which one bit is flipped; empty for none
 * @param missing the paths to remove from the scratch directory; the last name of each is a glob
 * @param strays the files to add to it, whose contents are garbage
 * @param storageVersion the minor version to write into its database, such as {@code 3.9}; empty for none
 */
record AlteredStart(
        Data data,
        List<String> flags,
        Map<String, String> environment,
        String corrupted,
        WalTail tail,
        List<String> missing,
        List<String> strays,
        String storageVersion,
        Peers peers) {
    static final AlteredStart NONE = new AlteredStart(
            Data.OWN, List.of(), Map.of(), "", WalTail.INTACT, List.of(), List.of(), "", Peers.HEALTHY);

    private static final String STORAGE_VERSION_KEY = "storageVersion";
    private static final Pattern STORAGE_VERSION = Pattern.compile(STORAGE_VERSION_KEY + "(\\d\\.\\d)");

    private static final List<String> OF_NEW_CLUSTER = List.of(
            "--name=alone",
            "--initial-advertise-peer-urls=unix://alone:1",
            "--initial-cluster=alone=unix://alone:1",
            "--initial-cluster-state=new");

    /** The data directory from which the member starts. */
    enum Data {
        OWN,
        /** The scratch directory, with a new copy of the member's data. */
        COPY,
        /** The scratch directory, as the last start has left it. */
        SCRATCH,
        /** The scratch directory, without any data. */
        EMPTY,
        /** Like {@link #EMPTY}, as the only member of a new cluster. */
        ALONE
    }

    /** How the peers appear to the member. */
    enum Peers {
        HEALTHY,
        /** They run the previous minor version, and report it and their members even during a partition. */
        PREVIOUS,
        /** They run a much earlier version. */
        OUTDATED,
        /** They say that a downgrade from its version has begun. */
        DOWNGRADING,
        /** Like {@link #PREVIOUS}, but they run the next minor version, and have begun a downgrade. */
        NEXT,
        /** They report other hashes than its own. */
        DIVERGED,
        /** They seem to belong to another cluster, whose hashes they report unless a request has a cluster ID. */
        FOREIGN,
        /** They have not compacted yet, which explains their other hashes. */
        UNCOMPACTED,
        /** They list the members as not yet started, even during a partition. */
        UNSTARTED,
        /** They list no members. */
        MEMBERLESS,
        /** They say that it has been removed from the cluster. */
        REJECTING,
        /** They run a much later version. */
        INCOMPATIBLE
    }

    /** Prepares the data of a member that is down, and returns the flags to append to its usual ones. */
    List<String> prepare(Path own, Path scratch) throws IOException {
        if (data == Data.OWN) {
            return flags;
        }
        if (data != Data.SCRATCH) {
            DirectoryTree.remove(scratch);
        }
        if (data == Data.COPY) {
            DirectoryTree.copy(own, scratch);
        }
        for (String path : missing) {
            removeMatches(scratch.resolve(path));
        }
        for (String path : strays) {
            Files.createDirectories(scratch.resolve(path).getParent());
            Files.writeString(scratch.resolve(path), "garbage");
        }
        if (!storageVersion.isEmpty()) {
            setStorageVersion(scratch.resolve("member/snap/db"));
        }
        tail.appendTo(scratch.resolve("member/wal"));
        if (!corrupted.isEmpty()) {
            flipBit(scratch.resolve("member/wal"));
        }
        List<String> all = new ArrayList<>(flags);
        if (data == Data.ALONE) {
            all.addAll(OF_NEW_CLUSTER);
        }
        all.add("--data-dir=" + scratch);
        return all;
    }

    private static void removeMatches(Path glob) throws IOException {
        try (DirectoryStream<Path> matches =
                Files.newDirectoryStream(glob.getParent(), glob.getFileName().toString())) {
            for (Path match : matches) {
                DirectoryTree.remove(match);
            }
        }
    }

    /** In a page of bbolt, a value follows its key, and no checksum covers them. */
    private void setStorageVersion(Path database) throws IOException {
        byte[] pages = Files.readAllBytes(database);
        String text = new String(pages, StandardCharsets.ISO_8859_1);
        byte[] version = storageVersion.getBytes(StandardCharsets.ISO_8859_1);
        Matcher entry = STORAGE_VERSION.matcher(text);
        // A regular expression would take seconds to search the preallocated space.
        for (int at = text.indexOf(STORAGE_VERSION_KEY); at >= 0; at = text.indexOf(STORAGE_VERSION_KEY, at + 1)) {
            if (entry.region(at, text.length()).lookingAt()) {
                System.arraycopy(version, 0, pages, entry.start(1), version.length);
            }
        }
        Files.write(database, pages);
    }

    private void flipBit(Path wal) throws IOException {
        for (Path segment : DirectoryTree.entries(wal)) {
            if (!segment.toString().endsWith(".wal")) {
                continue;
            }
            byte[] bytes = Files.readAllBytes(segment);
            int offset = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(corrupted);
            if (offset >= 0) {
                bytes[offset] ^= 1;
                Files.write(segment, bytes);
                return;
            }
        }
        throw new IOException("cannot corrupt the WAL, because no segment contains " + corrupted);
    }
}
