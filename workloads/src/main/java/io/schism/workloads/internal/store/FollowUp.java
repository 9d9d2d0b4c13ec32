package io.schism.workloads.internal.store;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.generate.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A request that uses the result of another one at once, on another node. That node has had the least time to learn of
 * the result, so it exposes any path that does not wait for it.
 */
record FollowUp(int node, StoreRequest request) {

    /**
     * From when clients send a few requests of the shapes that a release is known to get wrong. Short runs stay valid.
     */
    static final Duration KNOWN_BUGS_FROM = Duration.ofSeconds(40);

    private static final Duration KNOWN_BUGS_UNTIL = Duration.ofMinutes(3);

    /** One put in this many is followed up. Other requests are rare enough to follow up each. */
    private static final int PUT_PERIOD = 3;

    /** Draws the follow-up of a request that has succeeded on a node, or returns null. */
    static @Nullable FollowUp of(
            int node,
            StoreRequest request,
            StoreResponse response,
            KnownState known,
            Context context,
            WorkloadOptions options) {
        RandomGenerator random = context.random();
        List<StoreRequest> uses = new ArrayList<>();
        if (request instanceof Put put && KnownState.number(put.key()) >= 0 && random.nextInt(PUT_PERIOD) == 0) {
            Comparison unchanged = Comparison.modRevisionIs(put.key(), response.revision());
            uses.add(new Get(put.key()));
            if (known.store.history()) {
                uses.add(readAt(put.key(), response.revision()));
            }
            if (known.store.transactions()) {
                uses.add(Txn.of(new Get(put.key())).onlyIf(unchanged));
            }
            if (known.store.transactions() && allowsEmptyTransactions(context.time(), options.extras())) {
                uses.addAll(Collections.nCopies(3, Txn.of().onlyIf(unchanged))); // no other client may send these
            }
        } else if (request instanceof Grant grant && grant.lease() == 0 && response instanceof LeaseResponse granted) {
            uses.add(new KeepAlive(granted.lease()));
            uses.add(new Put(LeaseRequests.key(0), known.value(), granted.lease(), false));
        } else if (request instanceof Revoke revoke) {
            uses.add(new Put(LeaseRequests.key(0), known.value(), revoke.lease(), false));
        } else if (request instanceof Compact compact
                && compact.at() > known.oldestWatchable()
                && known.store.history()) {
            uses.add(readAt(KnownState.key(0), compact.at() - random.nextInt(2)));
        }
        int other = (node + 1 + random.nextInt(options.nodes() - 1)) % options.nodes();
        return uses.isEmpty() ? null : new FollowUp(other, uses.get(random.nextInt(uses.size())));
    }

    private static boolean allowsEmptyTransactions(long time, Set<Feature> features) {
        return features.contains(Feature.EMPTY_TRANSACTIONS)
                || (features.contains(Feature.COMBINED_OPTIONS)
                        && time > KNOWN_BUGS_FROM.toNanos()
                        && time < KNOWN_BUGS_UNTIL.toNanos());
    }

    private static Get readAt(String key, long revision) {
        return new Get(KeyRange.one(key), revision, 0, null, Part.ENTRIES, false);
    }
}
