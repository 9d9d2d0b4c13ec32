package io.schism.explore.internal.run;

import io.schism.api.spi.application.ApplicationCall;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.compare.Blame;
import io.schism.explore.internal.compare.Catalog;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunLock;
import io.schism.results.spi.verdict.Failure;
import io.schism.statemachine.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One run of {@code replay}: plays a schedule once, and compares the episode with the recording. */
public final class ScheduleReplay {
    static final String TIME_NOTE =
            "The cluster ran in lock-step: in its files, a time in seconds is the number of a step.";

    /** A value that can name no file and no flag. */
    private static final Pattern PLAIN_VALUE = Pattern.compile("[A-Za-z0-9][\\w.-]*");

    private final LockStepTarget target;
    private final ScheduleFile schedule;
    private final ClusterShape shape;

    /**
     * The first step at which an episode differs from the recording.
     *
     * @param step its number in the file, counted from 1
     */
    public record Divergence(int step, String description) {}

    /**
     * The run of a replay, and how it compares with the recording.
     *
     * @param episode empty if the harness failed
     * @param divergence where that episode differed
     * @param story the failure that leads the report, unless the baseline accepts all
     * @param also the violation that the schedule shows, or else the earliest one, if that is another
     * @param bug the known bug that matches the latter; empty for a custom build, in which a new bug can look the
     *     same
     */
    public record Outcome(
            RunOutcome run,
            Optional<Episode> episode,
            Optional<Divergence> divergence,
            Optional<FailureStory> story,
            Optional<String> also,
            Optional<KnownBug> bug) {}

    /** An episode, with its first difference from the recording and the first step that did not apply. */
    private record Played(Episode episode, Optional<Divergence> divergence, Optional<Divergence> skipped) {}

    /**
     * Prepares a replay.
     *
     * @throws UsageException if the schedule has a setting of free text that the user has not given too
     */
    public ScheduleReplay(LockStepTarget target, ScheduleFile schedule) {
        this.target = target;
        this.schedule = schedule;
        shape = shapeOf(schedule, target.settings());
    }

    /** Returns a schedule's cluster with the user's settings. Rejects a setting of free text that is not among those. */
    static ClusterShape shapeOf(ScheduleFile schedule, Map<String, String> trusted) {
        schedule.shape().settings().forEach((name, value) -> {
            if (!PLAIN_VALUE.matcher(value).matches() && !Secrets.isSealed(name, value) && !trusted.containsKey(name)) {
                throw new UsageException("the schedule sets " + name + " to a value that could name a file;"
                        + " read it, and repeat it with --set " + name + "=VALUE if you trust it");
            }
        });
        Map<String, String> all = new LinkedHashMap<>(schedule.shape().settings());
        all.putAll(trusted);
        return schedule.shape().withSettings(all);
    }

    /**
     * Plays the schedule. A failure of the harness makes the run unknown, unless it has found a violation.
     *
     * @throws UsageException if the system rejects the settings; nothing has been created then
     */
    public Outcome execute() throws IOException {
        Map<String, String> settings = shape.settings();
        try (EpisodePool pool = new EpisodePool(target.lockStep(), target.program(), 1)) {
            var servers = pool.servers(settings);
            StoreLimits.require(servers, shape.kind(), schedule.steps());
            LockStepRun run = new LockStepRun(target, "replay", 0, pool, settings);
            try (RunLock lock = RunLock.hold(run.path())) {
                Optional<Played> played = Optional.empty();
                Optional<Problem> problem = Optional.empty();
                List<Occurrence> old = new ArrayList<>(schedule.old());
                try {
                    pool.open(shape.disks() ? Optional.of(servers) : Optional.empty());
                    played = Optional.of(play(pool));
                    run.declare(scopeOf(pool, servers));
                    old.addAll(ofLibrary(pool, played.get().episode()));
                } catch (IOException e) {
                    problem = Optional.of(new Problem(Problem.Kind.HARNESS, String.valueOf(e.getMessage())));
                }
                return conclude(run, played, old, problem);
            }
        }
    }

    /** A schedule asks for each of its power failures, so one that has spared a file leaves it unchecked. */
    private static Scope scopeOf(EpisodePool pool, LockStep.Servers servers) {
        return new Scope(SearchScope.bypassOf(pool, servers).stream()
                .map(why -> ScopeItem.leftOut(CheckKind.DISK_FAULTS, why.cause(), why.detail())
                        .requested())
                .toList());
    }

    /** Returns the violations in an application's episode that are those of its library. */
    private Set<Occurrence> ofLibrary(EpisodePool pool, Episode episode) throws IOException {
        if (pool.application().isEmpty() || episode.violations().isEmpty()) {
            return Set.of();
        }
        try (Reference control = Reference.controlOf(pool)) {
            control.open(episode.shape().voters());
            control.compareWith(pool);
            return Blame.of(episode, control, new Catalog(target.system(), pool, control, true))
                    .ofLibrary()
                    .keySet();
        }
    }

    private Played play(EpisodePool pool) throws IOException {
        List<Divergence> divergences = new ArrayList<>();
        List<Divergence> skipped = new ArrayList<>();
        Stepper.Script player = cluster -> {
            for (int i = 0; i < schedule.lines().size(); i++) {
                Line expected = schedule.lines().get(i);
                int number = i + 1;
                Optional<Line> actual = cluster.apply(expected.step());
                Optional<Divergence> divergence = compare(expected, actual)
                        .map(difference ->
                                new Divergence(number, "step " + number + " (" + expected.step() + ") " + difference));
                divergence.ifPresent(divergences::add);
                if (actual.isEmpty()) {
                    divergence.ifPresent(skipped::add);
                }
            }
        };
        Episode episode = pool.runFresh(shape, Stepper.Script.withSetup(SetupOptions.of(schedule.steps()), player));
        return new Played(
                episode, divergences.stream().findFirst(), skipped.stream().findFirst());
    }

