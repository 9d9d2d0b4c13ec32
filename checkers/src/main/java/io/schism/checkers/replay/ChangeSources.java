package io.schism.checkers.replay;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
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
 * Attributes every change in the {@link ChangeLog} to the request that made it. An acknowledged write is identified by
 * the revision in its response, any other put by its unique value, and a lease expiration by the keys that it deletes.
 * Each remaining revision is matched to a distinct indeterminate delete or append. Not thread-safe.
 */
final class ChangeSources {
    private static final int NO_WRITER = -1;
    private static final int WORK_PER_EXECUTION = 64;

    private final History history;
    private final ChangeLog log;
    private final LeaseTimes leases;
    private final ViolationCollector findings;
    private final BudgetMeter meter;
    /** Maps each revision to the history index of the invocation that made it, plus one; 0 if not yet attributed. */
    private final int[] writerByRevision;
    /** Maps each invocation index to the highest revision observed before the request was sent. */
    private final long[] known;

    /** Maps each invocation index to the index of the response that returned the revision in {@link #known}. */
    private final int[] knownFrom;

    private long @Nullable [] firstWrites;
    private final List<PendingViolation> violations = new ArrayList<>();

    /** Maps the invocation index of an indeterminate write to the revision at which its value appears in the log. */
    private final Map<Integer, Long> appliedAt = new HashMap<>();

    /** Maps each lock key to the indexes of the lock and campaign invocations that create it. */
    private final Map<String, List<Integer>> waiting = new HashMap<>();

    private final Map<String, List<Integer>> releases = new HashMap<>();

    ChangeSources(History history, ChangeLog log, LeaseTimes leases, ViolationCollector findings, BudgetMeter meter) {
        this.history = history;
        this.log = log;
        this.leases = leases;
        this.findings = findings;
        this.meter = meter;
        this.writerByRevision = new int[(int) log.end() + 2];
        this.known = new long[history.size()];
        this.knownFrom = new int[history.size()];
    }

    void invoked(int index, long revision, int from) {
        known[index] = revision;
        knownFrom[index] = from;
    }

    long knownAt(int invocation) {
        return known[invocation];
    }

    int knownFrom(int invocation) {
        return knownFrom[invocation];
    }

    /** Returns the index of the invocation that made a revision, or -1. */
    int writerOf(long revision) {
        return writerByRevision[(int) revision] - 1;
    }

    /**
     * Records that a write was acknowledged at a revision.
     *
     * @param effect the changes that the write must have made
     * @return a violation if another write was acknowledged at that revision, or if the revision's changes in the log
     *     differ from {@code effect}
     */
    Optional<PendingViolation> acknowledged(int completion, long revision, List<Entry> effect) {
        int invocation = history.pairOf(completion);
        Operation operation = history.get(invocation);
        int other = writerOf(revision);
        if (other >= 0) {
            return Optional.of(new PendingViolation(
                            "revision-used-twice",
                            completion,
                            "Revision used twice: " + Witnesses.request(history.get(other)) + " and "
                                    + Witnesses.request(operation) + " were both acknowledged at revision " + revision,
                            null,
                            revision)
                    .withCalls(List.of(other)));
        }
        writerByRevision[(int) revision] = invocation + 1;
        if (effect.equals(log.at(revision))) {
            return Optional.empty();
        }
        return Optional.of(new PendingViolation(
                        "lost-write",
                        completion,
                        "Lost write: " + Witnesses.request(operation) + " returned revision " + revision
                                + Witnesses.time(history.get(completion)) + ", but watches delivered "
                                + Entry.events(log.at(revision), effect) + " for that revision; expected "
                                + Entry.events(effect, log.at(revision)),
                        effect.isEmpty() ? null : effect.get(0).key(),
                        revision)
                .withRevision(revision));
    }

    /** Returns the lowest revision written by a request that was sent after a history index. */
    long firstWriteAfter(int index) {
        if (firstWrites == null) {
            long[] lowest = new long[history.size() + 1];
            Arrays.fill(lowest, Long.MAX_VALUE);
            for (int revision = 1; revision <= log.end(); revision++) {
                int writerOf = writerByRevision[revision] - 1;
                if (writerOf >= 0) {
                    lowest[writerOf] = Math.min(lowest[writerOf], revision);
                }
            }
            for (int i = history.size() - 1; i >= 0; i--) {
                lowest[i] = Math.min(lowest[i], lowest[i + 1]);
            }
            firstWrites = lowest;
        }
        return firstWrites[index + 1];
    }

