package io.schism.linux.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.Await;
import io.schism.api.spi.tap.Tappable;
import io.schism.linux.Requires;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.control.DiskControl.ActiveDiskImpairment;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Subscription;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests disks that are really mounted through FUSE. */
@Timeout(300)
final class NodeDisksIT {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");

    @TempDir
    Path run;

    @Test
    void powerFailureAndImpairmentsAffectOnlyOneNode() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1, N2), run, false)) {
            Path first = disks.data(N1).orElseThrow();
            Path second = disks.data(N2).orElseThrow();
            assertLosesUnsyncedWrites(disks, first.resolve("file"));
            try (ActiveDiskImpairment full = disks.impair(N1, new DiskImpairment.Full())) {
                assertThatThrownBy(() -> Files.writeString(first.resolve("more"), "x"))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("No space left on device");
                Files.writeString(second.resolve("more"), "x");
                assertThat(full.affected()).isPositive();
            }
            Files.writeString(first.resolve("more"), "x");
            assertKillableOnHungDisk(disks, first);
            assertThat(disks.internalFailure()).as("injected errors").isEmpty();

            // The backing file system rejects the name with an error that the disk cannot pass on.
            assertThat(Files.exists(second.resolve("x".repeat(300)))).isFalse();
            assertThat(disks.internalFailure().orElseThrow().message()).startsWith("the disk of n2 failed");
        }
        assertThat(FuseMounts.all()).noneMatch(mount -> mount.startsWith(run));
        assertThat(run.resolve("disks")).doesNotExist();
        assertThat(run.resolve("data").resolve("n2").resolve("more")).hasContent("x");
    }

    @Test
    void reportsHoldsAndFailsOperations() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, false)) {
            Path disk = disks.data(N1).orElseThrow();
            Tappable.Journal journal = disks.journal(Pattern.compile("a"));
            List<FileOperation> seen = new CopyOnWriteArrayList<>();
            try (Subscription all =
                    disks.listen(N1, new Interest(Set.of(Kind.values()), Set.of(Phase.AFTER)), operation -> {
                        seen.add(operation);
                        return Decision.PROCEED;
                    })) {
                assertThat(shell("cd " + disk + " && printf old > a && sync a && mv a b && sync ."))
                        .isTrue();
            }
            Files.writeString(disk.resolve("c"), "new");
            assertThat(seen)
                    .extracting(FileOperation::kind)
                    .containsExactly(Kind.CREATE, Kind.WRITE, Kind.SYNC, Kind.RENAME, Kind.SYNC_DIRECTORY);
            List<FileOperation> journaled = new ArrayList<>();
            journal.readTo(journal.position(), (age, operation) -> journaled.add(operation));
            assertThat(journaled).extracting(FileOperation::kind).containsExactly(Kind.WRITE, Kind.SYNC);
            assertThat(journaled.get(0).data()).isEqualTo(ByteBuffer.wrap(new byte[] {'o', 'l', 'd'}));
            assertThat(seen.get(3).file()).isEqualTo(seen.get(0).file());

            // A rename over an open file stays atomic, whether it fails or its caller is killed.
            Interest renames = new Interest(Set.of(Kind.RENAME), Set.of(Phase.BEFORE));
            String replace = "cd " + disk + " && exec mv c b 3< b";
            try (Subscription failing = disks.listen(N1, renames, operation -> Decision.FAIL)) {
                assertThat(shell(replace)).isFalse();
            }
            assertThat(disk.resolve("b")).hasContent("old");
            CountDownLatch held = new CountDownLatch(1);
            try (Subscription holding = disks.listen(N1, renames, operation -> {
                held.countDown();
                Thread.currentThread().join();
                return Decision.PROCEED;
            })) {
                Process mover = new ProcessBuilder("sh", "-c", replace).start();
                held.await();
                mover.destroyForcibly().waitFor();
            }
            assertThat(disk.resolve("b")).hasContent("old");
            assertThat(shell(replace)).isTrue();
            assertThat(disk.resolve("b")).hasContent("new");
            assertThat(disks.internalFailure()).isEmpty();
        }
    }

    @Test
    void hidesFileDeletedWhileOpen() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, false)) {
            Path directory = Files.createDirectory(disks.data(N1).orElseThrow().resolve("directory"));
            Path file = directory.resolve("file");
            try (FileChannel open = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ)) {
                Files.delete(file);

                assertThat(directory).isEmptyDirectory();
                assertThat(open.write(ByteBuffer.wrap(new byte[] {1, 2, 3}))).isEqualTo(3);
                assertThat(open.size()).isEqualTo(3);
                Files.delete(directory);
                assertThat(directory).doesNotExist();
            }
        }
    }

    /**
     * Asserts that a power failure loses unsynced writes. Retries if nothing was lost, which happens just after the
     * disk's five-second writeback of dirty data.
     */
    private static void assertLosesUnsyncedWrites(NodeDisks disks, Path file) throws IOException {
        long lost;
        do {
            Files.deleteIfExists(file);
            Files.writeString(file, "never synced");
            assertThat(file).hasContent("never synced");
            lost = disks.loseUnsynced(N1, 0).bytes();
        } while (lost == 0);
        assertThat(lost).isEqualTo(12);
        assertThat(file).isEmptyFile();
    }

    private static void assertKillableOnHungDisk(NodeDisks disks, Path disk) throws IOException, InterruptedException {
        try (ActiveDiskImpairment hung = disks.impair(N1, new DiskImpairment.Hung())) {
            Process writer = new ProcessBuilder("sh", "-c", "echo x > " + disk.resolve("hung")).start();
            Await.until("the write hangs", () -> hung.affected() > 0);
            assertThat(writer.isAlive()).isTrue();
            writer.destroyForcibly();
            assertThat(writer.waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void deniesOtherUsersAccessToPrivateDisk() throws Exception {
        assumeRootAndSetpriv();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, false)) {
            Path file = Files.writeString(disks.data(N1).orElseThrow().resolve("file"), "x");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));

            assertThat(runAsOtherUser("cat " + file)).isFalse();
        }
    }

    @Test
    void enforcesFileModesForOtherUsers() throws Exception {
        assumeRootAndSetpriv();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, true)) {
            Path disk = disks.data(N1).orElseThrow();
            Path open = Files.writeString(disk.resolve("open"), "x");
            Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
            Path closed = Files.writeString(disk.resolve("closed"), "x");
            Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rw-------"));

            assertThat(runAsOtherUser("cat " + open)).isTrue();
            assertThat(runAsOtherUser("cat " + closed)).isFalse();
            assertThat(runAsOtherUser("echo more >> " + open)).isFalse();
            assertThat(runAsOtherUser("touch " + disk.resolve("more"))).isFalse();
        }
    }

    @Test
    void dropsSetuidAndSetgid() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, false)) {
            Path disk = disks.data(N1).orElseThrow();
            assertThat(shell("cd " + disk + " && touch file && chmod 6755 file && mkdir -m 3755 directory"))
                    .isTrue();
        }
        Path backingDirectory = run.resolve("data").resolve("n1");
        assertThat((Integer) Files.getAttribute(backingDirectory.resolve("file"), "unix:mode") & 07777)
                .isEqualTo(0755);
        assertThat((Integer) Files.getAttribute(backingDirectory.resolve("directory"), "unix:mode") & 07777)
                .isEqualTo(01755);
    }

    private void assumeRootAndSetpriv() throws IOException {
        Requires.fuse();
        Requires.program("setpriv", "util-linux");
        assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0), "requires root");
        Files.setPosixFilePermissions(run, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static boolean runAsOtherUser(String command) throws IOException, InterruptedException {
        return shell("setpriv --reuid=65534 --regid=65534 --clear-groups sh -c '" + command + "'");
    }

    private static boolean shell(String command) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", "umask 022; " + command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    @Test
    void leavesNoMountWhenTheHarnessIsKilled() throws Exception {
        Requires.fuse();
        Process harness = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xlog:disable", // JVM warnings would precede the line that is read below
                        "-cp",
                        System.getProperty("java.class.path"),
                        KillableDisksMain.class.getName(),
                        run.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(harness.inputReader().readLine()).isEqualTo("mounted");
        List<ProcessHandle> servers = harness.descendants().toList();
        assertThat(servers).isNotEmpty();
        assertThat(FuseMounts.all()).anyMatch(mount -> mount.startsWith(run));

        Process held = new ProcessBuilder("mkdir", run.resolve("disks/n1/held").toString()).start();
        assertThat(harness.inputReader().readLine()).isEqualTo("held");

        harness.destroyForcibly().waitFor();

        assertThat(held.waitFor(60, TimeUnit.SECONDS)).isTrue();

        Await.until(
                "no mount or disk server remains",
                () -> FuseMounts.all().stream().noneMatch(mount -> mount.startsWith(run))
                        && servers.stream().noneMatch(ProcessHandle::isAlive));
    }
}
