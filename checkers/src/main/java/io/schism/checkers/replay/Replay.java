package io.schism.checkers.replay;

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
 * Judges a whole store that says with every answer at which position of its history it stood (etcd's revision, a log index). The changes that its
 * members told to watches are put together into one log, the log is replayed, and every answer is held against the state at its position. There is
 * no search: what became of a request without an answer stands in the log.
 *
 * <p>Operations are {@link StoreRequest}s, their {@code ok} completions {@link StoreAnswer}s. Checked are:
 * <ul>
 *   <li>the log: members agree on it, nothing is missing, versions add up ({@code members-disagree}, {@code changes-out-of-order},
 *       {@code change-missing});
 *   <li>watches of some keys: they are told what the log has of these keys, and what these had before ({@code watch-disagrees});
 *   <li>answers: each is what the state at its position gives ({@code wrong-answer});
 *   <li>changes: an acknowledged write is in the log at its position, with its whole effect ({@code lost-write}), and every change belongs to exactly
 *       one request ({@code position-shared}, {@code unasked-change}, {@code done-twice}, {@code refused-yet-done}, {@code torn-write});
 *   <li>real time: no answer stands before a position that had been told to anybody when the request was sent ({@code stale-read},
 *       {@code write-out-of-order}); serializable reads are left out;
 *   <li>leases and locks: keys live as long as their lease and go with it ({@code lease-ended-early}, {@code lease-never-ended}, {@code lease-left-keys}, {@code lease-outlived}, {@code lease-granted-twice}), and nobody is given a
 *       lock while an older key waits for it ({@code lock-held-twice}, {@code lock-not-released}).
 * </ul>
 *
 * <p>Every value must be written by one request only. After a gap in the log, responses are compared with each other ({@link GapCheck}), and the verdict is invalid or unknown. The same
 * holds when a node did not tell its changes to the end. It takes time and memory in proportion to the history. Stateless.
 */
public final class Replay implements Checker {
    /** A lease may last twice its time and this much longer. Only then is it a violation. */
    public static final Duration LEASE_SLACK = Duration.ofSeconds(10);

    /**
     * The evidence detail that is true if the only fault of a watch response is that the first events of a new watch
     * have no previous value.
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

    /** One check. */
    private static final class Pass {
        private final History history;
        private final Findings findings;
        private final ChangeLog log;
        private final LeaseTimes leases = new LeaseTimes();
        private final ChangeSources sources;
        /** What was found about answers; told at the end, when it is known who made the changes concerned. */
        private final List<Suspect> suspects = new ArrayList<>();

        /** Checks of locks and elections that were won; they want to know all writes. */
        private final List<Runnable> won = new ArrayList<>();

        /** The highest position that anybody has been told so far, and where in the history. */
        private long known;

        private int knownFrom;
        /** The highest position at which anybody has begun to compact. */
        private long compacted;

        /** Place of the last answer to a grant that was judged. */
        private int lastGrant = NOBODY;

        /** By process: the request that continues its watch, once that watch has delivered an event. */
        private final Map<Integer, Changes> continuations = new HashMap<>();

        private long judged;
        private long beyond;
        private final Map<String, Long> requests = new TreeMap<>();
        /** By node: the position up to which it must tell its changes, and how far it came. */
        private final Map<Long, long[]> tellings = new TreeMap<>();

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
            // Released versions of etcd end leases early. Another violation must not hide behind that.
            suspects.sort(
                    Comparator.comparing((Suspect suspect) -> suspect.title().equals("lease-ended-early"))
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

        /** The answer to a grant tells at once the position and who leads. Keys that are there must not have leases that ran out long before. */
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
                                    "lease-never-ended",
                                    place,
                                    "nobody had renewed lease " + entry.lease() + " for " + overdue / 1_000_000
                                            + " ms, without a fault or a change of leader, but its key " + entry
                                            + " was still there at position " + answer.position(),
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
                    tellings.computeIfAbsent(fields.number("node", 0), node -> new long[2])[0] = until;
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
                findings.unfit(completion, "a change needs the position at which it was made, such as {\"at\": 5}");
                return;
            }
            if (request instanceof Changes asked) {
                if (asked.until() > 0) {
                    tellings.computeIfPresent(asked.node(), (node, telling) ->
                            new long[] {telling[0], Math.max(telling[1], answer.position())});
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
                                    "lease " + leased.lease() + " was granted twice",
                                    null,
                                    answer.position())
                            .withLease(leased.lease());
                }
                leases.prolonged(place, history.get(invocation), completion, leased);
                if (request instanceof Renew) {
                    return; // a node answers it from its own copy, however old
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
                            request + " was answered at position " + answer.position() + ", but " + left
                                    + " was still there",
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
                                "wrong-answer",
                                place,
                                request + ", answered at position " + answer.position() + ": " + contradiction.words(),
                                contradiction.key(),
                                contradiction.revision())
                        .withState(contradiction.scope());
            }
            for (Entry change : execution.changes()) {
                if (change.lease() != 0 && leases.revokedBefore(change.lease(), invocation)) {
                    suspect(
                                    "lease-outlived",
                                    place,
                                    request + " was acknowledged at position " + answer.position() + " with lease "
                                            + change.lease() + ", which had been revoked before it was sent",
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
            Operation response = history.get(place);
            Operation witness = history.get(sources.knownFrom(invocation));
            suspect(
                            changed ? "write-out-of-order" : "stale-read",
                            place,
                            (changed ? "Write out of order: " : "Stale read: ") + request + " by process "
                                    + response.process()
                                    + " returned revision " + position + Witnesses.time(response) + ", but process "
                                    + witness.process() + " had received revision " + before + Witnesses.time(witness)
                                    + ", before the request was sent",
                            changed ? null : changedKey(request, position),
                            position)
                    .withResponse(sources.knownFrom(invocation), before);
        }

        /** The key by whose next change one sees that the read was old. */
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
                return; // etcd 3.4 does not look whether the waiting key still lives when its turn comes
                // (etcd-io/etcd#11456)
            }
            if (answer.created() != 0 && answer.created() != own.created()) {
                suspect(
                        "wrong-answer",
                        place,
                        request.f() + " of " + request.name() + " was answered with " + own.key() + ", created at "
                                + answer.created() + ", but that was created at " + own.created(),
                        own.key(),
                        answer.position());
                return;
            }
            for (Entry waiting : log.range(Keys.prefix(request.name() + "/"), answer.position())) {
                if (waiting.created() < own.created() && (!request.election() || stillHeld(waiting, place, answer))) {
                    Suspect twice = suspect(
                                    "lock-held-twice",
                                    place,
                                    request.f() + " of " + request.name() + " was won at position " + answer.position()
                                            + " by "
                                            + own.key() + ", created at " + own.created() + ", while " + waiting.key()
                                            + ", created at " + waiting.created() + ", still had it",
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
         * Whether an older key was still there when a campaign was answered. etcd names the position at which the campaign began, not the one at which it was
         * won; so what counts is whether a write that was sent after the answer came before the end of the older key.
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
                        "lease-left-keys",
                        place,
                        "lease " + request.lease() + " was revoked at position " + position + ", but its key " + entry
                                + " was still there",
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

        /** Which node did not tell its changes to the end, or null. */
        private @Nullable String silent() {
            for (Map.Entry<Long, long[]> each : tellings.entrySet()) {
                long until = each.getValue()[0];
                long told = each.getValue()[1];
                if (told < until) {
                    return "node n" + (each.getKey() + 1) + " told its changes up to position " + told
                            + " only, not up to " + until;
                }
            }
            return null;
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
                nothing =
                        "no watch received all changes from the beginning, so there is nothing to compare the answers with";
            } else if (beyond > 0) {
                nothing = beyond + " responses could be checked only in part, because no watch delivered revision "
                        + (log.end() + 1);
                details.put("partiallyChecked", beyond);
            } else if (judged == 0) {
                nothing = "nothing was answered";
            } else {
                nothing = silent();
            }
            return findings.result(details, nothing, judged + " answers fit the log of " + log.end() + " positions");
        }
    }
}
