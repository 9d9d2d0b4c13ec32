package io.schism.api.application;

import io.schism.api.application.ReferenceLog.Exchange;
import io.schism.api.spi.file.ScratchFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Plays one case at a time, on a thread that is abandoned if the state machine hangs. Not thread-safe. */
final class CasePlayer implements AutoCloseable {
    /** How often an idle instance is compared with itself during an inspection. */
    private static final int INSPECTIONS = 4;

    private static final int IDLE_QUERIES = 20;

    private final Instances instances;
    private final Application<?> application;
    private final List<ApplicationRequest> setUp;
    private final Watchdog watchdog;
    private final Path scratch;

    /** A failure, the replica that had it, and the steps that were not skipped. */
    record Counterexample(ReplicaFailure failure, ReplicaPath replica, TestCase testCase) {}

    /**
     * What a case showed.
     *
     * @param successful the case with only its successful commands
     * @param finalState the expected state at the end, unless the leader failed
     * @param differences every difference between states, including those that are one failure
     */
    record Outcome(
            List<Counterexample> failures,
            TestCase successful,
            Optional<StateFields> finalState,
            List<FieldDifference> differences,
            CheckCounts counts) {}

    /**
     * What a leader and an idle instance show beside each other.
     *
     * @param sharesState whether the idle one changed. Its state is then in static fields, and replicas in one class
     *     loader would agree whatever their snapshots hold.
     * @param externalState the fields whose files or databases are not compared
     */
    record Inspection(
            boolean sharesState, Set<String> externalState, TestCase successful, List<Counterexample> failures) {}

    /**
     * What all cases of a check have in common.
     *
     * @param setUp the commands that each begins with
     */
    record Rules(List<ApplicationRequest> setUp, Duration callTimeout) {}

    CasePlayer(Instances instances, Rules rules, Path scratch) {
        this.instances = instances;
        this.application = instances.application();
        this.setUp = rules.setUp();
        this.scratch = scratch;
        watchdog = new Watchdog(rules.callTimeout(), "complete every future and callback, or raise callTimeout");
    }

    /** Returns whether a call has timed out, after which nothing more can be played. */
    boolean abandoned() {
        return watchdog.abandoned();
    }

    /**
     * Plays a case after the set-up commands.
     *
     * @param excluded the paths in the state that are not compared
     */
    Outcome play(TestCase testCase, CaseDepth depth, Set<String> excluded) {
        return inScratch(home -> play(testCase, setUp, depth, excluded, home));
    }

    /** Plays a case without the set-up commands, and compares everything. */
    Outcome playBare(TestCase testCase) {
        return inScratch(home -> play(testCase, List.of(), CaseDepth.DIAGNOSE, Set.of(), home));
    }

    private Outcome play(
            TestCase testCase, List<ApplicationRequest> commands, CaseDepth depth, Set<String> excluded, Path home)
            throws IOException {
        CheckCounts counts = new CheckCounts();
        PathChecker ofLeader = new PathChecker(application, ReplicaPath.LEADER, counts, excluded);
        PathChecker ofFollower = new PathChecker(application, testCase.path(), counts, excluded);
        List<CaseStep> played = new ArrayList<>();
        List<CaseStep> successful = List.of();
        Optional<ReferenceLog> log = Optional.empty();
        try (Instance<?> leader = instances.create(LeaderRun.NODE, home.resolve("leader"), watchdog);
                Instance<?> reference = depth == CaseDepth.DIAGNOSE
                        ? instances.create(LeaderRun.NODE, home.resolve("reference"), watchdog)
                        : null) {
            LeaderRun run = new LeaderRun(application, leader, Optional.ofNullable(reference), ofLeader);
            successful = run.successful();
            commands.forEach(run::setUp);
            for (CaseStep step : testCase.steps()) {
                played.add(step); // stays if the state machine fails
                Optional<CaseStep> taken = run.play(step, testCase.choices(step));
                played.removeLast();
                taken.ifPresent(played::add);
            }
            log = Optional.of(run.finish());
        } catch (Instance.Failed e) {
            ofLeader.fail(e);
        }
        if (log.isPresent() && testCase.path() != ReplicaPath.LEADER) {
            try (FollowerRun run = new FollowerRun(instances, watchdog, log.get(), ofFollower, depth, home)) {
                run.play();
            } catch (Instance.Failed e) {
                ofFollower.fail(e);
            }
        }
        List<Counterexample> failures = new ArrayList<>();
        List<FieldDifference> differences = new ArrayList<>();
        for (PathChecker checker : List.of(ofLeader, ofFollower)) {
            differences.addAll(checker.differences());
            failures.addAll(counterexamples(checker, testCase, played));
        }
        Optional<StateFields> finalState = log.flatMap(full -> full.stateAt(full.lastIndex()));
        return new Outcome(failures, testCase.with(successful), finalState, differences, counts);
    }

