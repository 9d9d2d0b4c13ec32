package io.schism.linux.spi.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Tracks the state of one file that would survive a power failure: its durable size, and the durable content of every
 * dirty page. The backing file holds the latest writes. Thread-safe.
 */
final class Durability {
    static final int PAGE = 4096;
    private static final int SECTOR = 512;
    private static final byte[] HOLE = new byte[0];
    private static final AtomicLong IDS = new AtomicLong();

    private final long id;

    /** The pages that have been written. All other pages are holes. */
    private final BitSet blocks = new BitSet();

    private final Map<Integer, byte[]> durablePages = new HashMap<>();
    private long durableSize;
    private long size;
    private long unsynced;

    /** The span of the unsynced writes, if there are any. */
    private long dirtyFrom;

    private long dirtyTo;

    /** Whether a truncation is not durable yet. Later writes cannot reach the disk before it does. */
    private boolean shrunk;
    /** Whether the file had unsynced changes at the last call of {@link #writeBack}. */
    private boolean dirtyAtLastWriteBack;

    /** Whether the file is new, or has changed its size or got new blocks, since it was last durable. */
    private boolean metadataDirty;

    /** Tracks an existing file whose content is entirely durable. */
    Durability(long size) {
        this(IDS.incrementAndGet(), size);
    }

    private Durability(long id, long size) {
        this.id = id;
        this.size = size;
        durableSize = size;
        blocks.set(0, pages(size));
    }

    /** Tracks a file that has just been created. */
    static Durability ofNewFile() {
        Durability file = new Durability(0);
        file.metadataDirty = true;
        return file;
    }

    /** Returns the state for a copy of the backing file that takes its place. */
    synchronized Durability copy() {
        Durability copy = new Durability(id, size);
        copy.blocks.and(blocks);
        copy.durablePages.putAll(durablePages);
        copy.durableSize = durableSize;
        copy.unsynced = unsynced;
        return copy;
    }

    /** Returns whether {@code fdatasync} has to commit the journal, which it skips after a mere overwrite. */
    synchronized boolean metadataDirty() {
        return metadataDirty;
    }

    /** Makes a truncation durable, but not the writes since. */
    synchronized void commitTruncation(long truncatedSize) {
        shrunk = false;
        durableSize = Math.min(durableSize, truncatedSize);
        durablePages.keySet().removeIf(page -> page >= pages(durableSize));
    }

    /** Returns a number that identifies the file and, unlike an inode number, is never reused. */
    long id() {
        return id;
    }

    synchronized long size() {
        return size;
    }

    synchronized int write(FileChannel file, ByteBuffer bytes, long offset) throws IOException {
        int length = bytes.remaining();
        int end = pages(offset + length);
        for (int page = page(offset); page < end; page++) {
            saveDurablePage(file, page);
        }
        long at = offset;
        while (bytes.hasRemaining()) {
            at += file.write(bytes, at);
        }
        metadataDirty |= at > size || blocks.nextClearBit(page(offset)) < end;
        blocks.set(page(offset), end);
        size = Math.max(size, at);
        dirtyFrom = unsynced == 0 ? offset : Math.min(dirtyFrom, offset);
        dirtyTo = unsynced == 0 ? at : Math.max(dirtyTo, at);
        unsynced += length;
        return length;
    }

    /** Changes the length of the file. Added space is a hole. */
    synchronized void resize(FileChannel file, long newSize) throws IOException {
        metadataDirty = true;
        if (newSize > size) {
            file.write(ByteBuffer.wrap(new byte[1]), newSize - 1);
            size = newSize;
            return;
        }
        int end = Math.min(pages(size), pages(durableSize));
        // A hole stays one until it is written, so the sparse tail of a preallocated log needs no undoing.
        for (int page = blocks.nextSetBit(page(newSize)); page >= 0 && page < end; page = blocks.nextSetBit(page + 1)) {
            saveDurablePage(file, page);
        }
        file.truncate(newSize);
        shrunk |= newSize < size;
        size = newSize;
        blocks.clear(pages(newSize), Math.max(pages(newSize), blocks.length()));
    }

    /** Makes everything written so far durable. */
    synchronized void markDurable() {
        metadataDirty = false;
        shrunk = false;
        durablePages.clear();
        durableSize = size;
        unsynced = 0;
        dirtyAtLastWriteBack = false;
    }

    /** Simulates periodic write-back: makes the file durable if it has been dirty since the previous call. */
    synchronized void writeBack() {
        if (dirtyAtLastWriteBack) {
            markDurable();
        } else {
            dirtyAtLastWriteBack = unsynced > 0 || size != durableSize;
        }
    }

