package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.history.PendingInvocations.Pending;
import org.junit.jupiter.api.Test;

class PendingInvocationsTest {
    @Test
    void keepsThePositionsOfProcessesThatShareASlot() {
        PendingInvocations invocations = new PendingInvocations();
        Operation first = invocations.pair(operation(1, Type.INVOKE));
        Operation second = invocations.pair(operation(257, Type.INVOKE));
        Operation third = invocations.pair(operation(513, Type.INVOKE));

        assertThat(invocations.pair(operation(257, Type.OK))).isSameAs(second);
        assertThat(invocations.pairedPosition()).isEqualTo(2);
        assertThat(invocations.pending()).containsExactly(new Pending(first, 1), new Pending(third, 3));
        assertThat(invocations.pair(operation(1, Type.INFO))).isSameAs(first);
        assertThat(invocations.pairedPosition()).isEqualTo(1);
        assertThat(invocations.position()).isEqualTo(5);
    }

    @Test
    void pairsAcrossGaps() {
        PendingInvocations invocations = new PendingInvocations();
        Operation kept = operation(1, Type.INVOKE);
        Operation later = operation(257, Type.INVOKE);
        invocations.add(operation(257, Type.INVOKE));
        invocations.add(kept);
        invocations.add(later);

        assertThat(invocations.complete(operation(513, Type.OK))).isNull();
        assertThat(invocations.remaining()).containsExactly(kept, later);
        assertThat(invocations.complete(operation(257, Type.OK))).isSameAs(later);
        assertThat(invocations.complete(operation(257, Type.OK))).isNull();

        invocations.add(later);
        invocations.clear();
        assertThat(invocations.remaining()).isEmpty();
    }

    private static Operation operation(int process, Type type) {
        return new Operation(0, 0, process, type, "read", null, null, null);
    }
}
