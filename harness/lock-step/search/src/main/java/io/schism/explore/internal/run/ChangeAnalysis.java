package io.schism.explore.internal.run;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.explore.internal.compare.Differences;
import io.schism.explore.internal.compare.EpisodeComparison;
import io.schism.explore.internal.compare.Fixes;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.compare.ResponseFindings;
import io.schism.explore.internal.compare.ResponseFindings.Finding;
import io.schism.explore.internal.search.ChangeGuide;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.SearchGuide;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.change.CodeChange;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.store.RunFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;

/** Gathers the {@link ChangeReport} of a search whose builds differ. Not thread-safe. */
final class ChangeAnalysis {
    /** How many episodes are all compared. Most differences show in them, and a replay costs about one episode. */
    private static final int FIRST_EPISODES = 100;

    /** One in this many is compared of the later episodes, and of those that run no changed line. */
    private static final int SAMPLED = 4;

    private final LockStepTarget target;
    private final EpisodePool pool;
    private final Reference reference;
    private final LockStepRun run;
    private final SearchProgress progress;
    private final boolean expectsSame;
    private final Cutoff running;
    private final Differences differences;
    private final ResponseFindings responses;
    private final ResponseGate gate;
    private final Fixes fixes;
    private final CodeChange code;
    private final ChangeGuide guide;
    private Optional<SideBySide> failure = Optional.empty();
    private Optional<Finding> failing = Optional.empty();
    private Optional<SavedSchedule> rejected = Optional.empty();

    ChangeAnalysis(
            LockStepTarget target,
            EpisodePool pool,
            Reference reference,
            Fixes fixes,
            LockStepRun run,
            SearchProgress progress,
            ReferenceOptions options,
            IntSupplier ordinals) {
        this.target = target;
        this.pool = pool;
        this.reference = reference;
        this.fixes = fixes;
        this.run = run;
        this.progress = progress;
        expectsSame = options.expectsSame();
        Map<String, String> usual = pool.settingSpace().usual();
        if (reference.pool().servers(usual) instanceof ApiServers described) {
            pool.useApiOf(described);
        }
        code = CodeChange.between(reference.pool().servers(usual), pool.servers(usual), options.diff());
        guide = new ChangeGuide(code.size());
        running = progress.running();
        differences = new Differences(pool, reference);
        responses = new ResponseFindings(pool, reference, ordinals);
        gate = ResponseGate.of(
                target.baseline(),
                pool.describe(usual),
                reference,
                !options.unshared(target.settings()).isEmpty());
        if (!expectsSame) {
            differences.deferConfirmation();
        }
    }

    /** Steers a search to differences and changed lines, and lets the reference replay its episodes as they end. */
    void attachTo(RandomSearch search) {
        boolean altersSynchronization = code.altersSynchronization();
        search.aimAt(Set.copyOf(code.functions()), altersSynchronization);
        if (altersSynchronization) {
            reference.expectOtherSynchronization();
        }
        pool.measure(code);
        search.guideBy(differences);
        search.guideBy(guide);
        search.onCompletion((episode, origin, searching) -> {
            if (isCompared(episode, origin)) {
                reference.prefetch(episode, searching);
            }
        });
    }

    private boolean isCompared(Episode episode, RandomSearch.Origin origin) {
        // Only the reference can check the responses to calls.
        if (expectsSame
                || episode.result().verdict() == Verdict.INVALID
                || episode.steps().stream().anyMatch(step -> step.kind() == StepKind.CALL)) {
            return true;
        }
        boolean missedChange = code.size() > 0 && episode.reached().firstSteps().isEmpty();
        return (origin.index() < FIRST_EPISODES && !missedChange) || origin.index() % SAMPLED == 0;
    }

