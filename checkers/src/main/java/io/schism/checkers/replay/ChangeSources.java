package io.schism.checkers.replay;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.Findings;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreRequest.Acquire;
import io.schism.checkers.replay.StoreRequest.Append;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Release;
import io.schism.checkers.replay.StoreRequest.Txn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which request made every change. Acknowledged writes say so themselves. For the others a written value names its request, the end of a lease its
 * lease, and deletions and appends without an answer are dealt out among the attempts, one position each. For one thread.
 */
final class ChangeSources {
    private static final int NOBODY = -1;
    private static final int WORK_OF_A_TRY = 64;

    private final History history;
    private final ChangeLog log;
    private final LeaseTimes leases;
    private final Findings findings;
    private final BudgetMeter meter;
    /** By position: place of the invocation that made it, plus one; 0 for none yet. */
    private final int[] makers;
    /** By place of an invocation: the highest position told before it was sent, and the operation that was told it. */
    private final long[] known;

    private final int[] knownFrom;
    private long @Nullable [] firstWrites;
    private final List<Suspect> suspects = new ArrayList<>();

    /** Requests without an answer that were found in the log by their value, and at which revision. */
    private final Map<Integer, Long> taken = new HashMap<>();

    /** Places of the invocations that make or remove the keys by which clients wait for locks. */
    private final Map<String, List<Integer>> waiting = new HashMap<>();

    private final Map<String, List<Integer>> releases = new HashMap<>();

    ChangeSources(History history, ChangeLog log, LeaseTimes leases, Findings findings, BudgetMeter meter) {
        this.history = history;
        this.log = log;
        this.leases = leases;
        this.findings = findings;
        this.meter = meter;
        this.makers = new int[(int) log.end() + 2];
        this.known = new long[history.size()];
        this.knownFrom = new int[history.size()];
    }

    void invoked(int place, long position, int from) {
        known[place] = position;
        knownFrom[place] = from;
    }

    long knownAt(int invocation) {
        return known[invocation];
    }

    int knownFrom(int invocation) {
        return knownFrom[invocation];
    }

    /** Place of the invocation that made the changes at a position, or -1. */
    int maker(long position) {
        return makers[(int) position] - 1;
    }

    /**
     * A write was acknowledged at this position.
     *
     * @param effect what it must have changed there
     * @return what is wrong with that
     */
    Optional<Suspect> acknowledged(int completion, long position, List<Entry> effect) {
        int invocation = history.pairOf(completion);
        Operation operation = history.get(invocation);
        int other = maker(position);
        if (other >= 0) {
            return Optional.of(new Suspect(
                            "position-shared",
                            completion,
                            "two writes were acknowledged at position " + position,
                            null,
                            position)
                    .withCalls(List.of(other)));
        }
        makers[(int) position] = invocation + 1;
        if (effect.equals(log.at(position))) {
            return Optional.empty();
        }
        return Optional.of(new Suspect(
                        "lost-write",
                        completion,
                        operation.f() + " was acknowledged at position " + position + " and must have made there "
                                + effect
                                + ", but the log has "
                                + (log.at(position).isEmpty() ? "no change" : Entry.words(log.at(position), effect)),
                        effect.isEmpty() ? null : effect.get(0).key(),
                        position)
                .withRevision(position));
    }

    /** The lowest position of any change whose request was sent after this place in the history. */
    long firstWriteAfter(int place) {
        if (firstWrites == null) {
            long[] lowest = new long[history.size() + 1];
            Arrays.fill(lowest, Long.MAX_VALUE);
            for (int position = 1; position <= log.end(); position++) {
                int maker = makers[position] - 1;
                if (maker >= 0) {
                    lowest[maker] = Math.min(lowest[maker], position);
                }
            }
            for (int i = history.size() - 1; i >= 0; i--) {
                lowest[i] = Math.min(lowest[i], lowest[i + 1]);
            }
            firstWrites = lowest;
        }
        return firstWrites[place + 1];
    }

