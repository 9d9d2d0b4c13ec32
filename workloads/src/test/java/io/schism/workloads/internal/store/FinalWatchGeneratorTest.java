package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FinalWatchGeneratorTest {
    private static final long SECOND = 1_000_000_000;

    private static Operation changes(Operation.Type type, String name, long revision) {
        return new Operation(0, 0, 0, type, "changes", null, Map.of(name, revision), null);
    }

    private static @Nullable Object nextRequest(Generator generator, long time) {
        return ((Generator.Emit) generator.next(Context.of(1, 1).at(time)))
                .operation()
                .value();
    }

    private static Generator after(Generator generator, long time, Outcome outcome) {
        Context context = Context.of(1, 1).at(time);
        Generator.Emit emit = (Generator.Emit) generator.next(context);
        String f = emit.operation().f();
        return emit.rest()
                .update(context, emit.operation())
                .update(context, new Operation(1, time, 0, outcome.type(), f, null, outcome.value(), outcome.error()));
    }

    private static Generator finalWatches(History main) {
        return finalWatches(main, Generators.nothing());
    }

    private static Generator finalWatches(History main, Generator earlier) {
        DeliveredEvents delivered = DeliveredEvents.NONE;
        for (Operation operation : main.operations()) {
            delivered = delivered.after(operation);
        }
        return new FinalWatchGenerator.After(
                earlier,
                delivered,
                1,
                StoreCapabilities.of(WorkloadOptions.builder().build()));
    }

    @Test
    void rewatchesOnlyRevisionsThatTheCheckerStillHolds() {
        History before = History.of(
                List.of(changes(Operation.Type.INVOKE, "from", 1), changes(Operation.Type.OK, "at", 1_000_000)));

        Generator written = after(finalWatches(before), 0, Outcome.ok(Map.of("at", 1_000_001L)));

        assertThat(nextRequest(written, SECOND)).isEqualTo(Map.of("from", 992_000L, "until", 1_000_001L));
    }

    @Test
    void resumesAfterDeliveredEventsWhenNodeHasCompacted() {
        // Given that events were delivered up to revision 6, and then from revision 8
        History before = History.of(List.of(
                changes(Operation.Type.INVOKE, "from", 1),
                changes(Operation.Type.OK, "at", 6),
                changes(Operation.Type.INVOKE, "from", 8),
                changes(Operation.Type.OK, "at", 9)));
        Generator written = after(finalWatches(before), 0, Outcome.ok(Map.of("at", 12L)));
        assertThat(nextRequest(written, SECOND)).isEqualTo(Map.of("from", 1L, "until", 12L));

        // When the node has compacted the first events, or times out
        Generator compacted =
                after(written, SECOND, Outcome.of(new StoreException(Kind.COMPACTED, "before 5", null), true));
        Generator timedOut = after(written, SECOND, Outcome.of(new StoreException(Kind.TIMEOUT, "late", null), true));

        // Then the watch resumes at the first undelivered revision, or retries from the start
        assertThat(nextRequest(compacted, 2 * SECOND)).isEqualTo(Map.of("from", 7L, "until", 12L));
        assertThat(nextRequest(timedOut, 2 * SECOND)).isEqualTo(Map.of("from", 1L, "until", 12L));
    }

    @Test
    void givesUpEarlyOnlyOnANodeThatRejectsTheLastRevision() {
        assertThat(pollsAfterTwoSeconds(Kind.INVALID_REQUEST)).isFalse();
        assertThat(pollsAfterTwoSeconds(Kind.UNAVAILABLE)).isTrue();
    }

    private static boolean pollsAfterTwoSeconds(Kind errorOfReads) {
        Generator generator = after(finalWatches(History.of(List.of())), 0, Outcome.ok(Map.of("at", 12L)));
        for (long time = SECOND; time < 3 * SECOND; time += SECOND / 50) {
            Map<?, ?> request = (Map<?, ?>) nextRequest(generator, time);
            boolean poll = request.containsKey("until");
            if (!poll && !KnownState.key(0).equals(request.get("key"))) {
                return false; // the final read of all keys
            }
            generator = after(
                    generator,
                    time,
                    poll
                            ? Outcome.ok(Map.of("at", 0L))
                            : Outcome.of(new StoreException(errorOfReads, "failed", null), true));
        }
        return true;
    }

    @Test
    void resumesAfterEventsThatTheFinalPhaseHasDelivered() {
        History main =
                History.of(List.of(changes(Operation.Type.INVOKE, "from", 1), changes(Operation.Type.OK, "at", 283)));
        Generator generator = finalWatches(main, Generators.once(Task.of("changes", Map.of("from", 284L))));
        generator = after(generator, 0, Outcome.ok(Map.of("at", 500L)));
        generator = after(generator, 0, Outcome.ok(Map.of("at", 501L)));

        generator = after(generator, SECOND, Outcome.of(new StoreException(Kind.COMPACTED, "before 338", null), true));

        assertThat(nextRequest(generator, 2 * SECOND)).isEqualTo(Map.of("from", 501L, "until", 501L));
    }
}
