package io.schism.nightly.internal.campaign;

import io.schism.core.spi.options.RunOptions;
import io.schism.nemesis.schedule.Durations;
import io.schism.nightly.internal.campaign.Matrix.InvalidValueException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The options of {@code schism test} that a target in {@code nightly.yaml} sets under the same names. */
record TargetOptions(
        Optional<String> compose, Optional<String> image, Optional<Integer> nodes, Optional<String> timeLimit) {
    static final TargetOptions NONE =
            new TargetOptions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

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

    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        compose.ifPresent(file -> arguments.addAll(List.of("--compose", file)));
        image.ifPresent(name -> arguments.addAll(List.of("--image", name)));
        nodes.ifPresent(count -> arguments.addAll(List.of("--nodes", count.toString())));
        timeLimit.ifPresent(limit -> arguments.addAll(List.of("--time-limit", limit)));
        return arguments;
    }

    /** Sets the options that determine which faults are available. */
    void applyTo(RunOptions run) {
        compose.map(Path::of).ifPresent(run::compose);
        image.ifPresent(run::image);
        nodes.ifPresent(run::nodes);
    }
}
