package io.schism.checkers.store;

import io.schism.base.spi.json.Fields;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Unchecked;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.DetailMap;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.check.StoreDetails;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.store.PendingViolation.Stage;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a history with a fixed {@link Retention}. Each revision goes through four steps:
 *
 * <ol>
 *   <li>Watches deliver it to the {@link ChangeLog}.
 *   <li>After the voting time it is replayed, and the responses that waited for it are checked.
 *   <li>When the writes that were in flight have completed, {@link ChangeSources} attributes it to a request.
 *   <li>It leaves the window, together with the requests, leases and lock keys of its time.
 * </ol>
 *
 * <p>Every step is driven by the operations and their timestamps, so the result is deterministic. Not thread-safe.
 */
final class Pass {
    private static final int WORK_PER_OPERATION = 32;
    private static final int MAX_PRUNE_INTERVAL = 4096;

    // Estimated heap sizes.
    private static final long BYTES_PER_LOG_ITEM = 300;
    private static final long BYTES_PER_RESPONSE = 1500;
    private static final long BYTES_PER_OPERATION = 2000;

    private final Retention window;
    private final BudgetMeter meter;
    private final HistoryArchive archive;
    private final LongFunction<String> times;
    private final Violations violations;
    private final ChangeLog log;
    private final Writes writes;
    private final LeaseCheck leases;
    private final OverdueLeases overdueLeases;
    private final RevokedLeases revokedLeases;
    private final AbandonedLocks abandonedLocks;
    private final ChangeSources sources;
    private final WatchCheck watches;
    private final StuckWatches stuckWatches;
    private final ResponseCheck responses;
    private final CompactionCheck compactions;
    private final FaultTimeline faults = new FaultTimeline();
    private final TermLeaders leaders = new TermLeaders();
    private final PowerFailures powerFailures = new PowerFailures();

    /** The call that had returned the highest revision when the nemesis last recorded a power failure. */
    private @Nullable StoreCall beforePowerFailure;

    private final WatchProgress watchProgress = new WatchProgress();

    private final Map<Integer, StoreCall> pending = new HashMap<>();
    private final Queue<Waiting> waiting =
            new PriorityQueue<>(Comparator.comparingLong(Waiting::revision).thenComparingLong(Waiting::index));

    /**
     * Maps each process whose watch has delivered an event to the poll that would continue that watch. Any other poll
     * by the process counts as a new watch.
     */
    private final Map<Integer, Changes> continuations = new HashMap<>();

    /** The highest revision observed so far, and the call that returned it. */
    private long known;

    private @Nullable StoreCall knownFrom;

    private long operations;
    private long index = -1;
    private long now = -1;
    private long lastReplayTime = -1;
    /** The last revision that was replayed at least the window's time ago. */
    private long aged;

    private long checked;
    private long beyondLog;
    private final Map<String, Long> requests = new TreeMap<>();
    private long allocated;
    /** Whether this pass has given up on the log, because too many responses were waiting for it. */
    private boolean stalled;

    private @Nullable String budgetError;

    /**
     * A check that waits until the log has reached a revision.
     *
     * @param watch whether it checks a watch, of which a part can be checked even if the log ends earlier
     */
    private record Waiting(long revision, long index, boolean watch, Runnable check) {}

    Pass(
            Retention window,
            Duration leaseSlack,
            LongFunction<String> times,
            Budget budget,
            BudgetMeter meter,
            HistoryArchive archive) {
        this.window = window;
        this.meter = meter;
        this.archive = archive;
        this.times = times;
        this.violations = new Violations(StoreChecker.NAME, budget, times);
        this.log = new ChangeLog(violations);
        this.writes = new Writes(window);
        LeaseTiming timing = new LeaseTiming(faults, leaders);
        this.leases = new LeaseCheck(log, faults, timing, leaseSlack, violations);
        this.revokedLeases = new RevokedLeases(leases, violations);
        this.overdueLeases = new OverdueLeases(log, leases, timing, violations);
        this.abandonedLocks = new AbandonedLocks(log, faults, leaders, leaseSlack.dividedBy(10), violations);
        this.responses = new ResponseCheck(log, writes, leases, overdueLeases, violations);
        this.sources = new ChangeSources(log, writes, leases, violations, meter);
        this.compactions = new CompactionCheck(violations);
        this.watches = new WatchCheck(log, writes, faults, violations);
        this.stuckWatches = new StuckWatches(faults, violations);
    }

