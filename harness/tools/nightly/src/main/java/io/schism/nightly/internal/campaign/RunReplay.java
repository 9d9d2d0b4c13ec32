package io.schism.nightly.internal.campaign;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.FaultPeriod;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Options;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nightly.internal.campaign.RunProcess.Outcome;
import io.schism.results.Assessment;
import io.schism.results.Failure;
import io.schism.results.spi.file.DirectoryTree;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plays a {@link RunReproducer} with {@code schism test} in a child process, and compares that run with it. */
final class RunReplay implements Replayer.Recording {
    private final RunReproducer reproducer;
    private final Options options;
    private volatile Optional<RunProcess> playing = Optional.empty();
    private volatile boolean stopped;

    /** A difference from the recording. It is {@code decisive} if the run then says nothing about the bug. */
    private record Difference(String description, boolean decisive) {}

    /**
     * Prepares to play a reproducer.
     *
     * @throws IllegalArgumentException if it is more than data, or names something unknown
     */
    RunReplay(RunReproducer reproducer, Options options) {
        reproducer.validate(options.plugins(), options.settings().keySet());
        this.reproducer = reproducer;
        this.options = options;
    }

    @Override
    public String system() {
        return reproducer.system();
    }

    @Override
    public boolean lockStep() {
        return false;
    }

    /** Stops at the first violation. If that is not the recorded one, which it may have cut off, plays to the end. */
    @Override
    public Trial play(Optional<String> binary) {
        Trial trial = play(binary, true);
        boolean cutOff = trial.finding() != Finding.FAILED
                && trial.directory()
                        .map(RunStore::open)
                        .filter(RunDirectory::failedFast)
                        .isPresent();
        return cutOff && !stopped ? play(binary, false) : trial;
    }

    private Trial play(Optional<String> binary, boolean failFast) {
        List<String> arguments = arguments(binary);
        try {
            Path scratch = Files.createTempDirectory("schism-replay");
            try {
                RunProcess process = new RunProcess(options.schism(), scratch, options.runs());
                process.failFast(failFast);
                playing = Optional.of(process);
                Outcome outcome = process.run(arguments);
                if (process.rejectedArguments()) {
                    throw new IllegalArgumentException(outcome.reason());
                }
                return assess(outcome);
            } finally {
                DirectoryTree.remove(scratch);
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot use the temporary directory: " + e.getMessage(), e);
        }
    }

    @Override
    public void stop() {
        stopped = true;
        playing.ifPresent(RunProcess::stop);
    }

    private List<String> arguments(Optional<String> binary) {
        Map<String, String> values = new TreeMap<>(reproducer.options());
        binary.ifPresent(program -> values.put(RunReproducer.BINARY, program));
        for (String option : reproducer.needs()) {
            if (!values.containsKey(option) && !overridden(option)) {
                throw new IllegalArgumentException(
                        "the recording had --" + option + ", which a replay takes only from you; add "
                                + (option.equals(RunReproducer.BINARY) ? "" : "-- ") + "--" + option + " VALUE");
            }
        }
        values.put("system", reproducer.system());
        values.keySet().removeIf(this::overridden);
        List<String> arguments = new ArrayList<>(List.of("test"));
        values.forEach((name, value) -> arguments.addAll(List.of("--" + name, value)));
        Map<String, String> settings = new TreeMap<>(reproducer.settings());
        settings.putAll(options.settings());
        settings.forEach((name, value) -> arguments.addAll(List.of("--set", name + "=" + value)));
        arguments.add("--target-name=" + options.targetName().orElse(reproducer.target()));
        options.baselineSources().forEach(source -> arguments.addAll(List.of("--baseline", source)));
        arguments.addAll(
                reproducer.faults().isEmpty()
                        ? List.of("--faults", "none")
                        : List.of("--plan", storePlan().toString()));
        arguments.addAll(options.testOptions());
        return arguments;
    }

    private boolean overridden(String option) {
        return options.testOptions().stream().anyMatch(argument -> argument.split("=", 2)[0].equals("--" + option));
    }

    /** Stores the plan beside the runs, whose command lines refer to it. */
    private Path storePlan() {
        String plan = reproducer.plan();
        Path directory = options.runs().toAbsolutePath().resolve("plans");
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new RunStoreException("cannot create", directory, e);
        }
        Path file = directory.resolve(UUID.nameUUIDFromBytes(plan.getBytes(StandardCharsets.UTF_8)) + ".jsonl");
        AtomicFile.write(file, plan);
        return file;
    }

