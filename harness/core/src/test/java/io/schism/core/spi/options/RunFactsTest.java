package io.schism.core.spi.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.api.system.SystemOptions;
import io.schism.workloads.client.Session;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RunFactsTest {
    @Test
    void recordsTheImageThatTheSystemChose() {
        RunConfiguration defaultImage =
                RunConfiguration.builder().system(new Published()).build();

        RunConfiguration explicitImage = RunConfiguration.builder()
                .system(new Published())
                .image("mine:1")
                .build();

        assertThat(RunFacts.of(defaultImage, new Published(), 1).configuration())
                .containsEntry("image", "published:1");
        assertThat(RunFacts.of(explicitImage, new Published(), 1).configuration())
                .containsEntry("image", "mine:1");
    }

    /** A stub system that selects its own image and is never started. */
    private static final class Published implements Database, DatabaseProvider, Packaged {
        @Override
        public String name() {
            return "published";
        }

        @Override
        public Map<String, String> description() {
            return Map.of();
        }

        @Override
        public Optional<String> image() {
            return Optional.of("published:1");
        }

        @Override
        public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Database create(SystemOptions options) {
            return this;
        }

        @Override
        public Packaging packaging() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Session connect(ClientContext context) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean ready(ClientContext context) {
            return false;
        }

        @Override
        public Set<Class<?>> capabilities() {
            return Set.of();
        }
    }
}
