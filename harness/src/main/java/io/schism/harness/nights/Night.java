package io.schism.harness.nights;

import io.schism.checkers.Amounts;
import io.schism.checkers.Verdict;
import io.schism.harness.bugs.Recognition;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.docker.DockerCleanup;
import io.schism.harness.environment.docker.DockerEngine;
import io.schism.harness.nights.RunProcess.Ended;
import io.schism.nemesis.Polling;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.results.FaultWindow;
import io.schism.results.night.EarlierNights;
import io.schism.results.night.NightFolder;
import io.schism.results.night.NightReport;
import io.schism.results.night.NightRun;
import io.schism.results.night.NightRun.Explanation;
import io.schism.results.store.RunStore;
import io.schism.results.store.RunStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Many runs under one budget, judged as one. First comes the canary, a run with a known bug that must be found; then what failed in earlier
 * nights and has not passed since; then what has not been tried for the longest time. A part of the budget is kept to make new failures small. Call {@link #run} once;
 * {@link #stop} from any thread.
 */
public final class Night {
    /** Nodes answer reads from their own copies, and one is cut off: stale reads show within seconds, also on a busy machine. */
    private static final List<String> CANARY = List.of(
            "test",
            "--system",
            "ratis",
            "--nodes",
            "3",
            "--set",
            "read=stale",
            "--faults",
            "partition@one",
            "--fault-interval",
            "3s",
            "--time-limit",
            "12s");

    private static final int MOST_CANARIES = 4;
    /** How long a run takes as long as nothing is known. */
    private static final Duration GUESS = Duration.ofSeconds(45);
    /** Which part of the budget is kept for new kinds of failure, once there are any. */
    private static final int SHARE_TO_SHRINK = 4;
    /** Less is not enough to repeat a run and to leave something out of it. */
    private static final Duration LEAST_TO_SHRINK = Duration.ofMinutes(3);
    /** After so many failures in a row a place is left alone for some minutes: its engine may be gone, or the disk full. */
    private static final int FAILURES = 3;

    private static final Duration REST = Duration.ofMinutes(10);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<String> schism;
    private final NightFolder folder;
    private final Duration budget;
    private final Matrix matrix;
    private final int shard;
    private final int shards;
    private final DiskBudget disk;
    private final Consumer<String> narrator;
    private final RunProcess process;
    private final LongSupplier clock;
    private final long began;
    private final Duration spentBefore;
    private final List<Place> places;
    /** The kinds of failure that this process has tried to make small. */
    private final Set<String> shrunk = new HashSet<>();

    /** How many runs this process has made, without canaries. */
    private int made;

    private volatile boolean stopped;
    private volatile Optional<Shrink> shrinking = Optional.empty();

    /**
     * A night; goes on with the runs that its folder holds already. If they were made for another matrix, this is another night, and gets a folder of its own
     * beside that one.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param folder of the night when there is no other on this day
     * @param budget how long it may last, with what an interrupted part of it has spent
     * @param matrix the {@code nightly.yaml}, or empty for all there is
     * @param shard which part of the plan is ours, from 1
     * @param shards how many parts there are
     * @param keep how many bytes the folder may hold before valid runs lose all but their summary
     * @param narrator told a line for each run
     * @throws IllegalArgumentException when the matrix is wrong, in one line that says where
     * @throws EnvironmentException when nothing can be tested here
     */
    public Night(
            List<String> schism,
            NightFolder folder,
            Duration budget,
            Optional<Path> matrix,
            int shard,
            int shards,
            long keep,
            Consumer<String> narrator) {
        this(schism, folder, budget, matrix, shard, shards, keep, narrator, System::nanoTime);
    }

    /** As the other one, with a clock that counts nanoseconds. */
    Night(
            List<String> schism,
            NightFolder folder,
            Duration budget,
            Optional<Path> matrix,
            int shard,
            int shards,
            long keep,
            Consumer<String> narrator,
            LongSupplier clock) {
        this(schism, folder, budget, matrix, shard, shards, keep, narrator, clock, Place::of);
    }

    private Night(
            List<String> schism,
            NightFolder folder,
            Duration budget,
            Optional<Path> matrix,
            int shard,
            int shards,
            long keep,
            Consumer<String> narrator,
            LongSupplier clock,
            BiFunction<Matrix, Consumer<String>, List<Place>> findPlaces) {
        this.clock = clock;
        this.began = clock.getAsLong();
        this.matrix = matrix.map(MatrixFile::read).orElse(Matrix.ALL);
        this.places = findPlaces.apply(this.matrix, narrator);
        if (places.stream().noneMatch(Place::usable)) {
            throw new EnvironmentException("nothing can be tested here; the lines above say why");
        }
        this.schism = List.copyOf(schism);
        this.shard = shard;
        this.shards = shards;
        this.folder = MatrixFile.folder(folder, this.matrix);
        this.budget = budget;
        this.disk = new DiskBudget(this.folder, keep, narrator);
        this.narrator = narrator;
        this.process = new RunProcess(schism, this.folder.path());
        Duration recorded = this.folder.runs().stream().map(NightRun::took).reduce(Duration.ZERO, Duration::plus);
        // A night that was killed could not write down its last minutes.
        this.spentBefore = NightPart.read(this.folder.path())
                .map(NightPart::spent)
                .filter(spent -> spent.compareTo(recorded) > 0)
                .orElse(recorded);
    }

    /**
     * Runs until the budget is spent, and writes the report after each run.
     *
     * @throws RunStoreException when another process makes this night
     */
    public NightReport run() {
        try (NightFolder.Hold alone = folder.hold()) {
            return runAlone();
        }
    }

    /** Where the night is kept. */
    public NightFolder folder() {
        return folder;
    }

    /**
     * Returns the lines that describe what a night with these arguments would run. Writes nothing, executes no program
     * that the matrix names, and contacts none of its hosts.
     *
     * @throws IllegalArgumentException if the matrix is wrong
     */
    public static List<String> preview(
            NightFolder folder, Duration budget, Optional<Path> matrix, Consumer<String> narrator) {
        return new Night(
                        List.of(),
                        folder,
                        budget,
                        matrix,
                        1,
                        1,
                        Long.MAX_VALUE,
                        narrator,
                        System::nanoTime,
                        Place::preview)
                .plan();
    }

    private List<String> plan() {
        long runs = timeForRun(Duration.ZERO) ? Math.max(1, left().dividedBy(usual())) : 0;
        return plan(EarlierNights.before(folder)).lines(runs);
    }

    private NightPlan plan(EarlierNights earlier) {
        return new NightPlan(places.stream().filter(Place::usable).toList(), earlier, folder.day());
    }

    private NightReport runAlone() {
        withRoom(() -> {
            matrix.file().write(folder);
            Place.write(places, folder);
            share(goesOn()).write(folder);
        });
        EarlierNights earlier = EarlierNights.before(folder);
        NightPlan plan = plan(earlier);
        Set<Integer> done = folder.runs().stream().map(NightRun::number).collect(Collectors.toSet());
        if (!done.isEmpty()) {
            narrator.accept("going on after " + Amounts.count(folder.runs().size(), "run") + " of this night");
        }
        canary();
        NightReport report = report(plan, earlier, goesOn());
        shrinkNew(report);
        // Every machine makes the same plan and takes its part of it; so does a night that goes on.
        while (timeForRun(Duration.ZERO)) {
            PlannedRun planned = plan.next();
            if (plan.number() % shards != shard % shards || done.contains(plan.number())) {
                continue;
            }
            if (rests(planned.place())) {
                pause(SECOND);
            } else {
                carryOut(plan.number(), planned);
                made++;
                report = report(plan, earlier, goesOn());
                disk.make();
            }
            shrinkNew(report);
        }
        sweep();
        return report(plan, earlier, missing());
    }

    /** What the report says until the night has ended; it stays there if the night is killed. */
    private String goesOn() {
        return "this night has not ended: " + spentOfBudget() + " are over";
    }

    private String spentOfBudget() {
        return Amounts.duration(spent().toNanos()) + " of " + Amounts.duration(budget.toNanos());
    }

    /** What was asked for and not done, in words; empty when all was done. */
    private String missing() {
        if (stopped) {
            return "the night was stopped after " + spentOfBudget();
        }
        if (made == 0) {
            return "this command tested nothing: " + spentOfBudget() + " are over, and a run takes about "
                    + Amounts.duration(usual().toNanos()) + "; give a longer --budget";
        }
        return shards > 1 ? "" : matrix.untested(places, folder.runs());
    }

    /** Removes what runs left in a container engine that they lost, if it answers again. */
    private void sweep() {
        List<String> lost = folder.runs().stream()
                .filter(run -> run.arguments().contains("docker") && run.verdict() == Verdict.UNKNOWN)
                .map(run -> String.valueOf(Path.of(run.directory()).getFileName()))
                .toList();
        if (!lost.isEmpty() && DockerEngine.refusal().isEmpty()) {
            try {
                DockerCleanup cleanup = new DockerCleanup(DockerEngine.connect());
                lost.forEach(run -> cleanup.remove(Optional.of(DockerCleanup.name(run)))
                        .forEach(thing -> narrator.accept("removed " + thing + ", left by " + run)));
            } catch (EnvironmentException e) {
                narrator.accept(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Writes down how things stand. */
    private NightReport report(NightPlan plan, EarlierNights earlier, String missing) {
        NightReport report = new NightReport(
                folder,
                earlier,
                plan.coverage(folder.runs()),
                Optional.of(missing).filter(words -> !words.isEmpty()),
                matrix.accept());
        withRoom(() -> {
            folder.write(report);
            share(missing).write(folder);
        });
        return report;
    }

    private NightPart share(String missing) {
        return new NightPart(shard, shards, spent().toMillis(), missing);
    }

    /** Ends the run that goes on early, and begins no other. */
    public void stop() {
        stopped = true;
        shrinking.ifPresent(Shrink::stop);
        process.stop();
    }

    /** Proves that this night can find a bug: a run that must be invalid, repeated when it was not. */
    private void canary() {
        PlannedRun planned = new PlannedRun("canary, ratis with read=stale", "register", List.of(), CANARY);
        long tried = folder.runs().stream().filter(NightRun::canary).count();
        boolean found = folder.runs().stream().anyMatch(run -> run.canary() && run.verdict() == Verdict.INVALID);
        for (long i = tried; i < MOST_CANARIES && !found && !stopped; i++) {
            found = carryOut(0, planned).verdict() == Verdict.INVALID;
        }
    }

    private NightRun carryOut(int number, PlannedRun planned) {
        Instant started = Instant.now();
        NightRun run = judged(number, planned.paced(folder.runs()), started);
        withRoom(() -> folder.add(run));
        process.recorded();
        long left = left().toMinutes();
        narrator.accept(String.format(
                "%-7s %4d s  %-22s %-18s %s%s",
                run.word(),
                run.took().toSeconds(),
                run.place(),
                run.workload(),
                String.join(" ", run.faults()),
                "  (" + (left >= 60 ? left / 60 + " h " : "") + left % 60 + " min left)"));
        if (run.canary()) {
            narrator.accept("        " + run.outcome());
        } else if (run.broke() || run.verdict() != Verdict.VALID) {
            String bug = run.explanation().bug();
            narrator.accept("        " + (bug.isEmpty() ? "" : "known bug " + bug + ": ") + run.reason());
        }
        return run;
    }

    /** Makes the run. One that broke no promise may still exceed a limit. */
    private NightRun judged(int number, PlannedRun planned, Instant started) {
        Ended ended;
        try {
            ended = process.run(planned.arguments());
        } catch (EnvironmentException | RunStoreException e) {
            // The disk may be full, or the machine out of memory. That ends this run, not the night.
            ended = new Ended(null, String.valueOf(e.getMessage()), "", null, Duration.between(started, Instant.now()));
        }
        Path directory = ended.directory();
        Map<String, Double> figures = directory == null
                ? Map.of()
                : NightRun.figures(RunStore.open(directory).readVerdict().orElse(null));
        Optional<Matrix.Limits.Exceeded> exceeded = ended.verdict() == Verdict.INVALID
                ? Optional.empty()
                : matrix.limits().exceeded(figures);
        return new NightRun(
                number,
                planned.place(),
                planned.workload(),
                planned.faults(),
                process.typed(planned.arguments()),
                started,
                ended.took().toMillis(),
                ended.verdict(),
                exceeded.map(Matrix.Limits.Exceeded::message).orElse(ended.reason()),
                exceeded.map(limit -> "limit: " + limit.id()).orElse(ended.anomaly()),
                directory == null ? "" : folder.path().relativize(directory).toString(),
                figures,
                directory == null ? List.of() : happened(planned, directory),
                directory == null || number == 0 ? Explanation.NONE : Recognition.of(RunStore.open(directory)));
    }

    /** Those of the faults that were to happen and did. */
    private static List<String> happened(PlannedRun planned, Path directory) {
        Set<String> proven = RunStore.open(directory).readFaults().stream()
                .filter(FaultWindow::proven)
                .map(fault -> FaultLabel.of(fault.fault(), fault.variant()))
                .collect(Collectors.toSet());
        return planned.faults().stream().filter(proven::contains).toList();
    }

    private boolean rests(String place) {
        List<NightRun> there =
                folder.runs().stream().filter(run -> run.place().equals(place)).toList();
        List<NightRun> last = there.subList(Math.max(0, there.size() - FAILURES), there.size());
        return last.size() == FAILURES
                && last.stream().allMatch(run -> run.verdict() == null)
                && last.get(FAILURES - 1).started().plus(REST).isAfter(Instant.now());
    }

    /** Makes new failures small, each once, when only the time that is kept for them is left. What they leave over goes into more runs. */
    private void shrinkNew(NightReport report) {
        if (timeForRun(budget.dividedBy(SHARE_TO_SHRINK))) {
            return;
        }
        List<NightRun> kinds = report.toShrink().stream()
                .filter(run -> !shrunk.contains(run.kind()))
                .toList();
        for (int i = 0; i < kinds.size() && !stopped; i++) {
            shrunk.add(kinds.get(i).kind());
            shrink(kinds.get(i), left().dividedBy(kinds.size() - i));
        }
    }

    /** Finds the smallest run that fails in the same way. */
    private void shrink(NightRun run, Duration share) {
        if (share.compareTo(LEAST_TO_SHRINK) < 0) {
            narrator.accept("no time to shrink " + run.directory() + "; ./schism shrink does it");
            return;
        }
        try {
            Shrink shrink = new Shrink(
                    schism,
                    RunStore.open(folder.path().resolve(run.directory())),
                    share,
                    line -> narrator.accept("        " + line));
            shrinking = Optional.of(shrink);
            if (!stopped) {
                shrink.run();
            }
        } catch (EnvironmentException | RunStoreException | IllegalArgumentException e) {
            narrator.accept("cannot shrink " + run.directory() + ": " + e.getMessage());
        } finally {
            shrinking = Optional.empty();
        }
    }

    private Duration spent() {
        return spentBefore.plusNanos(clock.getAsLong() - began);
    }

    private Duration left() {
        Duration spent = spent();
        return spent.compareTo(budget) > 0 ? Duration.ZERO : budget.minus(spent);
    }

    /** Whether another run of the usual length fits, and so much time after it. */
    private boolean timeForRun(Duration after) {
        return !stopped && left().compareTo(usual().plus(after)) >= 0;
    }

    private Duration usual() {
        List<NightRun> runs = folder.runs();
        return runs.isEmpty()
                ? GUESS
                : runs.stream()
                        .map(NightRun::took)
                        .reduce(Duration.ZERO, Duration::plus)
                        .dividedBy(runs.size());
    }

    /** Writes. A full disk does not end the night: old runs make room, and it is tried again until the time is up. */
    private void withRoom(Runnable write) {
        for (boolean told = false; true; told = true) {
            try {
                write.run();
                return;
            } catch (RunStoreException e) {
                if (stopped || left().isZero()) {
                    throw e;
                }
                if (!told) {
                    narrator.accept(e.getMessage() + "; making room, and trying again until it works");
                }
                disk.make();
                pause(SECOND.multipliedBy(5));
            }
        }
    }

    private static void pause(Duration time) {
        if (!Polling.sleep(time)) {
            throw new EnvironmentException("interrupted");
        }
    }
}
