package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Random episodes that can be played on any build. Their steps adapt to the messages that the build sends. */
public interface EpisodeSource {
    /**
     * Plays a random episode.
     *
     * @param index determines its cluster, its settings and its random choices
     * @return empty if {@code proceed} abandoned it
     */
    Optional<Episode> play(EpisodePool build, long index, BooleanSupplier proceed) throws IOException;

    /** Returns a script that takes a few random steps from any state, and then ends as the search's episodes do. */
    Stepper.Script continuation(long seed);
}
