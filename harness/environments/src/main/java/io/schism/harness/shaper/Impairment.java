package io.schism.harness.shaper;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** An effect, such as delay or corruption, on the packets of a set of links. Not thread-safe. */
interface Impairment {
    double NANOS_A_SECOND = 1e9;
    /** The longest time that a packet may queue on a rate-limited link. Packets that would wait longer are dropped. */
    long ROOM_NANOS = 500_000_000;

    /**
     * Applies the impairment to a packet.
     *
     * @param link the packet's link; each link has its own state
     * @param now a monotonic time in nanoseconds
     * @return whether the packet was affected
     */
    boolean on(String link, long now, PacketTreatment treatment);

    /**
     * Parses {@code delay NANOS JITTER_NANOS CORRELATION}, {@code duplicate PROBABILITY}, {@code reorder PROBABILITY
     * NANOS}, {@code corrupt PROBABILITY} or {@code rate BYTES_PER_SECOND}.
     */
    static Impairment parse(String[] words, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return switch (words[0]) {
            case "delay" ->
                delay(Long.parseLong(words[1]), Long.parseLong(words[2]), Double.parseDouble(words[3]), random);
            case "duplicate" -> duplicate(Double.parseDouble(words[1]), random);
            case "reorder" -> reorder(Double.parseDouble(words[1]), Long.parseLong(words[2]), random);
            case "rate" -> rate(Long.parseLong(words[1]));
            case "corrupt" -> corrupt(Double.parseDouble(words[1]), random);
            default -> throw new IllegalArgumentException("unknown impairment: " + words[0]);
        };
    }

    /**
     * Delays all packets and preserves their order.
     *
     * @param correlation how strongly each delay depends on the previous one, from 0 to 1
     */
    static Impairment delay(long delay, long jitter, double correlation, SplittableRandom random) {
        Map<String, Line> lines = new HashMap<>();
        return (link, now, treatment) -> {
            Line line = lines.computeIfAbsent(link, name -> new Line());
            double drawn = random.nextDouble(-1, 1);
            line.deviation = line.used ? correlation * line.deviation + (1 - correlation) * drawn : drawn;
            long due = now + Math.max(0, delay + Math.round(jitter * line.deviation));
            line.until = line.used ? Math.max(line.until, due) : due;
            line.used = true;
            treatment.delay(line.until - now);
            return true;
        };
    }

    /** Delays most packets so that the rest overtake them. Only packets that overtook another count as affected. */
    static Impairment reorder(double probability, long delay, SplittableRandom random) {
        Map<String, Line> lines = new HashMap<>();
        return (link, now, treatment) -> {
            Line line = lines.computeIfAbsent(link, name -> new Line());
            if (random.nextDouble() < probability) {
                return line.used && line.until > now;
            }
            line.until = now + delay;
            line.used = true;
            treatment.delay(delay);
            return false;
        };
    }

    static Impairment duplicate(double probability, SplittableRandom random) {
        return (link, now, treatment) -> {
            boolean hit = random.nextDouble() < probability;
            if (hit) {
                treatment.duplicate();
            }
            return hit;
        };
    }

    /**
     * Limits bandwidth. Each packet queues behind earlier ones for its transmission time, and is dropped if the queue
     * is too long.
     */
    static Impairment rate(long bytesPerSecond) {
        Map<String, Line> lines = new HashMap<>();
        return (link, now, treatment) -> {
            Line line = lines.computeIfAbsent(link, name -> new Line());
            long begins = line.used ? Math.max(line.until, now) : now;
            if (begins - now > ROOM_NANOS) {
                treatment.lose();
                return true;
            }
            line.until = begins + Math.round(treatment.packet().bytes().length * NANOS_A_SECOND / bytesPerSecond);
            line.used = true;
            treatment.delay(line.until - now);
            return true;
        };
    }

    /** Flips a bit after the IP header, which makes the receiver's checksum fail. */
    static Impairment corrupt(double probability, SplittableRandom random) {
        return (link, now, treatment) -> {
            boolean hit = random.nextDouble() < probability;
            if (hit) {
                treatment.flip(random.nextInt(treatment.bits()));
            }
            return hit;
        };
    }

    /** The state of an impairment for one link. */
    final class Line {
        private boolean used;
        private long until;
        private double deviation;
    }
}
