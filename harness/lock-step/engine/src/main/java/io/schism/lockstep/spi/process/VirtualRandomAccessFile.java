package io.schism.lockstep.spi.process;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Takes the place of its superclass; see {@link FileCalls}. Public only because rewritten classes create it. */
@SuppressWarnings("this-escape") // the channel only keeps the file open
public class VirtualRandomAccessFile extends RandomAccessFile {
    final FileChannel channel;

    public VirtualRandomAccessFile(String name, String mode) throws IOException {
        this(new File(name), mode);
    }

    public VirtualRandomAccessFile(File file, String mode) throws IOException {
        super(mode.startsWith("rw") ? FileCalls.prepare(file, false) : file, mode);
        channel = FileCalls.attach(file, getFD(), getChannel(), !mode.equals("r"), mode.matches("rw[sd]"));
    }

    @Override
    public void setLength(long length) throws IOException {
        if (length > length()) {
            channel.write(ByteBuffer.allocate(1), length - 1);
        } else {
            channel.truncate(length);
        }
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