    void accept(Operation operation) {
        operations++;
        index = operation.index();
        now = Math.max(now, operation.time());
        // These need no budget, so that exhausting it loses nothing that has been found.
        faults.accept(operation);
        leaders.accept(operation);
        decideUntil(now - LeaseTiming.RECORDING_DELAY.toNanos());
        if (budgetError != null) {
            return;
        }
        try {
            meter.work(WORK_PER_OPERATION);
            if (!operation.ofClient()) {
                beforePowerFailure = powerFailures.fault(operation) ? knownFrom : beforePowerFailure;
            } else if (operation.type() == Operation.Type.INVOKE) {
                invoked(operation);
            } else {
                completed(operation);
            }
            if (!stalled) {
                advance(false);
                if (operations % Math.min(MAX_PRUNE_INTERVAL, window.revisions() / 4 + 1) == 0) {
                    prune();
                }
            }
        } catch (BudgetExceededException e) {
            budgetError = e.getMessage();
            waiting.clear();
        }
    }

    private void decideUntil(long time) {
        sources.decideExpiriesUntil(time);
        overdueLeases.decideUntil(time);
        revokedLeases.decideUntil(time);
        abandonedLocks.decideUntil(time);
        watches.decideUntil(time);
    }

    boolean violated() {
        return violations.violated() || sources.seemsToExpireEarly(now - LeaseTiming.USUAL_RECORDING_DELAY.toNanos());
    }

    Unchecked unchecked() {
        if (needsLargerWindow()) {
            return new Unchecked(false, List.of(new Unchecked.Range(0, Long.MAX_VALUE)));
        }
        return budgetError != null || violations.inconclusive() ? Unchecked.ABANDONED : Unchecked.NOTHING;
    }

    /** Returns the limit that this pass has exceeded, after which it ignores further operations, or null. */
    @Nullable String budgetError() {
        return budgetError;
    }

    long operations() {
        return operations;
    }

    long endIndex() {
        return index + 1;
    }

    /** Returns whether this pass has skipped a check because its window was too small. */
    boolean needsLargerWindow() {
        return violations.missed() != null && budgetError == null;
    }

    private long retainedBytes() {
        return log.size() * BYTES_PER_LOG_ITEM
                + (waiting.size() + pending.size()) * BYTES_PER_RESPONSE
                + writes.bytes()
                + leases.bytes();
    }

    /** Returns this pass's share of the memory budget. */
    void release() {
        meter.allocate(-allocated);
        allocated = 0;
    }

    private void account(long extraBytes) {
        long delta = retainedBytes() + extraBytes - allocated;
        allocated += delta;
        meter.allocate(delta);
    }

    // ---- consuming operations

    private void invoked(Operation invocation) {
        StoreCall call = new StoreCall(invocation, known, knownFrom);
        pending.put(invocation.process(), call);
        requests.merge(invocation.f(), 1L, Long::sum);
        if (invocation.f().equals("changes")) {
            recordWatchTarget(invocation);
        }
        if (!call.wellFormed() || stalled) {
            return;
        }
        writes.invoked(call);
        leases.invoked(call);
        compactions.invoked(call);
    }

    private void recordWatchTarget(Operation invocation) {
        try {
            Fields fields = Fields.of(invocation.value());
            long until = fields.number("until", 0);
            if (until > 0 && fields.get("key") == null) {
                watchProgress.require(fields.number("node", 0), until);
            }
        } catch (IllegalArgumentException e) {
            violations.malformed(invocation, String.valueOf(e.getMessage()));
        }
    }

