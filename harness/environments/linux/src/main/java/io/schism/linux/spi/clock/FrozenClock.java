package io.schism.linux.spi.clock;

import io.schism.linux.spi.clock.ClockParameters.LinearSkew;
import io.schism.linux.spi.clock.TargetProcess.AddressRange;
import io.schism.linux.spi.proc.ProcessMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.OptionalInt;

/**
 * The clocks of a process, which stand still until they are set. It is the {@link Stub} of clock faults with a drift of
 * -1. Not thread-safe.
 *
 * <p>The monotonic clock also gains a nanosecond with each reading, because programs rely on a measured duration being
 * positive. It never loses that gain, so a timer expires as soon as the clocks have been advanced by its duration. The
 * number of readings differs between runs, but it takes a million to gain a millisecond. The wall clock gains nothing,
 * because servers derive IDs from it.
 *
 * <p>Randomized timeouts would still differ between runs. Where the vDSO has {@code getrandom} (Linux 6.11, x86-64),
 * the low bits of a draw of a single byte are therefore constant. Its other bits stay random, because tokens are
 * drawn byte by byte too, and so do longer draws, as for keys and IDs.
 */
public final class FrozenClock implements AutoCloseable {
    private static final long STANDSTILL = -(1L << 32);
    private static final String GETRANDOM = "__vdso_getrandom";

    /**
     * {@code cmp rsi, 1; jne ORIGINAL; push rdi; call ORIGINAL; pop rdi; and byte ptr [rdi], MASK; or byte ptr [rdi], 2;
     * ret}, without the displacements and the mask.
     */
    private static final byte[] PINNED_GETRANDOM =
            HexFormat.of().parseHex("4883fe010f850000000057e8000000005f802700800f02c3");

    private static final int END_OF_JUMP = 10;
    private static final int END_OF_CALL = 16;
    private static final int MASK = 19;

    private final ProcessMemory memory;
    private final long parameters;
    private final long counter;

    /**
     * Patches the vDSO of a process that is stopped at its {@code exec}, before its first instruction.
     *
     * @param nanos the first reading of both the wall clock and the monotonic clock
     * @param pinnedBits how many low bits of a draw of a single byte are constant: none, or 2 to 8
     * @throws IOException if the vDSO is inaccessible, has an unsupported format, or has no room
     */
    public FrozenClock(long pid, long nanos, int pinnedBits) throws IOException {
        AddressRange range = LocalProcess.vdsoOf(pid);
        // The process cannot write to its vDSO. The kernel ends the stack with a null word, to which nothing points.
        counter = LocalProcess.stackOf(pid).end() - Long.BYTES;
        memory = new ProcessMemory(pid);
        try {
            byte[] mapped = memory.read(range.start(), Math.toIntExact(range.end() - range.start()));
            parameters = range.start() + patch(mapped, pinnedBits);
            var _ = memory.writeUnlessExited(range.start(), mapped);
            set(nanos);
        } catch (IOException | IllegalArgumentException e) {
            memory.close();
            throw new IOException("cannot freeze the clock of process " + pid + ": " + e.getMessage(), e);
        }
    }

    /** Adds the replacement functions to the padding of the image, and returns the offset of their parameters. */
    private static int patch(byte[] mapped, int pinnedBits) throws IOException {
        VdsoImage image = VdsoImage.parse(mapped);
        Stub stub = image.stub();
        byte[] code = stub.code();
        int pinned = image.end() + code.length;
        if (pinned + PINNED_GETRANDOM.length > mapped.length) {
            throw new IOException("there is no room for the stub after the vDSO");
        }
        System.arraycopy(code, 0, mapped, image.end(), code.length);
        stub.entries().forEach((name, entry) -> image.redirect(mapped, name, image.end() + entry));
        OptionalInt original = image.function(GETRANDOM);
        if (pinnedBits > 0 && stub == Stub.X86_64 && original.isPresent()) {
            ByteBuffer.wrap(mapped)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(pinned, PINNED_GETRANDOM)
                    .putInt(pinned + END_OF_JUMP - Integer.BYTES, original.getAsInt() - pinned - END_OF_JUMP)
                    .putInt(pinned + END_OF_CALL - Integer.BYTES, original.getAsInt() - pinned - END_OF_CALL)
                    .put(pinned + MASK, (byte) (0xff << pinnedBits));
            image.redirect(mapped, GETRANDOM, pinned);
        }
        return image.end() + stub.parametersOffset();
    }

    /** Sets both clocks, unless the process has exited. Timers that the kernel has armed are not affected. */
    public void set(long nanos) throws IOException {
        LinearSkew wall = new LinearSkew(nanos, 0, STANDSTILL, LinearSkew.NO_COUNTER);
        LinearSkew monotonic = new LinearSkew(nanos, 0, STANDSTILL, counter);
        var _ = memory.writeUnlessExited(parameters, new ClockParameters(wall, monotonic).encode());
    }

    @Override
    public void close() throws IOException {
        memory.close();
    }
}
