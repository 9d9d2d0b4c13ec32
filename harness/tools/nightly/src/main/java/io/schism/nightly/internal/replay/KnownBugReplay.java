package io.schism.nightly.internal.replay;

import io.schism.checkers.UsageException;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Options;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Plays the test of a known bug, with seeds from 1 on each build. Unlike a file, the test is trusted, and so may
 * select a binary.
 */
public final class KnownBugReplay implements Replayer.Recording {

    private final KnownBug bug;
    private final TestSpec test;
    private final Options options;
    private final Map<String, Long> trialsByBinary = new HashMap<>();
    private volatile Optional<RunReplay> playing = Optional.empty();

    public KnownBugReplay(KnownBug bug, Options options) {
        TestSpec reproducer = bug.reproducer()
                .orElseThrow(() -> new UsageException(
                        "it has no reproducer; see schism replay --list " + TestSpec.BUILTIN + bug.id()));
        this.bug = bug;
        // Another workload has its own default rate and concurrency.
        this.test = options.overrides().has(TestKey.WORKLOAD)
                ? reproducer.without(TestKey.RATE, TestKey.CONCURRENCY)
                : reproducer;
        this.options = options;
    }

    @Override
    public String system() {
        return bug.system();
    }

    @Override
    public int attempts() {
        return bug.attempts();
    }

    @Override
    public Trial play(Optional<String> binary) {
        if (binary.isEmpty() && !test.has(TestKey.BINARY) && !bug.affects("")) {
            String version =
                    options.plugins().system(system()).create().description().getOrDefault("version", "");
            if (!bug.affects(version)) {
                throw new UsageException(bug.id() + " affects " + bug.software() + ", but the default binary is "
                        + version + "; select a version with --binary");
            }
        }
        Expectation expected = new Expectation("", bug.matches().isEmpty() ? "" : bug.id(), "", "", 0, 0, List.of());
        long seed = trialsByBinary.merge(binary.orElse(""), 1L, Long::sum);
        return run(
                test.withDefault(TestKey.SEED, seed).withDefault(TestKey.EXPECT, expected),
                options.overrides().withOptional(TestKey.BINARY, binary));
    }

    /** What distinguishes the control from the reproduction, such as a fixed version, outranks the user's options. */
    @Override
    public Optional<Trial> playControl(Optional<String> binary) {
        return bug.control()
                .map(control -> run(
                        test.overriddenBy(control).with(TestKey.SEED, 1L).without(TestKey.EXPECT),
                        options.overrides().withOptional(TestKey.BINARY, binary).overriddenBy(control)));
    }

    private Trial run(TestSpec played, TestSpec overrides) {
        RunReplay replay = new RunReplay(new RunReproducer(played), options.withOverrides(overrides));
        playing = Optional.of(replay);
        return replay.play(Optional.empty());
    }

    @Override
    public void stop() {
        playing.ifPresent(RunReplay::stop);
    }
}
