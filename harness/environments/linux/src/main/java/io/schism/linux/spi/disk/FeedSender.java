package io.schism.linux.spi.disk;

import io.schism.linux.spi.disk.Volume.RefusedException;
import io.schism.linux.spi.disk.Volume.RefusedException.Reason;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.Node;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reports the file operations of one disk to the harness, and holds each until the harness responds or dies. Concurrent
 * operations use separate connections, so holding one delays no other. An operation without a listener costs no
 * system call. Thread-safe.
 */
final class FeedSender implements ReportingVolume.Feed {
    /** How often a held operation checks whether its caller was killed, which cannot exit until it returns. */
    private static final long KILL_POLL_MILLIS = 5;

    private final Node node;
    private final Path socket;
    private final Deque<SelectionKey> idle = new ConcurrentLinkedDeque<>();
    private volatile long mask;
    private volatile @Nullable Recorded recorded;

    private record Recorded(SharedJournal journal, Pattern paths) {}

    FeedSender(Node node, Path socket) {
        this.node = node;
        this.socket = socket;
    }

    /** The arguments of a file operation; see {@link FileOperation}. Paths start with a slash. */
    record Call(Kind kind, String path, String target, long file, long offset, ByteBuffer data) {
        private static final ByteBuffer NO_DATA = ByteBuffer.allocate(0);

        static Call of(Kind kind, String path) {
            return of(kind, path, 0, 0);
        }

        static Call of(Kind kind, String path, long file, long offset) {
            return new Call(kind, path, "/", file, offset, NO_DATA);
        }

        Call to(String newPath) {
            return new Call(kind, path, newPath, file, offset, data);
        }

        FileOperation toOperation(Node node, Phase phase, ByteBuffer bytes) {
            return new FileOperation(node, kind, phase, path.substring(1), target.substring(1), file, offset, bytes);
        }

        Call writing(byte[] bytes) {
            return new Call(kind, path, target, file, offset, ByteBuffer.wrap(bytes));
        }
    }

    /** Also appends the completed writes and syncs of the matching paths to a journal. */
    void record(SharedJournal journal, Pattern paths) {
        recorded = new Recorded(journal, paths);
    }

    /** Selects the operations to report; see {@link FeedFormat#mask}. */
    void select(long newMask) {
        mask = newMask;
    }

    /** Any other writable file may be a mapped database, whose mapping needs its writes to go through the cache. */
    @Override
    public boolean needsDirectIo(String path, boolean writes) {
        Recorded log = recorded;
        return (mask & FeedFormat.bit(Kind.READ, Phase.BEFORE)) != 0
                && (!writes
                        || (log != null
                                && log.paths().matcher(path.substring(1)).matches()));
    }

    /**
     * Reports a call, if it is selected, and waits for the response.
     *
     * @throws RefusedException if the harness fails the operation, or the caller is killed while it is held
     */
    @Override
    public void report(Call call, Phase phase, Caller caller) throws IOException {
        Recorded wanted = recorded;
        if (wanted != null
                && phase == Phase.AFTER
                && (call.kind() == Kind.WRITE || call.kind() == Kind.SYNC)
                && wanted.paths().matcher(call.path().substring(1)).matches()) {
            wanted.journal().append(call.toOperation(node, phase, call.data()));
        }
        if ((mask & FeedFormat.bit(call.kind(), phase)) == 0) {
            return;
        }
        ByteBuffer request = FeedFormat.encode(call.toOperation(node, phase, Call.NO_DATA));
        SelectionKey connection = idle.poll();
        if (connection == null) {
            connection = SocketChannel.open(UnixDomainSocketAddress.of(socket))
                    .configureBlocking(false)
                    .register(Selector.open(), SelectionKey.OP_READ);
        }
        boolean proceeds;
        try {
            proceeds = exchange(connection, request, caller);
            idle.push(connection);
        } catch (IOException e) {
            connection.selector().close();
            connection.channel().close();
            if (e instanceof RefusedException) {
                throw e;
            }
            // The harness has died.
            mask = 0;
            return;
        }
        if (!proceeds) {
            throw new RefusedException(Reason.IO_ERROR);
        }
    }

    private static boolean exchange(SelectionKey connection, ByteBuffer request, Caller caller) throws IOException {
        SocketChannel channel = (SocketChannel) connection.channel();
        channel.write(request);
        while (request.hasRemaining()) {
            connection.interestOps(SelectionKey.OP_WRITE).selector().select(ready -> {});
            channel.write(request);
        }
        Selector selector = connection.interestOps(SelectionKey.OP_READ).selector();
        ByteBuffer response = ByteBuffer.allocate(1);
        while (response.hasRemaining()) {
            if (selector.select(ready -> {}, KILL_POLL_MILLIS) == 0 && caller.killed()) {
                throw new RefusedException(Reason.INTERRUPTED);
            }
            if (channel.read(response) < 0) {
                throw new EOFException();
            }
        }
        return response.get(0) != 0;
    }
}
