package io.schism.linux.spi.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.Await;
import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.file.TemporaryDirectory;
import io.schism.linux.Requires;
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
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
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
        try (NodeDisks disks = NodeDisks.create(List.of(N1, N2), run)) {
            Path first = disks.data(N1).orElseThrow();
            Path second = disks.data(N2).orElseThrow();
            assertThat(mounts()).containsExactlyInAnyOrder(first, second);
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
        assertThat(mounts()).isEmpty();
        assertThat(run.resolve("data").resolve("n2").resolve("more")).hasContent("x");
    }

    /** Ubuntu's AppArmor profile of fusermount3 allows the temporary directory, and few others. */
    @Test
    void mountsInATemporaryDirectoryOfItsOwnAndRemovesIt() throws Exception {
        Requires.fuse();
        TemporaryDirectory around;
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
            around = TemporaryDirectory.around(disks.data(N1).orElseThrow()).orElseThrow();
            assertThat(around.path()).hasParent(Path.of(System.getProperty("java.io.tmpdir")));
        }
        assertThat(around.path()).doesNotExist();
    }

    private List<Path> mounts() {
        return FuseMounts.all().stream()
                .filter(mount -> mount.resolve("../..").normalize().endsWith(run.getFileName()))
                .toList();
    }

    @Test
    void findsItsMountBehindASymbolicLink() throws Exception {
        Requires.fuse();
        Path link = Files.createSymbolicLink(run.resolve("link"), Files.createDirectory(run.resolve("real")));
        try (NodeDisks disks = NodeDisks.create(List.of(N1), link)) {
            assertThat(FuseMounts.all()).contains(disks.data(N1).orElseThrow());
        }
    }

    @Test
    void reportsHoldsAndFailsOperations() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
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
    void keepsFileDeletedWhileOpenUsable() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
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
                open.truncate(2).force(true);
                assertThat(open.size()).isEqualTo(2);
            }
            assertThat(disks.internalFailure()).isEmpty();
        }
    }

    /** Runs the same commands on a disk and in a plain directory. */
    @Test
    void behavesLikeALocalFileSystem() throws Exception {
        Requires.fuse();
        Requires.program("flock", "util-linux");
        Path script = Files.writeString(run.resolve("script"), """
                set -e
                mkdir -p a/b many
                seq 300000 > a/b/large
                cksum a/b/large
                exec 3>> a/b/large
                mv a c
                echo more >&3
                tail -n 2 c/b/large
                ln c/b/large hard
                ln -s c/b/large soft
                readlink soft
                truncate -s 10 soft
                chmod 640 hard
                touch -d @1234567890.5 hard
                stat -c '%a %h %s %.1X %.1Y %F' c/b/large
                fallocate -l 70000 reserved
                fallocate -n -l 90000 reserved
                cksum reserved
                flock reserved flock -n reserved true || echo locked
                flock -n reserved echo unlocked
                echo old > x
                echo newer > y
                { mv y x; cat - x; } < x
                rmdir c 2> /dev/null || echo not empty
                for i in $(seq 700); do : > many/entry-with-a-long-name-$i; done
                ls many | cksum
                rm -r many c
                ls -a
                stat -f -c %l .
                """);
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
            Path plain = Files.createDirectory(run.resolve("plain"));
            assertThat(shell("cd " + plain + " && sh " + script + " > " + run.resolve("expected")))
                    .isTrue();
            shell("cd " + disks.data(N1).orElseThrow() + " && sh " + script + " > " + run.resolve("actual") + " 2>&1");

            assertThat(run.resolve("actual")).hasSameTextualContentAs(run.resolve("expected"));
            assertThat(disks.internalFailure()).isEmpty();
        }
    }

    /** etcd reads its database through a mapping, and writes it with system calls. */
    @Test
    void keepsMappingsAndWritesCoherent() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
            Path file = Files.write(disks.data(N1).orElseThrow().resolve("db"), new byte[8192]);
            try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.READ)) {
                MappedByteBuffer mapping = open.map(FileChannel.MapMode.READ_WRITE, 0, 8192);
                assertThat(mapping.get(5000)).isZero();
                open.write(ByteBuffer.wrap(new byte[] {7}), 5000);
                assertThat(mapping.get(5000)).isEqualTo((byte) 7);
                mapping.put(1, (byte) 9);
                mapping.force();
            }
            disks.loseUnsynced(N1, 0);

            byte[] durable = Files.readAllBytes(file);
            assertThat(new byte[] {durable[1], durable[5000]}).containsExactly(9, 7);
        }
    }

    @Test
    void servesOtherOperationsWhileManyAreHeld() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
            Path disk = disks.data(N1).orElseThrow();
            Process syncs;
            try (ActiveDiskImpairment slow = disks.impair(N1, new DiskImpairment.SlowSync(Duration.ofHours(1)))) {
                syncs = new ProcessBuilder("sh", "-c", "for i in $(seq 30); do : > $i; sync $i & done; wait")
                        .directory(disk.toFile())
                        .start();
                Await.until("all syncs are held", () -> slow.affected() == 30);

                assertThat(Files.writeString(disk.resolve("other"), "x")).hasContent("x");
            }
            assertThat(syncs.waitFor()).isZero();
            assertThat(disk.resolve("other")).hasContent("x");
        }
    }

    @Test
    void keepsAnOpenFileUsableWhileItsDirectoryIsRenamed() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
            Path disk = disks.data(N1).orElseThrow();
            Path file =
                    Files.writeString(Files.createDirectory(disk.resolve("a")).resolve("file"), "abc");
            try (FileChannel open = FileChannel.open(file)) {
                Process renames = new ProcessBuilder("sh", "-c", "for i in $(seq 100); do mv a b; mv b a; done")
                        .directory(disk.toFile())
                        .start();
                do {
                    assertThat(open.size()).isEqualTo(3);
                } while (renames.isAlive());
                assertThat(renames.exitValue()).isZero();
            }
        }
    }

    /** Distributions let everybody open /dev/fuse. A mount namespace does so here without changing this machine. */
    @Test
    void mountsAndUnmountsAsAnUnprivilegedUser() throws Exception {
        assumeRootAndSetpriv();
        Requires.program("fusermount3", "fuse3");
        String setUp = "cd " + run + " && mount -t tmpfs none . && cd " + run
                + " && mknod -m 666 fuse c 10 229 && mount --bind fuse /dev/fuse";
        String asNobody = "setpriv --reuid=65534 --regid=65534 --clear-groups";
        assumeTrue(
                shell("unshare -m sh -c '" + setUp + " && " + asNobody + " head -c 0 /dev/fuse'"),
                "needs a mount namespace with a device of its own");
        // The capability only lets the user read the class path.
        String steps = setUp + " && mkfifo out && { " + asNobody
                + " --inh-caps=+dac_read_search --ambient-caps=+dac_read_search \"$@\" > out & }"
                + " && head -n 1 out && grep -c ' fuse.schism .*user_id=65534' /proc/self/mounts"
                + " && " + asNobody + " sh -c 'echo written > $0/file' $(grep -o '/[^ ]*/" + run.getFileName()
                + "/disks/n2' /proc/self/mounts)"
                + " && cat data/n2/file"
                + "; kill -9 $!; while grep -q user_id=65534 /proc/self/mounts; do sleep 0.1; done";
        List<String> command = new ArrayList<>(List.of("unshare", "-m", "sh", "-c", steps, "sh"));
        command.addAll(killableHarness());
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        assertThat(process.inputReader(StandardCharsets.UTF_8).lines()).containsExactly("mounted", "2", "written");
    }

    private List<String> killableHarness() {
        return java(KillableDisksMain.class, run.toString());
    }

    private static List<String> java(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xlog:disable", // JVM warnings would precede the first line of output
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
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
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
            Path file = Files.writeString(disks.data(N1).orElseThrow().resolve("file"), "x");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));

            assertThat(runAsOtherUser("cat " + file)).isFalse();
        }
    }

    @Test
    void enforcesFileModesForOtherUsers() throws Exception {
        assumeRootAndSetpriv();
        try (NodeDisks disks = handedOver()) {
            Path disk = handedOverDisk();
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
    void watcherLetsCallerOfHandedOverDiskDieAndExitsWithTheServer() throws Exception {
        assumeRootAndSetpriv();
        Process watcher;
        try (NodeDisks disks = handedOver()) {
            watcher = new ProcessBuilder(java(KillWatcher.class, run.toString())).start();

            assertKillableOnHungDisk(disks, handedOverDisk());
            assertThat(disks.internalFailure()).isEmpty();
            assertThatThrownBy(() -> disks.add(N2)).hasMessageContaining("the disk of n2 has not been mounted");
        }
        assertThat(watcher.waitFor()).isZero();
    }

    private Path handedOverDisk() {
        return run.resolve("points").resolve(N1.name());
    }

    @AfterEach
    void unmountHandedOverDisk() {
        assertThat(FuseMounts.detach(handedOverDisk())).isTrue();
    }

    /** Returns the disk of n1, whose mounter has exited. */
    private NodeDisks handedOver() throws IOException, InterruptedException {
        Path points = Files.createDirectory(run.resolve("points"));
        Process mounter = new ProcessBuilder(java(Mounter.class, run.toString(), points.toString(), N1.name()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        NodeDisks disks = NodeDisks.handedOver(run, run);
        assertThat(mounter.waitFor()).isZero();
        disks.add(N1);
        return disks;
    }

    @Test
    void dropsSetuidAndSetgid() throws Exception {
        Requires.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run)) {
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
    void tellsTheMountOfAKilledServerFromALiveOne() throws Exception {
        Requires.fuse();
        Set<ProcessHandle> others = ProcessHandle.current().children().collect(Collectors.toSet());
        try (NodeDisks own = NodeDisks.create(List.of(N1), run.resolve("killed"))) {
            Path mount = own.data(N1).orElseThrow();
            assertThat(FuseMounts.isDisconnected(mount)).isFalse();

            ProcessHandle.current()
                    .children()
                    .filter(child -> !others.contains(child))
                    .forEach(ProcessHandle::destroyForcibly);

            Await.until("the mount is disconnected", () -> FuseMounts.isDisconnected(mount));
        }
    }

    @Test
    void leavesNoMountWhenTheHarnessIsKilled() throws Exception {
        Requires.fuse();
        Process harness = new ProcessBuilder(killableHarness())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(harness.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("mounted");
        List<ProcessHandle> servers = harness.descendants().toList();
        assertThat(servers).isNotEmpty();
        Path first = mounts().stream()
                .filter(mount -> mount.endsWith("n1"))
                .findFirst()
                .orElseThrow();

        Process held = new ProcessBuilder("mkdir", first.resolve("held").toString()).start();
        assertThat(harness.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("held");

        harness.destroyForcibly().waitFor();

        assertThat(held.waitFor(60, TimeUnit.SECONDS)).isTrue();

        Await.until(
                "no mount or disk server remains",
                () -> mounts().isEmpty() && servers.stream().noneMatch(ProcessHandle::isAlive));
    }
}
