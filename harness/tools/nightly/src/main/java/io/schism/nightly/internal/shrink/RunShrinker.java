package io.schism.nightly.internal.shrink;

import io.schism.api.spi.shrink.DeltaDebugging;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Options;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.core.spi.run.Tally;
import io.schism.core.spi.run.TrialRunner;
import io.schism.core.spi.run.TrialSeries;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.SharingRules;
import io.schism.nightly.internal.replay.InjectedFault;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.replay.RecordedIncident.Selection;
import io.schism.nightly.internal.replay.RunReplay;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Searches for a short run that reliably violates the same guarantee as a failing one. It starts from the smallest run
 * that the evidence suggests, and grows it until it fails. It then removes what is not needed, and repeats the
 * faults, because one round of them rarely fails every time. All trials have the original seed. A new search of the
 * same run resumes from the logged trials.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class RunShrinker {
    /** The trials in which the whole run must fail once, if no part of it has. */
    private static final int WHOLE_RUN_TRIALS = 4;

    /** The trials from which the failure rate of the result is reported. */
    private static final int MEASUREMENTS = 5;

    /** The length beyond which faults are repeated less often. */
    private static final Duration MAX_REPEATED_TIME = Duration.ofMinutes(1);

    /** The request timeout under a lighter load. A longer one can block all of its few clients until a fault ends. */
    private static final Duration LIGHT_CALL_TIMEOUT = Duration.ofMillis(500);

    /** For a slower system, that timeout is this multiple of its recorded latency. */
    private static final int LATENCY_MARGIN = 3;

    private static final int RECENT_FAULTS = 4;
    private static final int FEW_FAULTS = 2;
    private static final int MIN_NODES = 3;

    /** A workload with more clients per node than this still works with half of them. */
    private static final int FEW_CLIENTS_PER_NODE = 10;

    /** Fewer clients per node than this hardly overlap. */
    private static final int MIN_CLIENTS_PER_NODE = 4;

    private static final int CLIENT_DIVISOR = 4;

    /** The directory, within that of a run, of its trials. Neither a reproducer nor a resumed search needs them. */
    public static final String TRIALS = "shrunk/runs";

    private final RecordedIncident incident;
    private final Options options;
    private final Optional<String> binary;
    private final Path run;
    private final Path file;
    private final Consumer<String> progress;
    private final TrialRunner trials;
    private final Map<RunReproducer, TrialSeries<Trial>> series = new ConcurrentHashMap<>();
    private final List<Selection> tooSmall = new ArrayList<>();

    /** The selections that have failed, smallest first. */
    private final Deque<Selection> failing = new ArrayDeque<>();

    private ConcurrentTrials concurrent = new ConcurrentTrials(MachineCapacity.SINGLE);
    private Optional<RunReproducer> announced = Optional.empty();

    /**
     * The result of a search.
     *
     * @param reproducer the file; empty if no trial has failed
     * @param lines describes the result for the console
     * @param minimal whether the search has removed all that it could
     */
    public record Result(Optional<Path> reproducer, List<String> lines, boolean minimal) {
        /** Creates a result that is not known to be minimal. */
        public Result(Optional<Path> reproducer, List<String> lines) {
            this(reproducer, lines, false);
        }
    }

    /** Ends the search when the budget is spent. */
    private static final class BudgetExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Prepares to shrink a run.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param given the user's options, which alone name programs and hosts
     * @param progress receives a line for each trial; must be thread-safe
     * @throws UsageException if the run is not an invalid real-time run, or needs an option that was not given
     */
    public static RunShrinker of(
            Plugins plugins,
            List<String> schism,
            RunDirectory run,
            TestSpec given,
            Duration budget,
            Consumer<String> progress) {
        return new RunShrinker(
                new RecordedIncident(plugins, run, Optional.empty()),
                run.path(),
                new Options(plugins, schism, given.without(TestKey.BINARY), trialsIn(run.path())),
                given.find(TestKey.BINARY),
                budget,
                progress);
    }

    /** Prepares to shrink the run in a directory. Only {@code options} and {@code binary} name programs and hosts. */
    public RunShrinker(
            RecordedIncident incident,
            Path run,
            Options options,
            Optional<String> binary,
            Duration budget,
            Consumer<String> progress) {
        if (incident.id().isEmpty()) {
            throw new UsageException("it is not invalid, so there is nothing to shrink; specify an invalid run");
        }
        incident.whole().validate(options);
        incident.whole().test().requireNeedsIn(options.overrides().withOptional(TestKey.BINARY, binary));
        this.incident = incident;
        this.options = options;
        this.binary = binary;
        this.run = run;
        this.file = run.resolve(CampaignRun.shrunkFile(incident.id()));
        this.progress = progress;
        this.trials = new TrialRunner(progress, Optional.of(budget), Optional.of(file.resolveSibling("trials.jsonl")));
    }

    /** Returns the directory for the trials of a run. */
    public static Path trialsIn(Path run) {
        return run.resolve(TRIALS);
    }

    /** Returns a search for the same failure in lock-step. */
    public LockStepShrinker inLockStep() {
        return new LockStepShrinker(options.plugins(), incident, run, programsAndSettings(), progress);
    }

    /** Returns the user's programs and hosts, with the settings that the constructor has checked. */
    private TestSpec programsAndSettings() {
        return TestSpec.EMPTY
                .withSettings(incident.info().settings())
                .overriddenBy(options.overrides())
                .withOptional(TestKey.BINARY, binary);
    }

    /** Lets trials share the machine, unless they could cause each other's failure. Call this before {@link #run}. */
    public void useMachine(MachineCapacity capacity) {
        TestSpec test = incident.whole().test().overriddenBy(options.overrides());
        if (SharingRules.allowsNeighbors(options.plugins(), test) && !incident.missedDeadline()) {
            concurrent = new ConcurrentTrials(capacity);
        }
    }

    /** Shrinks until nothing more can be removed or the budget is spent, and writes the best reproducer so far. */
    public Result run() {
        progress.accept("searching for a short run with the same kind of violation ("
                + incident.whole().expected().guarantee() + "), starting from "
                + incident.whole().describe());
        boolean finished = true;
        try {
            guess();
            if (!failing.isEmpty()) {
                reduce(best());
                if (best().faults().size() > FEW_FAULTS) {
                    reduce(repeated(best())); // one round may have passed by chance
                }
                measure();
            }
        } catch (BudgetExhaustedException e) {
            finished = false;
        }
        String resume =
                "The search " + (stopped() ? "was stopped" : "ran out of time") + "; run schism shrink to resume it.";
        if (failing.isEmpty()) {
            if (finished) {
                trials.forget(); // the next search would otherwise only read these trials
            }
            String advice = "Shrink again on an idle machine, or use the run directory in place of a reproducer.";
            return new Result(
                    Optional.empty(), List.of("The failure was not reproduced. " + (finished ? advice : resume)));
        }
        RunReproducer reproducer = write(best());
        List<String> lines = new ArrayList<>(List.of(
                "shrunk  " + reproducer.describe(),
                "rate    failed in " + reproducer.expected().failed() + " of "
                        + Formats.count(reproducer.expected().runs(), "run"),
                "file    " + file,
                "replay  "
                        + CommandLine.replayOnSameBuild(
                                options.plugins().path(), programsAndSettings(), file.toString())));
        if (!finished) {
            lines.add(resume);
        }
        return new Result(Optional.of(file), lines, finished);
    }

    /** Stops the current trial and the search. */
    public void stop() {
        trials.stop();
    }

    /** Returns whether {@link #stop} was called. */
    public boolean stopped() {
        return trials.stopped();
    }

    /** Tries ever larger parts of the run until one fails. */
    private void guess() {
        List<InjectedFault> all = incident.faultsBeforeViolation();
        boolean onlyBackground = all.stream().allMatch(InjectedFault::background);
        List<InjectedFault> main = all.stream()
                .filter(fault -> onlyBackground || !fault.background())
                .toList();
        List<String> nodes = incident.failingNodes();
        // An instantaneous fault, such as a reset, rarely matters without one that lasts.
        Optional<InjectedFault> last = main.stream()
                .max(Comparator.comparing(
                                (InjectedFault fault) -> nodes.stream().anyMatch(fault.period()::affects))
                        .thenComparing(fault -> !fault.planned().hold().isZero())
                        .thenComparingLong(fault -> fault.period().from()));
        List<InjectedFault> suspects = last.stream()
                .flatMap(one -> main.stream().filter(other -> other.equals(one) || mayContribute(other, one, nodes)))
                .toList();
        List<InjectedFault> recent = main.subList(Math.max(0, main.size() - RECENT_FAULTS), main.size());
        Selection whole = Selection.of(all);
        Selection narrow = whole.withOptions(lighterLoad(whole));
        List<Selection> guesses = new ArrayList<>(List.of(
                // A lighter load needs longer to do as much during a fault, such as outrunning a follower's log.
                narrow.withFaults(suspects).withStretchedHolds(),
                // A violation without faults took its time, and no fault marks the part that it needs.
                all.isEmpty()
                        ? repeated(whole)
                        : whole.withFaults(main.stream()
                                .filter(fault -> suspects.contains(fault) || recent.contains(fault))
                                .toList())));
        // The damage of a crash shows only after the restart, when other faults may have followed it.
        incident.recentCrash().ifPresent(crash -> guesses.add(1, narrow.withFaults(List.of(crash))));
        List<Selection> ordered = Stream.concat(
                        guesses.stream(), guesses.stream().map(this::repeated))
                .distinct()
                .toList();
        for (Selection guess : ordered) {
            if (isUntried(guess)) {
                if (!guess.equals(ordered.get(0)) && displaces(guess, whole)) {
                    break;
                }
                playAhead(ordered.stream().filter(this::isUntried).toList());
            }
            if (!diverged(guess.withRounds(1)) && adoptIfFailing(guess)) {
                return;
            }
        }
        if (isUntried(whole)) {
            playAhead(Collections.nCopies(WHOLE_RUN_TRIALS, whole));
        }
        if (playUntil(whole, tally -> tally.failed() > 0 || tally.conclusive() >= WHOLE_RUN_TRIALS)
                        .failed()
                > 0) {
            adopt(whole);
        }
    }

    /** Returns whether a trial of a guess would take the last chance to play the whole run, which is known to fail. */
    private boolean displaces(Selection guess, Selection whole) {
        Duration needed = incident.part(whole).timeLimit();
        return trials.hasTimeFor(needed)
                && !trials.hasTimeFor(
                        needed.plus(incident.part(guess).timeLimit()).plus(incident.overhead()));
    }

    /**
     * Returns whether a fault overlapped the main suspect, and either hit a failing node or deposed the leader. A
     * failing node may only have observed what a change of leader did elsewhere.
     */
    private static boolean mayContribute(InjectedFault fault, InjectedFault suspect, List<String> failingNodes) {
        return fault.period().overlaps(suspect.period().from(), suspect.period().to())
                && (fault.deposesLeader() || failingNodes.stream().anyMatch(fault.period()::affects));
    }

    /** Removes faults, requests, clients, nodes and time, for as long as a trial fails. */
    private void reduce(Selection start) {
        // The run without faults comes last, when a subset that has passed may make it unnecessary.
        var unused = DeltaDebugging.of(
                start.faults(), subset -> !subset.isEmpty() && adoptIfFailing(start.withFaults(subset)));
        adoptIfFailing(best().withFaults(List.of()));
        adoptIfFailing(best().withFaults(best().faults()));
        adoptIfFailing(best().withOptions(lighterLoad(best())));
        reduceClients();
        adoptIfFailing(best().withOptions(fewerNodes(best())));
        adoptIfFailing(best().withHalvedHolds());
    }

    /** Divides the number of clients for as long as a trial fails. */
    private void reduceClients() {
        while (true) {
            TestSpec current = incident.part(best()).test();
            int fewer =
                    nodes(current) * Math.max(MIN_CLIENTS_PER_NODE, clients(current) / nodes(current) / CLIENT_DIVISOR);
            if (fewer >= clients(current) || !adoptIfFailing(best().withOptions(withClients(fewer)))) {
                return;
            }
        }
    }

    /**
     * Settles on the smallest selection that, when repeated, fails in every trial. A reduction may have failed by luck,
     * so a pass undoes it. If none is that reliable, takes the one with the highest failure rate.
     */
    private void measure() {
        Predicate<Tally> measured = tally -> tally.conclusive() >= MEASUREMENTS;
        double highest = 0;
        for (Selection selection : List.copyOf(failing)) {
            Selection repeated = repeated(selection);
            Tally before = seriesOf(incident.part(repeated)).tally();
            if (before.passed() == 0) {
                playAhead(Collections.nCopies(Math.max(0, MEASUREMENTS - before.conclusive()), repeated));
            }
            double rate = playUntil(repeated, measured.or(tally -> tally.failed() < tally.conclusive()))
                    .failureRate();
            if (rate > highest) {
                highest = rate;
                adopt(repeated);
            }
            if (rate == 1) {
                break;
            }
        }
        var unused = playUntil(best(), measured);
    }

    private Selection repeated(Selection selection) {
        Duration once = incident.part(selection.withRounds(1)).timeLimit();
        return selection.withRounds(
                (int) Math.max(1, Math.min(RunReproducer.ROUNDS, MAX_REPEATED_TIME.dividedBy(once))));
    }

    /** Returns the options for the requests of the counterexample alone or, failing that, for fewer clients. */
    private TestSpec lighterLoad(Selection selection) {
        TestSpec current = incident.part(selection).test();
        Duration light =
                Collections.max(List.of(LIGHT_CALL_TIMEOUT, incident.latency().multipliedBy(LATENCY_MARGIN)));
        Optional<Duration> shorter = incident.options()
                .find(TestKey.CALL_TIMEOUT)
                .filter(recorded -> recorded.compareTo(light) > 0)
                .map(recorded -> light);
        return narrowerWorkload(current)
                .or(() -> fewClients(current))
                .map(lighter -> lighter.withOptional(TestKey.CALL_TIMEOUT, shorter))
                .orElse(TestSpec.EMPTY);
    }

    private Optional<TestSpec> narrowerWorkload(TestSpec current) {
        return workload(incident.options().get(TestKey.WORKLOAD))
                .flatMap(original -> original.narrowedTo(incident.functions()))
                .flatMap(this::workload)
                .map(narrower -> withClients(narrower.defaultProcessesPerNode() * nodes(current))
                        .with(TestKey.WORKLOAD, narrower.name()));
    }

    private Optional<TestSpec> fewClients(TestSpec current) {
        return workload(current.get(TestKey.WORKLOAD))
                .map(Workload::defaultProcessesPerNode)
                .map(usual -> (usual > FEW_CLIENTS_PER_NODE ? usual / 2 : usual) * nodes(current))
                .filter(few -> few < clients(current))
                .map(RunShrinker::withClients);
    }

    /** Keeps the clients per node, because workloads need a multiple of the node count. */
    private TestSpec fewerNodes(Selection selection) {
        TestSpec current = incident.part(selection).test();
        return nodes(current) <= MIN_NODES
                ? TestSpec.EMPTY
                : withClients(Math.max(1, clients(current) / nodes(current)) * MIN_NODES)
                        .with(TestKey.NODES, MIN_NODES);
    }

    private Optional<SessionWorkload> workload(String name) {
        return options.plugins().workloads(options.plugins().system(incident.system())).stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst();
    }

    private static int nodes(TestSpec test) {
        return test.find(TestKey.NODES).orElse(1);
    }

    private static int clients(TestSpec test) {
        return test.find(TestKey.CONCURRENCY).map(Integer::valueOf).orElse(1);
    }

    private static TestSpec withClients(int count) {
        return TestSpec.EMPTY.with(TestKey.CONCURRENCY, Integer.toString(count));
    }

    private Selection best() {
        return failing.getFirst();
    }

    private boolean adoptIfFailing(Selection smaller) {
        if (tooSmall.stream().anyMatch(guess -> guess.includes(smaller))) {
            return false;
        }
        Tally tally = playUntil(smaller, sofar -> sofar.conclusive() > 0 || diverged(smaller));
        if (tally.failed() > 0) {
            adopt(smaller);
        } else if (tally.conclusive() > 0) {
            tooSmall.add(smaller);
        }
        return tally.failed() > 0;
    }

    private void adopt(Selection selection) {
        failing.addFirst(selection);
        var unused = write(selection); // in case this process is killed
    }

    /**
     * Returns whether the faults of a selection have never landed as recorded. More trials of it would waste the
     * budget.
     */
    private boolean diverged(Selection selection) {
        TrialSeries<Trial> played = seriesOf(incident.part(selection));
        return played.tally().conclusive() == 0
                && played.trials().stream().anyMatch(trial -> trial.divergence().isPresent());
    }

    /** Plays a selection until its tally suffices, or too many of its trials were inconclusive. */
    private Tally playUntil(Selection selection, Predicate<Tally> enough) {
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

    private boolean isUntried(Selection selection) {
        return seriesOf(incident.part(selection)).trials().isEmpty()
                && !diverged(selection.withRounds(1))
                && tooSmall.stream().noneMatch(guess -> guess.includes(selection));
    }

    /** Plays some of these selections at once. Their series then read the trials from the log. */
    private void playAhead(List<Selection> selections) {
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
        return series.computeIfAbsent(reproducer, unused -> newSeries(reproducer, "", options));
    }

    private TrialSeries<Trial> newSeries(RunReproducer reproducer, String label, Options played) {
        byte[] identity = (TestFile.format(reproducer.test()) + binary.orElse("")).getBytes(StandardCharsets.UTF_8);
        return trials.series(
                UUID.nameUUIDFromBytes(identity).toString(), label, new RunReplay(reproducer, played), binary);
    }

    /** Writes the file, with the failure rate and the conditions that every failing trial has met. */
    private RunReproducer write(Selection selection) {
        RunReproducer reproducer = incident.part(selection);
        TrialSeries<Trial> played = seriesOf(reproducer);
        List<List<String>> failed = played.trials().stream()
                .filter(trial -> trial.finding() == Finding.FAILED)
                .map(RunReplay::conditionsOf)
                .toList();
        List<String> conditions = failed.get(0).stream()
                .filter(condition -> failed.stream().allMatch(met -> met.contains(condition)))
                .toList();
        RunReproducer measured = reproducer.expecting(
                reproducer.expected().measured(failed.size(), played.tally().conclusive(), conditions));
        AtomicFile.write(file, TestFile.versioned(measured.test()));
        return measured;
    }
}
