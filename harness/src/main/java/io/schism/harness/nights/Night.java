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
 * A campaign: many runs under one time budget, with one verdict. The canary, a run with a known bug that must be
 * detected, comes first. Unresolved failures of earlier campaigns follow, then the combinations that were tested least
 * recently. Part of the budget is reserved for shrinking new failures.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class Night {
    /** Partitions a node that serves local reads, which causes stale reads within seconds, even on a busy machine. */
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
    /** The assumed duration of a run until one has finished. */
    private static final Duration GUESS = Duration.ofSeconds(45);
    /** The divisor of the budget that is reserved for shrinking, once there is a new kind of failure. */
    private static final int SHARE_TO_SHRINK = 4;
    /** The minimum time needed to reproduce a failure and try a smaller plan. */
    private static final Duration LEAST_TO_SHRINK = Duration.ofMinutes(3);
    /** Consecutive harness errors after which a target is skipped for a while; Docker may be down or the disk full. */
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
    /** The kinds of failure that this process has tried to shrink. */
    private final Set<String> shrunk = new HashSet<>();

    /** The number of runs that this process has completed, excluding canaries. */
    private int made;

    private volatile boolean stopped;
    private volatile Optional<Shrink> shrinking = Optional.empty();

    /**
     * Creates a campaign, or resumes the one in {@code folder}. If that campaign used a different matrix, the new one
     * gets a sibling directory.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param folder the directory of the day's first campaign
     * @param budget the time limit, including time spent before an interruption
     * @param matrix the {@code nightly.yaml}, or empty to test everything
     * @param shard the shard of the plan to run, starting at 1
     * @param shards the number of shards
     * @param keep the directory size in bytes above which valid runs are reduced to their summaries
     * @param narrator receives a progress line for each run
     * @throws IllegalArgumentException if the matrix is invalid; the message names the line
     * @throws EnvironmentException if nothing can be tested on this machine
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

    /** Creates a campaign with an injected nanosecond clock. */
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
            throw new EnvironmentException("nothing can be tested on this machine; see the skipped targets above");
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
        // A killed campaign may not have stored its latest elapsed time.
        this.spentBefore = NightPart.read(this.folder.path())
                .map(NightPart::spent)
                .filter(spent -> spent.compareTo(recorded) > 0)
                .orElse(recorded);
    }

    /**
     * Runs until the budget is spent, and updates the report after each run.
     *
     * @throws RunStoreException if another process is running this campaign
     */
    public NightReport run() {
        try (NightFolder.Hold alone = folder.hold()) {
            return runAlone();
        }
    }

    /** Returns the campaign's directory. */
    public NightFolder folder() {
        return folder;
    }

    /**
     * Describes what a campaign with these arguments would run. Writes nothing, executes no program that the matrix
     * names, and contacts none of its hosts.
     *
     * @throws IllegalArgumentException if the matrix is invalid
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
            narrator.accept("resuming after " + Amounts.count(folder.runs().size(), "run") + " of this campaign");
        }
        canary();
        NightReport report = report(plan, earlier, goesOn());
        shrinkNew(report);
        // The plan is deterministic, so shards and resumed campaigns recompute it and skip the runs of others.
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

    /** Returns the status of an unfinished campaign, which remains in the report if the process is killed. */
    private String goesOn() {
        return "this campaign has not finished: " + spentOfBudget() + " elapsed";
    }

    private String spentOfBudget() {
        return Amounts.duration(spent().toNanos()) + " of " + Amounts.duration(budget.toNanos());
    }

    /** Describes the requested work that was not done; empty if there is none. */
    private String missing() {
        if (stopped) {
            return "the campaign was stopped after " + spentOfBudget();
        }
        if (made == 0) {
            return "no run was executed: " + spentOfBudget() + " elapsed, and a run takes about "
                    + Amounts.duration(usual().toNanos()) + "; increase --budget";
        }
        return shards > 1 ? "" : matrix.untested(places, folder.runs());
    }

    /** Removes the Docker resources of runs that lost their engine, if the engine is reachable again. */
    private void sweep() {
        List<String> lost = folder.runs().stream()
                .filter(run -> run.arguments().contains("docker") && run.verdict() == Verdict.UNKNOWN)
                .map(run -> String.valueOf(Path.of(run.directory()).getFileName()))
                .toList();
        if (!lost.isEmpty() && DockerEngine.refusal().isEmpty()) {
            try {
                DockerCleanup cleanup = new DockerCleanup(DockerEngine.connect());
                lost.forEach(run -> cleanup.remove(Optional.of(DockerCleanup.name(run)))
                        .forEach(thing -> narrator.accept("removed " + thing + ", leaked by " + run)));
            } catch (EnvironmentException e) {
                narrator.accept(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Writes the report and the shard's progress. */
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

    /** Stops the current run early and starts no further runs. */
    public void stop() {
        stopped = true;
        shrinking.ifPresent(Shrink::stop);
        process.stop();
    }

    /** Verifies that the campaign can detect a bug, by retrying the canary until it is invalid. */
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

    /** Executes the run and checks the service limits, unless the run is already invalid. */
    private NightRun judged(int number, PlannedRun planned, Instant started) {
        Ended ended;
        try {
            ended = process.run(planned.arguments());
        } catch (EnvironmentException | RunStoreException e) {
            // A full disk or a lack of memory ends this run, but not the campaign.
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

    /** Returns the planned faults that were verified. */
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

    /** Shrinks each new kind of failure once, when only the reserved time remains. Unused time goes to more runs. */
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

    /** Searches for the smallest run that fails in the same way. */
    private void shrink(NightRun run, Duration share) {
        if (share.compareTo(LEAST_TO_SHRINK) < 0) {
            narrator.accept("not enough time left to shrink " + run.directory() + "; run ./schism shrink on it later");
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

    /** Returns whether the budget covers a run of average duration plus {@code after}. */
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

    /** Performs a write. If the disk is full, prunes old runs and retries until the budget is spent. */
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
                    narrator.accept(e.getMessage() + "; freeing disk space and retrying");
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
