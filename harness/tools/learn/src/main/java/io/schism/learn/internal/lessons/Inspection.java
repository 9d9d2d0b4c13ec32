package io.schism.learn.internal.lessons;

import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Turns a run on real servers into the outcome and timeline that a lesson shows. */
public final class Inspection {
    private Inspection() {}

    /**
     * Inspects a run. The outcome is {@link ExperimentOutcome#INCONCLUSIVE} if the verdict is unknown, or if it is
     * valid but a fault was not verified or the required event did not occur.
     */
    public static LessonResult of(ClusterRun experiment, RunOutcome run) {
        RunRecord record = run.record();
        List<RoleChange> elections = electionsDuringFaults(record);
        boolean conclusive = record.faults().stream().allMatch(FaultPeriod::verified)
                && switch (experiment.requiredEvent()) {
                    case FAULTS -> true;
                    case NEW_LEADER -> !elections.isEmpty();
                };
        Verdict verdict = run.result().verdict();
        if (verdict == Verdict.UNKNOWN || (verdict == Verdict.VALID && !conclusive)) {
            return result(ExperimentOutcome.INCONCLUSIVE, List.of(), run);
        }
        List<Phrase> timeline = events(record, elections);
        if (verdict == Verdict.INVALID) {
            timeline.addAll(Counterexample.of(record));
            timeline.sort(Comparator.comparingLong(Inspection::timeOf));
            return result(ExperimentOutcome.INVALID, timeline, run);
        }
        return result(ExperimentOutcome.VALID, timeline, run);
    }

    private static LessonResult result(ExperimentOutcome outcome, List<Phrase> timeline, RunOutcome run) {
        return new LessonResult(
                outcome,
                timeline,
                Optional.of(run.directory().resolve("report.html")),
                Optional.of(Illustration.ofRun(run.record(), timeline, outcome == ExperimentOutcome.INVALID)));
    }

    private static List<Phrase> events(RunRecord run, List<RoleChange> elections) {
        List<Phrase> events = new ArrayList<>();
        for (FaultPeriod fault : run.faults()) {
            if (fault.begun() != null) {
                events.add(Phrase.of(
                        "saw." + fault.family(), Counterexample.at(fault.begun()), String.join(", ", fault.targets())));
            }
        }
        if (!elections.isEmpty()) {
            RoleChange first = elections.get(0);
            events.add(Phrase.of("saw.elected", Counterexample.at(first.time()), first.node()));
        }
        return events;
    }

    /** Returns the time of the phrase's event in nanoseconds. Phrases without a time sort last. */
    private static long timeOf(Phrase phrase) {
        return phrase.arguments().get(0) instanceof Counterexample.EventTime time ? time.nanos() : Long.MAX_VALUE;
    }

    /** Returns the leader elections that happened while a verified fault was active. */
    private static List<RoleChange> electionsDuringFaults(RunRecord run) {
        return run.roles().stream()
                .filter(change -> change.role() == Role.LEADER)
                .filter(change -> run.faults().stream()
                        .anyMatch(fault -> fault.verified()
                                && fault.start() < change.time()
                                && (fault.healed() == null || fault.healed() > change.time())))
                .toList();
    }
}
