package io.schism.explore.internal.run;

import io.schism.explore.internal.compare.Suspect;
import io.schism.results.spi.spec.Needs;
import java.util.List;
import java.util.Optional;

/**
 * What a search has learned about the failure that ended it.
 *
 * @param needs the faults and the other settings in its schedule
 * @param replays for each replay, whether it recurred and the nodes reacted as recorded
 * @param harm a continuation of its schedule in which a broken rule harms a client
 */
public record Investigation(Suspect failure, Needs needs, List<Boolean> replays, Optional<SavedSchedule> harm) {}
