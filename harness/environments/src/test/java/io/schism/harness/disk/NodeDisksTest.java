package io.schism.harness.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.harness.Await;
import io.schism.harness.Needs;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.target.Damage;
import io.schism.nemesis.target.Damage.Harm;
import io.schism.nemesis.target.Damage.Part;
import io.schism.nemesis.target.DiskControl.Impaired;
import io.schism.nemesis.target.DiskImpairment;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests disks that are really mounted through FUSE. */
@Timeout(300)
final class NodeDisksTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");

    @TempDir
    Path run;

    @Test
    void losesPowerAndIsImpairedForOneNodeAlone() throws Exception {
        Needs.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1, N2), run, false)) {
            Path first = disks.data(N1).orElseThrow();
            Path second = disks.data(N2).orElseThrow();
            losesWhatWasNotSynced(disks, first.resolve("file"));
            try (Impaired full = disks.impair(N1, new DiskImpairment.Full())) {
                assertThatThrownBy(() -> Files.writeString(first.resolve("more"), "x"))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("No space left on device");
                Files.writeString(second.resolve("more"), "x");
                assertThat(full.affected()).isPositive();
            }
            Files.writeString(first.resolve("more"), "x");
            diesOnAHungDisk(disks, first);
        }
        assertThat(FuseMounts.all()).noneMatch(mount -> mount.startsWith(run));
        assertThat(run.resolve("disks")).doesNotExist();
        assertThat(run.resolve("data").resolve("n2").resolve("more")).hasContent("x");
    }

    @Test
    void aFileThatIsRemovedWhileItIsOpenIsGone() throws Exception {
        Needs.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, false)) {
            Path folder = Files.createDirectory(disks.data(N1).orElseThrow().resolve("directory"));
            Path file = folder.resolve("file");
            try (FileChannel open = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ)) {
                Files.delete(file);

                assertThat(folder).isEmptyDirectory();
                assertThat(open.write(ByteBuffer.wrap(new byte[] {1, 2, 3}))).isEqualTo(3);
                assertThat(open.size()).isEqualTo(3);
                Files.delete(folder);
                assertThat(folder).doesNotExist();
            }
        }
    }

    /**
     * Retries, because the disk writes dirty data back every five seconds and a power failure just after that loses
     * nothing.
     */
    private static void losesWhatWasNotSynced(NodeDisks disks, Path file) throws IOException {
        long lost;
        do {
            Files.deleteIfExists(file);
            Files.writeString(file, "never synced");
            assertThat(file).hasContent("never synced");
            lost = disks.loseUnsynced(N1);
        } while (lost == 0);
        assertThat(lost).isEqualTo(12);
        assertThat(file).isEmptyFile();
    }

    private static void diesOnAHungDisk(NodeDisks disks, Path disk) throws IOException, InterruptedException {
        try (Impaired hung = disks.impair(N1, new DiskImpairment.Hung())) {
            Process writer = new ProcessBuilder("sh", "-c", "echo x > " + disk.resolve("hung")).start();
            Await.until("the write hangs", () -> hung.affected() > 0);
            assertThat(writer.isAlive()).isTrue();
            writer.destroyForcibly();
            assertThat(writer.waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void otherUsersMayNotUseAPrivateDisk() throws Exception {
        needsRootAndAnother();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, false)) {
            Path file = Files.writeString(disks.data(N1).orElseThrow().resolve("file"), "x");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));

            assertThat(asAnother("cat " + file)).isFalse();
        }
    }

    @Test
    void otherUsersMayUseADiskOnlyAsTheFileModesAllow() throws Exception {
        needsRootAndAnother();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, true)) {
            Path disk = disks.data(N1).orElseThrow();
            Path open = Files.writeString(disk.resolve("open"), "x");
            Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
            Path closed = Files.writeString(disk.resolve("closed"), "x");
            Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rw-------"));

            assertThat(asAnother("cat " + open)).isTrue();
            assertThat(asAnother("cat " + closed)).isFalse();
            assertThat(asAnother("echo more >> " + open)).isFalse();
            assertThat(asAnother("touch " + disk.resolve("more"))).isFalse();
        }
    }

    @Test
    void dropsSetuidAndSetgid() throws Exception {
        Needs.fuse();
        try (NodeDisks disks = NodeDisks.create(List.of(N1), run, false)) {
            Path disk = disks.data(N1).orElseThrow();
            assertThat(shell("cd " + disk + " && touch file && chmod 6755 file && mkdir -m 3755 directory"))
                    .isTrue();
        }
        Path kept = run.resolve("data").resolve("n1");
        assertThat((Integer) Files.getAttribute(kept.resolve("file"), "unix:mode") & 07777)
                .isEqualTo(0755);
        assertThat((Integer) Files.getAttribute(kept.resolve("directory"), "unix:mode") & 07777)
                .isEqualTo(01755);
    }

    private void needsRootAndAnother() throws IOException {
        Needs.fuse();
        Needs.program("setpriv", "util-linux");
        assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0), "requires root");
        Files.setPosixFilePermissions(run, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static boolean asAnother(String command) throws IOException, InterruptedException {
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
        Needs.fuse();
        Process harness = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xlog:disable", // its warnings would come before the line that is read below
                        "-cp",
                        System.getProperty("java.class.path"),
                        DoomedDisks.class.getName(),
                        run.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(harness.inputReader().readLine()).isEqualTo("mounted");
        List<ProcessHandle> servers = harness.descendants().toList();
        assertThat(servers).isNotEmpty();
        assertThat(FuseMounts.all()).anyMatch(mount -> mount.startsWith(run));

        harness.destroyForcibly().waitFor();

        Await.until(
                "no mount or disk server remains",
                () -> FuseMounts.all().stream().noneMatch(mount -> mount.startsWith(run))
                        && servers.stream().noneMatch(ProcessHandle::isAlive));
    }

    @Test
    void damagesTheNewestFileOfAKindInItsUsedPart() throws IOException {
        NodeDisks disks = NodeDisks.create(List.of(N1), run, false);
        disks.close();
        disks.files(new DataFiles(List.of("glob:wal/*.wal"), List.of("glob:snap/*.snap", "glob:snap/db")));
        Path log = Files.createDirectories(run.resolve("data/n1/wal")).resolve("1.wal");
        byte[] written = new byte[100_000];
        Arrays.fill(written, 0, 1_000, (byte) 7);
        Files.write(log, written);

        Damage.Done flipped = disks.damage(N1, new Damage(Part.WAL, Harm.FLIP, 3), 42);

        byte[] after = Files.readAllBytes(log);
        assertThat(flipped).isEqualTo(new Damage.Done("3 bits flipped in the 1000 bytes of wal/1.wal", 3));
        assertThat(after).hasSize(100_000).isNotEqualTo(written);
        assertThat(Arrays.mismatch(after, written)).isLessThan(1_000);
        Damage.Done cut = disks.damage(N1, new Damage(Part.WAL, Harm.TRUNCATE, 3), 42);
        assertThat(cut.sentence()).isEqualTo("truncated the last " + cut.changed() + " of the 1000 bytes of wal/1.wal");
        assertThat(cut.changed()).isEqualTo(1_000 - Files.size(log));
        assertThat(Files.size(log)).isBetween(500L, 1_000L);
        assertThatThrownBy(() -> disks.damage(N1, new Damage(Part.SNAPSHOT, Harm.FLIP, 3), 42))
                .isInstanceOf(NotNowException.class)
                .hasMessageContaining("there is no snapshot");

        Files.createFile(Files.createDirectories(run.resolve("data/n1/snap")).resolve("1.snap"));

        assertThatThrownBy(() -> disks.damage(N1, new Damage(Part.SNAPSHOT, Harm.FLIP, 3), 42))
                .isInstanceOf(NotNowException.class)
                .hasMessageContaining("is empty");
    }

    @Test
    void saysWhyThereIsNone() {
        NodeDisks disks = NodeDisks.refused("the Docker daemon is remote");

        assertThat(disks.refusal(new DiskImpairment.Full())).contains("the Docker daemon is remote");
        assertThat(disks.lossRefusal()).contains("the Docker daemon is remote");
        assertThat(disks.data(N1)).isEmpty();
    }
}
