package io.schism.checkers.linear;

import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.internal.model.LockAction;
import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.internal.model.SetAction;
import io.schism.checkers.internal.model.TransactionAction;
import io.schism.checkers.linear.Frontier.Call;
import io.schism.checkers.model.Action;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The incremental check of one key. Buffers calls, searches them in {@link Window}s, and then keeps only the
 * {@link Frontier}. Not thread-safe.
 *
 * <p>Windows only save memory. A key that they do not suit is checked as a whole by {@link HistoryCheck#checkKey}: from
 * the buffer if nothing has been forgotten yet, and otherwise from the archive.
 */
final class KeyCheck {
    /** The number of calls other than appends by which windows overlap if they {@linkplain Family#looksAhead look ahead}. */
    private static final int OVERLAP = 64;

    /** How much shorter such windows are, so that the many states of their search become garbage while they are young. */
    private static final int SHORTER = 4;

    /** The effort that a key which may have retired spends on a frontier without an overlap. */
    private static final Thresholds.Effort RETIRING = new Thresholds.Effort(20_000, 500);

    enum Status {
        /** No violation so far. The buffer holds the calls after the frontier. */
        WINDOWED,
        /** The buffer holds every call, and will be checked as a whole. */
        BUFFERED,
        /** The windows were inconclusive, so the key must be read again and checked as a whole. */
        DEFERRED,
        VALID,
        INVALID
    }

    /** The families of actions. Windows need all actions of a key to be of one family. */
    private enum Family {
        /** Reads, writes and compare-and-sets, also of a lock's owner, which allow {@link DormantCalls}. */
        REGISTER,
        /** Reads, writes and appends of text, which need a {@link Lookahead} and allow {@link DormantUpdates}. */
        TEXT,
        /** Transactions on several registers, which are searched like {@link #TEXT}. */
        TRANSACTION,
        /** Queues and sets, whose efficient algorithms need to see all calls. */
        COLLECTION,
        OTHER;

        static Family of(Action action) {
            if (action instanceof RegisterAction || action instanceof LockAction) {
                return action instanceof RegisterAction.Append ? TEXT : REGISTER;
            }
            if (action instanceof TransactionAction) {
                return TRANSACTION;
            }
            return action instanceof QueueAction
                            || action instanceof BagAction
                            || action instanceof SetAction
                            || action.impossibleReason() != null
                    ? COLLECTION
                    : OTHER;
        }

        boolean looksAhead() {
            return this == TEXT || this == TRANSACTION;
        }
    }

    /**
     * What the keys of one check have in common.
     *
     * @param frontiers a thread-safe pool of frontiers without pending calls, by their states; most retired keys can
     *     share them
     */
    record Shared(Object initial, Thresholds thresholds, Map<List<Object>, Frontier> frontiers) {
        private static final int MAX_POOLED = 1024;

        Frontier pooled(Frontier frontier) {
            if (!frontier.pending().isEmpty()) {
                return frontier;
            }
            List<Object> states = new ArrayList<>();
            frontier.configurations().forEach(configuration -> states.add(configuration.state()));
            Frontier known =
                    frontiers.size() < MAX_POOLED ? frontiers.putIfAbsent(states, frontier) : frontiers.get(states);
            return known == null ? frontier : known;
        }
    }

    /** The reason why a key is undecided, and the position of the invocation that caused it. */
    private record Problem(long position, String message) {}

    /**
     * What is known about a violation.
     *
     * @param index the index of the completion at which the check failed, or -1 if it names none
     * @param action the action of that completion if a {@link Neighborhood} can explain it, or else null
     * @param whole the result of checking the whole key, or null
     */
    record Violation(long index, @Nullable Action action, HistoryCheck.@Nullable KeyResult whole) {
        static final Violation SOMEWHERE = new Violation(-1, null, null);

        /** Returns whether the key may have another violation before the index. */
        boolean mayBeLater() {
            return whole != null && !whole.result().first();
        }
    }

    final @Nullable Object key;

    /** The position of the first invocation that did not fail, or {@link Call#NEVER}. */
    long first = Call.NEVER;

    /** The lowest index among the key's operations; {@code lastIndex} is the highest. */
    long firstIndex = Long.MAX_VALUE;

    long lastIndex = Long.MIN_VALUE;

    /** The number of invocations, with any outcome. */
    long invocations;

    /** The number of calls that matter to the model. */
    long calls;

    /** Whether the key is queued for {@link #advance}. */
    boolean queued;

    private Status status = Status.WINDOWED;
    private @Nullable Family family;
    private @Nullable List<Call> buffer;
    private @Nullable Frontier frontier;
    private @Nullable DormantCalls dormant;
    private @Nullable DormantUpdates dormantUpdates;
    private @Nullable Problem problem;
    private @Nullable Violation violation;

    /** The indeterminate calls that greedy windows have used up; null as long as all windows were exact. */
    private @Nullable List<Call> spentGreedily;

    /** The index of the last completion that acknowledged an update. */
    private long lastUpdate = -1;

    /** The number of calls at the start of the buffer that the last window has searched too. */
    private int overlapping;

    /** Whether all calls so far read, write or append text. */
    private boolean onlyText = true;

    private boolean reported;
    private int probedSize;
    private int lastBatched = CallBatch.NONE;
    private int batched;

    KeyCheck(@Nullable Object key) {
        this.key = key;
    }

    /** Counts an invocation, given with its completion or, if it has none, with itself. */
    void count(Operation invocation, Operation last) {
        invocations++;
        firstIndex = Math.min(firstIndex, Math.min(invocation.index(), last.index()));
        lastIndex = Math.max(lastIndex, Math.max(invocation.index(), last.index()));
    }

    /** Adds a {@link Call} whose outcome is known to the batch, where it waits for {@link #take}. */
    void add(CallBatch batch, Action action, long invoked, long returned, long index) {
        lastBatched = batch.add(lastBatched, action, invoked, returned, index);
        batched++;
        calls++;
        if (returned != Call.NEVER && action.effect() != Action.Effect.READS) {
            lastUpdate = index;
        }
    }

    /** Moves the key's calls from the batch to the buffer. Must be called before the batch is cleared. */
    void take(CallBatch batch) {
        int last = lastBatched;
        int length = batched;
        lastBatched = CallBatch.NONE;
        batched = 0;
        for (Call call : batch.list(last, length)) {
            buffer(call, length);
        }
    }

    private void buffer(Call call, int expectedSize) {
        Family own = Family.of(call.action());
        onlyText = onlyText && isOnText(call.action());
        if (family == Family.TEXT && onlyText) {
            own = Family.TEXT;
        }
        boolean fits = own == Family.TEXT ? onlyText : own != Family.COLLECTION && (family == null || family == own);
        if (status == Status.WINDOWED && !fits) {
            stopWindows();
        }
        family = own;
        if (problem != null || (status != Status.WINDOWED && status != Status.BUFFERED)) {
            return;
        }
        if (buffer == null) {
            buffer = new ArrayList<>(expectedSize);
        }
        int slot = buffer.size();
        while (slot > 0 && buffer.get(slot - 1).invoked() > call.invoked()) {
            slot--;
        }
        buffer.add(slot, call);
    }

    private static boolean isOnText(Action action) {
        return switch (action) {
            case RegisterAction.Read read -> RegisterAccess.isText(read.value());
            case RegisterAction.Write write -> RegisterAccess.isText(write.value());
            default -> action instanceof RegisterAction.Append;
        };
    }

    /**
     * Makes the key undecided, even if an earlier window failed, unless that violation has been reported.
     *
     * @param position the position of the invocation that is the cause; the earliest cause is kept
     */
    void undecided(long position, String message) {
        if (!reported && (problem == null || position < problem.position)) {
            problem = new Problem(position, message);
            forget();
        }
    }

    /** Returns why the key is undecided, or null if it is not. */
    @Nullable String problem() {
        return problem == null ? null : problem.message;
    }

    boolean is(Status wanted) {
        return problem == null && status == wanted;
    }

    Violation violation() {
        return Objects.requireNonNull(violation);
    }

    /** Returns an index before which this invalid key has no violation. */
    long earliestFailure() {
        return violation().mayBeLater()
                ? firstIndex
                : Math.max(firstIndex, violation().index());
    }

    /** Returns whether the violation looks worse than a stale read: it is an update, or no update follows it. */
    boolean suggestsLoss() {
        Action action = violation().action();
        long index = violation().index();
        HistoryCheck.KeyResult whole = violation().whole();
        if (whole != null) {
            int call = whole.calls()
                    .returnedAt(FirstFailure.Failure.of(whole.calls(), whole.result())
                            .index());
            action = whole.calls().actionOf(call);
            index = whole.ends()[call];
        }
        return action != null && (action.effect() != Action.Effect.READS || lastUpdate < index);
    }

    /** Forgets where this invalid key failed, so that it is checked again. */
    void forgetLocation() {
        violation = Violation.SOMEWHERE;
    }

    /** Returns whether the key is invalid. If so, it stays invalid. */
    boolean report() {
        reported = is(Status.INVALID);
        return reported;
    }

    /** Returns whether the buffer holds calls that a later cut would allow to search. */
    boolean waiting() {
        return is(Status.WINDOWED)
                && (buffer != null
                        || (frontier != null && frontier.pending().stream().anyMatch(Call::ok)));
    }

    /**
     * Searches the buffered calls that were invoked before the cut, and forgets them.
     *
     * @param cut the position of the key's oldest invocation whose outcome is not known yet
     */
    void advance(long cut, Shared shared, BudgetMeter meter) {
        advance(cut, false, shared, meter);
    }

    private void advance(long cut, boolean last, Shared shared, BudgetMeter meter) {
        if (is(Status.WINDOWED)
                && family == Family.TEXT
                && !(shared.initial instanceof Optional<?> value && RegisterAccess.isText(value.orElse(null)))) {
            stopWindows();
        }
        List<Call> all = buffer == null ? List.of() : buffer;
        int length = Math.ceilDiv(shared.thresholds.windowCalls(), looksAhead() ? SHORTER : 1);
        int from = 0;
        int to = overlapping;
        while (is(Status.WINDOWED)) {
            int limit = to + length;
            while (to < Math.min(all.size(), limit) && all.get(to).invoked() < cut) {
                to++;
            }
            long end = to < all.size() ? Math.min(cut, all.get(to).invoked()) : cut;
            List<Call> added = all.subList(from, to);
            int overlap = last && end == cut && looksAhead() ? added.size() : overlap(added, shared);
            if (end == cut || overlap < added.size()) {
                from = to - search(added, overlap, end, end == Call.NEVER && !last, shared, meter);
            }
            if (end == cut && is(Status.WINDOWED)) {
                buffer = from == all.size() ? null : new ArrayList<>(all.subList(from, all.size()));
                overlapping = to - from;
                return;
            }
        }
    }

    /**
     * Returns whether {@link #advance} would mostly repeat the overlap of the previous window. A key without an open call
     * may have retired, and gets the chance to shed an overlap of the usual length.
     */
    boolean canWait(long cut) {
        return buffer != null
                && buffer.size() < 2 * overlapping
                && (cut != Call.NEVER || overlapping > SHORTER * OVERLAP);
    }

    private boolean looksAhead() {
        return family != null && family.looksAhead();
    }

    /** Returns how many of a window's last calls the next window needs again. Appends tell a lookahead nothing. */
    private int overlap(List<Call> added, Shared shared) {
        int missing = looksAhead() ? Math.min(OVERLAP, shared.thresholds.windowCalls()) : 0;
        int first = added.size();
        while (first > 0 && missing > 0) {
            missing -= added.get(--first).action() instanceof RegisterAction.Append ? 0 : 1;
        }
        return added.size() - first;
    }

    /**
     * Searches one window, and returns how many of its last calls the next one needs again.
     *
     * @param idle whether the key has no open call, so that it may have retired and should keep no calls
     */
    private int search(List<Call> added, int overlap, long cut, boolean idle, Shared shared, BudgetMeter meter) {
        if (frontier == null && added.isEmpty()) {
            return 0;
        }
        Frontier start = frontier == null ? Frontier.initial(shared.initial) : frontier;
        Window window = new Window(start, select(start, added, cut), cut);
        Window.WindowResult outcome = idle && overlap > 0 ? attempt(window, cut, RETIRING, meter) : null;
        if (outcome instanceof Window.Passed passed
                && passed.frontier().configurations().size() > OVERLAP) {
            outcome = null; // The calls take less memory.
        }
        int kept = outcome == null ? overlap : 0;
        long resume = kept == 0 ? cut : added.get(added.size() - kept).invoked();
        if (outcome == null) {
            // With timeouts, a lookahead that does not help at once leaves the window to the greedy search.
            boolean brief = dormantUpdates != null && spentGreedily == null;
            outcome =
                    attempt(window, resume, brief ? shared.thresholds.firstTurn() : shared.thresholds.window(), meter);
        }
        if (outcome == null && spentGreedily == null) {
            spentGreedily = new ArrayList<>();
            outcome = attempt(window, resume, shared.thresholds.window(), meter);
        }
        if (outcome instanceof Window.Passed passed) {
            frontier = shared.pooled(passed.frontier());
            if (spentGreedily != null) {
                spentGreedily.addAll(passed.spent());
            }
            if (dormantUpdates != null) {
                dormantUpdates.passed(passed.unused(), added.subList(added.size() - kept, added.size()));
            } else {
                passed.unused().forEach(call -> Objects.requireNonNull(dormant).add(call));
            }
            dormant = dormant == null || dormant.isEmpty() ? null : dormant;
        } else if (outcome instanceof Window.Failed failed
                && isViolation(
                        failed, window, added.isEmpty() ? cut : added.get(0).invoked(), meter)) {
            invalid(new Violation(failed.call().index(), failed.call().action(), null));
        } else {
            stopWindows();
        }
        return kept;
    }

    /** Returns the new calls of a window, with the indeterminate ones that it needs. */
    private List<Call> select(Frontier start, List<Call> added, long cut) {
        if (dormant == null && dormantUpdates == null && allOk(added) && allOk(start.pending())) {
            return added;
        }
        if (looksAhead()) {
            if (dormantUpdates == null) {
                // Until its first append, the key was a register.
                dormantUpdates = new DormantUpdates(dormant == null ? List.of() : dormant.all());
                dormant = null;
            }
            return dormantUpdates.select(start.pending(), added, cut);
        }
        if (family == Family.REGISTER && dormant == null) {
            dormant = new DormantCalls();
        }
        return dormant == null ? added : dormant.select(start.pending(), added);
    }

    /** Returns whether a failed window proves a violation, which after a greedy window takes a refutation. */
    private boolean isViolation(Window.Failed failed, Window window, long from, BudgetMeter meter) {
        if (looksAhead()) {
            return spentGreedily == null && (dormantUpdates == null || dormantUpdates.isExact());
        }
        if (spentGreedily == null) {
            return true;
        }
        List<Call> forgotten = new ArrayList<>(spentGreedily);
        if (dormant != null) {
            forgotten.addAll(dormant.select(spentGreedily, List.of()));
        }
        return window.refutes(failed, forgotten, from, meter);
    }

    private static boolean allOk(List<Call> calls) {
        for (Call call : calls) {
            if (!call.ok()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the outcome of the window, or null if it needs too many configurations or the time is up. */
    private Window.@Nullable WindowResult attempt(
            Window window, long resume, Thresholds.Effort limit, BudgetMeter meter) {
        try {
            return window.search(resume, spentGreedily != null, family == Family.OTHER, limit, meter.share(1));
        } catch (BudgetExceededException e) {
            return null;
        }
    }

    /** Discards what has been verified, so that the key is read again at the end. A violation stands. */
    void defer() {
        if (status != Status.INVALID) {
            status = Status.DEFERRED;
            forget();
        }
    }

    private void stopWindows() {
        status = frontier == null ? Status.BUFFERED : Status.DEFERRED;
        dormant = null;
        dormantUpdates = null;
        if (status == Status.DEFERRED) {
            forget();
        }
    }

    /**
     * Looks for a violation in a {@link Status#BUFFERED} key with the algorithms that need no search. Waits until the
     * buffer has grown by an eighth, so that the total cost stays proportional to that of one check.
     *
     * @param open the calls whose outcome is not known yet, as indeterminate calls
     */
    void probe(List<Call> open, Shared shared, BudgetMeter meter) {
        if (!is(Status.BUFFERED) || buffer == null || buffer.size() <= probedSize + probedSize / 8) {
            return;
        }
        probedSize = buffer.size();
        List<Call> all = new ArrayList<>(buffer);
        all.addAll(open);
        all.sort(Comparator.comparingLong(Call::invoked));
        SearchResult result = HistoryCheck.checkWithoutSearch(Window.numbered(all), shared.initial, meter.share(1));
        if (result != null && result.isInvalid()) {
            invalid(Violation.SOMEWHERE);
        }
    }

    /** Checks the remaining calls. Afterwards the key is valid, invalid, deferred or undecided. */
    void conclude(Shared shared, BudgetMeter meter) {
        if (frontier != null && waiting()) {
            advance(Call.NEVER, true, shared, meter);
        }
        if (is(Status.WINDOWED) && frontier != null) {
            status = Status.VALID;
        } else if (is(Status.WINDOWED) || is(Status.BUFFERED)) {
            meter.checkTime();
            Calls all = Window.numbered(buffer == null ? List.of() : buffer);
            long[] ends = buffer == null
                    ? new long[0]
                    : buffer.stream().mapToLong(Call::index).toArray();
            forget();
            SearchResult result = HistoryCheck.checkKey(all, shared.initial, shared.thresholds, meter);
            conclude(new HistoryCheck.KeyResult(all, ends, result));
        }
    }

    /** Concludes with the result of checking the whole key. */
    void conclude(HistoryCheck.KeyResult whole) {
        SearchResult result = whole.result();
        if (!result.isInvalid()) {
            status = Status.VALID;
        } else if (result.failing() < 0) {
            invalid(new Violation(-1, null, whole));
        } else {
            int call = whole.calls().returnedAt(result.failing());
            boolean local = result.core() == null
                    && whole.calls().actions().stream().noneMatch(action -> Family.of(action) == Family.COLLECTION);
            invalid(new Violation(whole.ends()[call], local ? whole.calls().actionOf(call) : null, whole));
        }
    }

    private void invalid(Violation found) {
        status = Status.INVALID;
        violation = found;
        forget();
    }

    private void forget() {
        buffer = null;
        frontier = null;
        spentGreedily = null;
        dormant = null;
        dormantUpdates = null;
    }
}
