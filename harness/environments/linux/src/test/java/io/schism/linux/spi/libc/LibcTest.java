package io.schism.linux.spi.libc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class LibcTest {
    private static final int ENOENT = 2;
    private static final int EBADF = 9;

    private final Functions libc = Libc.bind(Functions.class);

    private interface Functions {
        int getpid();

        int open(String path, int flags);

        int close(int descriptor);

        int pipe(int[] descriptors);

        long read(int descriptor, ByteBuffer bytes, long length);

        long write(int descriptor, byte[] bytes, long length);

        long memcpy(byte[] to, long from, long length);

        int snprintf(byte[] to, long length, String format, int first, long second, String third);

        long time(long @Nullable [] seconds);

        String strerror(int error);
    }

    private interface Missing {
        int noSuchFunction();
    }

    @Test
    void returnsNumbersAndStrings() {
        assertThat(libc.getpid()).isEqualTo(ProcessHandle.current().pid());
        assertThat(libc.time(null)).isPositive();
        assertThat(libc.strerror(EBADF)).isNotBlank().isNotEqualTo(libc.strerror(ENOENT));
    }

    @Test
    void passesVariadicArguments() {
        byte[] text = new byte[64];

        int length = libc.snprintf(text, text.length, "%d %ld %s", -1, Long.MIN_VALUE, "end");

        assertThat(new String(text, 0, length, US_ASCII)).isEqualTo("-1 " + Long.MIN_VALUE + " end");
    }

    @Test
    void copiesArraysBack() {
        long[] seconds = new long[1];

        assertThat(libc.time(seconds)).isEqualTo(seconds[0]);
    }

    @Test
    void keepsTheErrorOfEachThreadsLastCall() {
        assertThat(libc.close(-1)).isEqualTo(-1);
        CompletableFuture<Integer> other = CompletableFuture.supplyAsync(
                () -> libc.open("/no/such/file", 0) < 0 ? Libc.errno() : 0, Thread.ofPlatform()::start);

        assertThat(other.join()).isEqualTo(ENOENT);
        assertThat(Libc.errno()).isEqualTo(EBADF);
    }

    @Test
    void readsIntoABufferFromItsPosition() {
        int[] pipe = new int[2];
        assertThat(libc.pipe(pipe)).isZero();
        ByteBuffer memory = Libc.allocate(3).position(1);
        CompletableFuture<Long> read =
                CompletableFuture.supplyAsync(() -> libc.read(pipe[0], memory, 2), Thread.ofPlatform()::start);

        assertThat(libc.write(pipe[1], new byte[] {7, 8}, 2)).isEqualTo(2);

        assertThat(read.join()).isEqualTo(2);
        assertThat(memory.rewind()).isEqualTo(ByteBuffer.wrap(new byte[] {0, 7, 8}));
        assertThat(libc.close(pipe[0]) | libc.close(pipe[1])).isZero();
    }

    @Test
    void returnsTheAddressOfTheBuffersPosition() {
        ByteBuffer memory = Libc.allocate(4).put(new byte[] {1, 2, 3, 4}).position(2);
        byte[] copy = new byte[2];

        libc.memcpy(copy, Libc.address(memory), copy.length);

        assertThat(copy).containsExactly(memory.get(2), memory.get(3)).containsExactly(3, 4);
    }

    @Test
    void rejectsABufferOnTheHeap() {
        assertThatThrownBy(() -> libc.read(-1, ByteBuffer.allocate(1), 1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void namesAMissingFunction() {
        assertThatThrownBy(() -> Libc.bind(Missing.class))
                .isInstanceOf(LinkageError.class)
                .hasMessageContaining("noSuchFunction");
    }
}
