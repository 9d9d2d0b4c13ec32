package io.schism.checkers.internal.lease;

import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Leases that are granted, kept alive and revoked together. Most groups have a single lease. Not thread-safe. */
final class LeaseGroup {
    private static final int MAX_LEASES = 100_000;

    private final long slack;
    private final TermRevisions terms;
    private final ViolationCollector findings;
    private final List<LeasedKey> keys = new ArrayList<>();
    /** The last invocation or acknowledgement of a revoke that did not fail. */
    private @Nullable Operation lastRevoke;

    LeaseGroup(long slack, TermRevisions terms, ViolationCollector findings) {
        this.slack = slack;
        this.terms = terms;
        this.findings = findings;
        grow(1);
    }

    private void grow(long size) {
        while (keys.size() < size) {
            keys.add(new LeasedKey(slack));
        }
    }

    int size() {
        return keys.size();
    }

    LeasedKey get(int number) {
        return keys.get(number);
    }

    void apply(LeaseEvent step) {
        Operation operation = step.operation();
        switch (operation.f()) {
            case "grant" -> grant(step);
            case "keep-alive" -> keepAlive(step);
            case "revoke" -> {
                keys.forEach(key -> key.revoke(step));
                if (operation.type() != Operation.Type.INFO && step.call().outcome() != Operation.Type.FAIL) {
                    lastRevoke = operation;
                }
            }
            default -> {
                // Reads are checked by the Lease class.
            }
        }
    }

    private void grant(LeaseEvent step) {
        Operation operation = step.operation();
        if (operation.value() instanceof Map<?, ?> map && map.get("leases") instanceof Long size) {
            if (size < 1 || size > MAX_LEASES) {
                findings.undecidable(operation, "\"leases\" (" + size + ") must be from 1 to " + MAX_LEASES);
                return;
            }
            grow(size);
        }
        Long ttl = null;
        if (operation.type() == Operation.Type.OK) {
            Operation invocation = step.call().invocation();
            ttl = ttl(operation) == null ? ttl(invocation) : ttl(operation);
            if (ttl == null) {
                findings.undecidable(invocation, "a grant needs {\"ttl\": milliseconds}");
            }
        }
        for (LeasedKey key : keys) {
            key.grant(step, ttl);
        }
    }

    private void keepAlive(LeaseEvent step) {
        Operation operation = step.operation();
        Set<Long> gone = numbers(operation, "gone");
        int revokedLeases = 0;
        for (int number = 0; number < keys.size(); number++) {
            LeasedKey key = keys.get(number);
            if (gone.contains((long) number)) {
                key.keepAlive(step, Operation.Type.FAIL);
                continue;
            }
            if (operation.type() == Operation.Type.OK && key.revokedBefore(step)) {
                revokedLeases++;
            }
            key.keepAlive(step, operation.type());
        }
        if (revokedLeases > 0) {
            renewedAfterRevocation(step, revokedLeases);
        }
    }

    private void renewedAfterRevocation(LeaseEvent step, int leases) {
        Operation renewal = step.operation();
        Operation revocation = Objects.requireNonNull(lastRevoke);
        long term = TermRevisions.term(renewal);
        if (term > 0 && term < TermRevisions.term(revocation)) {
            terms.renewedByOldLeader();
        }
        GuaranteeTally revocations = findings.guarantee(LeaseTiming.REVOCATION);
        if (term <= 0 || term != TermRevisions.term(revocation)) {
            revocations.excuse(LeaseTiming.UNCONFIRMED_KEEP_ALIVE.since(revocation.time(), renewal), leases);
        } else {
            revocations.checked(leases);
            Operation invocation = step.call().invocation();
            findings.add(
                    "renewed-after-revocation",
                    "Keep-alive after revocation: keep-alive " + renewal.origin() + " succeeded for "
                            + describeKeys(renewal.key(), leases) + Formats.at(renewal.time()) + ", but was sent "
                            + (invocation.time() - revocation.time()) / 1_000_000
                            + " ms after the same leader had acknowledged the revoke",
                    List.of(revocation, invocation, renewal),
                    Map.of("leases", (long) leases));
        }
    }

    /** Names the affected keys in a message: {@code key a}, or {@code 3 of the 120 keys of group 7}. */
    String describeKeys(@Nullable Object name, int count) {
        if (keys.size() == 1) {
            return name == null ? "the key" : "key " + name;
        }
        return count + " of the " + keys.size() + " keys" + (name == null ? "" : " of group " + name);
    }

    /** Returns the 0-based indexes, within the lease group, of the keys that a read did not find. */
    static Set<Long> missing(Operation read) {
        if (read.value() instanceof Map<?, ?> map && map.get("missing") instanceof List<?>) {
            return numbers(read, "missing");
        }
        return read.value() == null || Boolean.FALSE.equals(read.value()) ? Set.of(0L) : Set.of();
    }

    private static Set<Long> numbers(Operation operation, String field) {
        if (!(operation.value() instanceof Map<?, ?> map) || !(map.get(field) instanceof List<?> list)) {
            return Set.of();
        }
        Set<Long> numbers = new HashSet<>();
        for (Object each : list) {
            if (each instanceof Long number) {
                numbers.add(number);
            }
        }
        return numbers;
    }

    /** Returns the TTL of an operation in nanoseconds, or null if it has none. */
    private static @Nullable Long ttl(Operation operation) {
        return operation.value() instanceof Map<?, ?> map && map.get("ttl") instanceof Long millis && millis > 0
                ? Long.valueOf(millis * 1_000_000)
                : null;
    }
}
