package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.MemberTransitions.MemberTransition;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.workspace.FileSite;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a policy has chosen: no step, one step, or a choice and what follows it. It is only a value, and has no
 * effect until the player takes it.
 *
 * <p>A method that returns a choice reads the cluster as it is now, so its result must be taken next. Whatever depends
 * on the effect of a step goes into {@link #then}.
 *
 * <p>A choice ends with an outcome, for {@link #branch}. That of a step is whether it has applied. That of any other
 * choice has a meaning only if the method that returns it says so.
 */
sealed interface Choice {
    record NoStep(boolean outcome) implements Choice {}

    record OneStep(ScheduleStep step) implements Choice {}

    /** Takes a choice, and then the one that follows from its outcome. */
    record Continued(Choice first, Function<Boolean, Choice> rest) implements Choice {}

    /** From now on, parks a thread whenever the chooser for its node accepts its site. */
    record ParkWhere(Function<SteppedNode, Preemption.Chooser> choosers) implements Choice {}

    /** From now on, injects the fault that a thread-safe chooser returns for a file operation. */
    record FailWhere(Function<FileSite, Optional<StepKind>> chooser) implements Choice {}

    /** From now on, takes a choice right after each step that causes a transition. Those choices are never nested. */
    record AfterTransitions(BiFunction<SteppedNode, MemberTransition, Choice> reaction) implements Choice {}

    /** Seeds the generators of an application's requests. */
    record SeedRequests(long seed) implements Choice {}

    /** Takes no step, with the outcome false. */
    static Choice none() {
        return outcome(false);
    }

    /** Takes no step, with the given outcome. */
    static Choice outcome(boolean outcome) {
        return new NoStep(outcome);
    }

    static Choice of(ScheduleStep step) {
        return new OneStep(step);
    }

    static Choice of(StepKind kind, Node... nodes) {
        return of(ScheduleStep.of(kind, nodes));
    }

    static Choice when(boolean condition, Supplier<Choice> choice) {
        return condition ? choice.get() : none();
    }

    /** Chooses for each item after the steps for the previous one. */
    static <T> Choice forEach(List<T> items, Function<T, Choice> body) {
        Choice all = none();
        for (T item : items) {
            all = all.then(() -> body.apply(item));
        }
        return all;
    }

    /** Chooses a number of times. */
    static Choice times(int count, Supplier<Choice> body) {
        return upTo(count, () -> Optional.of(body.get()));
    }

    /** Chooses up to a number of times, until there is nothing to choose. */
    static Choice upTo(int limit, Supplier<Optional<Choice>> body) {
        return when(
                limit > 0,
                () -> body.get()
                        .map(next -> next.then(() -> upTo(limit - 1, body)))
                        .orElse(none()));
    }

    /** Chooses once, and again for as long as a condition holds. */
    static Choice repeat(Supplier<Choice> body, BooleanSupplier again) {
        return body.get().thenWhile(again, body);
    }

    /** Continues with what is chosen once this choice has been taken, from its outcome. */
    default Choice branch(Function<Boolean, Choice> rest) {
        return new Continued(this, rest);
    }

    /** Continues with what is chosen once this choice has been taken. */
    default Choice then(Supplier<Choice> rest) {
        return branch(_ -> rest.get());
    }

    default Choice thenIf(BooleanSupplier condition, Supplier<Choice> rest) {
        return then(() -> when(condition.getAsBoolean(), rest));
    }

    default Choice thenWhile(BooleanSupplier condition, Supplier<Choice> body) {
        return thenIf(condition, () -> repeat(body, condition));
    }

    /** Updates the state of the policy once this choice has been taken. */
    default Choice thenRun(Runnable update) {
        return then(() -> {
            update.run();
            return none();
        });
    }

    /** Continues only if the outcome is false. */
    default Choice orElse(Supplier<Choice> alternative) {
        return branch(outcome -> when(!outcome, alternative));
    }
}
