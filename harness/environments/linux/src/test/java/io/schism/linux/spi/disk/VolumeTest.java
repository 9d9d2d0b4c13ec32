package io.schism.linux.spi.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.Await;
import io.schism.linux.spi.disk.ActiveDiskImpairment.Operation;
import io.schism.linux.spi.disk.Volume.RefusedException;
import io.schism.linux.spi.disk.Volume.RefusedException.Reason;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
final class VolumeTest {
    private static final Caller ALIVE = () -> false;

    @TempDir
    Path root;

    private Volume volume;
    private ReportingVolume changes;

    @BeforeEach
    void openVolume() {
        volume = new Volume(root);
        changes = new ReportingVolume(volume, new FeedSender(new Node("n1"), root.resolve("unused")));
    }

    @Test
    void erasesSyncedFilesSoThatNoPowerFailureRestoresThem() throws IOException {
        volume.createDirectory("/wal", 0700, ALIVE);
        long file = volume.create("/wal/log", 0600, false, ALIVE);
        write(file, "durable", 0);
        volume.sync(file, true, Operation.SYNC, ALIVE);
        volume.rename("/wal/log", "/log", ALIVE);

        assertThat(volume.erase()).isOne();

        assertThat(volume.loseUnsynced(1).undone()).isEmpty();
        assertThat(root).isEmptyDirectory();
        assertThat(volume.erase()).isZero();
    }

    @Test
    void losesWritesSinceLastSync() throws IOException {
        long file = volume.create("/log", 0600, false, ALIVE);
        write(file, "durable", 0);
        volume.sync(file, true, Operation.SYNC, ALIVE);
        write(file, "LOST", 2);
        write(file, "appended", 7);

        long lost = volume.loseUnsynced(0).bytes();

        assertThat(lost).isEqualTo(12);
        assertThat(root.resolve("log")).hasContent("durable");
    }

    @ParameterizedTest
    @CsvSource({"100, 0, 512", "100, 1, 4608", "8000, 0, 512", "8000, 1, 4608", "8000, 0.9, 4096"})
    void tearsUnsyncedWritesAtASector(int durableSize, double share, int cut) throws IOException {
        long file = volume.create("/log", 0600, false, ALIVE);
        write(file, "o".repeat(durableSize), 0);
        volume.sync(file, true, Operation.SYNC, ALIVE);
        assertThat(volume.tear(share)).isZero();
        write(file, "n".repeat(4_900), 100);

        assertThat(volume.tear(share)).isOne();

        assertThat(volume.loseUnsynced(0).bytes()).isEqualTo(5_000 - cut);
        assertThat(root.resolve("log"))
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent("o".repeat(100) + "n".repeat(cut - 100) + "o".repeat(Math.max(0, durableSize - cut)));
    }

    @Test
    void leavesAFileThatWasNeverSyncedEmpty() throws IOException {
        write(volume.create("/new", 0600, false, ALIVE), "gone", 0);
        volume.rename("/new", "/renamed", ALIVE);

        volume.loseUnsynced(0);

        assertThat(root.resolve("renamed")).isEmptyFile();
    }

    @ParameterizedTest
    @CsvSource({"0, new, 0", "0.5, new, 1", "1, old, 2"})
    void undoesOnlyTheLatestDirectoryChanges(double share, String content, int undone) throws IOException {
        Files.writeString(root.resolve("vote"), "old");
        Files.writeString(root.resolve("vote.tmp"), "new");
        Files.writeString(root.resolve("log"), "entries");
        write(volume.open("/log", true, false, ALIVE), "LOST", 0);
        changes.rename("/vote.tmp", "/vote", ALIVE);
        changes.unlink("/log", ALIVE);

        Loss loss = volume.loseUnsynced(share);

        assertThat(root.resolve("vote")).usingCharset(StandardCharsets.UTF_8).hasContent(content);
        assertThat(loss.undone())
                .isEqualTo(
                        List.of("rename of vote.tmp to vote", "removal of log").subList(2 - undone, 2));
        if (undone > 0) {
            assertThat(root.resolve("log")).hasContent("entries");
            assertThat(loss.describe()).startsWith("4 bytes of log, the ");
        }
    }

