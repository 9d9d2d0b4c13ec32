package io.schism.results.spi.store;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** The part of the first line of {@code campaign.jsonl} by which campaigns are sorted. */
public record FirstRun(Instant started) {
    public FirstRun {
        Objects.requireNonNull(started, "started");
    }

    /**
     * Returns when a campaign began; empty if it has no run.
     *
     * @throws RunStoreException if the file is unreadable, or its first line states no time
     */
    public static Optional<Instant> startedIn(Path runsFile) {
        return JsonLines.readFirst(runsFile, FirstRun.class).map(FirstRun::started);
    }
}
