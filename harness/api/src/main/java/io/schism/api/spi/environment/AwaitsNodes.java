package io.schism.api.spi.environment;

import io.schism.api.environment.Environment;
import java.time.Duration;

/** An {@link Environment} whose {@code start} waits for the nodes to listen, instead of only launching them. */
public interface AwaitsNodes {
    /** Returns how long the nodes had been running when {@code start} was done with them; zero before. */
    Duration awaitedStart();
}
