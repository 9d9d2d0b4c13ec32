package io.schism.api.application;

import io.schism.api.spi.shrink.DeltaDebugging;
import io.schism.checkers.UsageException;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs random cases on every {@link ReplicaPath}, and shrinks those that fail. Only its results are thread-safe. */
final class StandaloneSearch {
    /** The number of groups whose first failure is shrunk, and reported with its steps. */
    static final int SHRUNK_FAILURES = 3;

    /** The search goes on after a failure, so that one run lists all the fields to fix or ignore. */
    private static final int CASES_AFTER_FAILURE = 40;

    private static final int STATIC_STATE_PROBES = 3;

    private final Instances instances;
    private final Application<?> application;
    private final Path scratch;
    private final CheckCounts counts = new CheckCounts();
    private final Map<String, Counterexample> found = new ConcurrentHashMap<>();

    private boolean triedIsolation;
    private volatile boolean outOfTime;

    private record Counterexample(ReplicaFailure failure, ReplicaPath path, List<CaseStep> steps) {
        /** Once a replica has diverged, most of its requests can return a wrong response. */
        String groupId() {
            return failure.category() == ReplicaFailure.Category.RESPONSE ? path.name() : failure.id();
        }
    }

    StandaloneSearch(Instances instances, Path scratch) {
        this.instances = instances;
        this.application = instances.application();
        this.scratch = scratch;
    }

    CheckCounts counts() {
        return counts;
    }

    /** Returns whether the time limit ended the search before its last case. */
    boolean outOfTime() {
        return outOfTime;
    }

    /** Returns the failures in the order of a report. Each group is a failure, followed by its likely duplicates. */
    List<List<ReplicaFailure>> failureGroups() {
        return groups().stream()
                .map(group -> group.stream().map(Counterexample::failure).toList())
                .toList();
    }

