package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.generate.Context;
import io.schism.workloads.internal.store.Swarm.Trait;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parts of the {@code store} workload that vary over time, and the clients that only large runs have. */
class SwarmTest {
    private static final long PHASE = Duration.ofSeconds(3).toNanos();
    private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);

    private static WorkloadOptions options(Set<Feature> features) {
        return options(features, 0);
    }

    private static WorkloadOptions options(Set<Feature> features, long seed) {
        return options(features, seed, 600, Duration.ofSeconds(26));
    }

    private static WorkloadOptions options(Set<Feature> features, long seed, int rate, Duration timeLimit) {
        return WorkloadOptions.builder()
                .seed(seed)
                .nodes(3)
                .concurrency(3 * 4 * 20)
                .rate(rate)
                .capabilities(Set.of(
                        MultiVersionStore.class, FilteredWatchStore.class, LockStore.class, StreamingStore.class))
                .extras(features)
                .timeLimit(timeLimit)
                .build();
    }

    private static History run(Set<Feature> features, Bug bug) {
        return SimulatedRun.run(new StoreWorkload(), options(features), MemoryCluster.with(bug));
    }

    @ParameterizedTest
    @EnumSource
    void everyFeatureIsLeftOutOfOnePhaseInFourAndOfSomeRuns(Trait trait) {
        Set<Long> omittedPhases = new HashSet<>();
        for (long seed : LongStream.range(0, 64).toArray()) {
            assertThat(Swarm.ALL.at(seed, PHASE).has(trait)).isTrue();
            omittedPhases.add(LongStream.range(2, 42)
                    .filter(phase -> !Swarm.ALL.at(seed, phase * PHASE).has(trait))
                    .count());
        }
        assertThat(omittedPhases).containsOnly(10L, 40L);
    }

    @Test
    @Tag("slow")
    void sendsEveryKindOfRequestAndIsValidOnACorrectStore() {
        History history = run(ALL, Bug.NONE);
        CheckResult result = SimulatedRun.check(new StoreWorkload(), history);
        List<String> sent = history.operations().stream()
                .filter(operation -> operation.type() == Operation.Type.INVOKE)
                .map(operation -> String.valueOf(operation.value()))
                .toList();

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        assertThat(negativeStreams(history)).isNotEmpty();
        for (String part :
                List.of("cold", "big", "pad", "pause=", "from=0", "physical", "stream", "∞", "=3600", "\\xff")) {
            assertThat(sent.stream().anyMatch(request -> request.contains(part)))
                    .as(part)
                    .isTrue();
        }
    }

    @Test
    @Tag("slow")
    void sendsBoundaryReadsOnlyFromTheSecondMinuteByDefault() {
        Set<Feature> features = EnumSet.complementOf(EnumSet.of(Feature.BOUNDARY_READS));
        WorkloadOptions longer = options(features, 0, 200, Duration.ofSeconds(80));
        History history = SimulatedRun.run(new StoreWorkload(), longer, MemoryCluster.with(Bug.NONE));

        assertThat(negativeStreams(history))
                .isNotEmpty()
                .allMatch(time -> time > Duration.ofMinutes(1).toNanos());
        assertThat(SimulatedRun.check(new StoreWorkload(), history).verdict()).isEqualTo(Verdict.VALID);
    }

    private static List<Long> negativeStreams(History history) {
        return history.operations().stream()
                .filter(operation -> operation.type() == Operation.Type.INVOKE
                        && StoreRequest.of(operation.f(), operation.value()) instanceof StoreRequest.Get get
                        && get.streamed()
                        && get.at() < 0)
                .map(Operation::time)
                .toList();
    }

    @Test
    @Tag("slow")
    void detectsTheLossOfAKeyThatStaysUntouched() {
        CheckResult result =
                SimulatedRun.check(new StoreWorkload(), run(Set.of(Feature.COLD_KEYS), Bug.COLD_KEYS_HIDDEN));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("cold");
    }

    @ParameterizedTest
    @CsvSource({"LEASE_ID_REUSED, Lease granted twice", "DUPLICATE_KEYS_ACCEPTED, although it puts cold"})
    @Tag("slow")
    void detectsAnInvalidRequestThatSucceeds(Bug bug, String message) {
        CheckResult result =
                SimulatedRun.check(new StoreWorkload(), run(Set.of(Feature.COLD_KEYS, Feature.INVALID_REQUESTS), bug));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains(message);
    }

    @Test
    @Tag("slow")
    void detectsARevisionThatIsLostInACompactionAtADelete() {
        // A run has one quiet phase, which a simulated timeout may abort.
        Optional<CheckResult> invalid = LongStream.range(0, 4)
                .mapToObj(seed -> SimulatedRun.run(
                        new StoreWorkload(), options(ALL, seed), MemoryCluster.with(Bug.REVISION_LOST_IN_COMPACTION)))
                .map(history -> SimulatedRun.check(new StoreWorkload(), history))
                .filter(result -> result.verdict() == Verdict.INVALID)
                .findFirst();

        assertThat(invalid.orElseThrow().reason()).contains("Stale read: compact");
    }

    @Test
    void compactsOnRequestOnlyWithEnoughClients() {
        WorkloadOptions few =
                WorkloadOptions.builder().nodes(3).concurrency(24).extras(ALL).build();

        assertThat(new StoreWorkload().compactsOnRequest(options(ALL))).isTrue();
        assertThat(new StoreWorkload().compactsOnRequest(options(Set.of(Feature.COLD_KEYS))))
                .isFalse();
        assertThat(new StoreWorkload().compactsOnRequest(few)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 81, 84, 997, 999, 1_500})
    void requestedPhaseEndsWithAnAsynchronousCompactionOfWholeBatches(int liveKeys) {
        WorkloadOptions options = options(ALL);
        KnownState known = new KnownState(60, options, RequestMix.EVERYTHING);
        known.quiet =
                known.quiet.at(Context.of(240, 0).at(PHASE).lacking(Set.of(Workload.QUIET_COMPACTION)), known, options);
        long revision = 10;
        long changes = 0;
        StoreRequest request = null;
        Set<String> padding = new HashSet<>();
        for (Arrays.fill(known.from, 100); known.quiet.ready(known, options); ) {
            request = QuietPhase.request(known);
            StoreResponse response = new EmptyResponse(revision);
            if (request instanceof Get) {
                changes = liveKeys;
                response = new GetResult(revision, liveKeys, false, List.of());
            } else if (request instanceof Txn txn) {
                txn.then().forEach(put -> padding.add(((StoreRequest.Put) put).key()));
                changes += txn.then().size();
                response = new TxnResult(++revision, true, List.of());
            } else if (request instanceof Delete) {
                changes += padding.size();
                response = new DeleteResult(++revision, padding.size(), List.of());
                padding.clear();
            }
            known.quiet = known.quiet.succeeded(request, response, PHASE);
        }

        assertThat(request).isEqualTo(new Compact(revision, false));
        assertThat(changes % 1_000).isZero();
    }
}
