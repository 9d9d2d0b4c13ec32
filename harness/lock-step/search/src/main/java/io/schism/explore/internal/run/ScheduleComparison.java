package io.schism.explore.internal.run;

import io.schism.api.spi.verdict.Judge;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.explore.internal.compare.EpisodeComparison;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.compare.ResponseFindings;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.comparison.SideBySide.StepRow;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Plays one schedule on two builds, for {@code replay --against}. Immutable. */
public final class ScheduleComparison {
    private final LockStep system;
    private final ScheduleFile schedule;
    private final ClusterShape shape;

    /**
     * Prepares the comparison.
     *
     * @param settings the user's settings, which override those of the schedule on both builds
     * @throws io.schism.checkers.UsageException if the schedule has a setting of free text that is not among them
     */
    public ScheduleComparison(LockStep system, ScheduleFile schedule, Map<String, String> settings) {
        this.system = system;
        this.schedule = schedule;
        shape = ScheduleReplay.shapeOf(schedule, settings);
    }

    /**
     * Returns the reactions of both builds. An episode omits the steps that did not apply, so it must come from a build
     * that takes all of them. After a fix, that is often only the reference.
     *
     * @throws IOException if neither build takes all steps, or one does not start
     */
    public SideBySide play(Optional<String> build, Optional<String> reference) throws IOException {
        Optional<SideBySide> forward = playInOrder(build, reference);
        if (forward.isPresent()) {
            return forward.get();
        }
        return playInOrder(reference, build)
                .map(ScheduleComparison::swap)
                .orElseThrow(() -> new IOException("neither build takes every step of the schedule"));
    }

    private Optional<SideBySide> playInOrder(Optional<String> first, Optional<String> second) throws IOException {
        try (EpisodePool pool = new EpisodePool(system, first, 1);
                Reference other = new Reference(system, second, shape.settings(), Map.of())) {
            open(pool);
            Episode episode = pool.runFresh(shape, Stepper.Script.of(schedule.steps()));
            if (episode.lines().size() < schedule.lines().size()) {
                return Optional.empty();
            }
            open(other.pool());
            other.compareWith(pool);
            Map<String, String> unusual = new LinkedHashMap<>(shape.settings());
            unusual.entrySet().removeAll(pool.settingSpace().usual().entrySet());
            return Optional.of(EpisodeComparison.of(episode, other)
                    .sideBySide(episode.lines().size(), unusual));
        }
    }

    /** Returns whether a schedule was saved for a difference in a response. */
    public static boolean showsDifference(ScheduleFile schedule) {
        return schedule.shows().filter(ResponseGate::isAboutResponse).isPresent();
    }

    /** Checks the responses in these steps as a search would, but does not shrink them. */
    public Result compareResponses(Optional<String> build, Optional<String> reference, Baseline baseline) {
        try (EpisodePool pool = new EpisodePool(system, build, 1);
                Reference other = new Reference(system, reference, shape.settings(), Map.of())) {
            open(pool);
            open(other.pool());
            other.compareWith(pool);
            Episode episode = pool.runFresh(shape, Stepper.Script.of(schedule.steps()));
            EpisodeComparison builds = EpisodeComparison.of(episode, other);
            ResponseGate gate = ResponseGate.of(baseline, pool.describe(shape.settings()), other, false);
            ResponseFindings responses = new ResponseFindings(pool, other, new AtomicInteger()::incrementAndGet);
            for (ResponseFindings.Finding finding : responses.add(episode, builds, () -> true)) {
                responses.decide(finding, () -> false, () -> true);
                if (finding.confirmed() && gate.rejects(finding)) {
                    return Judge.of(
                            List.of(findingOf(ResponseGate.hitOf(finding).failure())), List.of(), "");
                }
            }
            List<Occurrence> onReference = other.violationsIn(episode);
            List<String> listed = responses.findings(ResponseFindings.Finding::confirmed).stream()
                    .map(ResponseFindings.Finding::kind)
                    .toList();
            boolean complete = episode.lines().size() >= schedule.lines().size()
                    && builds.responses().isComplete();
            Optional<String> doubt = responses.findings(found -> !found.confirmed() && gate.rejects(found)).stream()
                    .findFirst()
                    .map(ResponseGate::doubtAbout)
                    .or(() -> episode.violations().stream()
                            .filter(violation -> !onReference.contains(violation))
                            .findFirst()
                            .map(violation -> "only the tested build has " + violation.anomaly()
                                    + "; replay it without --against"))
                    .or(() -> Optional.of("the builds could not be compared in every step; search again")
                            .filter(_ -> !complete && listed.isEmpty()));
            String reason = listed.isEmpty()
                    ? "the builds respond alike"
                    : (gate.closed() ? "the baseline accepts that " : "between these releases, ")
                            + String.join(", and ", listed);
            return Judge.of(List.of(), doubt.map(Problem::shortfall).stream().toList(), reason);
        } catch (IOException e) {
            Problem failed = new Problem(Problem.Kind.HARNESS, "the builds cannot be compared: " + e.getMessage());
            return Judge.of(List.of(), List.of(failed), "");
        }
    }

    private Finding findingOf(Failure difference) {
        TestTarget target = new TestTarget(schedule.system(), schedule.system(), schedule.system(), true);
        return Finding.of(
                Fingerprint.of(target.name(), difference), target, Status.NEW, "", List.of(difference), false);
    }

    private void open(EpisodePool pool) throws IOException {
        pool.open(shape.disks() ? Optional.of(pool.servers(shape.settings())) : Optional.empty());
    }

    private static SideBySide swap(SideBySide builds) {
        List<StepRow> rows = builds.rows().stream()
                .map(row -> new StepRow(row.number(), row.step(), row.reference(), row.build()))
                .toList();
        return new SideBySide(builds.cluster(), builds.settings(), builds.injected(), rows);
    }
}
