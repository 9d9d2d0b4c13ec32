package io.schism.explore.internal.compare;

import io.schism.explore.internal.compare.Responses.Received;
import io.schism.explore.internal.compare.Responses.Request;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the differences between the responses of two builds that timing does not explain. Immutable.
 *
 * <p>While the builds are <em>in step</em>, they have sent the same messages and stored the same state, so two responses
 * to one request in one step must be equal. A harmless change can end that, after which a request may rightly time out,
 * or overtake another. From then on, responses are compared only while the schedule is <em>sequential</em>: a single
 * operation meets a quiet cluster that is in the same situation on both builds, and all messages are then delivered.
 */
public final class ResponseComparison {
    /** The steps whose effect depends on the messages, threads or files of the moment, or lasts until a settle. */
    private static final Set<StepKind> FINE = EnumSet.of(
            StepKind.TICK,
            StepKind.WAIT,
            StepKind.CUT,
            StepKind.HEAL_LINK,
            StepKind.POWER,
            StepKind.STOP,
            StepKind.START,
            StepKind.HOLD_SYNC,
            StepKind.SYNC,
            StepKind.UNPARK);

    private static final Set<StepKind> PASSIVE =
            EnumSet.of(StepKind.CHECK_LOGS, StepKind.CHECK_SETUP, StepKind.QUIESCE);

    private final List<ScheduleStep> steps;
    private final Responses ofBuild;
    private final Responses ofReference;
    private final List<ResponseDifference> differences = new ArrayList<>();
    private final int compared;

    /**
     * What was equal on both builds in one step.
     *
     * @param input whether both have completed the step, with the same injected errors
     * @param threads whether their threads have parked and waited at the same places
     * @param effects their messages, file operations and states
     */
    record Alignment(boolean input, boolean threads, boolean effects, boolean situation) {}

    /** Compares an episode with its replay. The alignments start with that of the setup. */
    ResponseComparison(Episode episode, Reference.ReferenceReplay replay, List<Alignment> alignments) {
        steps = episode.steps();
        ofBuild = new Responses(episode, number -> number);
        ofReference = new Responses(replay.episode(), replay.script()::originOf);
        // A violation of only one build is a new failure or a fix, and explains what follows.
        List<Occurrence> own = episode.violations();
        int end = Stream.concat(own.stream(), replay.violations().stream())
                .filter(found -> own.contains(found) != replay.violations().contains(found))
                .mapToInt(Occurrence::step)
                .min()
                .orElse(alignments.size());
        compared = compare(alignments.subList(0, Math.min(end, alignments.size())));
    }

    /** Returns the number of steps, including the setup, in which the responses could be compared. */
    private int compare(List<Alignment> alignments) {
        Set<Request> served = new LinkedHashSet<>();
        boolean inStep = true;
        boolean disturbed = false;
        int operations = 0;
        int quiet = 0;
        for (int number = 0; number < alignments.size(); number++) {
            Alignment equal = alignments.get(number);
            StepKind kind =
                    number == 0 ? StepKind.SETTLE : steps.get(number - 1).kind();
            boolean drains = kind.adapts() || kind.deliversAll();
            disturbed |= isFine(kind);
            operations += kind.adapts() || PASSIVE.contains(kind) ? 0 : 1;
            Set<Request> now = new LinkedHashSet<>(ofBuild.servedIn(number));
            Set<Request> ofOther = new LinkedHashSet<>(ofReference.servedIn(number));
            // A single step is one input to one node, so only the steps before it can explain its responses.
            boolean sameCause = inStep && equal.threads && (!drains || (equal.effects && equal.situation));
            inStep &= equal.threads && equal.effects && equal.situation && now.equals(ofOther);
            boolean sequential = !disturbed && operations <= 1 && alignments.get(quiet).situation;
            if (!equal.input) {
                return number;
            }
            served.addAll(now);
            served.addAll(ofOther);
            boolean raced = callsRace(steps, ofBuild.endedIn(number), number)
                    || callsRace(steps, ofReference.endedIn(number), number);
            for (Request request : List.copyOf(served)) {
                Received build = ofBuild.of(request, number);
                Received reference = ofReference.of(request, number);
                boolean inBoth = sameCause && now.contains(request) && ofOther.contains(request);
                for (String part : build.partsDifferingFrom(reference)) {
                    if (raced) {
                        return number;
                    }
                    // A request may change the situation itself, as a transfer of the leadership does.
                    boolean ownOutcome = request.step() > quiet && part.equals(Responses.STATUS);
                    boolean early = part.equals(Responses.ITEMS)
                            || build.status().isEmpty() != reference.status().isEmpty();
                    if ((inBoth && !early) || (sequential && drains && (equal.situation || ownOutcome))) {
                        differences.add(new ResponseDifference(number, request, part, build, reference));
                        served.remove(request);
                    } else {
                        inStep = false;
                    }
                }
            }
            if (differences.stream().anyMatch(ResponseDifference::isOutcome)
                    || !(inStep || (sequential && (!drains || equal.situation)))) {
                return number + (sameCause || (sequential && drains && !differences.isEmpty()) ? 1 : 0);
            } else if (drains) {
                quiet = number;
                operations = 0;
                disturbed &= !kind.adapts();
            }
            if (inStep || drains) {
                served.clear();
            }
        }
        return alignments.size();
    }

