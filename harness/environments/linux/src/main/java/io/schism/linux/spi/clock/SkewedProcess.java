package io.schism.linux.spi.clock;

import io.schism.linux.spi.clock.TargetProcess.AddressRange;
import io.schism.nemesis.control.ClockControl.Skew;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Skews the clocks of one process by patching its vDSO. A single write puts the {@link Stub} into the padding after the
 * vDSO image and overwrites the start of each time function with a jump to the stub. Healing removes the jumps. The
 * process is stopped during each write, with no thread inside the vDSO, so no thread ever executes half-written code.
 * The stub is never removed: a thread that a signal interrupted inside the stub appears to be outside the vDSO, but
 * returns to it later. Not thread-safe.
 *
 * <p>The location of the jump and the order of the steps follow Chaos Mesh's TimeChaos. Schism adds the drift, and
 * places the stub in the padding, which needs no new memory mapping.
 */
final class SkewedProcess {
    private static final int MAX_ATTEMPTS = 50;

    private final TargetProcess process;
    private final AddressRange range;
    private final byte[] original;
    private final Stub stub;
    private final int stubOffset;
    private final Map<Integer, byte[]> jumps;
    private final long monotonicClockOffset;

    /**
     * Creates a handle for a process whose vDSO is mapped at {@code range}.
     *
     * @param original the unpatched bytes of the whole vDSO mapping
     * @param stubOffset the offset of the stub in the mapping
     * @param jumps the jump instruction for each time function, keyed by the function's offset in the mapping
     */
    private SkewedProcess(
            TargetProcess process,
            AddressRange range,
            byte[] original,
            Stub stub,
            int stubOffset,
            Map<Integer, byte[]> jumps)
            throws IOException {
        this.process = process;
        this.monotonicClockOffset = process.monotonicClockOffset();
        this.range = range;
        this.original = original;
        this.stub = stub;
        this.stubOffset = stubOffset;
        this.jumps = jumps;
    }

    /**
     * Reads the vDSO of a process without modifying it.
     *
     * @throws IOException if the vDSO is unreadable, has an unsupported format, or has no room for the stub
     */
    static SkewedProcess of(TargetProcess process) throws IOException {
        AddressRange range = process.vdso();
        byte[] mapped = process.read(range.start(), Math.toIntExact(range.end() - range.start()));
        try {
            VdsoImage image = VdsoImage.parse(mapped);
            Stub stub = image.stub();
            int end = image.end();
            int length = stub.code().length;
            if (end + length > mapped.length) {
                throw new IOException("no room for the stub after the vDSO of " + process + ": " + length
                        + " bytes needed, " + (mapped.length - end) + " available");
            }
            Map<Integer, byte[]> jumps = new LinkedHashMap<>();
            stub.entries()
                    .forEach((name, entry) -> image.function(name).ifPresent(offset -> {
                        long from = range.start() + offset;
                        int firstWord = ByteBuffer.wrap(mapped)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .getInt(offset);
                        jumps.put(offset, stub.redirect(firstWord, from, range.start() + end + entry));
                    }));
            if (jumps.isEmpty()) {
                throw new IOException("the vDSO of " + process + " has none of the functions "
                        + stub.entries().keySet());
            }
            process.writeIfAbandoned(range.start(), Arrays.copyOf(mapped, end));
            return new SkewedProcess(process, range, mapped, stub, end, jumps);
        } catch (IllegalArgumentException e) {
            throw new IOException(process + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether a process runs the program that was read. In another, or after an exec, the vDSO has moved. */
    boolean isProgramOf(TargetProcess other) throws IOException {
        return other.vdso().equals(range);
    }

    /** Skews both clocks from now on, replacing any previous skew. */
    void skew(Skew wall, Skew monotonic) throws IOException {
        whileOutsideTheVdso(() -> {
            byte[] code = stub.code();
            byte[] parameters = ClockParameters.of(wall, wallNow(), monotonic, monotonicNow())
                    .encode();
            System.arraycopy(parameters, 0, code, stub.parametersOffset(), parameters.length);
            byte[] image = original.clone();
            System.arraycopy(code, 0, image, stubOffset, code.length);
            jumps.forEach((offset, jump) -> System.arraycopy(jump, 0, image, offset, jump.length));
            process.write(range.start(), image);
        });
    }

    /** Restores the true time. */
    void restore() throws IOException {
        whileOutsideTheVdso(() -> process.write(range.start(), Arrays.copyOf(original, stubOffset)));
    }

    /** Returns the wall clock offset, as read back from the memory of the process. */
    Duration offset() throws IOException {
        Optional<ClockParameters> parameters = readParameters();
        return parameters.isEmpty() ? Duration.ZERO : parameters.get().wall().offsetAt(wallNow());
    }

    /** Returns the monotonic clock offset, as read back from the memory of the process. */
    Duration monotonicOffset() throws IOException {
        Optional<ClockParameters> parameters = readParameters();
        return parameters.isEmpty()
                ? Duration.ZERO
                : parameters.get().monotonic().offsetAt(monotonicNow());
    }

    /** Reads the stub's parameters from the process. Returns empty if any function does not jump to the stub. */
    private Optional<ClockParameters> readParameters() throws IOException {
        byte[] current = process.read(range.start(), original.length);
        for (Map.Entry<Integer, byte[]> jump : jumps.entrySet()) {
            int from = jump.getKey();
            if (!Arrays.equals(Arrays.copyOfRange(current, from, from + jump.getValue().length), jump.getValue())) {
                return Optional.empty();
            }
        }
        int parameters = stubOffset + stub.parametersOffset();
        return Optional.of(
                ClockParameters.decode(Arrays.copyOfRange(current, parameters, parameters + ClockParameters.BYTES)));
    }

    private void whileOutsideTheVdso(Change change) throws IOException {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            try (TargetProcess.Stopped stopped = process.stop()) {
                if (stopped.programCounters().stream().noneMatch(range::contains)) {
                    change.apply();
                    return;
                }
            }
            // Back off: on a busy machine the thread must be scheduled before it can leave the vDSO.
            LocalProcess.sleep(i);
        }
        throw new IOException("a thread of " + process + " was inside the vDSO in all " + MAX_ATTEMPTS + " attempts");
    }

    private long monotonicNow() {
        return System.nanoTime() + monotonicClockOffset;
    }

    private static long wallNow() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }

    @FunctionalInterface
    private interface Change {
        void apply() throws IOException;
    }
}
