package io.schism.api.application;

import io.schism.api.application.CasePlayer.Counterexample;
import io.schism.api.application.CasePlayer.Outcome;
import io.schism.api.application.CaseStep.Kind;
import io.schism.base.InputException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Screens random cases in parallel, and diagnoses each new failure while nothing else runs. Results are taken in the
 * order of the cases, so a seed gives the same report on any number of cores. Not thread-safe.
 */
final class StandaloneSearch implements AutoCloseable {
    /** The search goes on after each new failure, so that one run lists all the fields to fix or ignore. */
    private static final int CASES_AFTER_FAILURE = 32;

    private static final int PROBES = 3;

    /** Changes roles and terms, but commits no command. */
    private static final TestCase WITHOUT_COMMANDS = new TestCase(
            ReplicaPath.TWIN,
            OptionalLong.empty(),
            Stream.of(Kind.END_OF_BATCH, Kind.NEW_TERM, Kind.END_OF_BATCH, Kind.NEW_TERM)
                    .map(CaseStep::of)
                    .toList());

    private final Instances instances;
    private final CaseGenerator generator;
    private final CasePlayer player;
    private final CasePipeline pipeline;
    private final Counterexamples found;
    private final CheckCounts counts = new CheckCounts();

    /** By path, the fields that differ before any command. Written only before the first case. */
    private final Map<String, FieldDifference> excluded = new TreeMap<>();

    private final Set<String> diagnosed = new HashSet<>();
    private Optional<StateFields> initialState = Optional.empty();
    private Set<String> externalState = Set.of();
    private boolean triedIsolation;
    private boolean outOfTime;

    StandaloneSearch(Instances instances, long seed, int threads, CasePlayer.Rules rules, Path scratch) {
        this.instances = instances;
        generator = new CaseGenerator(instances.application(), seed);
        player = new CasePlayer(instances, rules, scratch);
        pipeline = new CasePipeline(threads, instances, rules, scratch, excluded.keySet());
        found = new Counterexamples(instances.application(), this::play);
    }

    CheckCounts counts() {
        return counts;
    }

    Counterexamples found() {
        return found;
    }

    /** Returns the names of the fields that differ before any command, and that are therefore not compared. */
    List<String> excludedFields() {
        return StateFields.byField(List.copyOf(excluded.values())).stream()
                .map(FieldDifference::field)
                .toList();
    }

    /** Returns the fields whose files or databases are not compared. */
    Set<String> externalState() {
        return externalState;
    }

    /** Returns why cases did not stay on threads, if they did not. */
    Optional<CasePipeline.Interference> interference() {
        return pipeline.interference();
    }

    /** Returns whether the time limit ended the search before its last case. */
    boolean outOfTime() {
        return outOfTime;
    }

    /**
     * Runs cases until either limit is reached. The preparation mostly loads classes, so its time does not count.
     *
     * @param isEnough tells whether the cases so far suffice for a valid verdict
     */
    void search(int cases, SearchTime time, BooleanSupplier isEnough) {
        prepare();
        long start = System.nanoTime();
        long last = cases;
        int known = 0;
        while (counts.cases < last && !outOfTime) {
            while (pipeline.size() < Math.min(last - counts.cases, CasePipeline.CAPACITY)) {
                pipeline.submit(generator.next(), !counts.stateChanged);
            }
            CasePipeline.Result result = pipeline.take(
                    last - counts.cases,
                    time.limit().minusNanos(System.nanoTime() - start),
                    outcome -> !diagnosed.containsAll(ids(outcome.failures())));
            examine(result);
            if (found.size() != known) {
                known = found.size();
                last = known == 0 ? cases : Math.min(cases, counts.cases + CASES_AFTER_FAILURE);
            }
            outOfTime = counts.cases < last
                    && time.isOver(
                            Duration.ofNanos(System.nanoTime() - start),
                            () -> found.size() > 0 || isEnough.getAsBoolean());
        }
        pipeline.discard();
    }

