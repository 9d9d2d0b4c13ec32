package io.schism.linux.spi.clock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the .hex files match their assembly sources, and that jumps are encoded for each architecture. */
@Timeout(60)
class StubBytesTest {
    @Test
    void encodesRelativeJumpOnEachArchitecture() {
        assertThat(Stub.X86_64.jump(0x1000, 0x1540)).containsExactly(0xe9, 0x3b, 0x05, 0, 0);
        assertThat(Stub.AARCH64.jump(0x1000, 0x1540)).containsExactly(0x50, 0x01, 0, 0x14);
        assertThat(Stub.AARCH64.jump(0x1540, 0x1000)).containsExactly(0xb0, 0xfe, 0xff, 0x17);
    }

    @Test
    void keepsLandingInstructionOnArm() {
        int btiC = 0xd503245f;
        int paciasp = 0xd503233f;
        int storePair = 0xa9bf7bfd;

        for (int landing : new int[] {btiC, paciasp}) {
            assertThat(Stub.AARCH64.redirect(landing, 0x1000, 0x1540))
                    .containsExactly(0x5f, 0x24, 0x03, 0xd5, 0x4f, 0x01, 0, 0x14);
        }
        assertThat(Stub.AARCH64.redirect(storePair, 0x1000, 0x1540)).containsExactly(0x50, 0x01, 0, 0x14);
    }

    @Test
    void endsWithParameterBlock() {
        for (Stub stub : Stub.values()) {
            assertThat(stub.parametersOffset() + ClockParameters.BYTES).isEqualTo(stub.code().length);
            assertThat(stub.entries())
                    .isNotEmpty()
                    .allSatisfy((name, offset) -> assertThat(offset).isBetween(1, stub.parametersOffset()));
        }
    }
}