    private void completed(Operation completion) {
        StoreCall call = pending.remove(completion.process());
        if (call == null) {
            return; // The archive has lost the invocation.
        }
        boolean overdue = call.indeterminate();
        StoreResponse response = responses.complete(call, completion);
        if (overdue && !call.indeterminate()) {
            violations.miss("the outcome of " + call);
        }
        if (call.wellFormed() && !stalled) {
            writes.completed(call, response);
            leases.completed(call, response);
            revokedLeases.completed(call, response);
            abandonedLocks.completed(call, response);
            stuckWatches.completed(call, completion, response);
            responses.checkShape(call, completion);
            compactions.completed(call, completion);
        }
        if (response == null) {
            continuations.remove(completion.process());
        } else if (call.request() instanceof Changes watch) {
            delivered(call, watch, (WatchResponse) response);
            if (completion.value() instanceof Map<?, ?> value && value.get(StoreChecker.LATE) instanceof List<?> late) {
                Entry event = Entry.of(late);
                await(event.modRevision(), true, () -> watches.checkLate(call, event));
            }
        } else if (!(call.request() instanceof KeepAlive)) {
            // The revision of a keep-alive comes from the node's local state and may be stale.
            responses.checkRealTimeOrder(call, response);
            checkReuse(call, response);
            await(ResponseCheck.lastRevisionNeeded(call, response), false, () -> {
                checked++;
                responses.check(call, response);
                if (response instanceof LeaseResponse granted) {
                    abandonedLocks.check(call, granted);
                }
            });
            observe(response.revision(), call);
        }
        if (response != null && !overdue) {
            call.unlink();
        }
    }

    private void checkReuse(StoreCall call, StoreResponse response) {
        if (response.changed()) {
            powerFailures
                    .reusedBy(call.invocation(), call.revision())
                    .ifPresent(before -> violations.add(new PendingViolation(
                                    Stage.ROLLBACK,
                                    index,
                                    Anomaly.REVISION_REUSED,
                                    PowerFailures.describe(
                                            call.request().toString(),
                                            call.completion(),
                                            call.revision(),
                                            before,
                                            times))
                            .withDetail("revision", call.revision())
                            .withDetail("failing", index)
                            .withCall(call)
                            .withResponse(Objects.requireNonNull(beforePowerFailure), before.revision())));
        }
    }

    private void delivered(StoreCall poll, Changes watch, WatchResponse response) {
        if (watch.until() > 0 && watch.watched() == null) {
            watchProgress.advance(watch.node(), response.revision());
        }
        List<Entry> changes = response.changes();
        WatchOptions watched = watch.watched();
        long last = WatchCheck.lastRevision(response);
        if (watched == null) {
            long from = Math.max(1, watch.from());
            if (watches.ordered(poll, from, response, Stage.DELIVERY) && !stalled) {
                if (last - from > MAX_PRUNE_INTERVAL) {
                    account((last - from) * BYTES_PER_LOG_ITEM);
                }
                run(() -> log.add(poll, from, response));
            }
        } else {
            int process = poll.completion().process();
            boolean opening = !watch.equals(continuations.remove(process));
            if (!opening || !changes.isEmpty()) {
                continuations.put(process, new Changes(response.revision() + 1, watched));
            }
            long compactedNow = compactions.possiblyCompacted();
            if (watches.ordered(poll, watch.from(), response, Stage.FILTERED_WATCH)) {
                await(
                        last,
                        true,
                        () -> watches.checkFiltered(poll, watch.from(), watched, response, compactedNow, opening));
            }
        }
        observe(changes.isEmpty() ? 0 : changes.getLast().modRevision(), poll);
    }

    private void observe(long revision, StoreCall call) {
        if (revision > known) {
            known = revision;
            knownFrom = call;
            powerFailures.observed(call.completion(), revision);
        }
    }

    private void await(long revision, boolean watch, Runnable check) {
        if (!stalled) {
            waiting.add(new Waiting(revision, index, watch, check));
        }
    }

    private void run(Runnable check) {
        try {
            check.run();
        } catch (OutsideWindowException e) {
            violations.miss(String.valueOf(e.getMessage()));
        }
    }

    // ---- moving the window

