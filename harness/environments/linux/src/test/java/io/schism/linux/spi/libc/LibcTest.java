package io.schism.linux.spi.libc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class LibcTest {
    private static final int EBADF = 9;

    private final Functions libc = Libc.bind(Functions.class);

    private interface Functions {
        int getpid();

        int close(int descriptor);

        long memcpy(byte[] to, long from, long length);
    }

    @Test
    void callsAFunctionWithoutJnaOnTheClassPath() {
        assertThat(libc.getpid()).isEqualTo(ProcessHandle.current().pid());
        assertThat(Libc.class.getResource("/com/sun/jna/Native.class")).isNull();
        assertThat(System.getProperty("jna.tmpdir")).isNull();
    }

    @Test
    void returnsTheErrorOfTheLastCall() {
        assertThat(libc.close(-1)).isEqualTo(-1);
        assertThat(Libc.errno()).isEqualTo(EBADF);
    }

    @Test
    void returnsTheAddressOfTheBuffersPosition() {
        ByteBuffer memory = Libc.allocate(4).put(new byte[] {1, 2, 3, 4}).position(2);
        byte[] copy = new byte[2];

        var unused = libc.memcpy(copy, Libc.address(memory), copy.length);

        assertThat(copy).containsExactly(memory.get(2), memory.get(3)).containsExactly(3, 4);
    }
}