    /** Plays a case on a leader, and watches an instance that applies nothing. */
    Inspection inspect(TestCase testCase) {
        return inScratch(home -> {
            PathChecker changes = new PathChecker(application, ReplicaPath.TWIN, new CheckCounts(), Set.of());
            PathChecker ofLeader = new PathChecker(application, ReplicaPath.LEADER, new CheckCounts(), Set.of());
            Set<String> externalState = Set.of();
            List<CaseStep> successful = List.of();
            try (Instance<?> leader = instances.create(LeaderRun.NODE, home.resolve("leader"), watchdog);
                    Instance<?> idle = instances.create(FollowerRun.NODE, home.resolve("idle"), watchdog)) {
                LeaderRun run = new LeaderRun(application, leader, Optional.empty(), ofLeader);
                successful = run.successful();
                setUp.forEach(run::setUp);
                List<CaseStep> steps = testCase.steps();
                for (int part = 0; part < INSPECTIONS; part++) {
                    int from = steps.size() * part / INSPECTIONS;
                    int to = steps.size() * (part + 1) / INSPECTIONS;
                    playBeside(idle, changes, run, testCase.with(steps.subList(from, to)));
                }
                externalState = leader.externalState();
            } catch (Instance.Failed e) {
                ofLeader.fail(e);
            }
            return new Inspection(
                    !changes.failures().isEmpty(),
                    externalState,
                    testCase.with(successful),
                    counterexamples(ofLeader, testCase, testCase.steps()));
        });
    }

    /** Reads the idle instance's state between its queries, because those may change a metric. */
    private void playBeside(Instance<?> idle, PathChecker changes, LeaderRun run, TestCase part) {
        List<Exchange> responses = part.steps().stream()
                .limit(IDLE_QUERIES)
                .flatMap(step -> application.queryNames().stream()
                        .flatMap(query -> idle.generate(query, part.choices(step)).stream()))
                .map(query -> new Exchange(query, idle.query(query)))
                .toList();
        StateFields state = idle.state();
        for (CaseStep step : part.steps()) {
            var _ = run.play(step, part.choices(step));
        }
        changes.compare(0, state, idle.state());
        responses.forEach(before -> changes.compare(0, before, idle.query(before.request())));
    }

    private static List<Counterexample> counterexamples(PathChecker checker, TestCase testCase, List<CaseStep> played) {
        TestCase steps = new TestCase(checker.path(), testCase.focus(), played);
        return checker.failures().stream()
                .map(failure -> new Counterexample(failure, checker.path(), steps))
                .toList();
    }

    private interface InDirectory<T> {
        T run(Path directory) throws IOException;
    }

    private <T> T inScratch(InDirectory<T> action) {
        return watchdog.call(() -> {
            try {
                Path home = ScratchFiles.directory(scratch, "case");
                try {
                    return action.run(home);
                } finally {
                    ScratchFiles.removeQuietly(home);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public void close() {
        watchdog.close();
    }
}
