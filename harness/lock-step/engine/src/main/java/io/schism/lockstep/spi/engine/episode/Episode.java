package io.schism.lockstep.spi.engine.episode;

import io.schism.api.spi.application.ApplicationChecker;
import io.schism.api.spi.request.RequestOutcomes;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.lockstep.spi.engine.checks.ListCheck;
import io.schism.lockstep.spi.engine.cluster.ReachedLines;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.EpisodeLog.Milestone;
import io.schism.lockstep.spi.engine.log.EpisodeLog.Park;
import io.schism.lockstep.spi.engine.log.EpisodeLog.Stuck;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * An episode that has ended and been checked. In its history and trace, the time in whole seconds is the number of the
 * step.
 *
 * @param lines the steps that applied, with their recordings
 * @param causes for the number of each delivery, the number of the step that sent its message
 * @param parks where threads have parked; under a {@link ParkTranslation}, the original stops that were repeated
 * @param milestones the events that tell its story
 * @param observations what is compared with another build
 * @param powerFailures what each power failure discarded, in the form that known bugs are matched against
 * @param checker has checked the history
 * @param output what each node logged
 * @param protocol the check of the rules of Raft, which is also a part of the result
 * @param brokenRules every violation of those rules, in the order of the steps
 * @param stuck why its last step could not be completed, if so. The result is then unknown, unless it has a violation.
 * @param reached the changed lines that ran; none unless its workspace measures a change
 */
