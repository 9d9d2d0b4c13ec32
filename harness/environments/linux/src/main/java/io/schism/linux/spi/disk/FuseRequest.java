package io.schism.linux.spi.disk;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongFunction;

/**
 * A request of the kernel; see {@code linux/fuse.h}. Valid until the buffer receives the next request.
 *
 * @param unique identifies the request in its reply
 * @param inode the {@linkplain Inodes inode} that the request is about, or the directory of the name that it is about
 * @param body the structure that follows the header, such as {@code fuse_write_in}, and its names or data
 */
record FuseRequest(int opcode, long unique, long inode, int uid, int gid, Caller caller, ByteBuffer body) {
    static final int LOOKUP = 1;
    static final int FORGET = 2;
    static final int GETATTR = 3;
    static final int SETATTR = 4;
    static final int READLINK = 5;
    static final int SYMLINK = 6;
    static final int MKNOD = 8;
    static final int MKDIR = 9;
    static final int UNLINK = 10;
    static final int RMDIR = 11;
    static final int RENAME = 12;
    static final int LINK = 13;
    static final int OPEN = 14;
    static final int READ = 15;
    static final int WRITE = 16;
    static final int STATFS = 17;
    static final int RELEASE = 18;
    static final int FSYNC = 20;
    static final int INIT = 26;
    static final int OPENDIR = 27;
    static final int READDIR = 28;
    static final int RELEASEDIR = 29;
    static final int FSYNCDIR = 30;
    static final int CREATE = 35;
    static final int BATCH_FORGET = 42;
    static final int FALLOCATE = 43;

    private static final int HEADER_BYTES = 40;

    /** Parses {@code fuse_in_header}. {@code callers} finds a caller by its thread ID. */
    static FuseRequest of(ByteBuffer bytes, LongFunction<Caller> callers) {
        return new FuseRequest(
                bytes.getInt(4),
                bytes.getLong(8),
                bytes.getLong(16),
                bytes.getInt(24),
                bytes.getInt(28),
                callers.apply(bytes.getInt(32)),
                bytes.position(HEADER_BYTES).slice().order(bytes.order()));
    }

    boolean expectsReply() {
        return opcode != FORGET && opcode != BATCH_FORGET;
    }

    /** Returns the handle of an open file or directory, with which most structures start. */
    long handle() {
        return body.getLong(0);
    }

    /** Returns the null-terminated name at an offset in the body. */
    String nameAt(int offset) {
        body.position(offset);
        return nextName();
    }

    /** Returns the name that follows the previous one. */
    String nextName() {
        int start = body.position();
        while (body.get() != 0) {}
        return StandardCharsets.UTF_8
                .decode(body.slice(start, body.position() - 1 - start))
                .toString();
    }
}
