package io.schism.explore.internal.compare;

import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Two open builds of the {@link ToyStore}, each with its flaw. */
final class ToyBuilds implements AutoCloseable {
    static final ClusterShape SHAPE = new ClusterShape(1, 0, false, Map.of());

    final ToyStore system;
    final EpisodePool tested;
    final Reference reference;

    ToyBuilds(String name, String testedFlaw, String referenceFlaw) throws IOException {
        system = store(name, testedFlaw);
        tested = new EpisodePool(system, Optional.empty(), 1);
        reference = new Reference(store(name, referenceFlaw), Optional.empty(), Map.of(), Map.of());
        tested.open(Optional.of(tested.servers(Map.of())));
        reference.open(1);
        reference.compareWith(tested);
    }

    static ToyStore store(String name, String flaw) {
        return new ToyStore() {
            @Override
            public String name() {
                return name;
            }

            @Override
            protected Map<String, String> settings() {
                return Map.of("flaw", flaw);
            }
        };
    }

    /** Returns the steps of the given kinds on n1. */
    static Stepper.Script script(String kinds) {
        return Stepper.Script.of(Stream.of(kinds.split(" "))
                .map(kind -> ScheduleStep.parse(kind.matches("settle|check-logs") ? kind : kind + " n1"))
                .toList());
    }

    Episode play(String kinds) throws IOException {
        return tested.run(SHAPE, script(kinds), () -> true).orElseThrow();
    }

    @Override
    public void close() throws IOException {
        try (tested) {
            reference.close();
        }
    }
}