public record Episode(
        ClusterShape shape,
        List<Line> lines,
        Map<Integer, Integer> causes,
        List<Park> parks,
        EpisodeCounts counts,
        List<Milestone> milestones,
        List<NodeActivity> observations,
        List<FaultPeriod> powerFailures,
        History history,
        Checker checker,
        List<RaftEvent> trace,
        List<RoleChange> roles,
        Map<Node, String> output,
        ProtocolReport protocol,
        List<Occurrence> brokenRules,
        CheckResult result,
        Optional<Stuck> stuck,
        ReachedLines reached) {
    /**
     * Returns this episode, for callers that have no use for an incomplete one.
     *
     * @throws IOException if it is stuck
     */
    public Episode requireComplete() throws IOException {
        if (stuck.isPresent()) {
            throw new IOException(stuck.get().describe());
        }
        return this;
    }

    /**
     * Returns the model with which the stored history can be checked again. Empty if it has nothing to compare, or
     * TTLs, which the numbers of steps cannot measure, or if only its application can check it.
     */
    public Optional<String> model() {
        if (shape.kind().application()) {
            return Optional.empty();
        }
        boolean checkable = shape.kind().store()
                ? result.allGuarantees().stream()
                                .anyMatch(guarantee -> guarantee.id().equals("watch-events") && guarantee.tested())
                        && !(shape.kind().sharedClock()
                                && history.operations().stream()
                                        .anyMatch(operation -> operation.f().equals("grant")))
                : ListCheck.isCheckable(history);
        return checkable ? Optional.of(shape.kind().store() ? "store" : "list-append") : Optional.empty();
    }

    /** Returns whether a thread has parked at each place at which one did in the first steps of another episode. */
    public boolean parkedLike(Episode original, int lastStep) {
        return parksMissedOf(original, lastStep).isEmpty();
    }

    /** Returns the parks in the first steps of another episode that it has not repeated, counting each park. */
    public List<Park> parksMissedOf(Episode original, int lastStep) {
        List<Preemption.Arrival> unmatched = new ArrayList<>();
        parks.forEach(park -> unmatched.add(park.stop().arrival()));
        List<Park> missed = new ArrayList<>();
        for (Park park : original.parks) {
            if (park.step() <= lastStep && !unmatched.remove(park.stop().arrival())) {
                missed.add(park);
            }
        }
        return missed;
    }

    /** Returns the number of the step in which a thread has parked. Inserted {@code park} steps can displace it. */
    public int stepOf(Park park) {
        return EpisodeLog.stepAfterTraps(park.step(), lines);
    }

    /** Returns whether it has skipped no kind of progress check more often than another episode. */
    public boolean checkedProgressLike(Episode original) {
        return Stream.of(Tolerance.UNSETTLED, Tolerance.WAIVED)
                .allMatch(kind -> counts.of(kind) <= original.counts.of(kind));
    }

    /** Returns why the episode proves nothing beyond its violations: it got stuck, or a checker reached no verdict. */
    public Optional<String> inconclusiveReason() {
        return stuck.map(Stuck::describe)
                .or(() -> result.verdict() == Verdict.UNKNOWN ? Optional.of(result.reason()) : Optional.empty())
                .or(this::gapInApplication);
    }

    /**
     * Returns what was not checked of an application, which a failure of its library must not hide. Differing logs end
     * that check too, but are reported as a violation.
     */
    private Optional<String> gapInApplication() {
        return applicationResult()
                .filter(part -> part.allEvidence()
                        .map(Evidence::anomaly)
                        .noneMatch(anomaly -> ApplicationChecker.blamesApplication(anomaly)
                                || anomaly.equals(Anomaly.REPLICAS_DIVERGED)))
                .flatMap(part -> part.verdict() == Verdict.UNKNOWN
                        ? Optional.of(part.reason())
                        : part.unchecked().stream().findFirst());
    }

    private Optional<CheckResult> applicationResult() {
        return result.parts().stream()
                .filter(part -> part.checker().equals(ApplicationChecker.NAME))
                .findFirst();
    }

    /** Returns how the commands and queries of an application ended. */
    public RequestOutcomes requestOutcomes() {
        return applicationResult()
                .flatMap(part -> part.details(RequestOutcomes.class))
                .orElse(RequestOutcomes.NONE);
    }

    /** Returns whether there is no {@link #inconclusiveReason}. */
    public boolean conclusive() {
        return inconclusiveReason().isEmpty();
    }

    /** Returns the steps that applied. */
    public List<ScheduleStep> steps() {
        return lines.stream().map(Line::step).toList();
    }

    /** Returns the failures, with broken rules first. */
    public List<Failure> failures() {
        return Failure.in(result);
    }

    /** Returns this episode's failure of the same anomaly as another's. */
    public Optional<Failure> find(Failure other) {
        return evidenceOf(other).map(evidence -> other.shownBy(evidence).withCount(1));
    }

    /** Returns the number of the step that completed a failure, or that of the last step if it is not known. */
    public int stepOf(Failure failure) {
        return evidenceOf(failure).stream()
                .flatMapToLong(evidence -> evidence.time().stream())
                .mapToInt(this::stepOfEvent)
                .findFirst()
                .orElse(lines.size());
    }

    /** Returns the violations in the order of their steps. Within a step, broken rules come first. */
    public List<Occurrence> violations() {
        Set<Occurrence> all = new LinkedHashSet<>(brokenRules);
        Set<Anomaly> rules = all.stream().map(Occurrence::anomaly).collect(Collectors.toSet());
        for (Failure failure : failures()) {
            if (!rules.contains(failure.anomaly())) {
                all.add(new Occurrence(stepOf(failure), failure.anomaly()));
                result.allEvidence()
                        .filter(evidence -> evidence.anomaly().equals(failure.anomaly()))
                        .flatMapToLong(evidence -> evidence.time().stream())
                        .forEach(time -> all.add(new Occurrence(stepOfEvent(time), failure.anomaly())));
            }
        }
        return all.stream().sorted(Comparator.comparingInt(Occurrence::step)).toList();
    }

    /** Returns the evidence that covers a violation, or else the first of its anomaly. */
    public Optional<Evidence> evidenceOf(Occurrence violation) {
        return result.allEvidence()
                .filter(evidence -> evidence.anomaly().equals(violation.anomaly()))
                .min(Comparator.comparing(
                        evidence -> timesOf(evidence).noneMatch(time -> stepOfEvent(time) == violation.step())));
    }

    private Optional<Evidence> evidenceOf(Failure failure) {
        return result.allEvidence()
                .filter(evidence -> evidence.anomaly().equals(failure.anomaly()))
                .findFirst();
    }

    private static LongStream timesOf(Evidence evidence) {
        return evidence.details(ProtocolReport.Details.class)
                .map(rule -> rule.occurrences().stream().mapToLong(ProtocolReport.Occurrence::time))
                .orElseGet(() -> evidence.time().stream());
    }

    /** Returns the number of the step in which an event occurred, given its time in nanoseconds. */
    public int stepOfEvent(long time) {
        return EpisodeLog.stepOf(time, lines);
    }
}