    @Test
    void keepsWrittenBackAndSynchronousWrites() throws IOException {
        write(volume.create("/back", 0600, false, ALIVE), "kept", 0);
        volume.writeBack();
        write(volume.create("/young", 0600, false, ALIVE), "gone", 0);
        volume.writeBack();
        long synchronous = volume.create("/synchronous", 0600, true, ALIVE);
        changes.write("/synchronous", synchronous, "kept".getBytes(StandardCharsets.US_ASCII), 0, ALIVE);

        volume.loseUnsynced(0);

        assertThat(root.resolve("back")).hasContent("kept");
        assertThat(root.resolve("young")).isEmptyFile();
        assertThat(root.resolve("synchronous")).hasContent("kept");
    }

    @Test
    void suspendsWriteBackWhileFsyncIsStalled() throws IOException {
        write(volume.create("/f", 0600, false, ALIVE), "gone", 0);
        volume.writeBack();
        volume.impair(new DiskImpairment.SlowSync(Duration.ofMinutes(1)));
        volume.writeBack();

        volume.loseUnsynced(0);

        assertThat(root.resolve("f")).isEmptyFile();
    }

    @Test
    void treatsReusedInodeAsNewFile() throws IOException {
        long old = volume.create("/a", 0600, false, ALIVE);
        write(old, "0123456789", 0);
        volume.sync(old, false, Operation.SYNC, ALIVE);
        volume.close(old);
        volume.remove("/a", ALIVE);
        write(volume.create("/b", 0600, false, ALIVE), "new", 0);

        volume.loseUnsynced(0);

        assertThat(root.resolve("b")).isEmptyFile();
    }

