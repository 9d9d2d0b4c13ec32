package io.schism.linux.spi.disk;

import static io.schism.linux.spi.disk.InProcessDisk.CALLER;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** An open file of an {@link InProcessDisk}. A real channel provides the reads, the position and the locks. */
final class DiskChannel extends FileChannel {
    static final long DIRECTORY = -1;
    private static final int TRANSFER_BYTES = 1 << 16;

    /** The current path on the volume. */
    String path;

    private final InProcessDisk disk;
    private final long handle;
    private final FileChannel file;

    DiskChannel(InProcessDisk disk, String path, long handle, FileChannel file) {
        this.disk = disk;
        this.path = path;
        this.handle = handle;
        this.file = file;
    }

    private void requireOpen() throws IOException {
        if (!file.isOpen()) {
            throw new ClosedChannelException();
        }
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        requireOpen();
        byte[] bytes = new byte[source.remaining()];
        source.get(source.position(), bytes);
        if (bytes.length > 0) {
            disk.changes.write(path, handle, bytes, position, CALLER);
        }
        // A write that fails consumes nothing.
        source.position(source.limit());
        return bytes.length;
    }

    /** In append mode, the position of a real channel is the size of its file. */
    @Override
    public int write(ByteBuffer source) throws IOException {
        long position = file.position();
        int written = write(source, position);
        file.position(position + written);
        return written;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        List<ByteBuffer> parts = List.of(Arrays.copyOfRange(sources, offset, offset + length));
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> all.put(part.duplicate()));
        int written = write(all.flip());
        parts.forEach(part -> part.position(part.limit()));
        return written;
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(TRANSFER_BYTES);
        long written = 0;
        while (position <= size()
                && source.read(buffer.clear().limit((int) Math.min(TRANSFER_BYTES, count - written))) > 0) {
            written += write(buffer.flip(), position + written);
        }
        return written;
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        if (size >= 0 && size < size()) {
            disk.changes.truncate(path, handle, size, CALLER);
        }
        file.truncate(size);
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        requireOpen();
        if (handle == DIRECTORY) {
            disk.changes.syncDirectory(path, CALLER);
        } else {
            disk.changes.sync(path, handle, !metadata, CALLER);
        }
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
        if (mode.equals(MapMode.READ_WRITE)) {
            disk.mapped = Optional.of(path);
        }
        return file.map(mode, position, size);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        disk.channels.remove(this);
        try (file) {
            disk.volume.close(handle);
        }
    }

    @Override
    public FileChannel position(long position) throws IOException {
        file.position(position);
        return this;
    }

    @Override
    public long position() throws IOException {
        return file.position();
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        disk.changes.beforeRead(path, position(), CALLER);
        return file.read(target);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        disk.changes.beforeRead(path, position, CALLER);
        return file.read(target, position);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        disk.changes.beforeRead(path, position(), CALLER);
        return file.read(targets, offset, length);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        disk.changes.beforeRead(path, position, CALLER);
        return file.transferTo(position, count, target);
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        return file.lock(position, size, shared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return file.tryLock(position, size, shared);
    }
}