    /** Returns whether a step has released several waiting calls. The server's threads then decide their order. */
    static boolean callsRace(List<ScheduleStep> steps, List<Request> ended, int number) {
        return ended.stream()
                        .filter(request -> request.step() > 0 && request.step() < number)
                        .filter(request -> steps.get(request.step() - 1).kind() == StepKind.CALL)
                        .count()
                > 1;
    }

    private static boolean isFine(StepKind kind) {
        return kind.namesMessage() || kind.setsTrap() || FINE.contains(kind);
    }

    /** Returns the differences that count, in order. A kind may occur several times. */
    public List<ResponseDifference> differences() {
        return List.copyOf(differences);
    }

    /** Returns whether the responses of all steps were compared. */
    public boolean isComplete() {
        return compared > steps.size();
    }

    /** Returns whether a response differs in a step that could not be compared. */
    boolean leavesDoubt() {
        Set<Request> later = new HashSet<>();
        for (int number = Math.max(0, compared - 1); number <= steps.size() && !isComplete(); number++) {
            later.addAll(ofBuild.servedIn(number));
            later.addAll(ofReference.servedIn(number));
        }
        return later.stream()
                .anyMatch(request -> !ofBuild.of(request, steps.size()).equals(ofReference.of(request, steps.size())));
    }

    /**
     * Returns the operations of the episode as a sequential schedule, without the requests whose outcome is already
     * known to differ.
     */
    List<ScheduleStep> sequential(Set<String> knownKinds) {
        Set<Integer> known = new HashSet<>();
        for (int number = 1; number <= steps.size(); number++) {
            for (Request request : ofBuild.servedIn(number)) {
                ResponseDifference outcome = new ResponseDifference(
                        number,
                        request,
                        Responses.STATUS,
                        ofBuild.of(request, steps.size()),
                        ofReference.of(request, steps.size()));
                if (knownKinds.contains(outcome.kind())) {
                    known.add(request.step());
                }
            }
        }
        differences.stream()
                .filter(ResponseDifference::isOutcome)
                .forEach(outcome -> known.add(outcome.request().step()));
        List<ScheduleStep> operations = new ArrayList<>();
        for (int number = 1; number <= steps.size(); number++) {
            StepKind kind = steps.get(number - 1).kind();
            if (!isFine(kind) && !kind.adapts() && !PASSIVE.contains(kind) && !known.contains(number)) {
                operations.add(steps.get(number - 1));
                if (!kind.deliversAll()) {
                    operations.add(ScheduleStep.of(StepKind.SETTLE));
                }
            }
        }
        return operations;
    }
}
