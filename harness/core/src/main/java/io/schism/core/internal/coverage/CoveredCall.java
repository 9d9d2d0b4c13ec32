package io.schism.core.internal.coverage;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RecordedCall.Ending;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The facts about a call that coverage depends on, without its request and response. Times are in nanoseconds.
 *
 * @param end the time of the completion, or {@link Long#MAX_VALUE} if there is none
 * @param attempted whether the client attempted a request
 * @param sent whether the request may have reached a node
 * @param local whether the request is a serializable read, which is allowed to be stale
 * @param historical whether the request names a revision
 * @param deliveredEvents whether the response carries watch events
 * @param lease the lease that a successful grant or renewal concerns, or null
 */
record CoveredCall(
        String f,
        OperationKind kind,
        int process,
        long start,
        long end,
        Ending ending,
        boolean attempted,
        boolean sent,
        boolean local,
        boolean historical,
        boolean deliveredEvents,
        @Nullable Object lease) {
    static CoveredCall of(RecordedCall call) {
        Operation invocation = call.invocation();
        Operation completion = call.completion();
        Map<?, ?> response = completion != null && completion.value() instanceof Map<?, ?> value ? value : Map.of();
        String f = invocation.f();
        Object lease = null;
        if (call.ending() == Ending.OK && (f.equals("grant") || f.equals("renew"))) {
            lease = response.get("lease");
        }
        return new CoveredCall(
                f,
                call.kind(),
                invocation.process(),
                invocation.time(),
                completion == null ? Long.MAX_VALUE : completion.time(),
                call.ending(),
                call.attempted(),
                call.attempted() && call.errorKind() != ErrorKind.NOT_SENT,
                OperationKind.isLocalRead(invocation),
                invocation.value() instanceof Map<?, ?> request && request.containsKey("at"),
                f.equals("changes") && response.get("changes") instanceof List<?> events && !events.isEmpty(),
                lease);
    }

    boolean isWatch() {
        return f.equals("changes");
    }

    boolean ok() {
        return ending == Ending.OK;
    }

    boolean served() {
        return ending.served() && attempted;
    }

    boolean openAt(long time) {
        return start < time && end > time;
    }
}
