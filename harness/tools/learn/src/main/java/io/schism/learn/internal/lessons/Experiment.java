package io.schism.learn.internal.lessons;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import java.util.List;

/** An experiment that answers a question of a lesson. Immutable. */
public sealed interface Experiment {
    /** Returns whether it should be valid or invalid. A lesson is rejected if its recording disagrees. */
    Verdict expected();

    /**
     * A schedule, played in lock-step.
     *
     * @param name the name of its file
     * @param schedule the text of that file
     */
    record Stepped(String name, String schedule, Verdict expected) implements Experiment {
        /** Returns what to draw, or throws a {@link UsageException} that names the file and the line. */
        Storyboard storyboard(Recordings.Recorded recorded, String language) {
            try {
                return Storyboard.of(Commentary.of(schedule, language), recorded);
            } catch (InputException e) {
                throw new UsageException(name + ": " + e.getMessage(), e);
            }
        }
    }

    /**
     * A hand-written history of one register with initial value 0, checked by the same checker as real runs.
     *
     * @param requests each {@code CLIENT write VALUE FROM-TO} or {@code CLIENT read VALUE FROM-TO}
     */
    record HandWritten(List<String> requests, Verdict expected) implements Experiment {
        public HandWritten {
            requests = List.copyOf(requests);
        }
    }
}