    /** Takes the next episode of the search, and returns the differences in responses that would fail the run. */
    List<Finding> add(Episode episode, RandomSearch.Origin origin) throws IOException {
        fixes.addOfBuild(episode);
        boolean continued =
                origin.proposal().filter(differences::countContinuation).isPresent();
        if (!isCompared(episode, origin)) {
            return List.of();
        }
        EpisodeComparison builds = EpisodeComparison.of(episode, reference);
        // Each step of a scenario stands for hundreds of messages, whose order a harmless change can alter.
        boolean onlyResponses = builds.startsWithResponse()
                || origin.proposal().flatMap(SearchGuide.Proposal::scenario).isPresent();
        if (continued) {
            // Its difference is known, but the reference may fail after it.
            fixes.replayOnReference(episode);
        } else if (expectsSame || !onlyResponses) {
            differences
                    .add(episode, running)
                    .ifPresent(kind -> progress.log("confirmed a difference after "
                            + Formats.count(origin.index() + 1, "episode") + ": " + kind));
        }
        return responses
                .add(
                        episode,
                        builds,
                        () -> running.getAsBoolean() && unexpectedDifference().isEmpty())
                .stream()
                .filter(gate::rejects)
                .toList();
    }

    /** Decides differences that would fail the run, until one does. Their trials outlast the time for shrinking. */
    void decide(List<Finding> findings, Cutoff shrinking, Duration perShrink) throws IOException {
        for (Finding finding : findings) {
            if (unexpectedDifference().isEmpty()) {
                progress.log("found that " + finding.kind() + "; shrinking "
                        + Formats.count(finding.example().hit().step(), "step"));
                progress.enter("comparing responses");
                pool.suspendQueued();
                try {
                    responses.decide(finding, shrinking.within(perShrink), running);
                } finally {
                    pool.resumeQueued();
                }
                failing = Optional.of(finding).filter(Finding::confirmed);
                progress.enter("searching");
            }
        }
    }

    /** Decides the differences in responses that are only listed. Shrinking gets the time that their trials leave. */
    void decideOthers(Cutoff deadline, Duration limit) throws IOException {
        List<Finding> open = responses.findings(finding -> finding.undecided() && !gate.rejects(finding));
        for (Finding finding : open) {
            progress.enter("comparing responses");
            responses.decide(finding, () -> false, deadline);
        }
        List<Finding> confirmed = responses.findings(Finding::confirmed);
        for (Finding finding : confirmed) {
            responses.shorten(finding, deadline.within(limit.dividedBy(2L * confirmed.size())), deadline);
        }
    }

    /** Looks for fixes. This takes its time limit only if the reference has shown a symptom that the build has not. */
    void findFixes(Cutoff budget, Duration limit) throws IOException {
        progress.enter("looking for fixes");
        fixes.playKnownSchedules(budget);
        fixes.verify(budget.within(limit), limit.dividedBy(3));
    }

    void shrinkDifferences(Cutoff budget, Duration limit) throws IOException {
        progress.enter("shrinking differences");
        Cutoff deadline = budget.within(limit);
        List<Differences.Group> groups = differences.candidates();
        for (Differences.Group group : groups) {
            if (deadline.getAsBoolean()) {
                differences.shrink(group, deadline.within(limit.dividedBy(Math.min(3, groups.size()))), running);
            }
        }
    }

    /** Plays the failure of the run on the reference, to show both builds. */
    void show(Hit hit) throws IOException {
        failure = Optional.of(
                EpisodeComparison.of(hit.episode(), reference).sideBySide(hit.step(), unusualSettings(hit.episode())));
    }

    private Map<String, String> unusualSettings(Episode episode) {
        Map<String, String> settings = new HashMap<>(episode.shape().settings());
        settings.entrySet().removeAll(pool.settingSpace().usual().entrySet());
        return target.over(settings);
    }

    /** Returns the confirmed difference that ends the search because it fails the run. */
    Optional<Hit> unexpectedDifference() {
        return differences.groups().stream()
                .filter(group -> expectsSame)
                .findFirst()
                .map(group -> group.example().hit())
                .or(() -> failing.map(ResponseGate::hitOf));
    }

    /** Makes the {@link #unexpectedDifference} the failure of the run, and shrinks it. */
    void rejectDifference(Cutoff deadline) throws IOException {
        if (failing.isPresent()) {
            reject(ResponseGate.hitOf(failing.get()), failing.get().example().builds());
            return;
        }
        Differences.Group group = differences.groups().get(0);
        // Saved first, so that the schedule survives whatever happens while it is shrunk.
        reject(group.example().hit(), group.example().builds());
        progress.enter("shrinking");
        differences.shrink(group, deadline, running);
        reject(group.example().hit(), group.example().builds());
    }

