package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.cli.spi.console.Interrupts;
import io.schism.results.spi.store.RunStoreException;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Evaluator;
import io.schism.tune.internal.Recommendation;
import io.schism.tune.internal.TunedDeployment;
import io.schism.tune.internal.Tuning;
import io.schism.tune.internal.observation.Observations;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the user asks about a deployment: advice, confirmed advice, or the check of one setting.
 *
 * @param checked the setting to check; empty for advice
 * @param confirm whether advice is tested with real servers
 * @param given returns whether the command line or the file has an option
 * @param ignoredKeys the keys of the servers' configuration that cannot be applied
 * @param sizeSource how the size of the cluster is known; empty if the options or the data state it
 * @param assumptions the values on which no change may depend
 * @param command the command that tunes the same cluster if {@code --pause} is added
 */
record TuneRequest(
        Advisor advisor,
        CurrentSetting current,
        Optional<Timeouts> checked,
        boolean confirm,
        Duration budget,
        long seed,
        Predicate<String> given,
        List<String> ignoredKeys,
        String sizeSource,
        List<Assumption> assumptions,
        String command) {

    /**
     * A report, and the directory for its files.
     *
     * @param unwritable why that directory could not take a measurement
     */
    record Response(TuneReport report, Path directory, Optional<RunStoreException> unwritable) {
        /** Writes the report's files, and returns why that failed, if it did. */
        Optional<RunStoreException> store(Instant started) {
            try {
                if (unwritable.isEmpty()) {
                    report.write(directory, started);
                }
                return unwritable;
            } catch (RunStoreException e) {
                return Optional.of(e);
            }
        }
    }

    /** Simulates, and measures if that is asked for. An interrupted measurement resumes in its own directory. */
    Response run(Path newDirectory, PrintWriter progress) throws IOException {
        Evaluator evaluator = advisor.evaluator();
        Optional<StallForecast> predicted = concernsObservedSetting() ? advisor.replayObserved() : Optional.empty();
        List<Objection> objections = new ArrayList<>(objections(predicted));
        Recommendation result = checked.map(
                        setting -> new Recommendation(evaluator.evaluate(setting), Optional.empty(), List.of()))
                .orElseGet(() -> Recommendation.simulated(advisor));
        List<String> remarks = describeInput();
        Optional<String> software = Optional.empty();
        Path directory = newDirectory;
        Optional<RunStoreException> unwritable = Optional.empty();
        if (checked.isPresent() || confirm) {
            Timeouts setting = result.evaluation().setting();
            if (!evaluator.isWorthMeasuring(setting)) {
                remarks.add("No cluster was started, because the setting cannot work.");
            } else if (checked.isPresent()
                    && Conclusion.of(result, objections, advisor).decisive().isPresent()) {
                remarks.add("No cluster was started, because the logs and metrics rule out an approval.");
            } else {
                TunePlan plan = new TunePlan(this, deployment().conditions().software(setting));
                Optional<Path> interrupted = plan.unfinished(newDirectory.resolveSibling(""));
                interrupted.ifPresent(before -> progress.println("resuming " + before + "; delete it to start again"));
                directory = interrupted.orElse(newDirectory);
                try {
                    plan.save(directory);
                    result = measure(directory, progress);
                    software = Optional.of(plan.software());
                    remarks.addAll(testConditions());
                } catch (RunStoreException e) {
                    if (checked.isPresent()) {
                        throw e; // unlike advice, a check has no result without its measurement
                    }
                    unwritable = Optional.of(e);
                }
            }
        }
        result.advice()
                .ifPresent(advice -> assumptions.forEach(
                        each -> each.objectTo(advice, advisor.preferences()).ifPresent(objections::add)));
        TuneReport.Provenance provenance = new TuneReport.Provenance(
                current, software, ignored(software.isPresent()), remarks, given.test("--deployment"), command);
        return new Response(new TuneReport(result, advisor, objections, predicted, provenance), directory, unwritable);
    }

    TunedDeployment deployment() {
        return advisor.evaluator().deployment();
    }

    private Recommendation measure(Path directory, PrintWriter progress) {
        Tuning tuning = new Tuning(advisor.evaluator(), budget, directory, line -> {
            progress.println(line);
            progress.flush();
        });
        try (Interrupts interrupts = Interrupts.handledBy(Thread.currentThread()::interrupt)) {
            Recommendation result = checked.map(tuning::check).orElseGet(() -> tuning.confirm(advisor));
            progress.println();
            return result;
        }
    }

    /** Returns whether the result is about the setting with which the logs and metrics were recorded. */
    private boolean concernsObservedSetting() {
        return !deployment().stalls().observed().isEmpty()
                && !checksOnlySessions()
                && checked.map(setting -> setting.equals(current.timeouts())
                                && advisor.evaluator().obstacle(setting).isEmpty())
                        .orElse(true);
    }

    private boolean checksOnlySessions() {
        return deployment().limits().elections().isEmpty();
    }

    private List<Objection> objections(Optional<StallForecast> predicted) {
        Observations observed = deployment().stalls().observed();
        boolean pauseStated = deployment().pause().isPresent();
        if (concernsObservedSetting()) {
            return Objection.toAdvice(advisor.evaluator(), current, predicted);
        }
        if (observed.isEmpty() && current.assumed() && given.test("--current")) {
            return List.of(new Objection(
                    Objection.Reach.SETTING,
                    "the file leaves a timeout to its chart, installer or image. Pass the configuration that it"
                            + " generates, or the timeouts, with --current."));
        }
        // For a lease TTL, the logs may be those of clients, which show no elections.
        return observed.isEmpty() || checksOnlySessions()
                ? observed.logs()
                        .map(logs -> Objection.toLogs(observed, logs, pauseStated))
                        .orElse(List.of())
                : Objection.toInput(observed, pauseStated);
    }

    private List<String> describeInput() {
        List<String> remarks = new ArrayList<>();
        Conditions conditions = deployment().conditions();
        boolean concernsCurrent = !deployment().stalls().observed().isEmpty()
                || checked.map(current.timeouts()::equals).orElse(true);
        remarks.add(
                "Cluster: " + conditions.nodes() + " members" + (sizeSource.isEmpty() ? "" : " (" + sizeSource + ")")
                        + (concernsCurrent
                                ? ", " + conditions.describe(current.timeouts()) + " (" + current.source() + ")"
                                : "")
                        + ".");
        if (assumptions.stream().anyMatch(each -> each.option().equals("--rtt"))) {
            remarks.add("The round trip is assumed to be zero; see --rtt.");
        }
        if (conditions.replicatesUnevenly()) {
            remarks.add("Simulated and virtual failovers assume that a follower is behind in half of them, as under"
                    + " load. The intervals of the requirements hold for any share.");
        }
        return remarks;
    }

    private List<String> testConditions() {
        Conditions conditions = deployment().conditions();
        List<String> remarks = new ArrayList<>();
        conditions
                .timeouts()
                .departures(conditions.settings())
                .forEach(text -> remarks.add("On the tested servers: " + text));
        if ((deployment().stalls().disk() || !deployment().spikes().isEmpty()) && !conditions.canBlockSyncs()) {
            remarks.add("Slow fsyncs need --env local and FUSE, so they were "
                    + (conditions.syncsInBackground() ? "only simulated." : "injected as pauses."));
        }
        remarks.add(ClusterOptions.machineNote(conditions));
        remarks.remove("");
        return remarks;
    }

    private Map<String, List<String>> ignored(boolean measured) {
        Map<String, List<String>> ignored = new LinkedHashMap<>();
        ignored.put("in the configuration", ignoredKeys);
        if (!measured) {
            ignored.put(
                    "without real servers",
                    Stream.concat(
                                    Stream.of("--binary", "--image", "--data", "--budget")
                                            .filter(given),
                                    deployment().conditions().settings().keySet().stream())
                            .toList());
        }
        if (checked.isPresent()) {
            ignored.put(
                    "by --check",
                    Stream.of("--margin", "--minimize", "--try", "--confirm")
                            .filter(given)
                            .toList());
        }
        if (deployment().stalls().observed().isEmpty()
                && deployment().pause().isEmpty()
                && deployment().spikes().isEmpty()) {
            ignored.put(
                    "without stalls", Stream.of("--max-elections").filter(given).toList());
        }
        ignored.values().removeIf(List::isEmpty);
        return ignored;
    }
}