    @Test
    void losesPowerDuringConcurrentCreatesAndDeletes() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
            while (!done.get()) {
                unchecked(() -> {
                    volume.close(volume.create("/f", 0600, false, ALIVE));
                    volume.createDirectory("/d", 0700, ALIVE);
                    volume.rename("/f", "/d/f", ALIVE);
                    volume.remove("/d/f", ALIVE);
                    volume.remove("/d", ALIVE);
                    return 0;
                });
            }
        });

        for (int i = 0; i < 5_000; i++) {
            assertThat(volume.loseUnsynced(0).bytes()).isZero();
        }

        done.set(true);
        changes.get(60, TimeUnit.SECONDS);
    }

    /** Compares the volume with a trivial model: the current content of the file, and its content at the last sync. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void matchesModelOfCurrentAndDurableContent(long seed) throws IOException {
        Random random = new Random(seed);
        long file = volume.create("/f", 0600, false, ALIVE);
        byte[] current = new byte[0];
        byte[] durable = current;
        for (int step = 0; step < 400; step++) {
            switch (random.nextInt(8)) {
                case 0 -> {
                    current = Arrays.copyOf(current, random.nextInt(30_000));
                    volume.resize(file, current.length, ALIVE);
                }
                case 1 -> {
                    volume.sync(file, random.nextBoolean(), Operation.SYNC, ALIVE);
                    durable = current.clone();
                }
                case 2 -> {
                    volume.loseUnsynced(0);
                    current = durable.clone();
                }
                case 3 -> {
                    volume.reserve(file, 20_000, ALIVE);
                    current = Arrays.copyOf(current, Math.max(current.length, 20_000));
                }
                default -> {
                    byte[] bytes = new byte[1 + random.nextInt(9_000)];
                    random.nextBytes(bytes);
                    int offset = random.nextInt(25_000);
                    volume.write(file, ByteBuffer.wrap(bytes), offset, ALIVE);
                    current = Arrays.copyOf(current, Math.max(current.length, offset + bytes.length));
                    System.arraycopy(bytes, 0, current, offset, bytes.length);
                }
            }
            assertThat(Files.readAllBytes(root.resolve("f"))).as("step " + step).isEqualTo(current);
        }
    }

    @Test
    void rejectsWritesButServesReadsWhenFull() throws IOException {
        long file = volume.create("/f", 0600, false, ALIVE);
        write(file, "before", 0);
        long impairment = volume.impair(new DiskImpairment.Full());

        assertRejected(Reason.NO_SPACE, () -> write(file, "x", 0));
        assertRejected(Reason.NO_SPACE, () -> volume.create("/g", 0600, false, ALIVE));

        assertThat(read(file)).isEqualTo("before");
        assertThat(volume.full()).isTrue();
        assertThat(volume.affected(impairment)).isEqualTo(2);
        volume.heal(impairment);
        write(file, "after!", 0);
        assertThat(volume.full()).isFalse();
    }

    @Test
    void rejectsChangesWhenReadOnly() throws IOException {
        long file = volume.create("/f", 0600, false, ALIVE);
        long impairment = volume.impair(new DiskImpairment.ReadOnly());

        assertRejected(Reason.READ_ONLY, () -> write(file, "x", 0));
        assertRejected(Reason.READ_ONLY, () -> volume.remove("/f", ALIVE));
        assertRejected(Reason.READ_ONLY, () -> volume.open("/f", true, false, ALIVE));
        volume.sync(file, true, Operation.SYNC, ALIVE);

        assertThat(volume.affected(impairment)).isEqualTo(3);
    }

    @Test
    void blocksWriteUntilHungDiskIsHealed() throws Exception {
        long file = volume.create("/f", 0600, false, ALIVE);
        long impairment = volume.impair(new DiskImpairment.Hung());
        CompletableFuture<Integer> write = CompletableFuture.supplyAsync(() -> unchecked(() -> write(file, "late", 0)));
        awaitAffected(impairment, 1);

        assertThat(write).isNotDone();
        volume.healAll();

        assertThat(write.get(60, TimeUnit.SECONDS)).isEqualTo(4);
        assertThat(root.resolve("f")).hasContent("late");
    }

    @Test
    void appliesImpairmentThatStartsWhileSyncIsBlocked() throws Exception {
        long file = volume.create("/f", 0600, false, ALIVE);
        write(file, "lost", 0);
        DiskImpairment.SlowSync slow = new DiskImpairment.SlowSync(Duration.ofMinutes(1));
        long first = volume.impair(slow);
        CompletableFuture<Integer> sync = CompletableFuture.supplyAsync(() -> unchecked(() -> {
            volume.sync(file, true, Operation.SYNC, ALIVE);
            return 0;
        }));
        awaitAffected(first, 1);

        long second = volume.impair(slow);
        volume.heal(first);
        awaitAffected(second, 1);

        assertThat(volume.loseUnsynced(0).bytes()).isEqualTo(4);
        volume.healAll();
        sync.get(60, TimeUnit.SECONDS);
    }

    @Test
    void slowsTheDataFileAndNotTheLog() throws Exception {
        long file = volume.create("/f", 0600, false, ALIVE);
        long slow = volume.impair(new DiskImpairment.SlowDbSync(Duration.ofMinutes(1)));

        changes.logFiles(List.of("glob:journal/*"));
        changes.sync("/journal/1", file, true, ALIVE);
        assertThat(volume.affected(slow)).isZero();
        CompletableFuture<Integer> state = CompletableFuture.supplyAsync(() -> unchecked(() -> {
            changes.sync("/state.wal", file, true, ALIVE);
            return 0;
        }));
        awaitAffected(slow, 1);

        volume.healAll();
        state.get(60, TimeUnit.SECONDS);
    }

    @Test
    void releasesACallerThatIsKilledWhileTheDiskHangs() throws IOException {
        long file = volume.create("/f", 0600, false, ALIVE);
        volume.impair(new DiskImpairment.Hung());

        assertRejected(Reason.INTERRUPTED, () -> volume.write(file, ByteBuffer.wrap(new byte[1]), 0, () -> true));

        assertThat(root.resolve("f")).isEmptyFile();
    }

    @Test
    void countsDelayedOperations() throws IOException {
        long file = volume.create("/f", 0600, false, ALIVE);
        long slow = volume.impair(new DiskImpairment.SlowSync(Duration.ofMillis(5)));
        long throttled = volume.impair(new DiskImpairment.Throttled(200));

        // On a busy machine, a write may arrive late enough not to be throttled.
        for (int i = 0; volume.affected(throttled) == 0; i++) {
            write(file, "x", i);
        }
        volume.sync(file, true, Operation.SYNC, ALIVE);

        assertThat(volume.affected(slow)).isEqualTo(1);
    }

    private void awaitAffected(long impairment, long count) {
        Await.until("affected operations reach " + count, () -> volume.affected(impairment) >= count);
    }

    private int write(long file, String text, long offset) throws IOException {
        return volume.write(file, ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), offset, ALIVE);
    }

    private String read(long file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(100);
        volume.read(file, bytes, 0, ALIVE);
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
    }

    private static void assertRejected(Reason reason, ThrowingCallable operation) {
        assertThatThrownBy(operation)
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private interface DiskOperation {
        int run() throws IOException;
    }

    private static int unchecked(DiskOperation operation) {
        try {
            return operation.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