    /** Attributes the changes that were not acknowledged, and returns the violations that this reveals. */
    List<PendingViolation> attributeRemaining() {
        List<Long> unattributed = new ArrayList<>();
        Map<String, List<Integer>> writers = new HashMap<>();
        for (long revision = 1; revision <= log.end(); revision++) {
            if (writerByRevision[(int) revision] == 0 && !log.at(revision).isEmpty()) {
                unattributed.add(revision);
                log.at(revision).stream()
                        .filter(change -> change.value() != null)
                        .forEach(change -> writers.put(change.value(), new ArrayList<>()));
            }
        }
        if (unattributed.isEmpty()) {
            return violations;
        }
        List<Attempt> attempts = attempts(writers);
        Map<Long, List<Attempt>> candidates = new LinkedHashMap<>();
        for (long revision : unattributed) {
            List<Entry> changes = log.at(revision);
            long lease = leaseThatEnded(revision, changes);
            long early = lease == 0
                    ? 0
                    : leases.early(
                            lease,
                            revision,
                            history.get(log.deliveredAt(revision)).time());
            if (changes.stream().allMatch(change -> madeByLocks(change, revision)) || (lease != 0 && early == 0)) {
                continue;
            }
            Entry written = changes.stream()
                    .filter(change -> change.value() != null)
                    .findFirst()
                    .orElse(null);
            List<Integer> indexes = written == null ? List.of() : writers.getOrDefault(written.value(), List.of());
            List<Attempt> possible = !indexes.isEmpty()
                    ? List.of()
                    : attempts.stream()
                            .filter(attempt -> attempt.index < log.deliveredAt(revision)
                                    && known[attempt.index] < revision
                                    && makes(attempt.request, revision))
                            .toList();
            if (written != null && possible.isEmpty()) {
                written(revision, written, indexes);
                continue;
            }
            if (early > 0 && possible.isEmpty()) {
                violation(
                                "lease-expired-early",
                                revision,
                                "Lease expired early at revision " + revision + ": " + delivery(revision, changes)
                                        + ", when lease " + lease + " had at least " + Formats.duration(early)
                                        + " of its TTL left",
                                NO_WRITER,
                                changes.get(0))
                        .withLease(lease)
                        .withCalls(leases.binding(
                                lease,
                                revision,
                                history.get(log.deliveredAt(revision)).time()));
                continue;
            }
            candidates.put(revision, possible);
        }
        matchAttempts(candidates);
        return violations;
    }

    /** An indeterminate request that may have deleted or appended. */
    private record Attempt(int index, StoreRequest request) {}

    /**
     * Indexes the write requests of the history by the values that they write, and collects the indeterminate deletes
     * and appends.
     *
     * @param writers maps each value whose writer is still unknown to a list, to which this method adds the indexes of
     *     the invocations that wrote the value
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
                List<Integer> indexes = writers.get(value);
                if (indexes != null && !indexes.contains(i)) {
                    indexes.add(i);
                }
            }
            if (isIndeterminate(i)
                    && (request instanceof Delete || request instanceof Append || request instanceof Txn)) {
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

    private boolean isIndeterminate(int invocation) {
        int completion = history.pairOf(invocation);
        return completion == History.NONE || history.get(completion).type() == Operation.Type.INFO;
    }

    /** Returns whether the request, executed just before a revision, makes exactly the changes of that revision. */
    private boolean makes(StoreRequest request, long revision) {
        return effect(request, revision).equals(log.at(revision));
    }

    /** Returns the changes that the request makes if it is executed just before a revision. */
    private List<Entry> effect(StoreRequest request, long revision) {
        meter.work(WORK_PER_EXECUTION);
        return Execution.of(log, revision - 1, request, null).changes();
    }

    private void written(long revision, Entry change, List<Integer> writers) {
        if (writers.isEmpty()) {
            violation(
                    "unexpected-write",
                    revision,
                    "Unexpected write at revision " + revision + ": " + delivery(revision, List.of(change))
                            + ", which no client wrote",
                    NO_WRITER,
                    change);
            return;
        }
        int writer = writers.get(0);
        Operation invocation = history.get(writer);
        if (writers.size() > 1) {
            findings.malformed(
                    invocation,
                    "another request also wrote '" + change.value()
                            + "', so the change cannot be attributed; use unique values");
            return;
        }
        StoreRequest request = StoreRequest.of(invocation.f(), invocation.value());
        String subject = Witnesses.request(invocation);
        String itsEvent = request instanceof Put ? "" : "its " + change.event() + " ";
        if (!isIndeterminate(writer)) {
            Operation completion = history.get(history.pairOf(writer));
            if (completion.type() == Operation.Type.FAIL) {
                String message = "Failed write applied: " + subject + " failed" + Witnesses.time(completion) + ", but "
                        + itsEvent + "appears at revision " + revision;
                violation("failed-write-applied", revision, message, writer, change);
            } else {
                Object returned = completion.value() instanceof Map<?, ?> response ? response.get("at") : null;
                String message = "Write applied twice: " + subject + " was acknowledged"
                        + (returned == null ? "" : " at revision " + returned) + " and " + itsEvent
                        + "also appears at revision " + revision;
                violation("write-applied-twice", revision, message, writer, change);
            }
            return;
        }
        if (appliedAt.containsKey(writer)) {
            violation(
                            "write-applied-twice",
                            revision,
                            "Write applied twice: " + subject + " was applied at revision " + appliedAt.get(writer)
                                    + " and " + itsEvent + "also appears at revision " + revision,
                            writer,
                            change)
                    .withRevision(Objects.requireNonNull(appliedAt.get(writer)));
        } else if (!makes(request, revision)) {
            List<Entry> expected = effect(request, revision);
            violation(
                            "torn-write",
                            revision,
                            "Torn write at revision " + revision + ": watches delivered "
                                    + Entry.events(log.at(revision), expected) + " for " + subject + "; expected "
                                    + Entry.events(expected, log.at(revision)),
                            writer,
                            change)
                    .withState(
                            request instanceof Txn txn
                                    ? txn.comparisons().stream()
                                            .map(Comparison::keys)
                                            .toList()
                                    : List.of());
        } else if (known[writer] >= revision) {
            violation(
                            "write-out-of-order",
                            revision,
                            "Write out of order: " + subject + " was applied at revision " + revision + ", but "
                                    + Witnesses.alreadyReturned(history.get(knownFrom[writer]), known[writer]),
                            writer,
                            change)
                    .withResponse(knownFrom[writer], known[writer]);
        }
        appliedAt.putIfAbsent(writer, revision);
        writerByRevision[(int) revision] = writer + 1;
    }