    private void prepare() {
        TestCase everyRequest = generator.everyRequest();
        CasePlayer.Inspection inspection = player.inspect(everyRequest);
        generator.learn(inspection.successful());
        externalState = inspection.externalState();
        // With a twin, a worker loads the classes of both loaders before any case waits for it.
        pipeline.setTrial(new TestCase(ReplicaPath.TWIN, everyRequest.focus(), everyRequest.steps()));
        instances.setIsolated(instances.isolated() || inspection.sharesState());

        Outcome bare = player.playBare(WITHOUT_COMMANDS);
        initialState = bare.finalState();
        bare.differences().stream()
                .filter(difference -> !difference.field().isEmpty())
                .forEach(difference -> excluded.put(difference.path(), difference));
        // Where instances shared their state, the search finds any real failure again with separate ones.
        diagnoseIfNew(everyRequest, inspection.sharesState() ? List.of() : inspection.failures());
        diagnoseIfNew(
                WITHOUT_COMMANDS,
                bare.failures().stream()
                        .filter(each -> each.failure().difference().isEmpty())
                        .toList());
    }

    private void examine(CasePipeline.Result result) {
        Outcome outcome = result.outcome();
        generator.learn(outcome.successful());
        counts.addCase(outcome.counts(), outcome.successful().steps().size());
        counts.stateChanged = counts.stateChanged || changesState(outcome);
        diagnoseIfNew(result.testCase(), outcome.failures());
    }

    private void diagnoseIfNew(TestCase testCase, List<Counterexample> failures) {
        if (diagnosed.addAll(ids(failures))) {
            diagnose(testCase, failures);
        }
    }

    private static List<String> ids(List<Counterexample> failures) {
        return failures.stream().map(each -> each.failure().id()).toList();
    }

    private boolean changesState(Outcome outcome) {
        return initialState.isPresent()
                && outcome.finalState().stream()
                        .flatMap(state -> initialState.get().allDifferences(state).stream())
                        .anyMatch(difference -> !excluded.containsKey(difference.path()));
    }

    /** Plays a failing case again. A failure that does not recur still counts. */
    private void diagnose(TestCase testCase, List<Counterexample> screened) {
        List<Counterexample> failures = play(testCase, CaseDepth.DIAGNOSE);
        for (int attempt = 0; attempt < PROBES && failures.isEmpty(); attempt++) {
            failures = play(testCase, CaseDepth.SCREEN);
        }
        (failures.isEmpty() ? screened : failures).forEach(found::add);
        Optional<Counterexample> onLeader = failures.stream()
                .filter(each -> each.replica() == ReplicaPath.LEADER)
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
        IntPredicate repeats = trial -> play(suspect.testCase(), CaseDepth.DIAGNOSE).stream()
                .anyMatch(again -> again.failure().id().equals(suspect.failure().id()));
        if (!IntStream.range(0, PROBES).allMatch(repeats)) {
            return;
        }
        instances.setIsolated(true);
        try {
            instances.setIsolated(IntStream.range(0, PROBES).noneMatch(repeats));
        } catch (InputException | CheckStopped cannotBeCopied) {
            instances.setIsolated(false);
        }
        if (instances.isolated()) {
            List<TestCase> failing = found.groups().stream()
                    .flatMap(List::stream)
                    .map(Counterexample::testCase)
                    .toList();
            found.clear();
            diagnosed.clear();
            pipeline.discard();
            failing.stream()
                    .distinct()
                    .forEach(testCase -> play(testCase, CaseDepth.DIAGNOSE).forEach(found::add));
        }
    }

    private List<Counterexample> play(TestCase testCase, CaseDepth depth) {
        return player.play(testCase, depth, excluded.keySet()).failures();
    }

    @Override
    public void close() {
        pipeline.close();
        player.close();
    }
}
