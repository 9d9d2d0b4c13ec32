package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.cluster.FaultStep;
import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.metrics.RunMetrics;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The parts of a report that assume that its run took place in real time. {@link StepPresentation} replaces them. */
sealed class Presentation permits StepPresentation {
    private static final int MAX_FAULTS = 40;

    final RunRecord run;
    final RunInfo info;

    Presentation(RunRecord run) {
        this.run = run;
        this.info = run.info();
    }

    static Presentation of(RunRecord run) {
        return run.info().inLockStep() ? new StepPresentation(run) : new Presentation(run);
    }

    /** Names what ran: {@code Workload register}. */
    String subject() {
        String test = info.testName()
                .map(name -> "Test " + name + " on " + info.software() + ", workload ")
                .orElse("Workload ");
        return test + info.workload();
    }

    /** Summarizes the run in sentences. */
    List<String> summary(Verdict verdict, RunMetrics metrics) {
        return RunDescription.of(run, verdict, metrics);
    }

    /** Explains the times in a table of events. */
    String timeLegend() {
        return "Times are in seconds since the cluster became ready";
    }

    /** Returns whether the run goes on after its last request and its last fault, as a test's own code does. */
    boolean outlastsRequests() {
        return !ApplicationEvents.of(run).events().isEmpty()
                || (run.result() != null && ApplicationEvents.onlyTestFailed(Failure.in(run.result())));
    }

    /** Returns the end of the viewer's time axis, given the time of its last Raft event, both in nanoseconds. */
    long endOfAxis(long lastEvent) {
        return Report.end(run);
    }

    /** Returns the steps that reproduce the run without Schism. */
    List<String> stepsToReproduce() {
        List<String> steps = new ArrayList<>();
        steps.add("Start " + Formats.count(info.nodes().size(), "node") + " of " + info.software()
                + (info.settings().isEmpty() ? "" : " with " + info.describeSettings()) + ".");
        steps.add(info.testName()
                .map(name -> "Run the test " + name + ".")
                .orElse("Run the " + info.workload() + " workload with " + Formats.count(info.concurrency(), "client")
                        + "."));
        boolean invalid = run.result() != null && run.result().verdict() == Verdict.INVALID;
        long until = invalid ? RunDiagram.violationTime(run).orElse(Long.MAX_VALUE) : Long.MAX_VALUE;
        List<FaultPeriod> faults = run.faults().stream()
                .filter(fault -> fault.verified() && fault.start() <= until)
                .sorted(Comparator.comparingLong(FaultPeriod::start))
                .toList();
        int omitted = Math.max(0, faults.size() - MAX_FAULTS);
        if (omitted > 0) {
            steps.add("Inject " + Formats.count(omitted, "earlier fault") + ", as the command below does.");
        }
        for (FaultPeriod fault : faults.subList(omitted, faults.size())) {
            Long healed = fault.healed();
            steps.add("At " + Formats.timestamp(fault.start())
                    + (healed == null ? "" : ", for " + Formats.duration(healed - fault.start())) + ": "
                    + FaultStep.describe(fault, info.nodes(), run.roles()) + ".");
        }
        return steps;
    }

    /** Returns the file in the run directory that reproduces the failure exactly. */
    Optional<String> reproducer() {
        return Optional.empty();
    }

    /** Returns whether {@code schism replay} accepts the run directory. */
    boolean replayable() {
        return true;
    }

    /** Returns the content of {@code summary.md}, if the run has that file. */
    Optional<String> markdown(Result result, Path directory) {
        return Optional.empty();
    }
}