    private Collection<List<Counterexample>> groups() {
        return ranked().stream()
                .collect(Collectors.groupingBy(Counterexample::groupId, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private List<Counterexample> ranked() {
        return found.values().stream()
                .sorted(Comparator.comparing(
                                (Counterexample each) -> each.failure().category())
                        .thenComparing(Counterexample::path)
                        .thenComparing(each -> !application
                                .queryNames()
                                .contains(each.failure().subject()))
                        .thenComparing(each -> each.failure().subject()))
                .toList();
    }

    /**
     * Runs cases until either limit is reached. The first case mostly loads classes, so the time counts from its end.
     */
    void search(long seed, int cases, Duration timeLimit) {
        RandomGenerator probes = new SplittableRandom(seed).split();
        for (int probe = 0; probe < STATIC_STATE_PROBES && !instances.isolated(); probe++) {
            if (inScratch(home -> sharesState(CaseStep.drawCase(application, probes), home))) {
                instances.setIsolated(true);
            }
        }
        RandomGenerator random = new SplittableRandom(seed);
        runCase(CaseStep.drawCase(application, random));
        long deadline = System.nanoTime() + timeLimit.toNanos();
        for (int left = cases - 1; left > 0; left--) {
            if (System.nanoTime() - deadline >= 0) {
                outOfTime = true;
                return;
            }
            runCase(CaseStep.drawCase(application, random));
            if (!found.isEmpty()) {
                left = Math.min(left, CASES_AFTER_FAILURE);
            }
        }
    }

    private void runCase(List<CaseStep> steps) {
        Comparator<Counterexample> simpler = Comparator.comparing(Counterexample::path)
                .thenComparing(each -> each.failure().steps().size());
        play(
                steps,
                EnumSet.allOf(ReplicaPath.class),
                counts,
                failing -> found.merge(failing.failure().id(), failing, BinaryOperator.minBy(simpler)));
        counts.cases.incrementAndGet();
        Optional<Counterexample> onLeader = ranked().stream()
                .filter(each -> each.path() == ReplicaPath.LEADER)
                .findFirst();
        if (onLeader.isPresent() && !instances.isolated() && !triedIsolation) {
            triedIsolation = true;
            isolateIfCausedByStaticFields(onLeader.get());
        }
    }

    /**
     * Two instances that draw IDs from one static counter differ, although two servers would not. If a failure always
     * repeats with shared classes, and never with separate ones, all failing cases run again with separate ones.
     */
    private void isolateIfCausedByStaticFields(Counterexample suspect) {
        IntPredicate repeats = trial -> reproduces(suspect, suspect.steps());
        if (!IntStream.range(0, STATIC_STATE_PROBES).allMatch(repeats)) {
            return;
        }
        instances.setIsolated(true);
        try {
            instances.setIsolated(IntStream.range(0, STATIC_STATE_PROBES).noneMatch(repeats));
        } catch (UsageException | Instance.Unsupported cannotBeCopied) {
            instances.setIsolated(false);
        }
        if (instances.isolated()) {
            List<List<CaseStep>> failing =
                    ranked().stream().map(Counterexample::steps).distinct().toList();
            found.clear();
            failing.forEach(this::runCase);
        }
    }

    void shrink(Duration timeLimit) {
        long deadline = System.nanoTime() + timeLimit.toNanos();
        for (List<Counterexample> group :
                groups().stream().limit(SHRUNK_FAILURES).toList()) {
            Counterexample original = group.get(0);
            Predicate<List<CaseStep>> fails = fewer -> System.nanoTime() - deadline < 0 && reproduces(original, fewer);
            List<CaseStep> steps =
                    original.steps().stream().filter(original.path()::takes).toList();
            var unused = DeltaDebugging.minimal(steps, fails::test);
        }
    }

    /** Returns whether other steps give the same failure, and if so, keeps them as its counterexample. */
    private boolean reproduces(Counterexample original, List<CaseStep> steps) {
        List<Counterexample> again = new ArrayList<>();
        play(steps, EnumSet.of(original.path()), new CheckCounts(), again::add);
        String id = original.failure().id();
        again.removeIf(other ->
                other.path() != original.path() || !other.failure().id().equals(id));
        again.forEach(smaller -> found.put(id, smaller));
        return !again.isEmpty();
    }

    private void play(
            List<CaseStep> steps, Set<ReplicaPath> paths, CheckCounts tally, Consumer<Counterexample> failing) {
        List<CaseStep> played = new ArrayList<>();
        List<PathChecker> checkers = new ArrayList<>(List.of(new PathChecker(application, ReplicaPath.LEADER, tally)));
        paths.stream()
                .filter(path -> path != ReplicaPath.LEADER)
                .forEach(path -> checkers.add(new PathChecker(application, path, tally)));
        try {
            var unused = inScratch(home -> {
                Optional<ReferenceLog> log = lead(steps, played, checkers.get(0), home);
                if (log.isPresent()) {
                    for (PathChecker checker : checkers.subList(1, checkers.size())) {
                        follow(log.get(), checker, home);
                    }
                }
                return log;
            });
        } finally {
            // A later path that cannot run does not take back what an earlier one found.
            for (PathChecker checker : checkers) {
                checker.failures()
                        .forEach(failure -> failing.accept(new Counterexample(failure, checker.path(), played)));
            }
        }
    }

    /**
     * Returns the log of the steps, unless the state machine failed. Adds the steps that were not skipped to {@code
     * played}.
     */
    private Optional<ReferenceLog> lead(List<CaseStep> steps, List<CaseStep> played, PathChecker checker, Path home)
            throws IOException {
        Deque<CaseStep> remaining = new ArrayDeque<>(steps);
        try (Instance<?> leader = instances.create(LeaderRun.NODE, home.resolve("leader"));
                Instance<?> reference = instances.create(LeaderRun.NODE, home.resolve("reference"))) {
            LeaderRun run = new LeaderRun(application, leader, reference, checker);
            while (!remaining.isEmpty()) {
                run.play(remaining.getFirst()).ifPresent(played::add);
                remaining.removeFirst();
            }
            checker.counts().externalState.addAll(reference.externalState());
            return Optional.of(run.log());
        } catch (Instance.Failed e) {
            remaining.stream().findFirst().ifPresent(played::add);
            checker.fail(e);
            return Optional.empty();
        }
    }

    private void follow(ReferenceLog log, PathChecker checker, Path home) throws IOException {
        try (FollowerRun run = new FollowerRun(instances, log, checker, Files.createTempDirectory(home, "follower"))) {
            run.play();
        } catch (Instance.Failed e) {
            checker.fail(e);
        }
    }

    /**
     * Returns whether an instance that applies nothing changes while others apply a log. Its state is then in static
     * fields, and replicas in one class loader would agree whatever their snapshots hold.
     */
    private boolean sharesState(List<CaseStep> steps, Path home) throws IOException {
        try (Instance<?> leader = instances.create(LeaderRun.NODE, home.resolve("leader"));
                Instance<?> reference = instances.create(LeaderRun.NODE, home.resolve("reference"));
                Instance<?> idle = instances.create(FollowerRun.NODE, home.resolve("idle"))) {
            LeaderRun run = new LeaderRun(
                    application,
                    leader,
                    reference,
                    new PathChecker(application, ReplicaPath.LEADER, new CheckCounts()));
            for (CaseStep step : steps) {
                List<ReferenceLog.Exchange> before = application.queryNames().stream()
                        .flatMap(query -> idle.generate(query, new Choices(step.seed(), List.of())).stream())
                        .map(query -> new ReferenceLog.Exchange(query, idle.query(query)))
                        .toList();
                StateFields state = idle.state();
                var unused = run.play(step);
                PathChecker changes = new PathChecker(application, ReplicaPath.TWIN, new CheckCounts());
                changes.compare(0, state, idle.state());
                before.forEach(query -> changes.compare(0, query, idle.query(query.request())));
                if (!changes.failures().isEmpty()) {
                    return true;
                }
            }
            return false;
        } catch (Instance.Failed e) {
            play(
                    steps,
                    EnumSet.of(ReplicaPath.LEADER),
                    counts,
                    failing -> found.putIfAbsent(failing.failure().id(), failing));
            return false;
        }
    }

    private interface InDirectory<T> {
        T run(Path directory) throws IOException;
    }

    private <T> T inScratch(InDirectory<T> action) {
        try {
            Path home = Files.createTempDirectory(scratch, "case");
            try {
                return action.run(home);
            } finally {
                DirectoryTree.removeQuietly(home);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
