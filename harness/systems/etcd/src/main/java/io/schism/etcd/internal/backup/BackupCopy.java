package io.schism.etcd.internal.backup;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.etcd.spi.server.EtcdVersion;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * A temporary copy of the user's backup, with its keys, revisions and leases, but nothing that belongs to its former
 * cluster: no members, Raft position, users or alarms. Messages never quote its contents.
 *
 * @param file the copy, a database without a checksum
 * @param version the version of the cluster that wrote it, if it says so
 * @param dropped what the copy lacks that the user may miss, such as {@code users}
 */
record BackupCopy(Path file, long bytes, long revision, Optional<EtcdVersion> version, List<String> dropped)
        implements AutoCloseable {
    private static final int SHA_256_BYTES = 32;

    /** A database is a multiple of this long, which is how etcd tells whether a checksum follows it. */
    private static final int BLOCK_BYTES = 512;

    /**
     * Copies the output of {@code etcdctl snapshot save} or a member's {@code db}, either of which may be gzipped.
     *
     * @throws UsageException if the file is anything else, or damaged
     */
    static BackupCopy of(Path backup) {
        Path copy = null;
        try {
            copy = ScratchFiles.file("backup", ".db");
            // An image may restore it as another user. Only this user can enter its directory.
            var _ = copy.toFile().setReadable(true, false);
            try (InputStream in = open(backup);
                    OutputStream out = Files.newOutputStream(copy)) {
                in.transferTo(out);
            }
            BackupCopy detached = detach(backup, copy);
            copy = null;
            return detached;
        } catch (EOFException | ZipException e) {
            throw unusable(backup, "is truncated or damaged");
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot copy --data " + backup + " (" + e + "); check the file, and the space in java.io.tmpdir",
                    e);
        } finally {
            if (copy != null) {
                ScratchFiles.removeQuietly(copy);
            }
        }
    }

    private static InputStream open(Path backup) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(backup));
        in.mark(2);
        boolean gzipped = (in.read() | in.read() << 8) == GZIPInputStream.GZIP_MAGIC;
        in.reset();
        return gzipped ? new GZIPInputStream(in, 1 << 16) : in;
    }

    private static BackupCopy detach(Path backup, Path copy) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "rw")) {
            BoltFile db = BoltFile.of(file).orElseThrow(() -> unusable(backup, "is not an etcd snapshot"));
            if (file.length() < db.size()) {
                throw unusable(
                        backup,
                        "is truncated: it has " + Formats.count(file.length()) + " of " + Formats.count(db.size())
                                + " bytes");
            }
            if (file.length() % BLOCK_BYTES == SHA_256_BYTES && !matchesChecksum(file)) {
                throw unusable(backup, "is damaged: it does not match its checksum");
            }
            if (!db.has("key") || !db.has("meta")) {
                throw unusable(backup, "is a database, but not etcd's");
            }
            file.setLength(db.size());
            Optional<EtcdVersion> version = db.get("cluster", "clusterVersion")
                    .flatMap(text -> EtcdVersion.tryParse(new String(text, StandardCharsets.UTF_8)));
            // A compaction removes the last revision if that has deleted a key.
            long revision = Math.max(revision(db.lastKey("key")), revision(db.get("meta", "scheduledCompactRev")));
            List<String> dropped = new ArrayList<>();
            if (db.clear("authUsers")) {
                dropped.add("users");
            }
            if (db.clear("alarm")) {
                dropped.add("alarms");
            }
            for (String bucket : List.of("auth", "authRoles", "cluster", "members", "members_removed")) {
                var _ = db.clear(bucket);
            }
            db.zero("meta", "consistent_index");
            db.zero("meta", "term");
            return new BackupCopy(copy, db.size(), revision, version, List.copyOf(dropped));
        }
    }

    private static long revision(Optional<byte[]> key) {
        return key.filter(bytes -> bytes.length >= Long.BYTES)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong())
                .orElse(1L);
    }

    private static boolean matchesChecksum(RandomAccessFile file) throws IOException {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        byte[] buffer = new byte[1 << 16];
        file.seek(0);
        for (long left = file.length() - SHA_256_BYTES; left > 0; left -= buffer.length) {
            int length = (int) Math.min(left, buffer.length);
            file.readFully(buffer, 0, length);
            digest.update(buffer, 0, length);
        }
        byte[] checksum = new byte[SHA_256_BYTES];
        file.readFully(checksum);
        return Arrays.equals(checksum, digest.digest());
    }

    private static UsageException unusable(Path backup, String problem) {
        return new UsageException("--data " + backup + " " + problem
                + "; pass a file from etcdctl snapshot save, or the member/snap/db of a stopped member");
    }

    @Override
    public void close() {
        ScratchFiles.removeQuietly(file);
    }
}