    /** Finds who made the other changes; returns what nobody can have made. */
    List<Suspect> settle() {
        List<Long> open = new ArrayList<>();
        Map<String, List<Integer>> writers = new HashMap<>();
        for (long position = 1; position <= log.end(); position++) {
            if (makers[(int) position] == 0 && !log.at(position).isEmpty()) {
                open.add(position);
                log.at(position).stream()
                        .filter(change -> change.value() != null)
                        .forEach(change -> writers.put(change.value(), new ArrayList<>()));
            }
        }
        if (open.isEmpty()) {
            return suspects;
        }
        List<Attempt> attempts = attempts(writers);
        Map<Long, List<Attempt>> candidates = new LinkedHashMap<>();
        for (long position : open) {
            List<Entry> changes = log.at(position);
            long lease = leaseThatEnded(position, changes);
            long early = lease == 0
                    ? 0
                    : leases.early(
                            lease, position, history.get(log.toldAt(position)).time());
            if (changes.stream().allMatch(change -> madeByLocks(change, position)) || (lease != 0 && early == 0)) {
                continue;
            }
            Entry written = changes.stream()
                    .filter(change -> change.value() != null)
                    .findFirst()
                    .orElse(null);
            List<Integer> places = written == null ? List.of() : writers.getOrDefault(written.value(), List.of());
            List<Attempt> possible = !places.isEmpty()
                    ? List.of()
                    : attempts.stream()
                            .filter(attempt -> attempt.place < log.toldAt(position)
                                    && known[attempt.place] < position
                                    && makes(attempt.request, position))
                            .toList();
            if (written != null && possible.isEmpty()) {
                written(position, written, places);
                continue;
            }
            if (early > 0 && possible.isEmpty()) {
                suspect(
                                "lease-ended-early",
                                position,
                                "the keys of lease " + lease + " were gone " + early / 1_000_000
                                        + " ms before its time: " + changes,
                                NOBODY,
                                changes.get(0))
                        .withLease(lease)
                        .withCalls(leases.binding(
                                lease,
                                position,
                                history.get(log.toldAt(position)).time()));
                continue;
            }
            candidates.put(position, possible);
        }
        dealOut(candidates);
        return suspects;
    }

    /** A request that may delete or append and was never answered. */
    private record Attempt(int place, StoreRequest request) {}

