package io.schism.checkers.linear;

import io.schism.checkers.linear.RegisterAccess.Update;
import io.schism.checkers.model.Action.Effect;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reads and overwrites of one register, seen from a completion that moves forward with the search. Answers those
 * questions of the {@link Lookahead} that do not depend on a configuration. Not thread-safe.
 */
final class RegisterTimeline {
    /** The least number of uses that are {@link #upcoming} before they are invoked. */
    private static final int USES_AHEAD = 4;

    /** The number of uses after which {@link #isUnread} gives up. */
    private static final int MAX_SCANNED = 256;

    /** An access by one call. */
    static final class Use {
        final int call;
        final int invoked;
        final int returned;
        final RegisterAccess access;

        /** The history index before which a search can leave the call out: a call that only reads helps no other. */
        final int neededFrom;

        private @Nullable List<Use> sources;

        Use(Calls calls, int call, RegisterAccess access) {
            this.call = call;
            this.invoked = calls.invoked(call);
            this.returned = calls.returned(call);
            this.access = access;
            this.neededFrom = calls.actionOf(call).effect() == Effect.READS ? returned : invoked;
        }
    }

    /** The {@linkplain RegisterAccess#register name} of the register. */
    final @Nullable Object name;

    /** The pending ok uses and the next few, in invocation order. */
    final List<Use> upcoming = new ArrayList<>();

    /** Whether the lookahead has listed this register as one that can change at the current completion. */
    boolean active;

    /** The last completion whose call the lookahead found linked to this register. */
    int linkedAt = -1;

    private final List<Use> uses = new ArrayList<>();
    private final List<Use> indeterminateWrites = new ArrayList<>();

    /** There are such reads where a prefix of a history ends during a transaction. */
    private final List<RegisterAccess> indeterminateReads = new ArrayList<>();

    private int next;
    private int now = -1;

    RegisterTimeline(@Nullable Object name) {
        this.name = name;
    }

    /** Adds the use by the next call in invocation order. */
    void add(Use use) {
        boolean overwrites = use.access.update() == Update.OVERWRITE;
        if (use.returned != Calls.NEVER) {
            if (overwrites || use.access.reads()) {
                uses.add(use);
            }
            return;
        }
        if (overwrites) {
            indeterminateWrites.add(use);
        }
        if (use.access.reads()) {
            indeterminateReads.add(use.access);
        }
    }

    /**
     * Moves to the completion at the given history index. Lists the uses up to the first completion of one that has not
     * been invoked, so that a value which none of them reads has its deadline among them.
     */
    void advance(int index) {
        if (now == index) {
            return;
        }
        now = index;
        int ahead = 0;
        int deadline = Calls.NEVER;
        for (int i = upcoming.size() - 1; i >= 0; i--) {
            if (upcoming.get(i).returned < index) {
                upcoming.remove(i).sources = null;
            } else if (upcoming.get(i).invoked > index) {
                ahead++;
                deadline = Math.min(deadline, upcoming.get(i).returned);
            }
        }
        while (next < uses.size() && (ahead < USES_AHEAD || uses.get(next).invoked < deadline)) {
            Use use = uses.get(next++);
            if (use.returned >= index) {
                upcoming.add(use);
            }
            if (use.invoked > index) {
                ahead++;
                deadline = Math.min(deadline, use.returned);
            }
        }
    }

    /** Returns the history index before which every ok use has returned or is {@link #upcoming}. */
    int listedUntil() {
        return next < uses.size() ? uses.get(next).invoked : Calls.NEVER;
    }

    /** Returns the i-th ok use that has not returned, in invocation order, or null if there is none. */
    private @Nullable Use remaining(int i) {
        if (i < upcoming.size()) {
            return upcoming.get(i);
        }
        int slot = next + i - upcoming.size();
        return slot < uses.size() ? uses.get(slot) : null;
    }

    /** Returns whether an indeterminate call may read the value. */
    boolean mayBeReadLate(@Nullable Object value) {
        for (int i = 0; i < indeterminateReads.size(); i++) {
            if (indeterminateReads.get(i).canFollow(value)) {
                return true;
            }
        }
        return false;
    }

    /** Returns at least those overwrites that have not returned and whose value an upcoming read can observe. */
    List<Use> sourcesOf(Use read) {
        if (read.sources == null) {
            List<Use> sources = new ArrayList<>(1);
            int i = 0;
            for (Use use = remaining(i); use != null && use.invoked < read.returned; use = remaining(++i)) {
                if (use.call != read.call
                        && use.access.update() == Update.OVERWRITE
                        && read.access.canObserve(use.access)) {
                    sources.add(use);
                }
            }
            for (Use use : indeterminateWrites) {
                if (use.invoked > read.returned) {
                    break;
                }
                if (read.access.canObserve(use.access)) {
                    sources.add(use);
                }
            }
            read.sources = sources;
        }
        return read.sources;
    }

    /**
     * Returns true only if no call can observe an update that takes effect between now and {@code latest}. A use that
     * is invoked after {@code latest} follows the update. If it {@linkplain RegisterAccess#outlives outlives} the update,
     * then only calls that are invoked before it returns can observe that.
     *
     * @param known the history index up to which no invocation is missing from the calls
     * @param last the history index at which the search ends for good
     */
    boolean isUnread(RegisterAccess update, int latest, int known, int last) {
        if (mayBeReadLate(update.written())) {
            return false;
        }
        int deadline = Calls.NEVER;
        int i = 0;
        for (Use use = remaining(i); use != null && use.invoked < deadline; use = remaining(++i)) {
            if (i == MAX_SCANNED || (use.neededFrom <= last && use.access.canObserve(update))) {
                return false;
            }
            if (use.invoked > latest) {
                deadline = Math.min(deadline, use.returned);
            }
        }
        return deadline <= known;
    }
}
