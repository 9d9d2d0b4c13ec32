package io.schism.linux.spi.disk;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.Node;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The encoding of file operations on their way from a disk to the harness. */
public final class FeedFormat {
    private FeedFormat() {}

    static long bit(Kind kind, Phase phase) {
        return 1L << (2 * kind.ordinal() + phase.ordinal());
    }

    static long mask(Interest interest) {
        long mask = 0;
        for (Kind kind : interest.kinds()) {
            for (Phase phase : interest.phases()) {
                mask |= bit(kind, phase);
            }
        }
        return mask;
    }

    /** Returns the bytes of an operation, in a buffer that spans its whole array. */
    public static ByteBuffer encode(FileOperation operation) throws IOException {
        byte[] data = new byte[operation.data().remaining()];
        operation.data().get(data);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256 + data.length);
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(operation.node().name());
        out.writeUTF(operation.kind().name());
        out.writeUTF(operation.phase().name());
        out.writeUTF(operation.path());
        out.writeUTF(operation.target());
        out.writeLong(operation.file());
        out.writeLong(operation.offset());
        out.writeInt(data.length);
        out.write(data);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    /** Reads one operation. */
    public static FileOperation decode(DataInputStream in) throws IOException {
        Node node = new Node(in.readUTF());
        Kind kind = Kind.valueOf(in.readUTF());
        Phase phase = Phase.valueOf(in.readUTF());
        String path = in.readUTF();
        String target = in.readUTF();
        long file = in.readLong();
        long offset = in.readLong();
        byte[] data = new byte[in.readInt()];
        in.readFully(data);
        return new FileOperation(node, kind, phase, path, target, file, offset, ByteBuffer.wrap(data));
    }
}
