package io.schism.local.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.NodeRequirements;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalProviderTest {
    @Test
    void refusesPartitionsIfPeersUseUdp(@TempDir Path directory) {
        assertThat(partitionUnsupportedReason(new NeverStarted(true), directory))
                .hasValueSatisfying(reason -> assertThat(reason).contains("UDP", "--env docker"));
    }

    @Test
    void offersPartitionsOtherwise(@TempDir Path directory) {
        assertThat(partitionUnsupportedReason(new NeverStarted(false), directory))
                .isEmpty();
    }

    private static Optional<String> partitionUnsupportedReason(Database database, Path directory) {
        List<Node> nodes = List.of(new Node("n1"), new Node("n2"));
        var request = new EnvironmentRequest(
                database,
                nodes,
                directory,
                List.of(),
                List.of(),
                EnvironmentRequest.Containers.DEFAULTS,
                false,
                false,
                false,
                line -> {});
        try (Environment environment = new LocalProvider().create(request)) {
            return environment.network().unsupportedReason(new LinkImpairment.Drop());
        }
    }

    private record NeverStarted(boolean peersUseUdp) implements Database, NodeRequirements {
        @Override
        public LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster) {
            throw new AssertionError("no node is started");
        }

        @Override
        public boolean ready(ClientContext context) {
            return false;
        }

        @Override
        public Session connect(ClientContext context) {
            throw new AssertionError("no client connects");
        }

        @Override
        public Set<Class<?>> capabilities() {
            return Set.of();
        }
    }
}
