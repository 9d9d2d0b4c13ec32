package io.schism.nightly.internal.execute;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.Owned;
import io.schism.nightly.internal.format.ResumeFiles;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.process.RunProcess;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.store.StoredTests;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A place for one run at a time. It notes what its run is for, so that a campaign that is resumed after {@code kill -9}
 * can record the outcome.
 *
 * @param directory holds the input and the output of its process
 */
record CampaignJob(Runner runner, CampaignDirectory directory) {
    private static final String FILE = ".assignment.json";

    /** An attempt that has started. Once stored, it is untrusted, so never execute it. */
    record Assignment(Purpose purpose, PlannedRun planned, Instant started) {
        static final StoredFormat<Assignment> FORMAT =
                ResumeFiles.Assignment.FORMAT.as(Assignment::of, Assignment::stored);

        private static Assignment of(ResumeFiles.Assignment stored) {
            ResumeFiles.Planned it = stored.planned();
            var planned = new PlannedRun(
                    it.target(),
                    it.workload(),
                    it.faults(),
                    it.command(),
                    StoredTests.read(it.test()),
                    it.extensible());
            return new Assignment(Purpose.of(stored.purpose()), planned, stored.started());
        }

        private ResumeFiles.Assignment stored() {
            PlannedRun it = planned;
            var run = new ResumeFiles.Planned(
                    it.target(),
                    it.workload(),
                    it.faults(),
                    it.command(),
                    it.test().toMap(),
                    it.extensible());
            return new ResumeFiles.Assignment(Purpose.stored(purpose), run, started);
        }

        boolean isOf(CampaignRun run) {
            return run.purpose().equals(purpose) && run.started().equals(started);
        }
    }

    /** An attempt whose process has ended. */
    record Attempt(CampaignJob job, Assignment assignment, RunProcess.ProcessOutcome outcome) {}

    void assign(Assignment assignment) {
        directory.write(FILE, Assignment.FORMAT, List.of(assignment));
    }

    /** Returns the attempt that has not been {@linkplain #release released}. */
    Optional<Assignment> assignment() {
        return JsonLines.readFirst(directory.path().resolve(FILE), Assignment.FORMAT);
    }

    /** Confirms that the attempt is recorded or discarded. */
    void release() {
        runner.recorded();
        Path file = directory.path().resolve(FILE);
        try {
            Owned.recognized(file, own -> assignment().isPresent()).delete();
        } catch (IOException e) {
            throw new EnvironmentException("cannot remove " + file + ": " + e.getMessage(), e);
        }
    }

    /** Runs the process of an attempt to its end. */
    Attempt execute(Assignment assignment, List<String> command, TestSpec test) {
        try {
            return new Attempt(this, assignment, runner.run(command, test));
        } catch (EnvironmentException | RunStoreException e) {
            return failed(assignment, e);
        }
    }

    /** Returns an attempt without a verdict. A full disk or a lack of memory ends a run, but not the campaign. */
    Attempt failed(Assignment assignment, RuntimeException error) {
        Duration took = Duration.between(assignment.started(), Instant.now());
        return new Attempt(
                this, assignment, new RunProcess.ProcessOutcome(null, String.valueOf(error.getMessage()), null, took));
    }
}
