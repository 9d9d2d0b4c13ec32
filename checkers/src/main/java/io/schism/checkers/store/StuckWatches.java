package io.schism.checkers.store;

import io.schism.base.spi.json.Fields;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.store.PendingViolation.Stage;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Get;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the watch polls that wait for a revision ({@link Changes#until}). Time alone never makes a violation, because
 * the machine may be slow: the node must keep serving reads of that revision while the watch stays silent or keeps
 * failing. Retains one record per waiting process. Not thread-safe.
 */
final class StuckWatches {
    private static final int MIN_NOTIFICATIONS = 10;
    private static final int MIN_READS = 10;
    private static final ExemptionRule DISTURBED =
            new ExemptionRule("watch-disturbed", "a fault affected the watch's node, or the harness stalled");

    /** The errors that are correct responses to a watch, or for which the harness may be to blame. */
    private static final Set<ErrorKind> BLAMELESS = EnumSet.of(
            ErrorKind.COMPACTED,
            ErrorKind.UNSUPPORTED,
            ErrorKind.PERMISSION_DENIED,
            ErrorKind.ABANDONED,
            ErrorKind.UNCLASSIFIED);

    private final FaultTimeline faults;
    private final Violations violations;
    private final GuaranteeTally progress;
    private final Map<Integer, Wait> waits = new HashMap<>();

    /** The last poll of each process that failed because its start revision was compacted. */
    private final Map<Integer, StoreCall> compacted = new HashMap<>();

    /** Consecutive polls of one watch that brought it no closer to the revision that it waits for. */
    private static final class Wait {
        final StoreCall first;
        final Changes watch;
        int notifications;
        int reads;
        boolean reported;

        /** The first read that the node served at the awaited revision or later. */
        @Nullable StoreCall read;

        Wait(StoreCall first, Changes watch) {
            this.first = first;
            this.watch = watch;
        }

        boolean lasted(Duration duration, StoreCall until) {
            return until.invocation().time() - first.completion().time() >= duration.toNanos();
        }
    }

    StuckWatches(FaultTimeline faults, Violations violations) {
        this.faults = faults;
        this.violations = violations;
        this.progress = violations.guarantee("watch-progress");
    }

    /** Records a completed call, whose response is null unless it succeeded. */
    void completed(StoreCall call, Operation completion, @Nullable StoreResponse response) {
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

    private void polled(StoreCall poll, Changes watch, Operation completion, @Nullable StoreResponse response) {
        int process = completion.process();
        if (response == null && BLAMELESS.contains(completion.errorKind())) {
            waits.remove(process);
            if (completion.errorKind() == ErrorKind.COMPACTED && watch.watched() == null) {
                compacted.put(process, poll);
            }
        } else if (response != null && response.revision() >= watch.from()) {
            progress.checked(response.revision() >= watch.until() ? 1 : 0);
            waits.remove(process);
            StoreCall cancelled = compacted.remove(process);
            if (cancelled != null && cancelled.request().equals(watch) && undisturbed(cancelled, poll)) {
                violations.add(notCompacted(cancelled, poll, watch.from()));
            }
        } else if (watch.from() <= watch.until()) {
            Wait wait = waits.compute(
                    process, (same, old) -> old != null && old.watch.equals(watch) ? old : new Wait(poll, watch));
            check(
                    wait,
                    poll,
                    response == null ? 0 : Fields.of(completion.value()).number(StoreChecker.NOTIFIED, 0));
        }
    }

    private void check(Wait wait, StoreCall poll, long notified) {
        wait.notifications += notified > 0 ? 1 : 0;
        StoreCall read = wait.read;
        if (wait.reported || read == null || wait.reads < MIN_READS) {
            return;
        }
        Operation completion = poll.completion();
        String period = " for "
                + Formats.duration(completion.time() - wait.first.completion().time())
                + " without a fault on its node, although " + read + " had returned revision " + read.revision()
                + violations.at(read.completion());
        KeyRange keys =
                wait.watch.watched() == null ? null : wait.watch.watched().keys();
        if (notified > 0
                && wait.notifications >= MIN_NOTIFICATIONS
                && wait.lasted(StoreChecker.PROGRESS_TIMEOUT, poll)) {
            report(
                    wait,
                    poll,
                    read,
                    Anomaly.of("progress-stuck"),
                    "Watch progress stuck: a watch of " + (keys == null ? "all keys" : keys) + " " + completion.origin()
                            + " kept reporting revision " + notified + period);
        } else if (keys == null && wait.lasted(StoreChecker.EVENT_TIMEOUT, poll)) {
            report(
                    wait,
                    poll,
                    read,
                    SystemFailure.NO_PROGRESS.anomaly(),
                    SystemFailure.NO_PROGRESS.label() + ": a watch " + completion.origin()
                            + " delivered no event after revision " + (wait.watch.from() - 1) + period);
        } else if (wait.notifications == 0
                && scripted(wait.watch)
                && completion.type() == Operation.Type.OK
                && wait.lasted(StoreChecker.EVENT_TIMEOUT, poll)) {
            report(
                    wait,
                    poll,
                    read,
                    Anomaly.of("progress-unanswered"),
                    "Progress requests unanswered: a watch of " + keys + " " + completion.origin()
                            + " got neither events nor a progress notification" + period);
        }
    }

    private static boolean scripted(Changes watch) {
        return watch.watched() != null && !watch.watched().script().isEmpty();
    }

    /** Counts a case, and returns whether no fault excuses what happened between two polls. */
    private boolean undisturbed(StoreCall first, StoreCall last) {
        String node = last.completion().node();
        return progress.checkUnless(faults.exemption(
                DISTURBED,
                fault -> node == null || fault.stallsHarness() || fault.affects(node),
                first.completion().time(),
                last.completion().time()));
    }

    private void report(Wait wait, StoreCall poll, StoreCall read, Anomaly anomaly, String message) {
        if (!undisturbed(wait.first, poll)) {
            waits.remove(poll.completion().process());
            return;
        }
        wait.reported = true;
        violations.add(violation(anomaly, message, poll, wait.watch.until())
                .withCall(wait.first)
                .withCall(read));
    }

    /** Compaction is permanent, so a revision that a watch delivers was not compacted when an earlier watch ended. */
    private PendingViolation notCompacted(StoreCall cancelled, StoreCall resumed, long from) {
        String message = "Watch cancelled wrongly: a watch from revision " + from + " "
                + cancelled.completion().origin() + " was cancelled as compacted"
                + violations.at(cancelled.completion()) + ", but the next watch delivered that revision";
        return violation(Anomaly.of("watch-cancelled-wrongly"), message, cancelled, from)
                .withResponse(resumed, from);
    }

    private static PendingViolation violation(Anomaly anomaly, String message, StoreCall poll, long revision) {
        return new PendingViolation(Stage.FILTERED_WATCH, poll.completion().index(), anomaly, message)
                .withDetail("revision", revision)
                .withDetail("failing", poll.completion().index())
                .withCall(poll);
    }
}
