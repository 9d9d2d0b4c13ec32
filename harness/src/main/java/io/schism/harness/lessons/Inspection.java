package io.schism.harness.lessons;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.harness.lessons.Experiment.OnServers;
import io.schism.harness.lessons.Experiment.Outcome;
import io.schism.harness.lessons.Experiment.Sign;
import io.schism.harness.lessons.Phrases.Phrase;
import io.schism.harness.run.RunOutcome;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.RunRecord;
import io.schism.results.figures.RecordedCall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Turns a run on real servers into the outcome and timeline that a lesson shows. */
public final class Inspection {
    private Inspection() {}

    /**
     * Inspects a run. The outcome is {@link Outcome#NOTHING} if the verdict is unknown, or if it is valid but a fault
     * was not verified or the required event did not occur.
     */
    public static LessonResult of(OnServers experiment, RunOutcome run) {
        RunRecord record = run.record();
        Optional<Path> report = Optional.of(run.directory().resolve("report.html"));
        List<RoleChange> elected = electedMeanwhile(record);
        long refused = count(record, Inspection::cameTooLate);
        long unanswered = count(record, call -> call.outcome() == Operation.Type.INFO);
        long forgotten = count(record, call -> call.errorKind() == ErrorKind.COMPACTED);
        boolean tested = record.faults().stream().allMatch(FaultWindow::proven)
                && switch (experiment.sign()) {
                    case FAULTS -> true;
                    case NEW_LEADER -> !elected.isEmpty();
                    case REFUSAL -> refused > 0;
                    case SILENCE -> unanswered > 0;
                    case GAP -> forgotten > 0;
                };
        Verdict verdict = run.result().verdict();
        if (verdict == Verdict.UNKNOWN || (verdict == Verdict.VALID && !tested)) {
            return new LessonResult(Outcome.NOTHING, List.of(), report);
        }
        List<Phrase> story = events(record, elected);
        if (verdict == Verdict.INVALID) {
            story.addAll(Counterexample.of(record));
            story.sort(Comparator.comparingLong(Inspection::moment));
            return new LessonResult(Outcome.INVALID, story, report);
        }
        if (experiment.sign() == Sign.REFUSAL) {
            story.add(Phrase.of("saw.refused", refused));
        }
        if (experiment.sign() == Sign.SILENCE) {
            story.add(Phrase.of("saw.unanswered", unanswered));
        }
        if (experiment.sign() == Sign.GAP) {
            story.add(Phrase.of("saw.forgotten", forgotten));
        }
        boolean aboutLeaders = experiment.expected() != Outcome.VALID && experiment.expected() != Outcome.INVALID;
        Outcome led = elected.isEmpty() ? Outcome.SAME_LEADER : Outcome.NEW_LEADER;
        return new LessonResult(aboutLeaders ? led : Outcome.VALID, story, report);
    }

    private static List<Phrase> events(RunRecord run, List<RoleChange> elected) {
        List<Phrase> events = new ArrayList<>();
        for (FaultWindow fault : run.faults()) {
            if (fault.begun() != null) {
                events.add(Phrase.of(
                        "saw." + fault.fault(), Counterexample.at(fault.begun()), String.join(", ", fault.targets())));
            }
        }
        if (!elected.isEmpty()) {
            RoleChange first = elected.get(0);
            events.add(Phrase.of("saw.elected", Counterexample.at(first.time()), first.node()));
        }
        return events;
    }

    /** Returns the time of the phrase's event in nanoseconds. Phrases without a time sort last. */
    private static long moment(Phrase phrase) {
        return phrase.arguments().get(0) instanceof Counterexample.EventTime time ? time.nanos() : Long.MAX_VALUE;
    }

    private static long count(RunRecord run, Predicate<RecordedCall> which) {
        return RecordedCall.of(run.history()).stream().filter(which).count();
    }

    /** Returns whether the call failed with a conflict, as late writes do in the bank and lock-fenced workloads. */
    private static boolean cameTooLate(RecordedCall call) {
        return call.outcome() == Operation.Type.FAIL && call.errorKind() == ErrorKind.CONFLICT;
    }

    /** Returns the leader elections that happened while a verified fault was active. */
    private static List<RoleChange> electedMeanwhile(RunRecord run) {
        return run.roles().stream()
                .filter(change -> change.role() == Role.LEADER)
                .filter(change -> run.faults().stream()
                        .anyMatch(fault -> fault.proven()
                                && fault.begun() != null
                                && fault.begun() < change.time()
                                && (fault.healed() == null || fault.healed() > change.time())))
                .toList();
    }
}