    /** Replays, checks and attributes as much as possible; at the end of the history, without waiting for anything. */
    private void advance(boolean ended) {
        for (Revision next = log.next(); next != null && (ended || votingEnded(next)); next = log.next()) {
            meter.work(1);
            log.replay(next, index, now);
            leases.replayed(next);
            lastReplayTime = now;
        }
        while (!waiting.isEmpty() && waiting.element().revision() <= log.end()) {
            meter.work(WORK_PER_OPERATION);
            run(waiting.remove().check());
        }
        sources.attribute();
        responses.checkCampaigns(sources);
    }

    private boolean votingEnded(Revision revision) {
        Operation delivery = revision.delivery().completion();
        return index - delivery.index() >= window.revisions()
                || (delivery.time() >= 0
                        && now - delivery.time() >= window.votingTime().toNanos());
    }

    private void prune() {
        while (aged < log.end() && window.elapsed(log.at(aged + 1).replayedTime(), now)) {
            aged++;
        }
        long target = aged - window.revisions();
        if (target > sources.attributed()) {
            writes.giveUpOnCallsBefore(log.at(target).replayedIndex());
            advance(false);
        }
        long floor = Math.min(target, sources.attributed());
        if (floor > log.floor()) {
            long horizon = log.at(floor).replayedIndex();
            violations.capture(log, floor);
            log.forget(floor);
            leases.forget(horizon);
            writes.forget(horizon, log);
        }
        writes.forgetExcess(now);
        leases.forgetExtensions(log.firstDeliveryAfter(sources.attributed(), now));
        if (waiting.size() > 2 * window.revisions() && log.next() == null && window.elapsed(lastReplayTime, now)) {
            violations.miss("the responses that waited for revision " + (log.end() + 1));
            stalled = true;
            waiting.clear();
        }
        account(0);
    }

    // ---- the end of the history

    CheckResult finish() {
        try {
            if (budgetError == null && !stalled) {
                writes.giveUpOnCallsBefore(Long.MAX_VALUE);
                advance(true);
                for (Waiting rest : waiting) {
                    if (rest.watch()) {
                        run(rest.check());
                    } else {
                        beyondLog++;
                    }
                }
                waiting.clear();
            }
        } catch (BudgetExceededException e) {
            budgetError = e.getMessage();
        }
        decideUntil(Long.MAX_VALUE);
        log.reportDisputes();
        sources.reportOrphans(archive, endIndex(), operations);
        leases.reportRepeatedGrants(archive, endIndex());
        return result(violations.report(log, archive, this::checkGap));
    }

    private void checkGap(ViolationCollector collector) {
        if (beyondLog == 0 || budgetError != null || needsLargerWindow()) {
            return;
        }
        try {
            account(operations * BYTES_PER_OPERATION);
            List<Operation> all = new ArrayList<>();
            archive.read(0, endIndex(), all::add);
            if (all.size() == operations) {
                new GapCheck(History.of(all), log.end(), collector, times, meter).run();
            }
        } catch (BudgetExceededException e) {
            budgetError = "no watch delivered revision " + (log.end() + 1) + ", and " + e.getMessage();
        }
    }

    private CheckResult result(ViolationCollector collector) {
        DetailMap details = DetailMap.of(new StoreDetails(checked, log.end(), new TreeMap<>(requests)));
        collector.guarantee("responses-match-state").checked(checked);
        if (budgetError != null) {
            details = details.with(new StoreDetails.Exhausted(true));
            collector.unchecked(budgetError);
        } else if (violations.missed() != null) {
            collector.unchecked("checking " + violations.missed() + " requires reading the history again");
        } else if (!log.complete()) {
            collector.unchecked(
                    "no watch delivered all events from the first revision, so the responses cannot be replayed");
        } else if (beyondLog > 0) {
            details = details.with(new StoreDetails.Partial(beyondLog));
            collector.unchecked(Formats.count(beyondLog, "response")
                    + " could be checked only in part, because no watch delivered revision " + (log.end() + 1));
        } else {
            watchProgress.describeLag().ifPresent(collector::unchecked);
        }
        return collector.result(
                details,
                checked == 0 && !collector.inconclusive() ? "no request succeeded" : null,
                Formats.count(checked, "response") + (checked == 1 ? " is" : " are") + " consistent with "
                        + Formats.count(log.end(), "revision"));
    }
}
