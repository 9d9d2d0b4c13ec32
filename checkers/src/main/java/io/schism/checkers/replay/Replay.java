package io.schism.checkers.replay;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.SpentException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Stalls;
import io.schism.checkers.replay.Execution.Contradiction;
import io.schism.checkers.replay.StoreAnswer.Acquired;
import io.schism.checkers.replay.StoreAnswer.Leased;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest.Acquire;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.Release;
import io.schism.checkers.replay.StoreRequest.Renew;
import io.schism.checkers.replay.StoreRequest.Revoke;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks a key-value store whose responses carry a revision, such as etcd's revision or a Raft log index. The checker
 * assembles one change log from the watch events of all members, replays it, and compares each response with the state
 * at its revision. No search is needed, because the log shows the outcome of every indeterminate request.
 *
 * <p>Invocations are {@link StoreRequest}s, and {@code ok} completions are {@link StoreAnswer}s. The checks are:
 *
 * <ul>
 *   <li>The log: members agree, events are ordered, and versions are consecutive ({@code watches-diverged},
 *       {@code events-out-of-order}, {@code missing-event}).
 *   <li>Watches of some keys: their events and prev_kv match the log ({@code wrong-event}).
 *   <li>Responses: each matches the state at its revision ({@code wrong-response}).
 *   <li>Writes: an acknowledged write appears completely at its revision ({@code lost-write}), and every change belongs
 *       to exactly one request ({@code revision-used-twice}, {@code unexpected-write}, {@code write-applied-twice},
 *       {@code failed-write-applied}, {@code torn-write}).
 *   <li>Real-time order: no response has a lower revision than any client had observed when the request was sent
 *       ({@code stale-read}, {@code write-out-of-order}). Serializable reads are exempt.
 *   <li>Leases: keys live exactly as long as their lease ({@code lease-expired-early}, {@code lease-never-expired},
 *       {@code key-survived-revocation}, {@code revoked-lease-accepted}, {@code lease-granted-twice}).
 *   <li>Locks: a lock is not granted while an older waiter's key exists ({@code lock-held-twice}), and a release
 *       deletes the key ({@code lock-not-released}).
 * </ul>
 *
 * <p>Written values must be unique. After a gap in the log, responses are compared with each other ({@link GapCheck}),
 * and the verdict is invalid or unknown. The verdict is not valid either if a node did not deliver its events up to the
 * final revision. Time and memory are linear in the size of the history. Stateless.
 */
public final class Replay implements Checker {
    /** The grace period: a lease is overdue only after twice its TTL plus this duration. */
    public static final Duration LEASE_SLACK = Duration.ofSeconds(10);

    /**
     * The key of an evidence detail. Its value is true if the only defect of a watch response is that the first events
     * of a new watch lack prev_kv.
     */
    public static final String LEADING_EVENTS_LACK_PREVIOUS = "leadingEventsLackPrevious";

