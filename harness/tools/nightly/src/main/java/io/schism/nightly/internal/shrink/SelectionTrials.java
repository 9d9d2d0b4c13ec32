package io.schism.nightly.internal.shrink;

import io.schism.base.InputException;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Options;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.core.spi.run.Tally;
import io.schism.core.spi.run.TrialRunner;
import io.schism.core.spi.run.TrialSeries;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.replay.RecordedIncident.Selection;
import io.schism.nightly.internal.replay.RunReplay;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.results.spi.spec.TestFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Plays the selections that a {@link RunShrinker} asks for, and remembers their trials. Not thread-safe. */
final class SelectionTrials {
    private final RecordedIncident incident;
    private final Options options;
    private final Optional<String> binary;
    private final TrialRunner runner;
    private final Consumer<String> progress;

    private final Map<RunReproducer, TrialSeries<Trial>> series = new ConcurrentHashMap<>();
    private ConcurrentTrials concurrent = new ConcurrentTrials(MachineCapacity.SINGLE);
    private Optional<RunReproducer> announced = Optional.empty();

    /** Ends the search when the budget is spent. */
    static final class BudgetExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    SelectionTrials(
            RecordedIncident incident,
            Options options,
            Optional<String> binary,
            TrialRunner runner,
            Consumer<String> progress) {
        this.incident = incident;
        this.options = options;
        this.binary = binary;
        this.runner = runner;
        this.progress = progress;
    }

    /** Lets {@link #playAhead} use several jobs. */
    void useMachine(MachineCapacity capacity) {
        concurrent = new ConcurrentTrials(capacity);
    }

    Tally tally(Selection selection) {
        return seriesOf(incident.part(selection)).tally();
    }

    boolean hasPlayed(Selection selection) {
        return !seriesOf(incident.part(selection)).trials().isEmpty();
    }

    /**
     * Returns whether the faults of a selection have never landed as recorded. More trials of it would waste the
     * budget.
     */
    boolean diverged(Selection selection) {
        TrialSeries<Trial> played = seriesOf(incident.part(selection));
        return played.tally().conclusive() == 0
                && played.trials().stream().anyMatch(trial -> trial.divergence().isPresent());
    }

    /**
     * Plays a selection until its tally suffices, or too many of its trials were inconclusive.
     *
     * @throws BudgetExhaustedException if a trial that it needs may not start
     */
    Tally playUntil(Selection selection, Predicate<Tally> enough) {
        RunReproducer reproducer = incident.part(selection);
        TrialSeries<Trial> played = seriesOf(reproducer);
        if (played.needsTrial(enough) && !announced.equals(Optional.of(reproducer))) {
            progress.accept("trying " + reproducer.describe());
            announced = Optional.of(reproducer);
        }
        try {
            played.playUntil(enough);
        } catch (InputException e) {
            progress.accept("  rejected: " + e.getMessage());
            return played.tally();
        }
        if (played.needsTrial(enough)) {
            throw new BudgetExhaustedException();
        }
        return played.tally();
    }

    /** Plays some of these selections at once. Their series then read the trials from the log. */
    void playAhead(List<Selection> selections) {
        concurrent.play(selections.stream()
                .map(incident::part)
                .<ConcurrentTrials.Player>map(reproducer -> job -> playInJob(reproducer, job))
                .toList());
    }

    private void playInJob(RunReproducer reproducer, int job) {
        progress.accept("job " + job + " is trying " + reproducer.describe());
        // All trials have one seed, so only its directory identifies the run of a process that has died.
        Path runs = options.runs().resolveSibling("job-" + job);
        Options own = new Options(options.plugins(), options.schism(), options.overrides(), runs);
        if (newSeries(reproducer, "job " + job + ":", own).playOnce()) {
            series.remove(reproducer);
        }
    }

    private TrialSeries<Trial> seriesOf(RunReproducer reproducer) {
        return series.computeIfAbsent(reproducer, _ -> newSeries(reproducer, "", options));
    }

    private TrialSeries<Trial> newSeries(RunReproducer reproducer, String label, Options played) {
        byte[] identity = (TestFile.format(reproducer.test()) + binary.orElse("")).getBytes(StandardCharsets.UTF_8);
        return runner.series(
                UUID.nameUUIDFromBytes(identity).toString(), label, new RunReplay(reproducer, played), binary);
    }

    /** Returns the reproducer of a selection that has failed, with the failure rate and the conditions of all its failures. */
    RunReproducer measured(Selection selection) {
        RunReproducer reproducer = incident.part(selection);
        TrialSeries<Trial> played = seriesOf(reproducer);
        List<List<String>> failed = played.trials().stream()
                .filter(trial -> trial.finding() == Finding.FAILED)
                .map(RunReplay::conditionsOf)
                .toList();
        List<String> conditions = failed.get(0).stream()
                .filter(condition -> failed.stream().allMatch(met -> met.contains(condition)))
                .toList();
        return reproducer.expecting(
                reproducer.expected().measured(failed.size(), played.tally().conclusive(), conditions));
    }
}
