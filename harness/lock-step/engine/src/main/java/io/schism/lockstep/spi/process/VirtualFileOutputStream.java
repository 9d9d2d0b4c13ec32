package io.schism.lockstep.spi.process;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Takes the place of its superclass; see {@link FileCalls}. Public only because rewritten classes create it. */
@SuppressWarnings("this-escape") // the channel only keeps the stream open
public class VirtualFileOutputStream extends FileOutputStream {
    private final FileChannel channel;

    public VirtualFileOutputStream(String name) throws IOException {
        this(new File(name), false);
    }

    public VirtualFileOutputStream(String name, boolean append) throws IOException {
        this(new File(name), append);
    }

    public VirtualFileOutputStream(File file) throws IOException {
        this(file, false);
    }

    public VirtualFileOutputStream(File file, boolean append) throws IOException {
        super(FileCalls.prepare(file, !append), append);
        channel = FileCalls.attach(file, getFD(), super.getChannel(), true, false);
    }

    public VirtualFileOutputStream(FileDescriptor descriptor) {
        super(descriptor);
        channel = Strand.require().process.channels.getOrDefault(descriptor, super.getChannel());
    }

    @Override
    public FileChannel getChannel() {
        return channel;
    }

    @Override
    public void write(int value) throws IOException {
        FileCalls.writeFully(channel, ByteBuffer.wrap(new byte[] {(byte) value}));
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        FileCalls.writeFully(channel, ByteBuffer.wrap(bytes));
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        FileCalls.writeFully(channel, ByteBuffer.wrap(bytes, offset, length));
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            super.close();
        }
    }
}