    private static final String NAME = "replay";
    private static final int NOBODY = -1;
    private static final int WORK_OF_AN_OPERATION = 32;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return new Pass(history, budget).run();
    }

    /** The state of one check. */
    private static final class Pass {
        private final History history;
        private final Findings findings;
        private final ChangeLog log;
        private final LeaseTimes leases = new LeaseTimes();
        private final ChangeSources sources;
        /** Violations are reported at the end, when the writer of every change is known. */
        private final List<Suspect> suspects = new ArrayList<>();

        /** Checks of acquired locks and won elections, deferred until all writes are attributed. */
        private final List<Runnable> won = new ArrayList<>();

        /** The highest revision observed so far; {@code knownFrom} is the index of the response that returned it. */
        private long known;

        private int knownFrom;
        /** The highest revision of any compaction requested so far. */
        private long compacted;

        /** The history index of the last grant response that was checked. */
        private int lastGrant = NOBODY;

        /** Maps each process to the request that continues its watch, once that watch has delivered an event. */
        private final Map<Integer, Changes> continuations = new HashMap<>();

        private long judged;
        private long beyond;
        private final Map<String, Long> requests = new TreeMap<>();
        private final WatchProgress watchProgress = new WatchProgress();

        private final BudgetMeter meter;
        private @Nullable String spent;

        Pass(History history, Budget budget) {
            this.history = history;
            this.findings = new Findings(NAME, budget);
            this.meter = BudgetMeter.start(budget);
            this.log = ChangeLog.of(history, findings);
            this.sources = new ChangeSources(history, log, leases, findings, meter);
        }

        CheckResult run() {
            try {
                judge();
            } catch (SpentException e) {
                spent = e.getMessage();
            }
            // Released etcd versions expire leases early. Report that last, so that it cannot hide another violation.
            suspects.sort(
                    Comparator.comparing((Suspect suspect) -> suspect.title().equals("lease-expired-early"))
                            .thenComparingInt(Suspect::index));
            suspects.forEach(suspect -> suspect.report(history, log, sources, leases, findings));
            return result();
        }

        private void judge() {
            for (int i = 0; i < history.size(); i++) {
                meter.work(WORK_OF_AN_OPERATION);
                Operation operation = history.get(i);
                if (!operation.ofClient()) {
                    leases.fault(operation);
                } else if (operation.type() == Operation.Type.INVOKE) {
                    sources.invoked(i, known, knownFrom);
                    if (operation.f().equals("revoke")) {
                        leases.revoking(operation);
                    } else if (operation.f().equals("renew")) {
                        int end = history.pairOf(i);
                        leases.renewing(
                                operation,
                                end == History.NONE
                                        ? Long.MAX_VALUE
                                        : history.get(end).time());
                    } else if (operation.f().equals("changes")) {
                        mustTell(operation);
                    } else if (operation.f().equals("compact")
                            && operation.value() instanceof Map<?, ?> compact
                            && compact.get("at") instanceof Long at) {
                        compacted = Math.max(compacted, at);
                    }
                    requests.merge(operation.f(), 1L, Long::sum);
                } else {
                    completed(i, operation);
                }
            }
            if (beyond > 0) {
                new GapCheck(history, log.end(), findings, meter).run();
            }
            suspects.addAll(sources.settle());
            won.forEach(Runnable::run);
            if (lastGrant != NOBODY) {
                leasesEnded(lastGrant);
            }
        }

        /**
         * Checks that no key has an overdue lease at the time of a grant. A grant response is used because it carries
         * both the revision and the leader's term.
         */
        private void leasesEnded(int place) {
            Operation sent = history.get(history.pairOf(place));
            Leased answer = (Leased) StoreAnswer.of(
                    StoreRequest.of(sent.f(), sent.value()), history.get(place).value());
            long healed = FaultPeriod.in(history).stream()
                    .filter(fault -> !Stalls.isStall(fault)
                            || fault.from() <= history.get(place).time())
                    .mapToLong(FaultPeriod::to)
                    .max()
                    .orElse(0);
            for (Entry entry : log.leased(answer.position())) {
                long overdue = leases.overdue(entry.lease(), sent.time(), answer.leader(), healed);
                if (overdue > 0) {
                    suspect(
                                    "lease-never-expired",
                                    place,
                                    "Lease never expired: lease " + entry.lease() + " had no keep-alive for "
                                            + Amounts.duration(overdue)
                                            + ", with no fault or leader change, but its key " + entry.key()
                                            + " still existed at revision " + answer.position()
                                            + Witnesses.time(history.get(place)),
                                    entry.key(),
                                    answer.position())
                            .withLease(entry.lease());
                    return;
                }
            }
        }

        private void mustTell(Operation invocation) {
            try {
                Fields fields = Fields.of(invocation.value());
                long until = fields.number("until", 0);
                if (until > 0) {
                    watchProgress.require(fields.number("node", 0), until);
                }
            } catch (IllegalArgumentException e) {
                findings.unfit(invocation, String.valueOf(e.getMessage()));
            }
        }

        private void completed(int place, Operation completion) {
            if (completion.type() != Operation.Type.OK) {
                continuations.remove(completion.process());
                return;
            }
            int invocation = history.pairOf(place);
            StoreRequest request;
            StoreAnswer answer;
            try {
                request =
                        StoreRequest.of(completion.f(), history.get(invocation).value());
                answer = StoreAnswer.of(request, completion.value());
            } catch (IllegalArgumentException e) {
                findings.unfit(completion, String.valueOf(e.getMessage()));
                return;
            }
            if (answer.changed() && answer.position() == 0) {
                findings.unfit(completion, "a write response needs its revision, such as {\"at\": 5}");
                return;
            }
            if (request instanceof Changes asked) {
                if (asked.until() > 0) {
                    watchProgress.advance(asked.node(), answer.position());
                }
                if (asked.watched() != null) {
                    boolean opening = !asked.equals(continuations.remove(completion.process()));
                    if (!opening || !((Told) answer).changes().isEmpty()) {
                        continuations.put(completion.process(), new Changes(answer.position() + 1, asked.watched()));
                    }
                    log.judge(place, asked.from(), asked.watched(), (Told) answer, compacted, opening);
                }
                List<Entry> changes = ((Told) answer).changes();
                learn(changes.isEmpty() ? 0 : changes.get(changes.size() - 1).modified(), place);
                return;
            }
            if (answer instanceof Leased leased) {
                if (request instanceof Grant && leases.known(leased.lease())) {
                    suspect(
                                    "lease-granted-twice",
                                    place,
                                    "Lease granted twice: " + request + " " + completion.origin() + " returned lease "
                                            + leased.lease() + Witnesses.time(completion)
                                            + ", which an earlier grant had returned",
                                    null,
                                    answer.position())
                            .withLease(leased.lease());
                }
                leases.prolonged(place, history.get(invocation), completion, leased);
                if (request instanceof Renew) {
                    return; // The revision of a keep-alive comes from the node's local state and may be stale.
                }
            }
            boolean old = request instanceof Get get && get.at() > 0;
            if ((old ? ((Get) request).at() : answer.position()) > log.end()) {
                beyond++;
                if (!(request instanceof Acquire || request instanceof Release || request instanceof Revoke)) {
                    realTime(place, invocation, request, answer.position(), answer.changed());
                }
                learn(answer.position(), place);
                return;
            }
            judged++;
            lastGrant = request instanceof Grant ? place : lastGrant;
            judge(place, invocation, request, answer);
            learn(answer.position(), place);
        }

        private void learn(long position, int place) {
            if (position > known) {
                known = position;
                knownFrom = place;
            }
        }

        private void judge(int place, int invocation, StoreRequest request, StoreAnswer answer) {
            if (request instanceof Grant || request instanceof Compact) {
                realTime(place, invocation, request, answer.position(), false);
                return;
            }
            if (answer instanceof Acquired acquired) {
                won.add(() -> acquired(place, (Acquire) request, acquired));
                return;
            }
            if (request instanceof Revoke revoke) {
                leases.revoked(revoke.lease(), place);
                revoked(place, revoke, answer.position());
                return;
            }
            if (request instanceof Release release) {
                Entry left = log.get(release.key(), answer.position());
                if (left != null && left.lease() == release.lease()) {
                    suspect(
                            "lock-not-released",
                            place,
                            "Lock not released: " + returned(place, request, answer.position())
                                    + ", but the key still existed",
                            release.key(),
                            answer.position());
                }
                return;
            }
            boolean changed = answer.changed();
            long base = changed ? answer.position() - 1 : answer.position();
            Execution execution = Execution.of(log, base, request, answer);
            Contradiction contradiction = execution.contradiction();
            if (contradiction != null) {
                suspect(
                                "wrong-response",
                                place,
                                "Wrong response at revision " + answer.position() + ": " + request + " "
                                        + history.get(place).origin() + " returned " + contradiction.observed()
                                        + Witnesses.time(history.get(place)) + "; " + contradiction.expected(),
                                contradiction.key(),
                                contradiction.revision())
                        .withState(contradiction.scope());
            }
            for (Entry change : execution.changes()) {
                if (change.lease() != 0 && leases.revokedBefore(change.lease(), invocation)) {
                    suspect(
                                    "revoked-lease-accepted",
                                    place,
                                    "Revoked lease accepted: " + returned(place, request, answer.position())
                                            + ", but its lease " + change.lease()
                                            + " had been revoked before the request was sent",
                                    change.key(),
                                    answer.position())
                            .withLease(change.lease());
                }
            }
            if (changed) {
                sources.acknowledged(place, answer.position(), execution.changes())
                        .ifPresent(suspects::add);
            }
            realTime(place, invocation, request, answer.position(), changed);
        }

        private void realTime(int place, int invocation, StoreRequest request, long position, boolean changed) {
            if (request instanceof Get get && get.serializable()) {
                return;
            }
            long before = sources.knownAt(invocation);
            if (position > before || (position == before && !changed)) {
                return;
            }
            Operation witness = history.get(sources.knownFrom(invocation));
            suspect(
                            changed ? "write-out-of-order" : "stale-read",
                            place,
                            (changed ? "Write out of order: " : "Stale read: ") + returned(place, request, position)
                                    + ", but " + Witnesses.alreadyReturned(witness, before),
                            changed ? null : changedKey(request, position),
                            position)
                    .withResponse(sources.knownFrom(invocation), before);
        }

        /** Returns a clause such as {@code get k on n1 returned revision 330 at 4.124 s}. */
        private String returned(int place, StoreRequest request, long position) {
            Operation completion = history.get(place);
            return request + " " + completion.origin() + " returned revision " + position + Witnesses.time(completion);
        }

        /** Returns the key of a single-key read if it changed after the revision, which shows the staleness; else null. */
        private @Nullable String changedKey(StoreRequest request, long position) {
            return request instanceof Get get
                            && get.keys().end() == null
                            && log.nextChange(get.keys().first(), position) != null
                    ? get.keys().first()
                    : null;
        }

        private void acquired(int place, Acquire request, Acquired answer) {
            Entry own = log.get(answer.key(), answer.position());
            if (own == null) {
                // etcd 3.4 does not check that the waiter's key still exists when its turn comes (etcd-io/etcd#11456).
                return;
            }
            if (answer.created() != 0 && answer.created() != own.created()) {
                suspect(
                        "wrong-response",
                        place,
                        "Wrong response at revision " + answer.position() + ": " + request + " "
                                + history.get(place).origin() + " returned " + own.key() + " with create_revision="
                                + answer.created() + Witnesses.time(history.get(place)) + "; expected create_revision="
                                + own.created(),
                        own.key(),
                        answer.position());
                return;
            }
            for (Entry waiting : log.range(Keys.prefix(request.name() + "/"), answer.position())) {
                if (waiting.created() < own.created() && (!request.election() || stillHeld(waiting, place, answer))) {
                    Suspect twice = suspect(
                                    "lock-held-twice",
                                    place,
                                    (request.election() ? "Two election winners: " : "Lock held twice: ")
                                            + returned(place, request, answer.position()) + " with owner " + own.key()
                                            + " (create_revision=" + own.created() + "), but the older key "
                                            + waiting.key() + " (create_revision=" + waiting.created()
                                            + ") still existed",
                                    waiting.key(),
                                    answer.position())
                            .withRevision(own.created());
                    long later = sources.firstWriteAfter(place);
                    if (request.election() && later <= log.end()) {
                        twice.withRevision(later);
                    }
                    return;
                }
            }
        }

        /**
         * Returns whether an older key still existed when a campaign returned. etcd reports the revision at which the
         * campaign began, not the one at which it was won. The key therefore counts only if a write sent after the
         * response was applied before the key's deletion.
         */
        private boolean stillHeld(Entry waiting, int place, Acquired answer) {
            Entry gone = log.nextChange(waiting.key(), answer.position());
            while (gone != null && !gone.deleted()) {
                gone = log.nextChange(waiting.key(), gone.modified());
            }
            return sources.firstWriteAfter(place) < (gone == null ? Long.MAX_VALUE : gone.modified());
        }

        private void revoked(int place, Revoke request, long position) {
            for (Entry entry : log.ofLease(request.lease(), position)) {
                suspect(
                        "key-survived-revocation",
                        place,
                        "Key survived revocation: " + returned(place, request, position) + ", but its key "
                                + entry.key() + " still existed",
                        entry.key(),
                        position);
                return;
            }
        }

        private Suspect suspect(String title, int place, String words, @Nullable String key, long position) {
            Suspect suspect = new Suspect(title, place, words, key, position);
            suspects.add(suspect);
            return suspect;
        }

        private CheckResult result() {
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            details.put("responses", judged);
            details.put("revisions", log.end());
            details.put("requests", requests);
            String nothing = spent;
            if (nothing != null) {
                details.put("budgetExhausted", true);
            } else if (!log.complete()) {
                nothing = "no watch delivered all events from the first revision, so the responses cannot be replayed";
            } else if (beyond > 0) {
                nothing = Amounts.count(beyond, "response")
                        + " could be checked only in part, because no watch delivered revision " + (log.end() + 1);
                details.put("partiallyChecked", beyond);
            } else if (judged == 0) {
                nothing = "no request succeeded";
            } else {
                nothing = watchProgress.describeLag();
            }
            return findings.result(
                    details,
                    nothing,
                    Amounts.count(judged, "response") + (judged == 1 ? " is" : " are") + " consistent with "
                            + Amounts.count(log.end(), "revision"));
        }
    }
}
