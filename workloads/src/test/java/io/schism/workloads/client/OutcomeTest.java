package io.schism.workloads.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OutcomeTest {
    @ParameterizedTest
    @EnumSource(StoreException.Kind.class)
    void readThatMetAnErrorFailed(StoreException.Kind kind) {
        assertThat(Outcome.of(new StoreException(kind, "scripted", null), true).type())
                .isEqualTo(Type.FAIL);
    }

    @ParameterizedTest
    @EnumSource(StoreException.Kind.class)
    void writeFailsOnlyWhenSystemGuaranteesNoEffect(StoreException.Kind kind) {
        Outcome outcome = Outcome.of(new StoreException(kind, "scripted", null), false);
        assertThat(outcome.type()).isEqualTo(kind.definite() ? Type.FAIL : Type.INFO);
    }

    @ParameterizedTest
    @EnumSource(StoreException.Kind.class)
    void recordsErrorKindInCompletion(StoreException.Kind kind) {
        Outcome outcome = Outcome.of(new StoreException(kind, "scripted: compacted", null), true);
        Operation completion = new Operation(1, 1, 0, outcome.type(), "read", null, null, outcome.error());

        assertThat(StoreException.Kind.values())
                .filteredOn(other -> Outcome.failedWith(other, completion))
                .containsExactly(kind);
    }

    @Test
    void timeOutOfWriteIsNeverAFailure() {
        Outcome outcome = Outcome.of(new StoreException(StoreException.Kind.TIMEOUT, "after 1 s", null), false);
        assertThat(outcome).isEqualTo(Outcome.info(ErrorKind.TIMEOUT, "timeout: after 1 s"));
    }

    @Test
    void unexpectedErrorIsIndeterminateEvenForReads() {
        assertThat(Outcome.of(new IllegalStateException("scripted"), true))
                .isEqualTo(Outcome.info("IllegalStateException: scripted"));
        assertThat(Outcome.of(new StackOverflowError(), true)).isEqualTo(Outcome.info("StackOverflowError"));
    }
}
