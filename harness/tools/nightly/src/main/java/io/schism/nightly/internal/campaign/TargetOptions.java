package io.schism.nightly.internal.campaign;

import io.schism.nemesis.plan.Durations;
import io.schism.nightly.internal.campaign.Matrix.InvalidValueException;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import java.time.Duration;
import java.util.Optional;

/** The options of {@code schism test} that a target in {@code nightly.yaml} sets under the same names. */
record TargetOptions(
        Optional<String> compose,
        Optional<String> image,
        Optional<Integer> nodes,
        Optional<String> timeLimit,
        Optional<String> against) {
    static final TargetOptions NONE =
            new TargetOptions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    TargetOptions {
        if (compose.isPresent() && (image.isPresent() || nodes.isPresent())) {
            throw new InvalidValueException(
                    "/compose", "compose defines the nodes and their images; remove image and nodes");
        }
        if (nodes.orElse(1) < 1) {
            throw new InvalidValueException("/nodes", "nodes (" + nodes.orElseThrow() + ") must be at least 1");
        }
        if (timeLimit.isPresent()
                && Durations.parse(timeLimit.get())
                        .filter(limit -> limit.compareTo(Duration.ZERO) > 0)
                        .isEmpty()) {
            throw new InvalidValueException(
                    "/time-limit",
                    "time-limit (" + timeLimit.get() + ") is not a duration above zero; write it as "
                            + Durations.EXAMPLES);
        }
    }

    /** Returns whether the nodes come from the user's images. */
    boolean usesImages() {
        return compose.isPresent() || image.isPresent();
    }

    TestSpec test() {
        return TestSpec.EMPTY
                .withOptional(TestKey.COMPOSE, compose)
                .withOptional(TestKey.IMAGE, image)
                .withOptional(TestKey.NODES, nodes)
                .withOptional(TestKey.AGAINST, against)
                .withOptional(TestKey.TIME_LIMIT, timeLimit.flatMap(Durations::parse));
    }
}
