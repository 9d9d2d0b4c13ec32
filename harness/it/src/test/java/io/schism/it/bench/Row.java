package io.schism.it.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * One row of the benchmark: a command, and the inputs on which it is timed.
 *
 * @param size describes the usual input
 * @param unit the plural of what {@link Measurement#work} counts; empty if the work is the same at both sizes
 * @param limit the default time limit of each command
 * @param missing names the tool that the row needs and this machine lacks
 */
record Row(
        String name,
        String size,
        String unit,
        Duration limit,
        Set<Trait> traits,
        Supplier<Optional<String>> missing,
        Trial trial) {

    enum Trait {
        /** Also runs at ten times the usual size. */
        SCALES,
        /** Also runs on invalid histories and on histories with timeouts. */
        HISTORIES,
        /** Porcupine checks the same histories. */
        PEER,
        /** An untimed command precedes the timed ones, because the first one fills a cache. */
        CACHED
    }

    enum Variant {
        VALID,
        INVALID,
        TIMEOUTS;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One input of a row. Its scale is 1 or 10 times the usual size. */
    record Input(Variant variant, int scale) {}

    /** Prepares an input unless it exists, and times one command on it. */
    interface Trial {
        Measurement run(Contender contender, Input input, Stopwatch stopwatch) throws IOException, InterruptedException;
    }

    static Row of(String name, String size, String unit, int limitSeconds, Trial trial) {
        return new Row(name, size, unit, Duration.ofSeconds(limitSeconds), Set.of(), Optional::empty, trial);
    }

    Row with(Trait first, Trait... more) {
        Set<Trait> all = EnumSet.of(first, more);
        all.addAll(traits);
        return new Row(name, size, unit, limit, all, missing, trial);
    }

    Row unlessMissing(Supplier<Optional<String>> tool) {
        return new Row(name, size, unit, limit, traits, tool, trial);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
