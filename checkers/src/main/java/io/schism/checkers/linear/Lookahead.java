package io.schism.checkers.linear;

import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.internal.model.RegisterValues;
import io.schism.checkers.internal.model.TransactionAction;
import io.schism.checkers.internal.model.Unobserved;
import io.schism.checkers.linear.RegisterAccess.Update;
import io.schism.checkers.linear.RegisterTimeline.Use;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * Prunes the {@link Search} with what later calls read, for the models in which each order of the updates leads to
 * another state: transactions on several registers, and a register with appends. Not thread-safe.
 *
 * <p>In a configuration, the value of a register has a <em>deadline</em>: the first completion of an {@code ok} call
 * that has yet to take effect, and that overwrites the value or reads one that cannot follow it. A call that is invoked
 * after the deadline cannot observe the value.
 *
 * <ol>
 *   <li><b>Dead ends.</b> An {@code ok} read that has yet to take effect needs the current value, or that of an
 *       overwrite which has yet to take effect. Without either, the configuration cannot get past the read, and is
 *       dropped now. The search may then fail early; {@link Search#locate} finds the true place.
 *   <li><b>Unobserved values.</b> If no read can observe a value before its deadline, no continuation depends on the
 *       value. It is replaced by {@link Unobserved#VALUE}.
 *   <li><b>Unread updates.</b> A pending {@code ok} update is applied at once if it is legal, if all values that it
 *       changes are unobserved, and if no call can observe it, whenever it takes effect. A continuation that applies it
 *       later stays legal without it, because every read still follows the updates that it observed. Applying it now
 *       replaces unobserved values with unobserved ones.
 *   <li><b>Unread indeterminate updates.</b> An indeterminate update is not tried at a completion if no call could
 *       observe it there. A continuation that applies it there stays legal without it, for the same reason.
 *   <li><b>Independent updates.</b> An update is tried at a completion only if a chain of pending calls with common
 *       registers links it to the returning call. The other calls commute with the linked ones and are still pending
 *       afterwards, so a continuation that applies them first stays legal if it applies them after the returning call.
 * </ol>
 *
 * <p>All rules but the first change for no prefix of the calls whether it is linearizable. An append is illegal on a value
 * that is not text, and so observes that much: such a value is never replaced, and every write is tried on it.
 */
final class Lookahead {
    /** What {@link #simplify} did to a configuration. */
    enum Outcome {
        DEAD_END,
        APPLIED_CALLS,
        KEPT
    }

    /** An access and its register. */
    private record Target(RegisterTimeline register, RegisterAccess access) {}

    private static final Object UNOBSERVED_TEXT = Optional.of(Unobserved.VALUE);

    private final Calls calls;
    private final ConfigurationLayout layout;
    private final Effect[] effects;
    private final Transitions transitions;
    private final PendingCalls pending;

    /** For each action, what it accesses. */
    private final Target[][] targets;

    // What all configurations have in common at the current completion: the registers that can change, the pending
    // updates that no call can observe, and for each indeterminate action whether none could observe it.
    private final List<RegisterTimeline> active = new ArrayList<>();
    private final IntArrayList unreadCalls = new IntArrayList();
    private final boolean[] unreadActions;

    /** The actions of the pending calls that are not yet known to be linked to the returning one. */
    private final IntArrayList unlinked = new IntArrayList();

    private int now;
    private int sight = Calls.NEVER;
    private int known = Calls.NEVER;
    private int last = Calls.NEVER;
    private int horizon = -1;

    private Lookahead(
            Calls calls,
            List<List<RegisterAccess>> accesses,
            ConfigurationLayout layout,
            Effect[] effects,
            Transitions transitions,
            PendingCalls pending) {
        this.calls = calls;
        this.layout = layout;
        this.effects = effects;
        this.transitions = transitions;
        this.pending = pending;
        this.unreadActions = new boolean[effects.length];
        this.targets = new Target[effects.length][];
        Map<@Nullable Object, RegisterTimeline> registers = new HashMap<>();
        for (int action = 0; action < targets.length; action++) {
            targets[action] = new Target[accesses.get(action).size()];
            for (int i = 0; i < targets[action].length; i++) {
                RegisterAccess access = accesses.get(action).get(i);
                targets[action][i] =
                        new Target(registers.computeIfAbsent(access.register(), RegisterTimeline::new), access);
            }
        }
        for (int call = 0; call < calls.size(); call++) {
            for (Target target : targets[calls.action(call)]) {
                target.register.add(new Use(calls, call, target.access));
            }
        }
    }

    /**
     * Returns a lookahead if the calls are transactions with many states, or reads, writes and at least one append;
     * otherwise null.
     */
    static @Nullable Lookahead of(
            Calls calls, ConfigurationLayout layout, Effect[] effects, Transitions transitions, PendingCalls pending) {
        if (calls.actions().stream().noneMatch(Lookahead::isNeededFor)) {
            return null;
        }
        List<List<RegisterAccess>> accesses = new ArrayList<>(effects.length);
        for (Action action : calls.actions()) {
            List<RegisterAccess> own = RegisterAccess.of(action);
            if (own == null) {
                return null;
            }
            accesses.add(own);
        }
        return hasFewStates(calls, accesses)
                ? null
                : new Lookahead(calls, accesses, layout, effects, transitions, pending);
    }

    /**
     * Returns whether transactions can reach fewer states than they have indeterminate calls. Choosing among those is
     * then the work, and a lookahead would only make each step dearer.
     */
    private static boolean hasFewStates(Calls calls, List<List<RegisterAccess>> accesses) {
        long indeterminate =
                IntStream.range(0, calls.size()).filter(call -> !calls.ok(call)).count();
        Map<@Nullable Object, Set<@Nullable Object>> values = new HashMap<>();
        long states = 1;
        for (int action = 0; action < accesses.size() && states < indeterminate; action++) {
            for (RegisterAccess access : accesses.get(action)) {
                if (access.update() == Update.APPEND) {
                    return false;
                }
                Set<@Nullable Object> written = values.computeIfAbsent(access.register(), any -> new HashSet<>());
                if (states < indeterminate && access.update() == Update.OVERWRITE && written.add(access.written())) {
                    states = states / written.size() * (written.size() + 1);
                }
            }
        }
        return states < indeterminate;
    }

    /** Returns whether the action leaves a state that depends on the order of earlier updates. */
    static boolean isNeededFor(Action action) {
        return action instanceof SkippableAction(Action optional)
                ? isNeededFor(optional)
                : action instanceof TransactionAction || action instanceof RegisterAction.Append;
    }

    /**
     * Limits what the lookahead may assume.
     *
     * @param sight the history index of the last completion that can make a configuration a dead end
     * @param complete whether the search ends for good at {@code sight}, so that later reads observe nothing; if false,
     *     unknown calls may be invoked after it
     */
    void limit(int sight, boolean complete) {
        this.sight = sight;
        this.known = complete ? Calls.NEVER : sight;
        this.last = complete ? sight : Calls.NEVER;
    }

    /** Returns the history index by which every dead end so far would have failed, or -1 if there was none. */
    int horizon() {
        return horizon;
    }

    /** Moves to the completion of a call. A search that has paused there moves to it again. */
    void advance(int returning) {
        now = calls.returned(returning);
        unlinked.clear();
        active.forEach(register -> register.active = false);
        active.clear();
        unreadCalls.clear();
        for (int i = 0; i < pending.reads.size(); i++) {
            activate(calls.action(pending.reads.get(i)));
        }
        for (int i = 0; i < pending.updates.size(); i++) {
            int call = pending.updates.get(i);
            activate(calls.action(call));
            if (effects[calls.action(call)] == Effect.CHANGES && isUnread(calls.action(call), calls.returned(call))) {
                unreadCalls.add(call);
            }
        }
        for (int i = 0; i < pending.indeterminateActions.size(); i++) {
            int action = pending.indeterminateActions.get(i);
            unreadActions[action] = isUnread(action, now);
            if (!unreadActions[action]) {
                activate(action);
            }
        }
        link(calls.action(returning));
    }

    /** Marks the registers that pending calls link to those of the action. */
    private void link(int action) {
        mark(action);
        for (boolean grown = true; grown; ) {
            grown = false;
            for (int i = unlinked.size() - 1; i >= 0; i--) {
                if (isLinked(unlinked.get(i))) {
                    mark(unlinked.removeAt(i));
                    grown = true;
                }
            }
        }
    }

    private void mark(int action) {
        for (Target target : targets[action]) {
            target.register.linkedAt = now;
        }
    }

    /** Returns whether a pending action shares a register with the returning call, directly or through others. */
    boolean isLinked(int action) {
        for (Target target : targets[action]) {
            if (target.register.linkedAt == now) {
                return true;
            }
        }
        return false;
    }

    private void activate(int action) {
        unlinked.add(action);
        for (Target target : targets[action]) {
            if (!target.register.active) {
                target.register.active = true;
                target.register.advance(now);
                active.add(target.register);
            }
        }
    }

    private boolean isUnread(int action, int latest) {
        for (Target target : targets[action]) {
            target.register.advance(now);
            if (target.access.update() != Update.NONE
                    && !target.register.isUnread(target.access, latest, known, last)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a pending indeterminate action need not be tried in this state. */
    boolean isUseless(int action, int state) {
        return !isLinked(action) || (unreadActions[action] && !forbidsAppends(transitions.state(state)));
    }

    private static boolean forbidsAppends(Object state) {
        return state instanceof Optional<?> value
                && !RegisterAccess.isText(value.orElse(null))
                && !state.equals(UNOBSERVED_TEXT);
    }

    /** Applies the rules to a configuration, in which the returning call still has its bit. */
    Outcome simplify(long[] configuration) {
        Outcome outcome = Outcome.KEPT;
        Object before = transitions.state((int) configuration[0]);
        Object state = before;
        while (true) {
            for (int i = 0; i < active.size(); i++) {
                state = inspect(active.get(i), state, configuration);
                if (state == null) {
                    return Outcome.DEAD_END;
                }
            }
            if (!applyUnread(state, configuration)) {
                break;
            }
            outcome = Outcome.APPLIED_CALLS;
        }
        if (!state.equals(before)) {
            configuration[0] = transitions.number(state);
        }
        return outcome;
    }

    /** Returns null for a dead end, and otherwise the state, without the register's value if that is unobserved. */
    private @Nullable Object inspect(RegisterTimeline register, Object state, long[] configuration) {
        Object value = valueOf(register, state);
        int deadline = Calls.NEVER;
        boolean observable = false;
        for (int i = 0; i < register.upcoming.size(); i++) {
            Use use = register.upcoming.get(i);
            if (has(configuration, use, false)) {
                continue;
            }
            boolean follows = use.invoked < deadline && use.neededFrom <= last && use.access.canFollow(value);
            boolean needsSource = use.access.reads() && !follows;
            if (needsSource && use.returned <= sight && !hasSource(register, use, configuration)) {
                horizon = Math.max(horizon, use.returned);
                return null;
            }
            observable |= follows;
            // A free overwrite may return without being applied.
            if (needsSource || (use.access.update() == Update.OVERWRITE && !has(configuration, use, true))) {
                deadline = Math.min(deadline, use.returned);
            }
        }
        if (observable
                || deadline > Math.min(known, register.listedUntil())
                || register.mayBeReadLate(value)
                || forbidsAppends(state)) {
            return state;
        }
        return register.name == null ? UNOBSERVED_TEXT : ((RegisterValues) state).with(register.name, Unobserved.VALUE);
    }

    private static @Nullable Object valueOf(RegisterTimeline register, Object state) {
        return register.name == null ? ((Optional<?>) state).orElse(null) : ((RegisterValues) state).get(register.name);
    }

    /** Returns whether an ok call that has not returned is applied or, if {@code free}, is free. */
    private boolean has(long[] configuration, Use use, boolean free) {
        return use.invoked < now && (configuration[wordOf(use.call, free)] & (1L << layout.slot[use.call])) != 0;
    }

    private int wordOf(int call, boolean free) {
        return layout.wordOf(call, effects[calls.action(call)], free);
    }

    private boolean hasSource(RegisterTimeline register, Use read, long[] configuration) {
        List<Use> sources = register.sourcesOf(read);
        for (int i = 0; i < sources.size(); i++) {
            Use source = sources.get(i);
            int action = calls.action(source.call);
            if (source.returned == Calls.NEVER
                    ? source.invoked > now
                            || layout.spent(configuration, 0, action) < pending.indeterminateCount(action)
                    : source.returned >= now && !has(configuration, source, false)) {
                return true;
            }
        }
        return false;
    }

    /** Applies the unread updates that leave the state as it is, and returns whether there were any. */
    private boolean applyUnread(Object state, long[] configuration) {
        boolean applied = false;
        for (int i = 0; i < unreadCalls.size(); i++) {
            int call = unreadCalls.get(i);
            long bit = 1L << layout.slot[call];
            if ((configuration[wordOf(call, false)] & bit) == 0
                    && changesOnlyUnobserved(calls.action(call), state)
                    && !calls.actionOf(call).after(state).isEmpty()) {
                configuration[wordOf(call, false)] |= bit;
                applied = true;
            }
        }
        return applied;
    }

    private boolean changesOnlyUnobserved(int action, Object state) {
        for (Target target : targets[action]) {
            if (target.access.update() != Update.NONE
                    && !Objects.equals(valueOf(target.register, state), Unobserved.VALUE)) {
                return false;
            }
        }
        return true;
    }
}
