package io.schism.core.spi.run;

import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.internal.faults.PlanFile;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Plays one kind of recording again, for {@code replay}, {@code bisect} and the regression files of a campaign. A
 * module adds a kind by listing a public implementation in {@code META-INF/services/io.schism.core.spi.run.Replayer}.
 *
 * <p>A recording is untrusted data. Whatever could name a program, a file or a host must come from the {@link Options}.
 */
public interface Replayer {
    /**
     * Reads a recording, without running anything.
     *
     * @param path {@code builtin:NAME}, a run directory, or a regular file
     * @return empty if it is of another kind
     * @throws UsageException if it is damaged, or needs something that the options lack
     */
    Optional<Recording> read(Path path, Options options) throws IOException;

    /**
     * Reads a recording with the installed replayer of its kind.
     *
     * @throws UsageException if that fails; the message is one line that starts with the path
     */
    static Recording open(Path given, Options options) {
        Path path = RunStore.directoryOf(given);
        try {
            if (path.toString().startsWith(TestSpec.BUILTIN) || Files.isDirectory(path) || Files.isRegularFile(path)) {
                for (Replayer replayer : ServiceLoader.load(Replayer.class)) {
                    Optional<Recording> recording = replayer.read(path, options);
                    if (recording.isPresent()) {
                        return recording.get();
                    }
                }
                if (LockStepService.installed().isEmpty()) {
                    throw new UsageException("it cannot be replayed in real time, and " + LockStepService.MISSING);
                }
            }
        } catch (IOException e) {
            throw new UsageException(path + " cannot be read (" + e + ")", e);
        } catch (InputException | RunStoreException e) {
            throw new UsageException(path + ": " + e.getMessage(), e);
        }
        throw new UsageException(path + " is nothing that this Schism can replay; specify a run directory,"
                + " a test file, a plan or a schedule");
    }

    /**
     * Returns the content of a test file, or of that of a run; empty if the path is neither.
     *
     * @throws UsageException if it is not YAML
     */
    static Optional<InputValue> testAt(Path path) {
        Path file = Files.isDirectory(path) ? path.resolve(TestFile.NAME) : path;
        return TestFile.hasExtension(file) && Files.isRegularFile(file)
                ? Optional.of(InputValue.parse(TextFiles.read(file)))
                : Optional.empty();
    }

    /**
     * Returns the test that injects a plan and lasts until all of its faults have ended.
     *
     * @param plan a value of {@code --plan}
     * @throws UsageException if it is missing or invalid
     */
    static TestSpec testOfPlan(Plugins plugins, Path plan) {
        return PlanFile.asTest(plugins, plan);
    }

    /**
     * What the user says about a replay.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param overrides the keys that override those of the recording, apart from the binary
     * @param baselineSources the values of {@code --baseline}, which yield {@code baseline}
     * @param runs the directory for runs
     * @param commandLine the user's command
     */
    record Options(
            Plugins plugins,
            List<String> schism,
            TestSpec overrides,
            Baseline baseline,
            List<String> baselineSources,
            Path runs,
            List<String> commandLine) {
        /** Lets {@code --client} replace the setting in which a recording has its program. */
        public Options {
            if (overrides.has(TestKey.CLIENT)) {
                overrides =
                        overrides.withSettings(Map.of(ClientProgramProvider.SETTING, overrides.get(TestKey.CLIENT)));
            }
        }

        /** Creates options without a baseline. */
        public Options(Plugins plugins, List<String> schism, TestSpec overrides, Path runs) {
            this(plugins, schism, overrides, Baseline.EMPTY, List.of(), runs, List.of());
        }

        /** Returns a copy with other overrides. */
        public Options withOverrides(TestSpec others) {
            return new Options(plugins, schism, others, baseline, baselineSources, runs, commandLine);
        }

        /** Returns the values of {@code --set}. */
        public Map<String, String> settings() {
            return overrides.get(TestKey.SET);
        }

        /** Returns the value of {@code --target-name}. */
        public Optional<String> targetName() {
            return overrides.find(TestKey.TARGET_NAME);
        }
    }

    /** A run or a reproducer that has been read. Only {@link #stop} is thread-safe. */
    interface Recording {
        /** Returns the name of the system, as for {@code --system}. */
        String system();

        /** Returns whether it is a schedule, which starts local nodes of its own and so takes no {@code --env}. */
        default boolean lockStep() {
            return false;
        }

        /** Returns the status of a failure that it has had on a build, given the trials there and those on a reference. */
        default Status status(Tally build, Tally reference) {
            return StatusRule.of(new ReferenceEvidence.Sampled(build.trials(), reference.trials(), false, 1));
        }

        /** Returns the values of {@code --set} that it has recorded. */
        default Map<String, String> settings() {
            return Map.of();
        }

        /**
         * Plays it once, and stores that run.
         *
         * @param binary the value of {@code --binary}
         * @throws UsageException if the binary, a setting or an option is rejected
         */
        Trial play(Optional<String> binary);

        /** Returns the time for which a trial runs its load, if that is known. */
        default Duration duration() {
            return Duration.ZERO;
        }

        /** Returns how many trials it may take to fail once, if that has been measured. */
        default int attempts() {
            return 1;
        }

        /** Plays the control, which lacks only the cause of the failure and so should pass; empty if there is none. */
        default Optional<Trial> playControl(Optional<String> binary) {
            return Optional.empty();
        }

        /**
         * Plays it once more on two builds, and returns their reactions without storing a run.
         *
         * @return empty unless it is played in lock-step
         * @throws IOException if the builds cannot be compared; the message says why
         */
        default Optional<SideBySide> compare(Optional<String> binary, String against) throws IOException {
            return Optional.empty();
        }

        /** Returns whether it records a difference in a response, which only {@link #compareResponses} can show. */
        default boolean showsDifference() {
            return false;
        }

        /**
         * Compares what the clients of two builds receive, without storing a run.
         *
         * @return empty unless it is played in lock-step
         */
        default Optional<Result> compareResponses(Optional<String> binary, String against) {
            return Optional.empty();
        }

        /** Ends the current trial early. */
        void stop();
    }

    /** What a trial says about the recorded bug. */
    enum Finding {
        /** The build has it. */
        FAILED,
        /** The run reached the bug's condition, and the bug did not show. It may have had another failure. */
        PASSED,
        /** The run did not reach that condition, or was not checked completely. */
        INCONCLUSIVE
    }

    /**
     * One play of a recording.
     *
     * @param verdict the verdict of the run under the baseline; never valid if the finding is inconclusive
     * @param divergence the first difference from the recording
     * @param directory the run directory; empty if the run did not get that far
     * @param summary describes the run for the console
     * @param details further members for {@code --json}
     */
    record Trial(
            Finding finding,
            Verdict verdict,
            String reason,
            Optional<String> divergence,
            Optional<Path> directory,
            List<String> summary,
            Map<String, Object> details) {
        /** Describes the trial in one line. */
        public String describe() {
            return switch (finding) {
                case FAILED -> "failed: " + reason;
                case PASSED ->
                    (verdict == Verdict.INVALID ? "passed, but had another failure: " + reason : "passed")
                            + divergence
                                    .map(difference -> " (" + difference + ")")
                                    .orElse("");
                case INCONCLUSIVE -> "inconclusive: " + reason;
            };
        }
    }
}
