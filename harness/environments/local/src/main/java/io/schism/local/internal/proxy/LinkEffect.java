package io.schism.local.internal.proxy;

import io.schism.nemesis.control.LinkImpairment;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The effect of an active impairment on one link. Confined to the event loop, except for {@code affectedBytes}.
 *
 * @param drops whether all traffic is blocked
 * @param resets whether existing connections are reset and new ones refused
 * @param delays the source of delays, or null for none
 * @param rate the bandwidth limit, or null for none
 * @param mark the {@linkplain PacketLoss packet loss} bit to set on the link's packets, or 0 for none
 * @param affectedBytes the number of affected bytes, shared by all links of the impairment
 */
record LinkEffect(
        boolean drops,
        boolean resets,
        @Nullable Delays delays,
        @Nullable TokenBucket rate,
        int mark,
        LongAdder affectedBytes) {
    /** Returns the effect of an impairment that starts now. {@code random} supplies the jitter. */
    static LinkEffect of(LinkImpairment impairment, RandomGenerator random, LongAdder affectedBytes) {
        return switch (impairment) {
            case LinkImpairment.Drop _ -> new LinkEffect(true, false, null, null, 0, affectedBytes);
            case LinkImpairment.Reset _ -> new LinkEffect(false, true, null, null, 0, affectedBytes);
            case LinkImpairment.Delay delay ->
                new LinkEffect(false, false, new Delays(delay, random), null, 0, affectedBytes);
            case LinkImpairment.Rate rate ->
                new LinkEffect(
                        false,
                        false,
                        null,
                        new TokenBucket(rate.bytesPerSecond(), System.nanoTime()),
                        0,
                        affectedBytes);
            case LinkImpairment.Loss _,
                    LinkImpairment.Duplicate _,
                    LinkImpairment.Reorder _,
                    LinkImpairment.Corrupt _ ->
                throw new IllegalArgumentException("the proxy does not support " + impairment.kind());
        };
    }

    /** Returns the effect that subjects the link's packets to a packet loss rule. */
    static LinkEffect of(PacketLoss.Rule rule) {
        return new LinkEffect(false, false, null, null, rule.mark(), new LongAdder());
    }

    /** Returns why the proxy does not support the impairment, with a hint, or empty if it does. */
    static Optional<String> unsupportedReason(LinkImpairment impairment) {
        if (impairment instanceof LinkImpairment.Drop || impairment instanceof LinkImpairment.Reset) {
            return Optional.empty();
        }
        if (impairment instanceof LinkImpairment.Delay delay) {
            boolean valid = !delay.delay().isNegative()
                    && !delay.jitter().isNegative()
                    && delay.correlation() >= 0
                    && delay.correlation() <= 1;
            return valid
                    ? Optional.empty()
                    : Optional.of("delay (" + delay + ") needs non-negative durations and a correlation from 0 to 1");
        }
        if (impairment instanceof LinkImpairment.Rate rate) {
            return rate.bytesPerSecond() >= 1
                    ? Optional.empty()
                    : Optional.of("rate (" + rate.bytesPerSecond() + " bytes/s) must be positive; use drop for 0");
        }
        return Optional.of("the proxies of the local environment carry TCP streams, not packets; use --env docker");
    }

    /**
     * Generates non-negative delays. The jitter is drawn uniformly and correlated with the previous value by a
     * first-order autoregression.
     */
    static final class Delays {
        private final LinkImpairment.Delay delay;
        private final RandomGenerator random;
        private double deviation;

        Delays(LinkImpairment.Delay delay, RandomGenerator random) {
            this.delay = delay;
            this.random = random;
            this.deviation = random.nextDouble(-1, 1);
        }

        long nextNanos() {
            double sample = random.nextDouble(-1, 1);
            deviation = delay.correlation() * deviation + (1 - delay.correlation()) * sample;
            return Math.max(
                    0,
                    Math.round(
                            delay.delay().toNanos() + deviation * delay.jitter().toNanos()));
        }
    }

    /**
     * Limits the total bandwidth of a link's connections. Bursts last 10 ms, which is short enough to resemble a slow
     * link and long enough that the loop does not wake for every byte.
     */
    static final class TokenBucket {
        private static final long BURST_NANOS = 10_000_000;

        private final double bytesPerNano;
        private final int burst;
        private long freeAt;

        TokenBucket(long bytesPerSecond, long now) {
            this.bytesPerNano = bytesPerSecond / 1e9;
            this.burst = (int) Math.max(1, Math.min(1 << 20, Math.round(bytesPerNano * BURST_NANOS)));
            this.freeAt = now;
        }

        /** Returns how many bytes may pass now, which is 0 before {@link #nextTime()}. */
        int allowance(long now) {
            return now - freeAt >= 0 ? burst : 0;
        }

        /** Returns the earliest time at which more bytes may pass. */
        long nextTime() {
            return freeAt;
        }

        void spend(int bytes, long now) {
            long start = now - freeAt > 0 ? now : freeAt;
            freeAt = start + (long) Math.ceil(bytes / bytesPerNano);
        }
    }
}