    static Optional<String> compare(Line expected, Optional<Line> actual) {
        if (actual.isEmpty()) {
            return Optional.of("did not apply");
        }
        return expected.reaction()
                .filter(reaction -> !actual.get().reaction().equals(expected.reaction()))
                .map(reaction -> "led to \"" + actual.get().reaction().orElse("") + "\", but the recording has \""
                        + reaction + "\"");
    }

    private Outcome conclude(LockStepRun run, Optional<Played> played, List<Occurrence> old, Optional<Problem> problem)
            throws IOException {

        Optional<Episode> episode = played.map(Played::episode);
        Optional<Divergence> divergence = played.flatMap(Played::divergence);
        List<CheckResult> parts =
                new ArrayList<>(episode.map(shown -> shown.result().parts()).orElse(List.of()));
        // A fixed build must react differently, so that alone does not leave the schedule untested.
        String applied =
                divergence.isEmpty() ? " applied as in the schedule" : " applied, with other reactions than recorded";
        String substituted = schedule.substitutions().stream()
                .map(step -> "; " + describe(step))
                .collect(Collectors.joining());
        Result fidelity = Judge.of(
                List.of(),
                problem.or(() -> shortfallOf(played).map(Problem::shortfall)).stream()
                        .toList(),
                Formats.count(schedule.lines().size(), "step") + applied + substituted);
        CheckResult recording = CheckResult.of("recording", fidelity.verdict(), fidelity.reason(), Map.of());
        parts.add(recording);
        CheckResult result = CheckResult.compose("replay", parts);
        if (result.verdict() == Verdict.VALID) {
            result = result.withReason("no violation; " + recording.reason());
        } else if (result.verdict() == Verdict.INVALID
                && episode.filter(shown -> old.containsAll(shown.violations())).isPresent()) {
            String excused = target.application().isPresent()
                    ? "of the library ("
                            + episode.orElseThrow().failures().stream()
                                    .map(failure -> failure.anomaly().id())
                                    .collect(Collectors.joining(", "))
                            + ")"
                    : "that the schedule lists as old";
            result = result.withReason("only violations " + excused + "; " + recording.reason());
        } else if (result.verdict() == recording.verdict()) {
            result = result.withReason(recording.reason());
        }
        List<String> notes = new ArrayList<>(List.of(TIME_NOTE));
        notes.addAll(target.deviations());
        RunOutcome outcome = run.conclude(episode, result, notes, LockStepRun.reproduced(episode, old));
        Optional<Hit> failure = episode.flatMap(
                shown -> failureToDescribe(shown, outcome.result().rejected()));
        Map<String, String> build = outcome.record().info().versions();
        Optional<KnownBug> bug = failure.filter(hit -> KnownBugs.isRelease(build))
                .flatMap(hit -> Catalog.bugBehind(target.system(), hit, build));
        Optional<FailureStory> lead = episode.flatMap(shown -> FailureStory.ofLead(shown, outcome.result()));
        Optional<String> also = failure.map(hit -> FailureStory.of(hit).violation())
                .filter(own -> !own.equals(lead.orElseThrow().violation()));
        return new Outcome(outcome, episode, divergence, lead, also, bug);
    }

    /** Returns why an episode has not tested what the schedule has recorded. */
    private Optional<String> shortfallOf(Optional<Played> played) {
        return played.flatMap(done -> done.episode.stuck())
                .map(EpisodeLog.Stuck::describe)
                .or(() -> played.flatMap(Played::skipped).map(found -> "the replay diverged: " + found.description()))
                .or(
                        () -> played.filter(done ->
                                        done.divergence.isPresent() && rejectsAllCommands(done.episode.history()))
                                .map(
                                        _ ->
                                                "the replay diverged, and no command succeeded; if their encoding has changed, record the schedule again"))
                .or(() -> schedule.essentialSubstitution()
                        .map(step -> "the recording depends on a step that Schism lacks: " + describe(step)
                                + "; replace that step in the file if the rest is enough"))
                .or(() -> Optional.of(
                                "the schedule shows a response that differs between two builds; name the reference with --against")
                        .filter(_ -> ScheduleComparison.showsDifference(schedule)));
    }

    private String describe(ScheduleFile.Substitution step) {
        return "step " + step.number() + " ran as " + schedule.steps().get(step.number() - 1)
                + ", without the checks of " + step.original();
    }

    /** Returns whether an application has rejected a command, and applied none. */
    static boolean rejectsAllCommands(History history) {
        List<Operation.Type> outcomes = RecordedCall.of(history).stream()
                .filter(call -> ApplicationCall.of(call.invocation())
                        .filter(sent -> sent.route() == Route.WRITE)
                        .isPresent())
                .map(RecordedCall::outcome)
                .toList();
        return outcomes.contains(Operation.Type.FAIL) && !outcomes.contains(Operation.Type.OK);
    }

    private Optional<Hit> failureToDescribe(Episode episode, List<Finding> rejected) {
        List<Anomaly> anomalies = rejected.stream()
                .flatMap(decision -> decision.failures().stream())
                .map(Failure::anomaly)
                .toList();
        List<Occurrence> violations = episode.violations().stream()
                .filter(violation -> anomalies.contains(violation.anomaly()))
                .toList();
        return schedule.shows()
                .flatMap(recorded -> violations.stream()
                        .filter(violation -> violation.anomaly().equals(recorded.anomaly()))
                        .min(Comparator.comparingInt(violation -> Math.abs(violation.step() - recorded.step()))))
                .or(() -> violations.stream().findFirst())
                .map(violation -> Hit.of(episode, violation));
    }
}