    /**
     * Returns whether a lock or election request accounts for a change. The store creates a key for each waiting
     * client, and deletes the key when the client releases the lock or gives up.
     */
    private boolean madeByLocks(Entry change, long revision) {
        int deliveryIndex = log.deliveredAt(revision);
        List<Integer> waits = waiting.getOrDefault(change.key(), List.of());
        if (!change.deleted()) {
            return waits.stream().anyMatch(index -> index < deliveryIndex);
        }
        return releases.getOrDefault(change.key(), List.of()).stream().anyMatch(index -> index < deliveryIndex)
                || waits.stream().anyMatch(index -> index < deliveryIndex && !acknowledged(index));
    }

    private boolean acknowledged(int invocation) {
        int completion = history.pairOf(invocation);
        return completion != History.NONE && history.get(completion).type() == Operation.Type.OK;
    }

    /** Returns the ID of a lease if the changes delete exactly the keys attached to that lease; otherwise 0. */
    private long leaseThatEnded(long revision, List<Entry> changes) {
        Entry first = log.get(changes.get(0).key(), revision - 1);
        if (first == null || first.lease() == 0 || !changes.stream().allMatch(Entry::deleted)) {
            return 0;
        }
        Set<String> deletedKeys = new HashSet<>();
        changes.forEach(change -> deletedKeys.add(change.key()));
        Set<String> all = new HashSet<>();
        log.ofLease(first.lease(), revision - 1).forEach(entry -> all.add(entry.key()));
        return deletedKeys.equals(all) ? first.lease() : 0;
    }

    /**
     * Matches each revision to a distinct indeterminate request, by bipartite matching with augmenting paths. An
     * unmatched revision is a violation.
     */
    private void matchAttempts(Map<Long, List<Attempt>> candidates) {
        Map<Integer, Long> assignments = new HashMap<>();
        candidates.forEach((revision, possible) -> {
            if (!augment(revision, candidates, assignments, new HashSet<>())) {
                Entry change = log.at(revision).get(0);
                PendingViolation unexplained = violation(
                        "unexpected-write",
                        revision,
                        "Unexpected change at revision " + revision + ": " + delivery(revision, log.at(revision))
                                + (possible.isEmpty()
                                        ? ", which no client requested"
                                        : ", but every request that could have made it is needed to explain another change"),
                        NO_WRITER,
                        change);
                for (Attempt attempt : possible) {
                    unexplained.withCalls(List.of(attempt.index));
                    Optional.ofNullable(assignments.get(attempt.index)).ifPresent(unexplained::withRevision);
                }
            }
        });
        firstWriteAfter(0); // Fill its cache now, so that it ignores the uncertain attributions added below.
        assignments.forEach((index, revision) -> writerByRevision[revision.intValue()] = index + 1);
    }

    private boolean augment(
            long revision, Map<Long, List<Attempt>> candidates, Map<Integer, Long> assignments, Set<Integer> tried) {
        for (Attempt attempt : Objects.requireNonNull(candidates.get(revision))) {
            if (appliedAt.containsKey(attempt.index) || !tried.add(attempt.index)) {
                continue;
            }
            Long other = assignments.get(attempt.index);
            if (other == null || augment(other, candidates, assignments, tried)) {
                assignments.put(attempt.index, revision);
                return true;
            }
        }
        return false;
    }

    private String delivery(long revision, List<Entry> events) {
        Operation response = history.get(log.deliveredAt(revision));
        return Witnesses.watcher(response) + " delivered " + Entry.events(events) + Witnesses.time(response);
    }

    private PendingViolation violation(String title, long revision, String message, int writer, Entry change) {
        PendingViolation violation = new PendingViolation(
                        title, log.deliveredAt(revision), message, change.key(), revision - 1)
                .withRevision(revision)
                .withCalls(writer == NO_WRITER ? List.of() : List.of(writer));
        violations.add(violation);
        return violation;
    }
}
