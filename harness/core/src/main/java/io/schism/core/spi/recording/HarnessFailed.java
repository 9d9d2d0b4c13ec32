package io.schism.core.spi.recording;

import io.schism.api.environment.InternalFailure;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;

/** The environment or a thread of the harness has failed, so that nothing after this time can be trusted. */
public record HarnessFailed(long time, String message) implements RunEvent {
    public static void publish(EventStream events, InternalFailure failure) {
        long time = Math.max(0, events.nanos() - (System.nanoTime() - failure.nanoTime()));
        events.publish(new HarnessFailed(time, failure.message()));
    }
}