    /**
     * Goes through all that clients sent.
     *
     * @param writers filled with the places of those who wrote each of its values
     * @return those without an answer whose changes no value names
     */
    private List<Attempt> attempts(Map<String, List<Integer>> writers) {
        List<Attempt> attempts = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient() || operation.type() != Operation.Type.INVOKE || reads(operation.f())) {
                continue;
            }
            StoreRequest request;
            try {
                request = StoreRequest.of(operation.f(), operation.value());
            } catch (IllegalArgumentException e) {
                continue; // complained of already
            }
            if (request instanceof Acquire acquire) {
                waiting.computeIfAbsent(acquire.key(), key -> new ArrayList<>()).add(i);
            }
            if (request instanceof Release release) {
                releases.computeIfAbsent(release.key(), key -> new ArrayList<>())
                        .add(i);
            }
            for (String value : values(request, new ArrayList<>())) {
                List<Integer> places = writers.get(value);
                if (places != null && !places.contains(i)) {
                    places.add(i);
                }
            }
            if (unanswered(i) && (request instanceof Delete || request instanceof Append || request instanceof Txn)) {
                attempts.add(new Attempt(i, request));
            }
        }
        return attempts;
    }

    private static boolean reads(String f) {
        return f.equals("get") || f.equals("changes") || f.equals("renew");
    }

    private static List<String> values(StoreRequest request, List<String> into) {
        if (request instanceof Put put) {
            into.add(put.value());
        } else if (request instanceof Txn txn) {
            txn.then().forEach(step -> values(step, into));
            txn.otherwise().forEach(step -> values(step, into));
        }
        return into;
    }

    private boolean unanswered(int invocation) {
        int completion = history.pairOf(invocation);
        return completion == History.NONE || history.get(completion).type() == Operation.Type.INFO;
    }

    /** Whether the request, run right before the position, makes just what the log has there. */
    private boolean makes(StoreRequest request, long position) {
        return effect(request, position).equals(log.at(position));
    }

    /** What the request changes when it runs right before the position. */
    private List<Entry> effect(StoreRequest request, long position) {
        meter.work(WORK_OF_A_TRY);
        return Execution.of(log, position - 1, request, null).changes();
    }

    private void written(long position, Entry change, List<Integer> writers) {
        if (writers.isEmpty()) {
            suspect(
                    "unasked-change",
                    position,
                    "the log has " + change + " at position " + position + ", which no client wrote",
                    NOBODY,
                    change);
            return;
        }
        int writer = writers.get(0);
        Operation invocation = history.get(writer);
        if (writers.size() > 1) {
            findings.unfit(
                    invocation,
                    "another request wrote '" + change.value() + "' too, so whose change it is cannot be told");
            return;
        }
        if (!unanswered(writer)) {
            boolean refused = history.get(history.pairOf(writer)).type() == Operation.Type.FAIL;
            suspect(
                    refused ? "refused-yet-done" : "done-twice",
                    position,
                    invocation.f() + (refused ? " was refused" : " was acknowledged elsewhere")
                            + ", but the log has its " + change + " at position " + position,
                    writer,
                    change);
            return;
        }
        StoreRequest request = StoreRequest.of(invocation.f(), invocation.value());
        if (taken.containsKey(writer)) {
            suspect(
                            "done-twice",
                            position,
                            invocation.f() + " took effect again at position " + position,
                            writer,
                            change)
                    .withRevision(Objects.requireNonNull(taken.get(writer)));
        } else if (!makes(request, position)) {
            List<Entry> right = effect(request, position);
            suspect(
                            "torn-write",
                            position,
                            "at position " + position + " the log has " + Entry.words(log.at(position), right)
                                    + ", but " + request + " makes " + right + " of the state there",
                            writer,
                            change)
                    .withState(
                            request instanceof Txn txn
                                    ? txn.comparisons().stream()
                                            .map(Comparison::keys)
                                            .toList()
                                    : List.of());
        } else if (known[writer] >= position) {
            suspect(
                            "write-out-of-order",
                            position,
                            request + " took effect at position " + position + ", but position " + known[writer]
                                    + " had been told before it was sent",
                            writer,
                            change)
                    .withResponse(knownFrom[writer], known[writer]);
        }
        taken.putIfAbsent(writer, position);
        makers[(int) position] = writer + 1;
    }

    /** Whether a change is one that the lock service makes by itself: a waiting key comes, or goes when its client gave up or released it. */
    private boolean madeByLocks(Entry change, long position) {
        int told = log.toldAt(position);
        List<Integer> waits = waiting.getOrDefault(change.key(), List.of());
        if (!change.deleted()) {
            return waits.stream().anyMatch(place -> place < told);
        }
        return releases.getOrDefault(change.key(), List.of()).stream().anyMatch(place -> place < told)
                || waits.stream().anyMatch(place -> place < told && !acknowledged(place));
    }

    private boolean acknowledged(int invocation) {
        int completion = history.pairOf(invocation);
        return completion != History.NONE && history.get(completion).type() == Operation.Type.OK;
    }

    /** The lease whose end the changes are, all its keys and nothing else, or 0. */
    private long leaseThatEnded(long position, List<Entry> changes) {
        Entry first = log.get(changes.get(0).key(), position - 1);
        if (first == null || first.lease() == 0 || !changes.stream().allMatch(Entry::deleted)) {
            return 0;
        }
        Set<String> gone = new HashSet<>();
        changes.forEach(change -> gone.add(change.key()));
        Set<String> all = new HashSet<>();
        log.ofLease(first.lease(), position - 1).forEach(entry -> all.add(entry.key()));
        return gone.equals(all) ? first.lease() : 0;
    }

    /** Gives each position an attempt of its own, by augmenting paths; what is left over nobody has asked for. */
    private void dealOut(Map<Long, List<Attempt>> candidates) {
        Map<Integer, Long> given = new HashMap<>();
        candidates.forEach((position, possible) -> {
            if (!find(position, candidates, given, new HashSet<>())) {
                Entry change = log.at(position).get(0);
                Suspect unasked = suspect(
                        "unasked-change",
                        position,
                        "the log has " + log.at(position) + " at position " + position
                                + (possible.isEmpty()
                                        ? ", which no client requested"
                                        : ", but every request that can have made it is needed for another change"),
                        NOBODY,
                        change);
                for (Attempt attempt : possible) {
                    unasked.withCalls(List.of(attempt.place));
                    Optional.ofNullable(given.get(attempt.place)).ifPresent(unasked::withRevision);
                }
            }
        });
        firstWriteAfter(0); // goes by the makers known so far: those that follow are only possible ones
        given.forEach((place, position) -> makers[position.intValue()] = place + 1);
    }

    private boolean find(
            long position, Map<Long, List<Attempt>> candidates, Map<Integer, Long> given, Set<Integer> tried) {
        for (Attempt attempt : Objects.requireNonNull(candidates.get(position))) {
            if (taken.containsKey(attempt.place) || !tried.add(attempt.place)) {
                continue;
            }
            Long other = given.get(attempt.place);
            if (other == null || find(other, candidates, given, tried)) {
                given.put(attempt.place, position);
                return true;
            }
        }
        return false;
    }

    private Suspect suspect(String title, long position, String words, int writer, Entry change) {
        Suspect suspect = new Suspect(title, log.toldAt(position), words, change.key(), position - 1)
                .withRevision(position)
                .withCalls(writer == NOBODY ? List.of() : List.of(writer));
        suspects.add(suspect);
        return suspect;
    }
}
