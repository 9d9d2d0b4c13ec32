package io.schism.checkers.replay;

import io.schism.checkers.Formats;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.PendingViolation.Stage;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Get;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the watch polls that wait for a revision ({@link Changes#until}) while no fault is active. Time alone never
 * makes a violation, because the machine may be slow: the node must keep responding in a way that shows that the watch
 * is stuck. Retains one record per waiting process. Not thread-safe.
 */
final class StuckWatches {
    private static final int MIN_NOTIFICATIONS = 10;
    private static final int MIN_READS = 10;

    private final Violations violations;
    private final Map<Integer, Wait> waits = new HashMap<>();

    /** The last poll of each process that failed because its start revision was compacted. */
    private final Map<Integer, Call> compacted = new HashMap<>();

    /** Consecutive polls of one watch that brought it no closer to the revision that it waits for. */
    private static final class Wait {
        final Call first;
        final Changes watch;
        int notifications;
        int reads;
        boolean reported;

        /** The first read that the node served at the awaited revision or later. */
        @Nullable Call read;

        Wait(Call first, Changes watch) {
            this.first = first;
            this.watch = watch;
        }

        boolean lasted(Duration duration, Call until) {
            return until.invocation().time() - first.completion().time() >= duration.toNanos();
        }
    }

    StuckWatches(Violations violations) {
        this.violations = violations;
    }

    /** Starts over, because a fault or a stall of the harness may explain any delay. */
    void fault() {
        waits.clear();
        compacted.clear();
    }

    /** Records a completed call, whose response is null unless it succeeded. */
    void completed(Call call, Operation completion, @Nullable StoreResponse response) {
        if (call.request() instanceof Changes watch && watch.until() > 0) {
            polled(call, watch, completion, response);
        } else if (response != null && call.request() instanceof Get get && !get.serializable()) {
            for (Wait wait : waits.values()) {
                if (Objects.equals(wait.first.completion().node(), completion.node())
                        && response.revision() >= wait.watch.until()) {
                    wait.reads++;
                    wait.read = wait.read == null ? call : wait.read;
                }
            }
        }
    }

    private void polled(Call poll, Changes watch, Operation completion, @Nullable StoreResponse response) {
        int process = completion.process();
        if (response == null) {
            waits.remove(process);
            if (completion.errorKind() == ErrorKind.COMPACTED && watch.watched() == null) {
                compacted.put(process, poll);
            }
        } else if (response.revision() >= watch.from()) {
            waits.remove(process);
            Call cancelled = compacted.remove(process);
            if (cancelled != null && cancelled.request().equals(watch)) {
                violations.add(notCompacted(cancelled, poll, watch.from()));
            }
        } else if (watch.from() <= watch.until()) {
            Wait wait = waits.compute(
                    process, (same, old) -> old != null && old.watch.equals(watch) ? old : new Wait(poll, watch));
            check(wait, poll, Fields.of(completion.value()).number(Replay.NOTIFIED, 0));
        }
    }

    private void check(Wait wait, Call poll, long notified) {
        wait.notifications += notified > 0 ? 1 : 0;
        Call read = wait.read;
        if (wait.reported || read == null || wait.reads < MIN_READS) {
            return;
        }
        Operation completion = poll.completion();
        String period = " for "
                + Formats.duration(completion.time() - wait.first.completion().time())
                + " without a fault, although " + read + " had returned revision " + read.revision()
                + Witnesses.time(read.completion());
        KeyRange keys =
                wait.watch.watched() == null ? null : wait.watch.watched().keys();
        if (notified > 0 && wait.notifications >= MIN_NOTIFICATIONS && wait.lasted(Replay.PROGRESS_TIMEOUT, poll)) {
            report(
                    wait,
                    poll,
                    read,
                    "progress-stuck",
                    "Watch progress stuck: a watch of " + (keys == null ? "all keys" : keys) + " " + completion.origin()
                            + " kept reporting revision " + notified + period);
        } else if (keys == null && wait.lasted(Replay.EVENT_TIMEOUT, poll)) {
            report(
                    wait,
                    poll,
                    read,
                    "watch-stuck",
                    "Watch stuck: a watch " + completion.origin() + " delivered no event after revision "
                            + (wait.watch.from() - 1) + period);
        }
    }

    private void report(Wait wait, Call poll, Call read, String title, String message) {
        wait.reported = true;
        violations.add(violation(title, message, poll, wait.watch.until())
                .withCall(wait.first)
                .withCall(read));
    }

    /** Compaction is permanent, so a revision that a watch delivers was not compacted when an earlier watch ended. */
    private static PendingViolation notCompacted(Call cancelled, Call resumed, long from) {
        String message = "Watch cancelled wrongly: a watch from revision " + from + " "
                + cancelled.completion().origin() + " was cancelled as compacted"
                + Witnesses.time(cancelled.completion()) + ", but the next watch delivered that revision";
        return violation("watch-cancelled-wrongly", message, cancelled, from).withResponse(resumed, from);
    }

    private static PendingViolation violation(String title, String message, Call poll, long revision) {
        return new PendingViolation(Stage.FILTERED_WATCH, poll.completion().index(), title, message)
                .withDetail("revision", revision)
                .withDetail("failing", poll.completion().index())
                .withCall(poll);
    }
}
