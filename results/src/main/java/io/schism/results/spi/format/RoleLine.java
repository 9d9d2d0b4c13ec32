package io.schism.results.spi.format;

import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;

/** A line of {@code roles.jsonl}: a role change, or the number of snapshots that a node installed. Readers ignore {@code since}. */
public record RoleLine(
        long time,
        @Omissible @Nullable Long since,
        String node,
        @JsonSetter(nulls = Nulls.SET) @Nullable String role,
        long term,
        @Omissible @Nullable Long snapshots) {
    public static final StoredFormat<RoleLine> FORMAT = StoredFormat.of(RoleLine.class);
}
