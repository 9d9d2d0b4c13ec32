package io.schism.nightly.internal.campaign;

import io.schism.api.bugs.KnownBug;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Options;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.results.spec.Expectation;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Plays the test of a known bug, with seeds from 1 on each build. Unlike a file, the test comes from installed code, and so
 * may select a binary.
 */
final class KnownBugReplay implements Replayer.Recording {

    private final KnownBug bug;
    private final Options options;
    private final Map<String, Long> trialsByBinary = new HashMap<>();
    private volatile Optional<RunReplay> playing = Optional.empty();

    KnownBugReplay(KnownBug bug, Options options) {
        this.bug = options.overrides()
                .find(TestKey.WORKLOAD)
                .map(bug::withWorkload)
                .orElse(bug);
        this.options = options;
    }

    @Override
    public String system() {
        return bug.system();
    }

    @Override
    public boolean lockStep() {
        return false;
    }

    @Override
    public int attempts() {
        return bug.attempts();
    }

    @Override
    public Trial play(Optional<String> binary) {
        if (binary.isEmpty() && !bug.requirement().versions().isEmpty()) {
            String version =
                    options.plugins().system(system()).create().description().getOrDefault("version", "");
            bug.unsupportedReason(version).ifPresent(reason -> {
                throw new IllegalArgumentException(reason);
            });
        }
        Expectation expected = new Expectation("", bug.signature() == null ? "" : bug.name(), "", "", 0, 0, List.of());
        long seed = trialsByBinary.merge(binary.orElse(""), 1L, Long::sum);
        return run(
                bug.reproduction().with(TestKey.SEED, seed).with(TestKey.EXPECT, expected),
                options.overrides().withOptional(TestKey.BINARY, binary));
    }

    /** What distinguishes the control from the reproduction, such as a fixed version, outranks the user's options. */
    @Override
    public Optional<Trial> playControl(Optional<String> binary) {
        TestSpec overrides = options.overrides()
                .withOptional(TestKey.BINARY, binary)
                .overriddenBy(bug.control().differenceFrom(bug.reproduction()));
        return Optional.of(run(bug.control().with(TestKey.SEED, 1L), overrides));
    }

    private Trial run(TestSpec test, TestSpec overrides) {
        RunReplay replay = new RunReplay(new RunReproducer(test), options.withOverrides(overrides));
        playing = Optional.of(replay);
        return replay.play(Optional.empty());
    }

    @Override
    public void stop() {
        playing.ifPresent(RunReplay::stop);
    }
}