    /** Makes the first dirty pages durable, like a write-back that is interrupted by a power failure. */
    synchronized void writeBackPages(int count) {
        for (int page : dirtyPages().limit(count).toArray()) {
            durablePages.remove(page);
            durableSize = Math.max(durableSize, Math.min(size, (page + 1L) * PAGE));
        }
        if (dirtyPages().findAny().isEmpty()) {
            unsynced = 0;
        }
    }

    /** Makes the unsynced writes durable up to a sector boundary within them, and returns whether there is one. */
    synchronized boolean tear(Path path, double share) throws IOException {
        long first = dirtyFrom / SECTOR + 1;
        long last = (Math.min(dirtyTo, size) - 1) / SECTOR;
        if (unsynced == 0 || shrunk || first > last) {
            return false;
        }
        long cut = (first + Math.round(share * (last - first))) * SECTOR;
        keepSectors(path, Math.max(durableSize, cut), offset -> offset < cut);
        unsynced = Math.min(unsynced, dirtyTo - cut);
        return true;
    }

    /** Makes the size durable, and the whole sectors in a share of the unsynced part. The journal must be committed. */
    synchronized void keepSize(Path path, double share) throws IOException {
        long cut = dirtyFrom + Math.round(share * (dirtyTo - dirtyFrom));
        keepSectors(path, size, offset -> offset + SECTOR <= cut);
    }

    /** Makes nothing durable, everything, or the size and arbitrary sectors. The journal must be committed. */
    synchronized void scatter(Path path, RandomGenerator random) throws IOException {
        switch (random.nextInt(4)) {
            case 0 -> {}
            case 1 -> markDurable();
            default -> keepSectors(path, size, offset -> random.nextBoolean());
        }
    }

    /** Makes a size durable, and the dirty sectors at the selected offsets. Gives the others their old content. */
    private void keepSectors(Path path, long keptSize, LongPredicate keeps) throws IOException {
        int[] dirty = dirtyPages().toArray();
        if (dirty.length > 0) {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                for (int page : dirty) {
                    byte[] old = durableContent(page);
                    long start = (long) page * PAGE;
                    for (int at = 0; at < PAGE && start + at < keptSize; at += SECTOR) {
                        if (!keeps.test(start + at)) {
                            file.seek(start + at);
                            file.write(old, at, (int) Math.min(SECTOR, keptSize - start - at));
                        }
                    }
                }
            }
        }
        durablePages.clear();
        durableSize = keptSize;
    }

    /** Returns the old content of a dirty page, with zeros beyond the durable size. */
    private byte[] durableContent(int page) {
        byte[] content = Arrays.copyOf(durablePages.getOrDefault(page, HOLE), PAGE);
        long length = Math.max(0, durableSize - (long) page * PAGE);
        Arrays.fill(content, (int) Math.min(PAGE, length), PAGE, (byte) 0);
        return content;
    }

    private IntStream dirtyPages() {
        int durableEnd = pages(durableSize);
        return blocks.stream().filter(block -> block >= durableEnd || durablePages.containsKey(block));
    }

    /** Rolls the file back to its durable state and returns the number of unsynced bytes lost. */
    @SuppressWarnings("ReferenceEquality") // HOLE is a sentinel
    synchronized long restore(Path path) throws IOException {
        if (unsynced == 0 && size == durableSize && durablePages.isEmpty()) {
            return 0;
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            for (Map.Entry<Integer, byte[]> entry : durablePages.entrySet()) {
                int page = entry.getKey();
                long start = (long) page * PAGE;
                byte[] content = entry.getValue();
                file.seek(start);
                file.write(content == HOLE ? new byte[(int) Math.min(PAGE, durableSize - start)] : content);
                blocks.set(page, content != HOLE);
            }
            file.setLength(durableSize);
        }
        blocks.clear(pages(durableSize), Math.max(pages(durableSize), blocks.length()));
        long lost = unsynced;
        size = durableSize;
        durablePages.clear();
        unsynced = 0;
        dirtyAtLastWriteBack = false;
        return lost;
    }

    private void saveDurablePage(FileChannel file, int page) throws IOException {
        long start = (long) page * PAGE;
        if (start >= durableSize || durablePages.containsKey(page)) {
            return;
        }
        if (!blocks.get(page)) {
            durablePages.put(page, HOLE);
            return;
        }
        ByteBuffer content = ByteBuffer.allocate((int) Math.min(PAGE, durableSize - start));
        while (content.hasRemaining() && file.read(content, start + content.position()) > 0) {}
        durablePages.put(page, content.array());
    }

    private static int page(long offset) {
        return Math.toIntExact(offset / PAGE);
    }

    /** Returns the number of pages needed for the given number of bytes. */
    private static int pages(long bytes) {
        return Math.toIntExact((bytes + PAGE - 1) / PAGE);
    }
}
