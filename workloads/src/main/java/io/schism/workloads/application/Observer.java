package io.schism.workloads.application;

import io.schism.workloads.application.Step.Reply;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The program of a client that observes an election, and starts again whenever the library gives up. */
record Observer(String election) {
    Step start(long id) {
        return Step.of("subscribe", Map.of("id", id, "to", "election", "name", election), reply -> next(id, reply));
    }

    private @Nullable Step next(long id, Reply last) {
        if (last.closing()) {
            return null;
        }
        return last.crashed() || last.heard(id, "ended")
                ? Step.unsubscribe(id, closed -> start(closed.unique()))
                : Step.listen(reply -> next(id, reply)).after(250);
    }
}
