package io.schism.lockstep.spi.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.LaunchSpec;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.Node;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** Steps a child JVM in which one thread writes to a file whose sync is being held. */
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class HeldSyncIT {

    private static final Node NODE = new Node("n1");
    private static final long CLOCK_NANOS = Duration.ofDays(20_000).toNanos();

    /** Syncs a file, and writes to it on another thread once a client connects to the socket {@code go}. */
    public static final class SyncingWriter {

        public static void main(String[] arguments) throws IOException {
            try (FileOutputStream file = new FileOutputStream(arguments[0]);
                    Selector selector = Selector.open();
                    ServerSocketChannel go = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                go.bind(UnixDomainSocketAddress.of("go"))
                        .configureBlocking(false)
                        .register(selector, SelectionKey.OP_ACCEPT);
                file.write(1);
                new Thread(new FutureTask<>(() -> {
                            file.getFD().sync();
                            return true;
                        }))
                        .start();
                selector.select();
                System.out.println("writing");
                file.write(2);
                System.out.println("written");
                LockSupport.park();
            }
        }
    }

    @Test
    void aThreadBehindAHeldSyncIsIdleUntilTheSyncIsReleased(@TempDir Path directory) throws IOException {
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        Path log = directory.resolve("log");
        AtomicInteger held = new AtomicInteger();
        CountDownLatch release = new CountDownLatch(1);
        try (NodeDisks disks = NodeDisks.create(List.of(NODE), directory)) {
            disks.lossUnsupportedReason().ifPresent(Assumptions::abort);
            disks.listen(
                    NODE, new Interest(Set.of(FileOperation.Kind.SYNC), Set.of(FileOperation.Phase.BEFORE)), sync -> {
                        held.set(1);
                        release.await();
                        return Decision.PROCEED;
                    });
            LaunchSpec writer = SteppedProcessIT.java(
                    SyncingWriter.class, disks.data(NODE).orElseThrow().resolve("file"));
            try (SteppedProcess process = SteppedProcess.start(writer, directory, log, CLOCK_NANOS)) {
                process.awaitIdle(held::get);
                SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("go")))
                        .close();
                process.awaitIdle(held::get);
                assertThat(Files.readAllLines(log)).containsExactly("writing");
                assertThat(process.threadStates()).anyMatch(thread -> thread.contains("state D"));

                held.set(0);
                release.countDown();
                process.awaitIdle(held::get);
                assertThat(Files.readAllLines(log)).containsExactly("writing", "written");
            } finally {
                release.countDown();
            }
        }
    }
}
