package io.schism.statemachine.spi;

import io.schism.statemachine.Route;
import io.schism.statemachine.Transport;
import io.schism.workloads.client.Pipeline;
import java.util.function.Supplier;

/** A transport whose sessions also have the {@link Pipeline} capability. */
public interface PipelinedTransport extends Transport {
    /**
     * Sends a request whose route is {@link Route#WRITE}, with the guarantees of {@link Pipeline#send}.
     *
     * @return a supplier that waits for the response
     */
    Supplier<byte[]> submit(byte[] request);
}