    private Path save(String name, Hit hit) throws IOException {
        Optional<Occurrence> shows = Optional.of(hit.occurrence()).filter(ResponseGate::isAboutResponse);
        return run.save(name, hit.episode(), hit.failure().message(), List.of(), shows);
    }

    private void reject(Hit hit, EpisodeComparison builds) throws IOException {
        Path file = save("reproducer", hit);
        rejected = Optional.of(new SavedSchedule(file, hit.episode().lines(), FailureStory.of(hit)));
        failure = Optional.of(builds.sideBySide(hit.step(), unusualSettings(hit.episode())));
    }

    /** Returns the schedule of the difference that fails the run. */
    Optional<SavedSchedule> rejectedDifference() {
        return rejected;
    }

    /** Returns why the change cannot pass, although it has no new failure and enough episodes. */
    Optional<String> doubt() {
        if (unexpectedDifference().isPresent()) {
            return Optional.of("the search ended at its first difference");
        }
        Optional<String> undecided =
                responses.findings(finding -> finding.undecided() && gate.rejects(finding)).stream()
                        .findFirst()
                        .map(ResponseGate::doubtAbout);
        if (undecided.isPresent() || !expectsSame) {
            return undecided;
        }
        String hint = "; search for longer, or remove --expect-same";
        if (differences.unconfirmed() > 0 && 2 * differences.unconfirmed() >= differences.compared()) {
            return Optional.of(Formats.count(differences.unconfirmed()) + " of "
                    + Formats.count(differences.compared(), "episode")
                    + " differed from the reference, but not in every replay" + hint);
        }
        return differences.cutShort() + differences.unconfirmed() == differences.compared()
                ? Optional.of("no episode could be compared with the reference to its end" + hint)
                : Optional.empty();
    }

    /** Writes {@value ChangeReport#FILE} and its schedules. Plays nothing. */
    ChangeReport store() throws IOException {
        List<ChangeReport.Difference> listed = new ArrayList<>();
        for (Finding finding : responses.findings(Finding::confirmed)) {
            Hit hit = finding.example().hit();
            listed.add(new ChangeReport.Difference(
                    finding.kind(),
                    finding.episodes(),
                    save("difference-" + (listed.size() + 1), hit).getFileName().toString(),
                    hit.episode().lines().size(),
                    0,
                    finding.example().builds().sideBySide(hit.step(), unusualSettings(hit.episode())),
                    gate.describe(finding)));
        }
        for (Differences.Group group : differences.groups()) {
            Differences.Example example = group.example();
            Path file = save("difference-" + (listed.size() + 1), example.hit());
            listed.add(new ChangeReport.Difference(
                    example.kind(),
                    group.episodes(),
                    file.getFileName().toString(),
                    example.episode().lines().size(),
                    group.continuations(),
                    example.builds().sideBySide(example.step(), unusualSettings(example.episode())),
                    null));
        }
        List<ChangeReport.Fix> fixed = new ArrayList<>();
        for (Fixes.Verified fix : fixes.verified()) {
            String message = FailureStory.of(fix.hit()).violation();
            Path file = run.saveOfReference("fixed-" + (fixed.size() + 1), fix.hit(), reference);
            fixed.add(new ChangeReport.Fix(
                    fix.hit().failure().anomaly().id(),
                    fix.bug(),
                    message,
                    file.getFileName().toString(),
                    fix.reference(),
                    fix.build()));
        }
        ChangeReport report = new ChangeReport(
                code.coverage(guide.reached()),
                responses.compared(),
                Math.max(responses.cutShort(), differences.cutShort()),
                differences.unconfirmed()
                        + responses.findings(finding -> !finding.confirmed()).stream()
                                .mapToLong(Finding::episodes)
                                .sum(),
                listed,
                fixed,
                fixes.unplayed(),
                failure.orElse(null));
        run.store(RunFile.CHANGE, report);
        return report;
    }
}