    private Trial assess(Outcome outcome) {
        Optional<RunDirectory> stored = Optional.ofNullable(outcome.directory()).map(RunStore::open);
        Optional<CheckResult> result = stored.flatMap(RunDirectory::readVerdict);
        Verdict verdict = Objects.requireNonNullElse(outcome.verdict(), Verdict.UNKNOWN);
        if (result.isEmpty()) {
            return trial(Finding.INCONCLUSIVE, verdict.and(Verdict.UNKNOWN), outcome.reason(), List.of(), stored);
        }
        List<Difference> differences = differences(stored.orElseThrow(), result.get());
        Optional<Failure> found = stored.orElseThrow().readFailures().stream()
                .filter(reproducer.expected()::matches)
                .findFirst();
        if (found.isPresent() && verdict == Verdict.INVALID) {
            return trial(Finding.FAILED, verdict, found.get().message(), differences, stored);
        }
        Optional<String> doubt = differences.stream()
                .filter(Difference::decisive)
                .map(difference -> "the replay diverged: " + difference.description())
                .findFirst()
                .or(() -> Optional.of(Assessment.of(result.get()).completeness())
                        .filter(completeness -> completeness.verdict() != Verdict.VALID)
                        .map(Assessment.Result::reason))
                .or(() -> Optional.of(outcome.reason()).filter(reason -> verdict == Verdict.UNKNOWN));
        if (verdict == Verdict.INVALID) {
            return trial(
                    doubt.isPresent() || stored.orElseThrow().failedFast() ? Finding.INCONCLUSIVE : Finding.PASSED,
                    verdict,
                    outcome.reason(),
                    differences,
                    stored);
        }
        if (doubt.isPresent()) {
            return trial(Finding.INCONCLUSIVE, Verdict.UNKNOWN, doubt.get(), differences, stored);
        }
        // A baseline that accepts the failure decides the verdict, but does not fix the bug.
        return trial(
                found.isPresent() ? Finding.FAILED : Finding.PASSED,
                verdict,
                result.get().verdict() == Verdict.VALID ? "no violation" : outcome.reason(),
                differences,
                stored);
    }

    /** Lists the faults that were not injected or hit another role, and then the conditions that were not met. */
    private List<Difference> differences(RunDirectory run, CheckResult result) {
        Map<Integer, InjectedFault> injected = run.readInfo().stream()
                .flatMap(info -> InjectedFault.in(run, info).stream())
                .collect(Collectors.toMap(fault -> fault.planned().id(), fault -> fault));
        Map<Long, String> obstacles = InjectedFault.obstaclesIn(run);
        boolean complete = !run.failedFast();
        List<Difference> differences = new ArrayList<>();
        for (RunReproducer.Step step : reproducer.faults()) {
            PlannedFault planned = step.fault();
            difference(step, injected.get(planned.id()), obstacles.get((long) planned.id()))
                    .filter(what -> complete || injected.containsKey(planned.id()))
                    .filter(what -> !planned.fault().equals(FaultPeriod.Family.LAG.id()))
                    .ifPresent(what -> differences.add(new Difference(
                            "fault " + planned.id() + " (" + planned.label() + ") " + what, step.required())));
        }
        List<String> met = RecordedIncident.conditionsIn(result);
        reproducer.expected().conditions().stream()
                .filter(condition -> complete && !met.contains(condition))
                .forEach(condition ->
                        differences.add(new Difference("the condition " + condition + " was not met", true)));
        return differences;
    }

    private static Optional<String> difference(
            RunReproducer.Step step, @Nullable InjectedFault fault, @Nullable String obstacle) {
        if (fault == null) {
            return Optional.of("was not injected" + (obstacle == null ? "" : ": " + obstacle));
        }
        if (!step.hits().isEmpty() && !step.hits().equals(fault.hits())) {
            return Optional.of((fault.hits().isEmpty() ? "came while there was no leader" : "hit a " + fault.hits())
                    + ", but the recording has it hit a " + step.hits());
        }
        return step.required() && !fault.tookEffect() ? Optional.of("had no verified effect") : Optional.empty();
    }

    private Trial trial(
            Finding finding, Verdict verdict, String reason, List<Difference> differences, Optional<RunDirectory> run) {
        Optional<String> divergence =
                differences.stream().map(Difference::description).findFirst();
        Optional<Failure.Card> card = run.stream()
                .flatMap(directory -> directory.readCards().stream())
                .filter(found -> verdict == Verdict.INVALID)
                .min(Comparator.comparing(found -> !found.violation().equals(reason)));
        List<String> summary =
                new ArrayList<>(List.of("", verdict.id().toUpperCase(Locale.ROOT) + "  " + reproducer.describe(), ""));
        card.ifPresentOrElse(found -> summary.addAll(found.lines()), () -> summary.add("        " + reason));
        card.ifPresent(found -> summary.add("id      " + found.id()));
        if (verdict == Verdict.INVALID && finding != Finding.FAILED) {
            summary.add("note    This is not the recorded failure, which violates "
                    + reproducer.expected().guarantee() + ".");
        }
        divergence.ifPresent(description -> summary.add("differs " + description));
        run.filter(directory -> card.isEmpty())
                .ifPresent(directory -> summary.add("report  " + directory.reportFile()));
        return new Trial(
                finding,
                verdict,
                reason,
                divergence,
                run.map(RunDirectory::path),
                summary,
                card.<Map<String, Object>>map(found -> Map.of("id", found.id())).orElse(Map.of()));
    }
}
