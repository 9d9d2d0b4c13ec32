package io.schism.checkers.replay;

import io.schism.checkers.Amounts;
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
 * Attributes every change in the log to the request that made it. An acknowledged write names its revision. Other puts
 * are identified by their unique value, and lease expirations by their keys. Indeterminate deletes and appends are
 * matched to the remaining revisions, one each. Not thread-safe.
 */
final class ChangeSources {
    private static final int NOBODY = -1;
    private static final int WORK_OF_A_TRY = 64;

    private final History history;
    private final ChangeLog log;
    private final LeaseTimes leases;
    private final Findings findings;
    private final BudgetMeter meter;
    /** Maps each revision to the history index of the invocation that made it, plus one; 0 if not yet attributed. */
    private final int[] makers;
    /** Maps each invocation index to the highest revision observed before the request was sent. */
    private final long[] known;

    /** Maps each invocation index to the index of the response that returned that revision. */
    private final int[] knownFrom;

    private long @Nullable [] firstWrites;
    private final List<Suspect> suspects = new ArrayList<>();

    /** Maps each invocation index to the revision at which the value of an indeterminate request appears in the log. */
    private final Map<Integer, Long> taken = new HashMap<>();

    /** Maps each lock key to the indexes of the lock and campaign invocations that create it. */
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

    /** Returns the index of the invocation that made a revision, or -1. */
    int maker(long position) {
        return makers[(int) position] - 1;
    }

