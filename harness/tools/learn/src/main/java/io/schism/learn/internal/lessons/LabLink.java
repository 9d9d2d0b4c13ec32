package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import java.util.List;

/**
 * The case of {@code schism maelstrom raft} that tests what a lesson teaches. Immutable.
 *
 * @param name the value of {@code --case}
 * @param guide the section of the lab's guide about its stage, as a path from the root of the documentation
 */
public record LabLink(String name, String guide) {
    private static final List<String> STAGES = List.of("elections", "replication", "persistence", "reads");

    /** Parses {@code STAGE CASE}, or throws a {@link UsageException}. */
    static LabLink parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+"));
        int number = STAGES.indexOf(words.get(0)) + 1;
        if (number == 0 || words.size() != 2) {
            throw new UsageException("expected Lab: STAGE CASE, with one of the stages " + String.join(", ", STAGES));
        }
        return new LabLink(words.get(1), "how-to/test-your-own-raft.md#stage-" + number + "-" + words.get(0));
    }
}
