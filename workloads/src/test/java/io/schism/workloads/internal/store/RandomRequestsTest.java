package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RandomRequestsTest {
    /** Unlike etcd, a store may start at revision 0. Until its first write, it then rejects a read at revision 1. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void readsPastRevisionsOnlyOnceTheStoreIsKnownToHaveOne(long revision, boolean expected) {
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(1)
                .capabilities(Set.of(MultiVersionStore.class))
                .build();
        KnownState known = new KnownState(8, options, RequestMix.EVERYTHING);
        known.revision = revision;
        RandomRequests requests = new RandomRequests(known, new Random(1), options, ScaleParameters.of(1));

        assertThat(Stream.generate(() -> requests.read(0))
                        .limit(500)
                        .anyMatch(request -> request.json().toString().contains("at=")))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"EMPTY_TRANSACTIONS, 8", "COMBINED_OPTIONS, 6"})
    void leavesEveryListOfATransactionEmptyUnlessTheStoreExcludesThat(Feature feature, int shapes) {
        WorkloadOptions options =
                WorkloadOptions.builder().extras(Set.of(feature)).build();
        RandomRequests requests = new RandomRequests(
                new KnownState(8, options, RequestMix.EVERYTHING), new Random(1), options, ScaleParameters.of(1));

        assertThat(Stream.generate(requests::txn)
                        .limit(1_000)
                        .map(txn -> List.of(
                                txn.comparisons().isEmpty(),
                                txn.then().isEmpty(),
                                txn.otherwise().isEmpty()))
                        .distinct())
                .hasSize(shapes);
    }
}
