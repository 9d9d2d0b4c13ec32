package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.run.Replayer;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a case of the Raft lab again. Its program, and the settings that hold its arguments and mapping, come from the
 * user.
 */
public final class LabReplayer implements Replayer {
    @Override
    public Optional<Recording> read(Path path, Options options) throws IOException {
        return Replayer.testAt(path)
                .map(TestFile::read)
                .filter(test -> test.has(TestKey.CASE))
                .map(test -> new RecordedCase(test.untrusted(), options));
    }

    private static final class RecordedCase implements Recording {
        private final TestSpec test;
        private final LabCase labCase;
        private final Optional<SearchPlan> plan;
        private final Options options;
        private volatile Optional<RaftLab> playing = Optional.empty();

        RecordedCase(TestSpec recorded, Options options) {
            this.test = recorded.overriddenBy(options.overrides());
            this.labCase = LabCase.named(test.get(TestKey.CASE));
            this.options = options;
            this.plan = labCase == LabCase.SEARCH ? Optional.of(SearchPlan.of(test)) : Optional.empty();
            (plan.isPresent() ? test.without(TestKey.NODES, TestKey.SEED, TestKey.STEPS) : test)
                    .requireOnly("in the Raft lab", TestKey.CASE, TestKey.SET, TestKey.TIME_LIMIT, TestKey.NEEDS);
            recorded.get(TestKey.SET).forEach((name, value) -> {
                if (!options.settings().containsKey(name)) {
                    throw new UsageException(
                            "it sets " + name + ", which could name a file; read it, and repeat it with --set " + name
                                    + "=VALUE if you trust it");
                }
            });
        }

        @Override
        public String system() {
            return RaftLab.SYSTEM;
        }

        @Override
        public Trial play(Optional<String> binary) {
            String program =
                    binary.orElseThrow(() -> new UsageException("the case needs your node; add --binary FILE"));
            RaftLab lab = new RaftLab(
                    options.plugins(),
                    new RaftLab.Setup(
                            program,
                            options.settings(),
                            test.get(TestKey.TIME_LIMIT),
                            options.runs(),
                            options.commandLine()));
            playing = Optional.of(lab);
            CaseOutcome played = plan.map(steps -> lab.run(new StepPlayer(steps), () -> false))
                    .orElseGet(() -> lab.run(labCase));
            CaseOutcome outcome = played.deferredFailure()
                    .filter(deferred -> played.verdict() != Verdict.INVALID)
                    .orElse(played);
            Finding finding = switch (outcome.verdict()) {
                case INVALID -> Finding.FAILED;
                case VALID -> Finding.PASSED;
                case UNKNOWN -> Finding.INCONCLUSIVE;
            };
            List<String> summary = new ArrayList<>(List.of(outcome.verdict().name() + "  " + labCase.id(), ""));
            summary.addAll(outcome.details());
            summary.addAll(lab.warnings());
            return new Trial(
                    finding,
                    outcome.verdict(),
                    outcome.reason(),
                    Optional.empty(),
                    Optional.of(outcome.directory().path()),
                    summary,
                    Map.of());
        }

        @Override
        public void stop() {
            playing.ifPresent(RaftLab::stop);
        }
    }
}
