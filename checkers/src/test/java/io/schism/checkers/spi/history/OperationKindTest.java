package io.schism.checkers.spi.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OperationKindTest {
    private static final List<Object> GET = List.of("get", Map.of("key", "k"));
    private static final List<Object> PUT = List.of("put", Map.of("key", "k", "value", "v"));

    @Test
    void classifiesByName() {
        assertThat(kind("get", null)).isEqualTo(OperationKind.READ);
        assertThat(kind("cas", null)).isEqualTo(OperationKind.WRITE);
        assertThat(kind("frobnicate", null)).isEqualTo(OperationKind.WRITE);
        assertThat(kind("changes", null)).isEqualTo(OperationKind.BOOKKEEPING);
        assertThat(kind("keep-alive", null)).isEqualTo(OperationKind.BOOKKEEPING);
    }

    @Test
    void transactionIsAReadOnlyWhenNoBranchWrites() {
        assertThat(kind("txn", List.of(List.of("r", 1L, 2L)))).isEqualTo(OperationKind.READ);
        assertThat(kind("txn", List.of(List.of("r", 1L, 2L), List.of("append", 1L, 3L))))
                .isEqualTo(OperationKind.WRITE);
        assertThat(kind("txn", Map.of("then", List.of(GET)))).isEqualTo(OperationKind.READ);
        assertThat(kind("txn", Map.of("then", List.of(GET), "else", List.of(PUT))))
                .isEqualTo(OperationKind.WRITE);
        assertThat(kind("txn", Map.of("then", List.of(List.of("txn", Map.of("else", List.of(PUT)))))))
                .isEqualTo(OperationKind.WRITE);
        assertThat(kind("txn", null)).isEqualTo(OperationKind.WRITE);
    }

    private static OperationKind kind(String f, @Nullable Object value) {
        return OperationKind.of(new Operation(0, 0, 0, Operation.Type.INVOKE, f, null, value, null));
    }
}
