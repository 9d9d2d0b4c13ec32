package io.schism.checkers.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The effect of one call on a model state. Implementations are immutable and define {@code equals} and
 * {@code hashCode}, so records are a good fit.
 *
 * <p>Only {@link #after} is required. The other methods are optional hints that speed up the search and shrink the
 * evidence. An incorrect hint can cause an incorrect verdict.
 */
public interface Action {
    /**
     * Returns the possible states after this call takes effect in the given state. The list is empty if the call's
     * response is illegal in that state, and has several entries only if the response is unknown. Must return quickly,
     * because the budget is checked only between steps.
     */
    List<Object> after(Object state);

    /**
     * Returns why the response is illegal in every state, or null if it may be legal. The text is a clause that follows
     * "but" in the violation message, such as {@code "a set cannot contain 1 twice"}.
     */
    default @Nullable String impossibleReason() {
        return null;
    }

    /**
     * Returns the responses that would be legal in the given state, as JSON values, for the violation message. Defaults
     * to an empty list, and the message then shows the state.
     */
    default List<@Nullable Object> legalResponses(Object state) {
        return List.of();
    }

    /**
     * Returns the state immediately after this call if that is the same wherever the call is legal, as it is after a
     * read or a write of a register, and otherwise null. The checker can then find a violation among the calls that
     * follow, even if the earlier ones are too hard to search.
     */
    default @Nullable Object resultingState() {
        return null;
    }

    /** Returns the kind of effect. Defaults to {@link Effect#CHANGES}, which is always safe. */
    default Effect effect() {
        return Effect.CHANGES;
    }

    /**
     * Returns whether this call can be removed from a linearizable history if no other call {@link #needs} what this
     * call {@link #offers}. Precisely: if no call between this one and the next {@link Effect#OVERWRITES} call needs
     * what this one offers, the same sequence must be legal without this call.
     */
    default boolean omissible() {
        return effect() == Effect.READS;
    }

    /**
     * Returns the values that this call makes observable to other calls, such as the value written. Each value is a
     * <em>token</em>: any object that is equal to its counterpart in another call's {@link #needs}.
     */
    default List<Object> offers() {
        return List.of();
    }

    /**
     * Returns false only if this call is illegal in the given state and in every state reachable from it, for example
     * because it returned an older version.
     */
    default boolean isStillPossible(Object state) {
        return true;
    }

    /**
     * Returns this action with the value it writes replaced by a shared placeholder. The checker uses the result only
     * if no other call observes that value. Calls that differ only in unobserved values then become equal, which
     * reduces the search.
     */
    default Action anonymous() {
        return this;
    }

    /**
     * Returns the values that this call must have observed, such as the value read, as tokens that are equal to those
     * in the writer's {@link #offers}. Defaults to null, which means that the call may depend on anything.
     */
    default @Nullable List<Object> needs() {
        return null;
    }

    /** Returns whether the state contains the value that a token from {@link #needs} represents. */
    default boolean has(Object state, Object token) {
        return false;
    }

    /**
     * Returns whether the value that a token from {@link #needs} represents is absent immediately after this call,
     * regardless of the previous state, for example because the call wrote or read a different value.
     */
    default boolean rulesOut(Object token) {
        return false;
    }

    /**
     * Returns the id of a group of calls that can be removed from a linearizable history together, such as all calls on
     * one queue element, or null if there is no such group. Removal assumes that the history starts in the model's
     * default state and that no other call {@link #needs} what the group {@link #offers}.
     */
    default @Nullable Object group() {
        return null;
    }

    /** Classifies the effect of an {@link Action} across all states. */
    public enum Effect {
        /** The action never changes the state. */
        READS,
        /** The action is legal in every state, and the next state does not depend on the previous one. */
        OVERWRITES,
        /** The action may have any effect. */
        CHANGES
    }
}
