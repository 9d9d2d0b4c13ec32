package io.schism.explore.internal.search;

import java.util.Optional;

/**
 * A tour with the value of a setting that some code needs in order to run. A {@link TourIndex} lists it as {@code
 * TOUR+SETTING=VALUE}.
 */
record TourVariant(String tour, String setting, String value) {
    /** Parses a word of an index. Returns empty for a plain tour. */
    static Optional<TourVariant> parse(String id) {
        String[] parts = id.split("[+=]", 3);
        return parts.length == 3 ? Optional.of(new TourVariant(parts[0], parts[1], parts[2])) : Optional.empty();
    }

    String id() {
        return tour + "+" + setting + "=" + value;
    }
}
