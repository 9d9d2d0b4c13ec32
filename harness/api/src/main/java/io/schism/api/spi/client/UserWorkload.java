package io.schism.api.spi.client;

import io.schism.workloads.Workload;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A workload whose operations a user's adapter performs, so that an {@link OperationTrial} precedes it. Its generator
 * must allow any of its first operations to be left out.
 */
public interface UserWorkload extends Workload {
    /**
     * Describes what an operation must return if the recorded value has another type; otherwise empty.
     *
     * @param value the value of an {@code ok} completion
     */
    default Optional<String> expectedInsteadOf(String operation, @Nullable Object value) {
        return Optional.empty();
    }
}
