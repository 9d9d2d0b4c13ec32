package io.schism.core;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Killable;
import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.system.DatabaseProvider;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.TestRun;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IgnoredOptionsTest {
    @TempDir
    Path classPath;

    @ParameterizedTest
    @CsvSource({
        "--env docker, would ignore --env docker",
        "'--env ssh --hosts a,b,c', would ignore --env ssh",
        "--nodes 7, always starts 3 nodes of its own and would ignore --nodes 7",
        "--keep-data, would ignore --keep-data",
        "--binary ./other, would ignore ./other"
    })
    void rejectsOptionsThatClusterWouldIgnore(String arguments, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> prepare(ClusterProvider.of(new FlakyNetwork(0), false), arguments))
                .withMessageContaining(message);
    }

    @Test
    void acceptsOptionsThatHaveAnEffectOrMatchTheCluster() {
        assertThatCode(() -> prepare(ClusterProvider.of(new FlakyNetwork(0), false), "--env local --nodes 3"))
                .doesNotThrowAnyException();
        assertThatCode(() -> prepare(new Processes(), "--nodes 7 --keep-data")).doesNotThrowAnyException();
    }

    @Test
    void rejectsFaultMethodsThatAreNeverCalled() {
        class Both extends Processes implements Killable {
            @Override
            public void start() {}

            @Override
            public void kill(String node) {}

            @Override
            public void restart(String node) {}
        }
        Processes overriding = new Both();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> prepare(overriding, "--nodes 3"))
                .withMessageContaining("is also a Cluster, but Schism starts the nodes and injects the faults");
    }

    private TestRun prepare(DatabaseProvider system, String arguments) throws IOException {
        Plugins plugins = ListedPlugins.of(classPath, EnvironmentProvider.class, Docker.class, Ssh.class);
        RunOptions options = new RunOptions().with(TestSpec.parse(arguments));
        return new TestRun(options.plugins(plugins).system(system).build(), line -> {});
    }

    public static final class Docker implements Unavailable {
        @Override
        public Placement placement() {
            return Placement.CONTAINERS;
        }
    }

    public static final class Ssh implements Unavailable {
        @Override
        public Placement placement() {
            return Placement.HOSTS;
        }
    }

    private interface Unavailable extends EnvironmentProvider {
        @Override
        default String name() {
            return getClass().getSimpleName().toLowerCase(Locale.ROOT);
        }

        @Override
        default Environment create(EnvironmentRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        default List<DoctorCheck> check(List<String> hosts) {
            return List.of();
        }

        @Override
        default Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress) {
            return Optional.empty();
        }
    }

    private static class Processes extends ProcessCluster {
        @Override
        protected List<String> command(ProcessNode node, List<ProcessNode> all) {
            return List.of("true");
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }
    }
}
