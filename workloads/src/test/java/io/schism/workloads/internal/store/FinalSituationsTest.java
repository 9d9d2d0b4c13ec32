package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the {@link WatchSituations} against a simple store with a seeded bug, and checks the history. */
class FinalSituationsTest {
    private static final int BATCH = 1_000;
    private static final long CALL_NANOS = 2_000_000;

    private enum Bug {
        NONE,
        /** After a full batch of backlog, a watch jumps to the present. */
        SKIPS_BACKLOG,
        /** Progress never gets beyond revision 100. */
        STUCK_PROGRESS,
        /** A watch without periodic notifications gets none on request. */
        IGNORES_PROGRESS_REQUESTS,
        /** Watches deliver nothing. */
        SILENT
    }

    private final List<Entry> log = new ArrayList<>();
    private final Map<String, Long> versions = new HashMap<>();
    private final List<Operation> history = new ArrayList<>();

    /** For each process whose watch has jumped, the revision at which it goes on. */
    private final Map<Integer, Long> jumps = new HashMap<>();

    @ParameterizedTest
    @CsvSource({
        "SKIPS_BACKLOG, missed-events",
        "STUCK_PROGRESS, progress-stuck",
        "IGNORES_PROGRESS_REQUESTS, progress-unanswered"
    })
    void detectsTheBug(Bug bug, String anomaly) {
        assertThat(run(bug, 60).evidence())
                .extracting(found -> found.anomaly().id())
                .containsOnly(anomaly);
    }

    @Test
    void isValidOnACorrectStoreAndCreatesThousandsOfRevisions() {
        CheckResult result = run(Bug.NONE, 60);

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        assertThat(log).hasSizeGreaterThan(2_000);
    }

    @Test
    void addsLittleToAShortRun() {
        assertThat(run(Bug.NONE, 8).verdict()).isEqualTo(Verdict.VALID);
        assertThat(history).hasSizeLessThan(80);
    }

    @Test
    void finalWatchGathersTheEvidenceThatItMakesNoProgress() {
        StoreCapabilities store = StoreCapabilities.of(WorkloadOptions.builder().build());
        Generator watches = new FinalWatchGenerator.After(Generators.nothing(), DeliveredEvents.NONE, 1, store);

        assertThat(run(Bug.SILENT, watches, 1).evidence())
                .extracting(found -> found.anomaly().id())
                .contains("no-progress");
    }

    private CheckResult run(Bug bug, int seconds) {
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(1)
                .concurrency(32)
                .rate(0)
                .capabilities(Set.of(FilteredWatchStore.class))
                .extras(Set.of(Feature.PROGRESS, Feature.STREAM_SCRIPTS))
                .timeLimit(Duration.ofSeconds(seconds))
                .build();
        return run(bug, WatchSituations.phase(options, () -> 0).generator(), options.concurrency());
    }

    private CheckResult run(Bug bug, Generator phase, int threads) {
        Generator generator = phase;
        Context context = Context.of(threads, 0);
        for (Generator.Next next = generator.next(context);
                next instanceof Generator.Emit emit;
                next = generator.next(context)) {
            Operation call = emit.operation();
            record(call, context, Operation.Type.INVOKE, call.value());
            context = context.at(context.time() + CALL_NANOS);
            Object response = serve(bug, call.process(), StoreRequest.of(call.f(), call.value()));
            generator = emit.rest().update(context, record(call, context, Operation.Type.OK, response));
        }
        return new StoreChecker().check(History.of(history), Budget.ofDefaults());
    }

    private Operation record(Operation call, Context context, Operation.Type type, Object value) {
        history.add(new Operation(history.size(), context.time(), call.process(), type, call.f(), null, value, null));
        return history.get(history.size() - 1);
    }

    private Object serve(Bug bug, int process, StoreRequest request) {
        long revision = log.size();
        if (request instanceof Put put) {
            long version = versions.merge(put.key(), 1L, Long::sum);
            // Only the first key is ever overwritten.
            log.add(new Entry(put.key(), revision + 1, put.value(), version, version > 1 ? 1 : revision + 1, 0));
            return new PutResult(revision + 1, null).json();
        }
        if (!(request instanceof Changes watch)) {
            return new GetResult(revision, 0, false, List.of()).json();
        }
        if (bug == Bug.SILENT) {
            return new WatchResponse(watch.from() - 1, List.of()).json();
        }
        if (watch.watched() != null && !watch.watched().script().isEmpty()) {
            List<Entry> backlog = log.stream()
                    .filter(event -> event.modRevision() >= watch.from()
                            && watch.watched().keys().contains(event.key()))
                    .toList();
            return new WatchResponse(
                            bug == Bug.IGNORES_PROGRESS_REQUESTS && backlog.isEmpty() ? watch.from() - 1 : revision,
                            backlog)
                    .json();
        }
        if (watch.watched() != null) {
            return bug == Bug.STUCK_PROGRESS && revision > 100
                    ? Map.of("at", 100L, StoreChecker.NOTIFIED, 100L)
                    : new WatchResponse(revision, List.of()).json();
        }
        long from = Math.max(watch.from(), watch.from() == 1 ? 1 : jumps.getOrDefault(process, 0L));
        List<Entry> events = List.copyOf(log.subList((int) from - 1, (int) Math.min(revision, from - 1 + BATCH)));
        // Only a watch that starts behind receives a backlog; the first one is current.
        jumps.put(process, bug == Bug.SKIPS_BACKLOG && process > 0 && events.size() == BATCH ? revision + 1 : from);
        return new WatchResponse(events.isEmpty() ? watch.from() - 1 : from + events.size() - 1, events).json();
    }
}
