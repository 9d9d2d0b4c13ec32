package io.schism.linux.spi.network;

import io.schism.nemesis.control.LinkImpairment;
import java.util.Optional;

/**
 * Maps a {@link LinkImpairment} to each of the three mechanisms that can apply it. The rest of this package does not
 * distinguish between kinds of impairment.
 *
 * @param kind the impairment's name, for messages
 * @param rule the nftables statement, or empty if the packet filter cannot apply the impairment
 * @param netem the netem configuration, or empty if netem cannot apply it
 * @param shaper the arguments for {@link io.schism.linux.internal.shaper.Shaper}, or empty if the shaper is not needed
 */
record PacketImpairment(String kind, Optional<String> rule, Optional<Netem> netem, Optional<String> shaper) {
    private static final int PERMYRIAD = 10_000;

    static PacketImpairment of(LinkImpairment impairment) {
        if (impairment instanceof LinkImpairment.Drop) {
            return byRule(impairment, "counter drop");
        }
        if (impairment instanceof LinkImpairment.Reset) {
            return byRule(impairment, "meta l4proto tcp counter reject with tcp reset");
        }
        if (impairment instanceof LinkImpairment.Loss loss) {
            String rule = "numgen random mod " + PERMYRIAD + " < " + Math.round(loss.probability() * PERMYRIAD)
                    + " counter drop";
            return new PacketImpairment(
                    loss.kind(), Optional.of(rule), Optional.of(Netem.loss(loss)), Optional.empty());
        }
        if (impairment instanceof LinkImpairment.Delay delay) {
            return shaped(
                    delay,
                    Netem.delay(delay),
                    delay.delay().toNanos() + " " + delay.jitter().toNanos() + " " + delay.correlation());
        }
        if (impairment instanceof LinkImpairment.Reorder reorder) {
            return shaped(
                    reorder,
                    Netem.reorder(reorder),
                    reorder.probability() + " " + reorder.delay().toNanos());
        }
        if (impairment instanceof LinkImpairment.Duplicate duplicate) {
            return shaped(duplicate, Netem.duplicate(duplicate), String.valueOf(duplicate.probability()));
        }
        if (impairment instanceof LinkImpairment.Corrupt corrupt) {
            return shaped(corrupt, Netem.corrupt(corrupt), String.valueOf(corrupt.probability()));
        }
        if (impairment instanceof LinkImpairment.Rate rate) {
            return shaped(rate, Netem.rate(rate), String.valueOf(rate.bytesPerSecond()));
        }
        throw new IllegalArgumentException("unsupported link impairment: " + impairment.kind());
    }

    private static PacketImpairment byRule(LinkImpairment impairment, String rule) {
        return new PacketImpairment(impairment.kind(), Optional.of(rule), Optional.empty(), Optional.empty());
    }

    private static PacketImpairment shaped(LinkImpairment impairment, Netem netem, String arguments) {
        return new PacketImpairment(
                impairment.kind(),
                Optional.empty(),
                Optional.of(netem),
                Optional.of(impairment.kind() + " " + arguments));
    }
}
