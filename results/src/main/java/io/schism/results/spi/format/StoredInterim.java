package io.schism.results.spi.format;

import java.util.List;

/** The content of {@code interim.json}. */
public record StoredInterim(List<Reported> violations) {
    public static final StoredFormat<StoredInterim> FORMAT = StoredFormat.of(StoredInterim.class);

    /** A violation that a checker reported during the run. */
    public record Reported(String checker, long time, long index) {}
}
