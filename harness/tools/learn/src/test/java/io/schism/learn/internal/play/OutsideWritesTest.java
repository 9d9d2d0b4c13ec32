package io.schism.learn.internal.play;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.CompositeSession;
import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Changes the user's register behind Schism's back, as {@code etcdctl} would. */
class OutsideWritesTest {
    private static final String KEY = PlayWorkload.USER_KEY_NAME;

    private final Map<String, String> data = new HashMap<>();
    private final PlayWorkload workload = new PlayWorkload(Workloads.named("register"), Generators.nothing());
    private final Client client = workload.client(new CompositeSession(() -> {}, new Store()));
    private final List<Operation> history = new ArrayList<>();

    @Test
    void isValidWithoutOutsideWrites() {
        call("write", 1L);
        data.put("unrelated", "7");

        assertThat(call("read", null)).isEqualTo(1L);
        assertThat(verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void isUnknownIfAnotherClientWritesAnEarlierValue() {
        call("write", 1L);
        call("write", 2L);
        call("read", null);
        data.put(KEY, "1");
        call("read", null);

        assertThat(verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void isUnknownIfAnotherClientCopiesTheTag() {
        call("write", 1L);
        call("read", null);
        data.put(KEY, "7" + data.get(KEY).substring(1));
        call("read", null);

        assertThat(verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void isUnknownIfAnotherClientDeletesTheKey() {
        call("write", 1L);
        call("read", null);
        data.remove(KEY);
        call("read", null);

        assertThat(verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void stillDetectsStaleReadAfterAnOutsideWrite() {
        call("write", 1L);
        Map<String, String> stale = Map.copyOf(data);
        data.put(KEY, "hello");
        call("read", null);
        call("write", 2L);
        data.putAll(stale);
        call("read", null);

        assertThat(verdict()).isEqualTo(Verdict.INVALID);
    }

    private @Nullable Object call(String f, @Nullable Long value) {
        int index = history.size();
        Operation invocation =
                new Operation(index, index, 0, Operation.Type.INVOKE, f, PlayWorkload.USER_KEY, value, null);
        Outcome outcome = client.invoke(invocation);
        history.add(invocation);
        history.add(new Operation(
                index + 1,
                index + 1,
                0,
                outcome.type(),
                f,
                PlayWorkload.USER_KEY,
                outcome.value(),
                outcome.error(),
                null,
                outcome.errorKind()));
        return outcome.value();
    }

    private Verdict verdict() {
        return new CombinedChecker("run", workload.checkers(CheckerOptions.ofDefaults()), List.of())
                .check(History.of(history), Budget.ofDefaults())
                .verdict();
    }

    private final class Store implements KeyValue {
        @Override
        public Optional<Versioned> get(String key) {
            return Optional.ofNullable(data.get(key)).map(value -> new Versioned(value, 0, 0));
        }

        @Override
        public long put(String key, String value) {
            data.put(key, value);
            return 0;
        }

        @Override
        public boolean compareAndSet(String key, String expected, String replacement) {
            return data.replace(key, expected, replacement);
        }
    }
}
