package io.schism.results.spi.cluster;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.results.spi.run.RecordedCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An acknowledged grant or keep-alive of a lease that expired early. Times are in nanoseconds. Immutable.
 *
 * @param ttl the TTL that the lease was granted
 */
public record LeaseRenewal(long sent, long acknowledged, long ttl) {
    private static final Set<String> FUNCTIONS = Set.of("grant", "renew");

    /** Returns whether an operation belongs to a grant or a keep-alive. */
    public static boolean renews(Operation operation) {
        return FUNCTIONS.contains(operation.f());
    }

    /**
     * Returns the grant of the lease that expired early, followed by its keep-alives before the violation. Empty if the
     * evidence shows another anomaly, or if the grant is not recorded.
     */
    public static List<LeaseRenewal> of(Evidence evidence, History history) {
        if (!evidence.anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY)) {
            return List.of();
        }
        // A lease can be much older than the excerpt of a long run, but the evidence may have its grant.
        List<RecordedCall> shown = RecordedCall.of(evidence.operations(), history);
        long observed = evidence.completedAt().orElse(0);
        // A later keep-alive than the checker shows was no longer sent to a live lease.
        long last = shown.stream()
                .filter(call -> renews(call.invocation()))
                .mapToLong(RecordedCall::end)
                .max()
                .orElse(observed);
        List<RecordedCall> calls = Stream.concat(shown.stream(), RecordedCall.of(history).stream())
                .filter(call -> renews(call.invocation()) && call.outcome() == Operation.Type.OK)
                .filter(call -> call.end() <= Math.min(last, observed) && concerns(call, evidence))
                .sorted(Comparator.comparingLong(RecordedCall::start))
                .toList();
        List<LeaseRenewal> renewals = new ArrayList<>();
        long ttl = 0;
        for (RecordedCall call : calls) {
            if (call.invocation().f().equals("grant")) {
                ttl = ttl(call);
            }
            if (ttl > 0) {
                renewals.add(new LeaseRenewal(call.start(), call.end(), ttl));
            }
        }
        return renewals.stream().distinct().toList();
    }

    /** Returns the earliest time at which the lease may expire without a further keep-alive. */
    public long earliestExpiry() {
        return sent + ttl;
    }

    private static boolean concerns(RecordedCall call, Evidence evidence) {
        Optional<Long> lease = evidence.subject().lease();
        return lease.isPresent() && number(call.completion(), "lease").equals(lease);
    }

    private static long ttl(RecordedCall grant) {
        return number(grant.completion(), "seconds")
                .map(TimeUnit.SECONDS::toNanos)
                .orElse(0L);
    }

    private static Optional<Long> number(@Nullable Operation operation, String field) {
        return operation != null
                        && operation.value() instanceof Map<?, ?> value
                        && value.get(field) instanceof Number number
                ? Optional.of(number.longValue())
                : Optional.empty();
    }
}
