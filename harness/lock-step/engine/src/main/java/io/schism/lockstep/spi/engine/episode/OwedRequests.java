package io.schism.lockstep.spi.engine.episode;

import io.schism.api.spi.process.CrashReport;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import java.io.IOException;
import java.util.List;

/** Requests that must succeed once a cluster has {@linkplain Settling settled}, as long as it keeps its leader. */
interface OwedRequests {
    /**
     * Sends or repeats the requests that are due in this round.
     *
     * @return the stalls to report if no later attempt makes progress; empty if nothing more is owed, because all
     *     requests have succeeded or the rest cannot be sent
     */
    List<SuspectedStall> attempt(int round) throws IOException;

    /** Returns the round of the first attempt at the request that is still owed. */
    int owedSince();

    /** Returns the latest error in parentheses after a space, or an empty string. */
    static String lastError(List<Invocation> attempts) {
        return attempts.stream()
                .flatMap(call -> call.response().flatMap(LockStep.Response::error).stream())
                .reduce((older, newer) -> newer)
                .map(error -> " (" + CrashReport.printable(error) + ")")
                .orElse("");
    }
}
