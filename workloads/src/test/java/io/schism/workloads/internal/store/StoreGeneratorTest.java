package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generator.Emit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreGeneratorTest {
    /** The index of the thread that contends for locks, given eight threads on one node. */
    private static final int LOCKER = 4;

    /** The index of the thread that keeps leases alive. */
    private static final int LEASE_KEEPER = 5;

    /** The index of the thread that only reads, if the store has no leases. */
    private static final int READER = 4;

    private static final int READER_WRITER = 1;
    private static final int STEERABLE = 3;
    private static final long SECOND = 1_000_000_000;

    @Test
    void revokesLeaseWhenLockRequestIsIndeterminate() {
        Context context = onlyFree(LOCKER, 8);

        Emit grant =
                (Emit) new StoreGenerator(options(8, true), ScaleParameters.of(1), RequestMix.EVERYTHING).next(context);
        Emit lock = next(grant, Operation.Type.OK, new LeaseResponse(1, 7, 10, 0).json(), context);
        Emit revoke = next(lock, Operation.Type.INFO, null, context);
        Emit again = next(revoke, Operation.Type.INFO, null, context);

        assertThat(grant.operation().f()).isEqualTo("grant");
        assertThat(lock.operation().f()).isIn("lock", "campaign");
        assertThat(revoke.operation().f()).isEqualTo("revoke");
        assertThat(again.operation().value()).isEqualTo(Map.of("lease", 7L));
    }

    @Test
    void readsAllKeysOfANodeThatWasUnreachable() {
        Context context = onlyFree(READER_WRITER, 8);
        Emit sent =
                (Emit) new StoreGenerator(options(8, true), ScaleParameters.of(1), RequestMix.EVERYTHING).next(context);
        Operation call = sent.operation();
        Operation refused = new Operation(
                1, 1, call.process(), Operation.Type.FAIL, call.f(), null, null, "refused", null, ErrorKind.NOT_SENT);

        Emit read = (Emit) sent.rest().update(context, refused).next(context);

        assertThat(read.operation().value()).isEqualTo(RandomRequests.fullRead().json());
    }

    @Test
    void keepsConfiguredNumberOfLeasesAlive() {
        Context context = onlyFree(LEASE_KEEPER, 8);
        Emit sent = (Emit)
                new StoreGenerator(options(8, true), new ScaleParameters(3, 3, 12, 4, 1, 0), RequestMix.EVERYTHING)
                        .next(context);
        List<String> issued = new ArrayList<>();
        for (long lease = 1; lease <= 10; lease++) {
            issued.add(sent.operation().f() + " " + sent.operation().value());
            boolean gone = lease == 8; // the second keep-alive fails
            context = context.at(context.time() + 1_000_000_000L);
            Object response = sent.operation().f().equals("put")
                    ? Map.of("at", lease)
                    : new LeaseResponse(1, sent.operation().f().equals("grant") ? lease : 1, 2, 0).json();
            sent = next(sent, gone ? Operation.Type.FAIL : Operation.Type.OK, gone ? null : response, context);
        }

        assertThat(issued)
                .containsExactly(
                        "grant {seconds=2}",
                        "put {key=held0.1, value=v0, lease=1}",
                        "grant {seconds=3}",
                        "put {key=held0.3, value=v1, lease=3}",
                        "grant {seconds=7}",
                        "put {key=held0.5, value=v2, lease=5}",
                        "renew {lease=1}",
                        "renew {lease=3}",
                        "grant {seconds=7}",
                        "put {key=held0.9, value=v3, lease=9}");
    }

    @Test
    void doesNotAcquireLocksNearTimeLimit() {
        Context context = onlyFree(LOCKER, 8);

        assertThat(new StoreGenerator(options(8, true), ScaleParameters.of(1), RequestMix.EVERYTHING)
                        .next(context.at(30 * SECOND - 1)))
                .isNotInstanceOf(Emit.class);
    }

    @Test
    void keepsReadingFromNodeWhileItsWritersAreBlocked() {
        Emit changes = (Emit) new StoreGenerator(options(8, false), ScaleParameters.of(1), RequestMix.EVERYTHING)
                .next(onlyFree(0, 8));
        Context readerContext = onlyFree(READER, 8).at(SECOND);

        Emit read = next(changes, Operation.Type.OK, Map.of("at", 7L), readerContext);
        Generator afterFailure = read.rest().update(readerContext, completion(read, Operation.Type.FAIL, null));

        assertThat(read.operation().f()).isEqualTo("get");
        assertThat(afterFailure.next(readerContext.at(2 * SECOND)))
                .as("no new read until the revision advances")
                .isNotInstanceOf(Emit.class);
    }

    @Test
    void movesToSpareThreadAndLeavesRequestInFlight() {
        Emit first = (Emit) new StoreGenerator(options(9, false), ScaleParameters.of(1), RequestMix.EVERYTHING)
                .next(onlyFree(READER_WRITER, 9));
        Context spare = onlyFree(8, 9);

        assertThat(first.rest().next(spare.at(SECOND - 1))).isNotInstanceOf(Emit.class);
        Emit second = (Emit) first.rest().next(spare.at(SECOND));

        assertThat(second.operation().process()).isEqualTo(8);
        Context late = onlyFree(READER_WRITER, 9).at(SECOND + 1);
        assertThat(second.rest()
                        .update(late, completion(first, Operation.Type.INFO, null))
                        .next(late))
                .as("the completion of the first request must not complete the second")
                .isNotInstanceOf(Emit.class);
    }

    @ParameterizedTest
    @CsvSource({"500, false", "1100, true"})
    void leavesSlowRequestOnlyIfMuchLaterWriteOvertakesIt(long laterMillis, boolean moves) {
        Emit slow = (Emit) new StoreGenerator(options(9, true), ScaleParameters.of(1), RequestMix.EVERYTHING)
                .next(onlyFree(READER_WRITER, 9));
        Emit later = (Emit) slow.rest().next(onlyFree(LOCKER, 9).at(laterMillis * 1_000_000));
        Context spare = onlyFree(8, 9).at(2 * SECOND);

        Generator afterGrant =
                later.rest().update(spare, completion(later, Operation.Type.OK, new LeaseResponse(1, 7, 10, 0).json()));

        assertThat(afterGrant.next(spare) instanceof Emit).isEqualTo(moves);
    }

    @ParameterizedTest
    @CsvSource({"contended-lock, grant", "successive-read, get", "range-during-write, get txn delete"})
    void sendsOnlyWhatProvokesALackingConditionInItsTurn(String condition, String functions) {
        Generator generator = new StoreGenerator(
                WorkloadOptions.builder()
                        .nodes(1)
                        .concurrency(8)
                        .capabilities(Set.of(LockStore.class, RangeStore.class, TransactionalStore.class))
                        .build(),
                ScaleParameters.of(1),
                RequestMix.EVERYTHING);
        List<Set<String>> steered = new ArrayList<>();
        for (int turn = 0; turn < Focus.values().length; turn++) {
            Context context = onlyFree(STEERABLE, 8).at(2 * SECOND * turn);
            assertThat(functions(generator, context))
                    .as("while nothing is lacking")
                    .contains("put");
            assertThat(functions(
                            generator,
                            onlyFree(READER_WRITER, 8).at(context.time()).lacking(Set.of(condition))))
                    .as("a client that is never steered")
                    .contains("put");
            steered.add(functions(generator, context.lacking(Set.of(condition))));
        }

        assertThat(steered.stream().filter(sent -> !sent.contains("put")).flatMap(Set::stream))
                .hasSameElementsAs(List.of(functions.split(" ")));
    }

    /** Returns the functions of the first request for many random values. */
    private static Set<String> functions(Generator generator, Context context) {
        return Stream.iterate(context, Context::reseeded)
                .limit(100)
                .map(each -> ((Emit) generator.next(each)).operation().f())
                .collect(Collectors.toSet());
    }

    private static WorkloadOptions options(int threads, boolean leases) {
        return WorkloadOptions.builder()
                .nodes(1)
                .concurrency(threads)
                .capabilities(Set.of(leases ? LockStore.class : WatchableStore.class))
                .build();
    }

    /** Returns a context in which only the given thread is free. */
    private static Context onlyFree(int free, int threads) {
        Context context = Context.of(threads, 1);
        for (int thread = 0; thread < threads; thread++) {
            context = thread == free ? context : context.invoked(thread);
        }
        return context;
    }

    private static Operation completion(Emit issued, Operation.Type type, @Nullable Object value) {
        return new Operation(
                1, 1, issued.operation().process(), type, issued.operation().f(), null, value, null);
    }

    private static Emit next(Emit issued, Operation.Type type, @Nullable Object value, Context context) {
        return (Emit)
                issued.rest().update(context, completion(issued, type, value)).next(context);
    }
}
