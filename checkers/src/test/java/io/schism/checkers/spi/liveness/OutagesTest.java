package io.schism.checkers.spi.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.liveness.Outages.Requests;
import org.junit.jupiter.api.Test;

class OutagesTest {
    private final Outages outages = new Outages(process -> "n" + process % 2);
    private int calls;

    private void call(String f, Operation.Type outcome, int times) {
        for (int i = 0; i < times; i++, calls++) {
            outages.accept(new Operation(2L * calls, calls, calls, Operation.Type.INVOKE, f, null, 1L, null));
            outages.accept(new Operation(2L * calls + 1, calls + 1, calls, outcome, f, null, 1L, null));
        }
    }

    @Test
    void readsDoNotHideAnOutageOfWrites() {
        call("write", Operation.Type.INFO, 5);
        call("read", Operation.Type.OK, 1);

        assertThat(outages.current(Requests.ALL)).isEmpty();
        assertThat(outages.current(Requests.WRITES).orElseThrow().nodes()).containsOnly("n0", "n1");
    }

    @Test
    void aFailedPreconditionEndsAnOutage() {
        call("write", Operation.Type.INFO, 5);
        call("cas", Operation.Type.FAIL, 1);

        assertThat(outages.current(Requests.WRITES)).isEmpty();
    }

    @Test
    void ignoresBlockingRequestsAndAFewTimeouts() {
        call("lock", Operation.Type.INFO, 9);
        call("write", Operation.Type.INFO, 4);

        assertThat(outages.current(Requests.ALL)).isEmpty();
    }
}
