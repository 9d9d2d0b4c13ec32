package io.schism.etcd.internal.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads and empties the top-level buckets of a bbolt database, in version 2 of its file format. Changes are made in
 * place and without a transaction, so nothing else may have the file open. Each is read back by its name.
 * Not thread-safe.
 *
 * <p>A file that ends too early causes an {@link EOFException}.
 */
final class BoltFile {
    private static final int MAGIC = 0xED0CDAED;
    private static final int HEADER_BYTES = 16;
    private static final int ELEMENT_BYTES = 16;
    private static final int CHECKED_META_BYTES = 56;
    private static final int MAX_PAGE_BYTES = 1 << 16;
    private static final int MAX_DEPTH = 32;
    private static final short BRANCH = 1;
    private static final short LEAF = 2;

    private final RandomAccessFile file;
    private final int pageBytes;
    private final long root;
    private final long pages;

    /** The place of a key and its value in the file. */
    private record Item(long key, int keyBytes, int valueBytes) {
        long value() {
            return key + keyBytes;
        }
    }

    private BoltFile(RandomAccessFile file, ByteBuffer meta) {
        this.file = file;
        this.pageBytes = meta.getInt(8);
        this.root = meta.getLong(16);
        this.pages = meta.getLong(40);
    }

    /** Returns the database as of its last transaction, or empty if the file is none. */
    static Optional<BoltFile> of(RandomAccessFile file) throws IOException {
        ByteBuffer newest = null;
        // The first two pages are meta pages. Either may be torn, so the size of a page is not known yet.
        for (int at = 0; at <= MAX_PAGE_BYTES; at = Math.max(1024, 2 * at)) {
            if (at + HEADER_BYTES + CHECKED_META_BYTES + Long.BYTES > file.length()) {
                break;
            }
            ByteBuffer meta = read(file, at + HEADER_BYTES, CHECKED_META_BYTES + Long.BYTES);
            if (isMeta(meta)
                    && (at == 0 || at == meta.getInt(8))
                    && (newest == null || meta.getLong(48) > newest.getLong(48))) {
                newest = meta;
            }
        }
        return Optional.ofNullable(newest).map(meta -> new BoltFile(file, meta));
    }

    private static boolean isMeta(ByteBuffer meta) {
        long fnv = 0xcbf29ce484222325L;
        for (int i = 0; i < CHECKED_META_BYTES; i++) {
            fnv = (fnv ^ (meta.get(i) & 0xff)) * 0x100000001b3L;
        }
        return meta.getInt(0) == MAGIC && meta.getInt(4) == 2 && meta.getLong(CHECKED_META_BYTES) == fnv;
    }

    /** Returns the size of all pages. The file may be longer. */
    long size() {
        return pages * pageBytes;
    }

    boolean has(String bucket) throws IOException {
        return page(bucket).isPresent();
    }

    /** Returns a value of a small bucket. */
    Optional<byte[]> get(String bucket, String key) throws IOException {
        Optional<Item> item = find(bucket, key);
        return item.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        read(file, item.get().value(), item.get().valueBytes()).array());
    }

    /** Overwrites a value of a small bucket with zeros, if it exists. */
    void zero(String bucket, String key) throws IOException {
        Optional<Item> item = find(bucket, key);
        if (item.isPresent()) {
            byte[] zeros = new byte[get(bucket, key).orElseThrow().length];
            write(item.get().value(), zeros);
            verify(Arrays.equals(get(bucket, key).orElse(null), zeros), bucket + "/" + key);
        }
    }

    /** Returns the greatest key of a bucket, or empty if it has none. */
    Optional<byte[]> lastKey(String bucket) throws IOException {
        Optional<Long> top = page(bucket);
        if (top.isEmpty()) {
            return Optional.empty();
        }
        long page = top.get();
        for (int depth = 0; isBranch(page, depth); depth++) {
            page = child(page, count(page) - 1);
        }
        if (count(page) == 0) {
            return Optional.empty();
        }
        Item last = item(page, count(page) - 1);
        return Optional.of(read(file, last.key(), last.keyBytes()).array());
    }

    /** Removes all keys of a bucket, and returns whether it had any. Its other pages become unreachable. */
    boolean clear(String bucket) throws IOException {
        Optional<Long> page = page(bucket);
        if (page.isEmpty() || count(page.get()) == 0) {
            return false;
        }
        write(page.get() + Long.BYTES, new byte[] {LEAF, 0, 0, 0});
        verify(has(bucket) && lastKey(bucket).isEmpty(), bucket);
        return true;
    }

    private void write(long at, byte[] bytes) throws IOException {
        file.seek(at);
        file.write(bytes);
    }

    private static void verify(boolean readsBack, String name) throws IOException {
        if (!readsBack) {
            throw new IOException(name + " does not read back as it was written");
        }
    }

    /** Returns the offset of a bucket's root page, which a small bucket holds inline. */
    private Optional<Long> page(String bucket) throws IOException {
        Optional<Item> item = find(root * pageBytes, bucket, 0);
        if (item.isEmpty()) {
            return Optional.empty();
        }
        long id = read(file, item.get().value(), Long.BYTES).getLong();
        return Optional.of(id == 0 ? item.get().value() + 2 * Long.BYTES : id * pageBytes);
    }

    private Optional<Item> find(String bucket, String key) throws IOException {
        Optional<Long> page = page(bucket);
        return page.isEmpty() ? Optional.empty() : find(page.get(), key, 0);
    }

    private Optional<Item> find(long page, String key, int depth) throws IOException {
        boolean branch = isBranch(page, depth);
        ByteBuffer wanted = ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < count(page); i++) {
            Optional<Item> item = branch ? find(child(page, i), key, depth + 1) : Optional.of(item(page, i));
            if (item.isPresent()
                    && read(file, item.get().key(), item.get().keyBytes()).equals(wanted)) {
                return item;
            }
        }
        return Optional.empty();
    }

    private boolean isBranch(long page, int depth) throws IOException {
        short kind = read(file, page + Long.BYTES, Short.BYTES).getShort();
        if (depth > MAX_DEPTH || (kind != BRANCH && kind != LEAF)) {
            throw new EOFException("no page at offset " + page);
        }
        return kind == BRANCH;
    }

    private int count(long page) throws IOException {
        return read(file, page + Long.BYTES + Short.BYTES, Short.BYTES).getChar();
    }

    private long child(long branch, int index) throws IOException {
        return read(file, element(branch, index), ELEMENT_BYTES).getLong(8) * pageBytes;
    }

    private Item item(long leaf, int index) throws IOException {
        long at = element(leaf, index);
        ByteBuffer element = read(file, at, ELEMENT_BYTES);
        return new Item(at + element.getInt(4), element.getInt(8), element.getInt(12));
    }

    private static long element(long page, int index) {
        return page + HEADER_BYTES + (long) index * ELEMENT_BYTES;
    }

    private static ByteBuffer read(RandomAccessFile file, long at, int length) throws IOException {
        if (at < 0 || length < 0 || length > MAX_PAGE_BYTES) {
            throw new EOFException("no item at offset " + at);
        }
        byte[] bytes = new byte[length];
        file.seek(at);
        file.readFully(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
