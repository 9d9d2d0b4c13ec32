package io.schism.core.spi.run;

import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.store.StoreChecker;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Records the life of one leased key, to test which events excuse its expiry. */
final class ScriptedLease {
    private ScriptedLease() {}

    static void grant(ScriptedRun run, long seconds) {
        grant(run, 7, seconds, 1);
        call(run, "put", Map.of("key", "k", "value", "x", "lease", 7L), Map.of("at", 2L));
        deliver(run, 1, 2, List.of("k", 2L, "x", 1L, 2L, 7L));
    }

    /** Records a response of the same leader that shows that the key still exists. */
    static void stillExists(ScriptedRun run) {
        grant(run, 8, 2, 2);
    }

    static void expired(ScriptedRun run) {
        deliver(run, 3, 3, List.of("k", 3L));
    }

    static Verdict verdict(History history) {
        return new StoreChecker(Duration.ofSeconds(4))
                .check(history, Budget.ofDefaults())
                .verdict();
    }

    private static void grant(ScriptedRun run, long lease, long seconds, long revision) {
        call(
                run,
                "grant",
                Map.of("seconds", seconds),
                Map.of("at", revision, "lease", lease, "seconds", seconds, "leader", 1L));
    }

    private static void deliver(ScriptedRun run, long from, long revision, List<Object> event) {
        call(run, "changes", Map.of("from", from), Map.of("at", revision, "changes", List.of(event)));
    }

    private static void call(ScriptedRun run, String f, Object request, Object response) {
        run.recorder().record(0, Type.INVOKE, f, null, request, null);
        run.recorder().record(0, Type.OK, f, null, response, null);
    }
}
