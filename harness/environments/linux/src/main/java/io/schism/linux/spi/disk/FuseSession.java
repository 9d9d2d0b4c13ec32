package io.schism.linux.spi.disk;

import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

/**
 * Serves the requests of one mount until it is unmounted. A thread serves the request that it has read, and one thread
 * always waits for the next, so an operation that a fault holds delays no other. Thread-safe.
 */
final class FuseSession {
    /** Protocol 7.19 of Linux 3.5, which added {@code fallocate}. Later kernels adapt to it. */
    private static final int MAJOR_VERSION = 7;

    private static final int MINOR_VERSION = 19;

    /**
     * {@code FUSE_ASYNC_READ} and {@code FUSE_BIG_WRITES}. Without the flags for locks and write-back caching, the
     * kernel implements {@code flock} and {@code fcntl} locks itself, and passes on every write at once.
     */
    private static final int FEATURES = 1 | 1 << 5;

    /** {@code FUSE_INIT_EXT}, which announces a second word of features. */
    private static final int EXTENDED = 1 << 30;

    /** {@code FUSE_DIRECT_IO_ALLOW_MMAP} of Linux 6.6, so that a file whose reads are reported can be mapped. */
    private static final int EXTENDED_FEATURES = 1 << 4;

    private static final int MAX_WRITE_BYTES = 128 << 10;
    private static final int REPLY_HEADER_BYTES = 16;
    private static final int MAX_IDLE_THREADS = 10;

    private final FuseDevice device;
    private final VolumeFileSystem files;
    private final LongFunction<Caller> callers;
    private final AtomicInteger idleThreads = new AtomicInteger();

    private FuseSession(FuseDevice device, VolumeFileSystem files, LongFunction<Caller> callers) {
        this.device = device;
        this.files = files;
        this.callers = callers;
    }

    /** Starts to serve a device in the background. */
    static void start(FuseDevice device, VolumeFileSystem files, LongFunction<Caller> callers) {
        new FuseSession(device, files, callers).addThread();
    }

    private void addThread() {
        idleThreads.incrementAndGet();
        DaemonThread.of("schism-disk", this::serve).start();
    }

    private void serve() {
        try {
            ByteBuffer in = buffer(MAX_WRITE_BYTES);
            ByteBuffer out = buffer(MAX_WRITE_BYTES);
            while (device.read(in)) {
                if (idleThreads.decrementAndGet() == 0) {
                    addThread();
                }
                FuseRequest request = FuseRequest.of(in, callers);
                if (request.opcode() == FuseRequest.READ && request.body().getInt(16) > MAX_WRITE_BYTES) {
                    // The kernel reads up to 32 pages, which have up to 64 KiB on aarch64.
                    reply(request, buffer(request.body().getInt(16)));
                } else {
                    reply(request, out);
                }
                if (idleThreads.getAndUpdate(idle -> Math.min(idle + 1, MAX_IDLE_THREADS)) == MAX_IDLE_THREADS) {
                    return;
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            // A request without a reply would block its caller forever, even after kill -9. Exiting fails it instead.
            files.recordDefect(e);
            Runtime.getRuntime().halt(1);
        }
    }

    /** Returns a buffer for the given amount of data and the headers. */
    private static ByteBuffer buffer(int dataBytes) {
        return ByteBuffer.allocateDirect(dataBytes + 4096).order(ByteOrder.nativeOrder());
    }

    private void reply(FuseRequest request, ByteBuffer out) throws IOException {
        out.clear().position(REPLY_HEADER_BYTES);
        int error = request.opcode() == FuseRequest.INIT ? init(request, out) : files.serve(request, out);
        if (request.expectsReply()) {
            int length = error == 0 ? out.position() : REPLY_HEADER_BYTES;
            out.putInt(0, length).putInt(4, -error).putLong(8, request.unique());
            device.write(out.position(0).limit(length));
        }
    }

    private int init(FuseRequest request, ByteBuffer out) {
        int readAhead = request.body().getInt(8);
        int offered = request.body().getInt(12);
        out.putInt(MAJOR_VERSION).putInt(MINOR_VERSION).putInt(readAhead).putInt(offered & (FEATURES | EXTENDED));
        out.putInt(0).putInt(MAX_WRITE_BYTES); // 0 keeps the kernel's limits on background requests
        if ((offered & EXTENDED) != 0) {
            int extended = request.body().getInt(16) & EXTENDED_FEATURES;
            out.putLong(0).putInt(extended).put(new byte[28]);
            if (extended != 0) {
                files.allowDirectIo();
            }
        }
        return 0;
    }
}
