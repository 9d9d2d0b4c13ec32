package io.schism.nightly.internal.process;

import io.schism.checkers.Evidence;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The times at which a run had neighbors on an overloaded machine. Immutable.
 *
 * @param samples when the pressure was found to be too high
 */
public record Overloads(List<Instant> samples) {
    public static final Overloads NONE = new Overloads(List.of());

    /** A watch or a keep-alive is stalled after about this long, and a sample averages the pressure over as long. */
    private static final Duration REACH = Duration.ofSeconds(10);

    public Overloads {
        samples = List.copyOf(samples);
    }

    /** Returns whether a failure is a missed deadline, and clients saw each of its violations during an overload. */
    public boolean mayExplain(Failure failure, Path directory) {
        if (samples.isEmpty() || !SharingRules.isMissedDeadline(failure.anomaly())) {
            return false;
        }
        try {
            RunDirectory run = RunStore.open(directory);
            Optional<Instant> origin = run.readInfo().flatMap(info -> Optional.ofNullable(info.origin()));
            List<Evidence> violations =
                    run.readChecks().stream().flatMap(failure::candidatesIn).toList();
            return origin.isPresent()
                    && violations.size() >= Math.max(1, failure.count())
                    && violations.stream().allMatch(violation -> coincidesWith(violation, origin.get()));
        } catch (RunStoreException damaged) {
            return false;
        }
    }

    /** A stall that no client's operation dates is the supervisor's, which has already ruled out the load. */
    private boolean coincidesWith(Evidence violation, Instant origin) {
        return violation.completedAt().stream().mapToObj(origin::plusNanos).anyMatch(this::hasSampleNear);
    }

    private boolean hasSampleNear(Instant time) {
        return samples.stream()
                .anyMatch(sample -> Duration.between(sample, time).abs().compareTo(REACH) <= 0);
    }
}
