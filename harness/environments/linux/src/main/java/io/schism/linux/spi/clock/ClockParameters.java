package io.schism.linux.spi.clock;

import io.schism.nemesis.control.ClockControl.Skew;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * The parameter block that the {@link Stub} reads. Each clock is skewed by {@code t' = t + offset + ((t - anchor) *
 * drift >> 32)}. Immutable.
 *
 * @param wall the skew of the wall clock
 * @param monotonic the skew of the monotonic clock
 */
record ClockParameters(LinearSkew wall, LinearSkew monotonic) {
    static final int BYTES = 64;

    /**
     * Returns the parameters for skewing the wall and monotonic clocks, starting at the true clock readings
     * {@code wallNow} and {@code monotonicNow}, in nanoseconds.
     */
    static ClockParameters of(Skew wall, long wallNow, Skew monotonic, long monotonicNow) {
        return new ClockParameters(LinearSkew.of(wall, wallNow), LinearSkew.of(monotonic, monotonicNow));
    }

    static ClockParameters decode(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return new ClockParameters(
                new LinearSkew(buffer.getLong(), buffer.getLong(), buffer.getLong(), buffer.getLong()),
                new LinearSkew(buffer.getLong(), buffer.getLong(), buffer.getLong(), buffer.getLong()));
    }

    byte[] encode() {
        ByteBuffer buffer = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (LinearSkew line : new LinearSkew[] {wall, monotonic}) {
            buffer.putLong(line.offset).putLong(line.anchor).putLong(line.drift).putLong(line.counter);
        }
        return buffer.array();
    }

    /**
     * The skew of one clock, as a linear function of the true time.
     *
     * @param offset the constant offset, in nanoseconds
     * @param anchor the true time at which the drift starts, in nanoseconds on that clock
     * @param drift nanoseconds gained per nanosecond, as a signed 32.32 fixed-point number
     * @param counter the address of a writable 64-bit word that counts the readings, each of which then gains a
     *     nanosecond; or {@link #NO_COUNTER}
     */
    record LinearSkew(long offset, long anchor, long drift, long counter) {
        static final long NO_COUNTER = 0;

        private static final double ONE = 1L << 32;

        static LinearSkew of(Skew skew, long now) {
            return new LinearSkew(skew.offset().toNanos(), now, Math.round(skew.drift() * ONE), NO_COUNTER);
        }

        /** Returns how far the skewed clock is ahead of the true clock at true time {@code now}. */
        Duration offsetAt(long now) {
            long gained = (Math.multiplyHigh(now - anchor, drift) << 32) | (((now - anchor) * drift) >>> 32);
            return Duration.ofNanos(offset + gained);
        }
    }
}