    /**
     * Records that a write was acknowledged at a revision.
     *
     * @param effect the changes that the write must have made
     * @return the violation, if the revision has another writer or other changes
     */
    Optional<Suspect> acknowledged(int completion, long position, List<Entry> effect) {
        int invocation = history.pairOf(completion);
        Operation operation = history.get(invocation);
        int other = maker(position);
        if (other >= 0) {
            return Optional.of(new Suspect(
                            "revision-used-twice",
                            completion,
                            "Revision used twice: " + Witnesses.request(history.get(other)) + " and "
                                    + Witnesses.request(operation) + " were both acknowledged at revision " + position,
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
                        "Lost write: " + Witnesses.request(operation) + " returned revision " + position
                                + Witnesses.time(history.get(completion)) + ", but watches delivered "
                                + Entry.events(log.at(position), effect) + " for that revision; expected "
                                + Entry.events(effect, log.at(position)),
                        effect.isEmpty() ? null : effect.get(0).key(),
                        position)
                .withRevision(position));
    }

    /** Returns the lowest revision written by a request that was sent after a history index. */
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

    /** Attributes the changes that were not acknowledged, and returns the violations that this reveals. */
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
                                "lease-expired-early",
                                position,
                                "Lease expired early at revision " + position + ": " + delivery(position, changes)
                                        + ", when lease " + lease + " had at least " + Amounts.duration(early)
                                        + " of its TTL left",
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

    /** An indeterminate request that may have deleted or appended. */
    private record Attempt(int place, StoreRequest request) {}

    /**
     * Scans all write requests.
     *
     * @param writers receives, for each of its values, the indexes of the invocations that wrote that value
     * @return the indeterminate requests whose changes cannot be identified by a value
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
                continue; // Already reported as malformed.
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

    /** Returns whether the request, executed just before a revision, makes exactly the changes of that revision. */
    private boolean makes(StoreRequest request, long position) {
        return effect(request, position).equals(log.at(position));
    }

    /** Returns the changes that the request makes if it is executed just before a revision. */
    private List<Entry> effect(StoreRequest request, long position) {
        meter.work(WORK_OF_A_TRY);
        return Execution.of(log, position - 1, request, null).changes();
    }

    private void written(long position, Entry change, List<Integer> writers) {
        if (writers.isEmpty()) {
            suspect(
                    "unexpected-write",
                    position,
                    "Unexpected write at revision " + position + ": " + delivery(position, List.of(change))
                            + ", which no client wrote",
                    NOBODY,
                    change);
            return;
        }
        int writer = writers.get(0);
        Operation invocation = history.get(writer);
        if (writers.size() > 1) {
            findings.unfit(
                    invocation,
                    "another request also wrote '" + change.value()
                            + "', so the change cannot be attributed; use unique values");
            return;
        }
        StoreRequest request = StoreRequest.of(invocation.f(), invocation.value());
        String subject = Witnesses.request(invocation);
        String itsEvent = request instanceof Put ? "" : "its " + change.event() + " ";
        if (!unanswered(writer)) {
            Operation completion = history.get(history.pairOf(writer));
            if (completion.type() == Operation.Type.FAIL) {
                String message = "Failed write applied: " + subject + " failed" + Witnesses.time(completion) + ", but "
                        + itsEvent + "appears at revision " + position;
                suspect("failed-write-applied", position, message, writer, change);
            } else {
                Object returned = completion.value() instanceof Map<?, ?> response ? response.get("at") : null;
                String message = "Write applied twice: " + subject + " was acknowledged"
                        + (returned == null ? "" : " at revision " + returned) + " and " + itsEvent
                        + "also appears at revision " + position;
                suspect("write-applied-twice", position, message, writer, change);
            }
            return;
        }
        if (taken.containsKey(writer)) {
            suspect(
                            "write-applied-twice",
                            position,
                            "Write applied twice: " + subject + " was applied at revision " + taken.get(writer)
                                    + " and " + itsEvent + "also appears at revision " + position,
                            writer,
                            change)
                    .withRevision(Objects.requireNonNull(taken.get(writer)));
        } else if (!makes(request, position)) {
            List<Entry> right = effect(request, position);
            suspect(
                            "torn-write",
                            position,
                            "Torn write at revision " + position + ": watches delivered "
                                    + Entry.events(log.at(position), right) + " for " + subject + "; expected "
                                    + Entry.events(right, log.at(position)),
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
                            "Write out of order: " + subject + " was applied at revision " + position + ", but "
                                    + Witnesses.alreadyReturned(history.get(knownFrom[writer]), known[writer]),
                            writer,
                            change)
                    .withResponse(knownFrom[writer], known[writer]);
        }
        taken.putIfAbsent(writer, position);
        makers[(int) position] = writer + 1;
    }

    /**
     * Returns whether the lock service made a change: it creates a waiter's key, and deletes the key when the client
     * releases the lock or gives up.
     */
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

    /** Returns the lease if the changes delete exactly its keys, otherwise 0. */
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

    /** Matches each revision to a distinct attempt, using augmenting paths. An unmatched revision is a violation. */
    private void dealOut(Map<Long, List<Attempt>> candidates) {
        Map<Integer, Long> given = new HashMap<>();
        candidates.forEach((position, possible) -> {
            if (!find(position, candidates, given, new HashSet<>())) {
                Entry change = log.at(position).get(0);
                Suspect unasked = suspect(
                        "unexpected-write",
                        position,
                        "Unexpected change at revision " + position + ": " + delivery(position, log.at(position))
                                + (possible.isEmpty()
                                        ? ", which no client requested"
                                        : ", but every request that could have made it is needed to explain another change"),
                        NOBODY,
                        change);
                for (Attempt attempt : possible) {
                    unasked.withCalls(List.of(attempt.place));
                    Optional.ofNullable(given.get(attempt.place)).ifPresent(unasked::withRevision);
                }
            }
        });
        firstWriteAfter(0); // Compute this from the certain writers, before the merely possible ones are added.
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

    private String delivery(long position, List<Entry> events) {
        Operation response = history.get(log.toldAt(position));
        return Witnesses.watcher(response) + " delivered " + Entry.events(events) + Witnesses.time(response);
    }

    private Suspect suspect(String title, long position, String words, int writer, Entry change) {
        Suspect suspect = new Suspect(title, log.toldAt(position), words, change.key(), position - 1)
                .withRevision(position)
                .withCalls(writer == NOBODY ? List.of() : List.of(writer));
        suspects.add(suspect);
        return suspect;
    }
}
