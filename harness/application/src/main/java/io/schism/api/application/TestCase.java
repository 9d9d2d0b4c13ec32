package io.schism.api.application;

import java.util.List;
import java.util.OptionalLong;

/**
 * The steps of a leader and one follower. Any sublist of the steps is a case too. Immutable.
 *
 * @param path how the follower reaches the end of the log; {@link ReplicaPath#LEADER} if there is no follower
 * @param focus selects the values that the case's generators favor; see {@link Choices}
 */
record TestCase(ReplicaPath path, OptionalLong focus, List<CaseStep> steps) {
    TestCase {
        steps = List.copyOf(steps);
    }

    TestCase with(List<CaseStep> otherSteps) {
        return new TestCase(path, focus, otherSteps);
    }

    Choices choices(CaseStep step) {
        return new Choices(step.seed(), focus, step.choices());
    }
}
