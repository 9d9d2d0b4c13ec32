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
        return switch (impairment) {
            case LinkImpairment.Drop _ -> byRule(impairment, "counter drop");
            case LinkImpairment.Reset _ -> byRule(impairment, "meta l4proto tcp counter reject with tcp reset");
            case LinkImpairment.Loss loss -> {
                String rule = "numgen random mod " + PERMYRIAD + " < " + Math.round(loss.probability() * PERMYRIAD)
                        + " counter drop";
                yield new PacketImpairment(
                        loss.kind(), Optional.of(rule), Optional.of(Netem.loss(loss)), Optional.empty());
            }
            case LinkImpairment.Delay delay ->
                shaped(
                        delay,
                        Netem.delay(delay),
                        delay.delay().toNanos() + " " + delay.jitter().toNanos() + " " + delay.correlation());
            case LinkImpairment.Reorder reorder ->
                shaped(
                        reorder,
                        Netem.reorder(reorder),
                        reorder.probability() + " " + reorder.delay().toNanos());
            case LinkImpairment.Duplicate duplicate ->
                shaped(duplicate, Netem.duplicate(duplicate), String.valueOf(duplicate.probability()));
            case LinkImpairment.Corrupt corrupt ->
                shaped(corrupt, Netem.corrupt(corrupt), String.valueOf(corrupt.probability()));
            case LinkImpairment.Rate rate -> shaped(rate, Netem.rate(rate), String.valueOf(rate.bytesPerSecond()));
        };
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
