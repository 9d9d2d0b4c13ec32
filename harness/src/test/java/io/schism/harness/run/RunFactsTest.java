package io.schism.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.Launch;
import io.schism.harness.environment.Site;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RunFactsTest {
    @Test
    void recordsTheImageThatTheSystemChose() {
        RunConfiguration open = RunConfiguration.builder().environment("docker").build();
        RunConfiguration named =
                RunConfiguration.builder().environment("docker").image("mine:1").build();

        assertThat(RunFacts.of(open, new Published(), 1).configuration()).containsEntry("image", "published:1");
        assertThat(RunFacts.of(named, new Published(), 1).configuration()).containsEntry("image", "mine:1");
    }

    /** A stub system that selects its own image and is never started. */
    private static final class Published implements TestedSystem {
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
        public Launch launch(Site site, List<Site> all) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Node> leader(Environment environment, Duration deadline) {
            return Optional.empty();
        }

        @Override
        public boolean healthy(Environment environment, Node node, Duration deadline) {
            return false;
        }

        @Override
        public Set<Class<?>> abilities() {
            return Set.of();
        }
    }
}
