package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.process.ProcessCluster;
import io.schism.checkers.UsageException;
import io.schism.core.ClusterTest;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.TargetResolver;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An adapter that has only a client, because Compose starts its nodes. */
class ComposeAdapterTest {
    @TempDir
    Path directory;

    @Test
    void asksForTheComposeFileInOneLine() {
        assertThatThrownBy(() -> ClusterTest.of(new Product())
                        .faults("none")
                        .runs(directory)
                        .run())
                .isInstanceOf(UsageException.class)
                .hasMessage("product has no command that starts a node; add --compose FILE, or override command()");
    }

    @Test
    void previewOfACampaignListsNoFaultThatTheAdapterLacks() throws IOException {
        Files.writeString(directory.resolve("compose.yaml"), "services: {}");
        Path matrix = Files.writeString(
                directory.resolve("nightly.yaml"), "targets: [{system: product, compose: compose.yaml}]");
        Plugins plugins = Plugins.load(getClass().getClassLoader(), List.of(new Product()));

        List<CampaignTarget> targets = TargetResolver.preview(
                new MatrixOptions(Optional.of(matrix), TestSpec.EMPTY, List.of(), Map.of())
                        .read(plugins)
                        .withBuildsAt(Map.of()),
                line -> {});

        assertThat(targets.get(0).faults())
                .contains("kill@one", "service:kill")
                .noneMatch(fault -> fault.matches("(membership|upgrade|wipe|maintenance|leadership).*"));
    }

    private static final class Product extends ProcessCluster {
        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }
    }
}
