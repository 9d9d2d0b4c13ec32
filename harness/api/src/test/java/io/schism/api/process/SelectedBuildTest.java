package io.schism.api.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.NodeConfig;
import io.schism.api.system.Binaries;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.api.system.SystemOptions;
import io.schism.nemesis.control.Node;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(OS.WINDOWS)
class SelectedBuildTest {
    private static final NodeConfig NODE = new NodeConfig(
            new Node("n1"), "127.0.0.1", 1, 2, "127.0.0.1", "data", "logs", OptionalInt.empty(), List.of());
    private static final String CLASSES = "target/test-classes";

    @Test
    void startsTheSelectedProgramOnlyInItsRun() {
        Store store = new Store(cluster -> cluster.binary("my-store"));

        assertThat(launch(store, "/bin/sh")).isEqualTo("/bin/sh");
        assertThat(store.description()).containsEntry("binary", "/bin/sh");
        store.create();
        assertThat(store.binary("my-store")).isEqualTo("my-store");
    }

    @Test
    void putsTheSelectedLibraryFirst() {
        Store store = new Store(ProcessCluster::classPath);
        String own = store.classPath();

        assertThat(launch(store, CLASSES)).isEqualTo(Path.of(CLASSES).toAbsolutePath() + File.pathSeparator + own);
        assertThat(store.description()).containsKey("sha256");
    }

    @Test
    void rejectsABuildThatIsMissingOrIgnored() {
        Store store = new Store(cluster -> "my-store");

        assertThatThrownBy(() -> launch(store, "/absent")).hasMessageStartingWith("there is no program /absent");
        assertThatThrownBy(() -> launch(store, "/bin/sh")).hasMessageContaining("command() ignores the build");
        assertThatThrownBy(() -> launch(store, CLASSES)).hasMessageEndingWith("start the node with classPath()");
        assertThatThrownBy(() -> launch(new FixedImage(), "/bin/sh"))
                .hasMessageContaining("packaging() ignores the build");
    }

    private static String launch(Store store, String binary) {
        store.create(SystemOptions.local(Map.of(), Optional.of(binary)));
        return store.launch(NODE, List.of(NODE)).command().get(0);
    }

    private static class Store extends ProcessCluster implements Binaries {
        private final Function<ProcessCluster, String> program;

        Store(Function<ProcessCluster, String> program) {
            this.program = program;
        }

        @Override
        protected List<String> command(ProcessNode node, List<ProcessNode> all) {
            return List.of(program.apply(this));
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }
    }

    private static final class FixedImage extends Store implements Packaged {
        FixedImage() {
            super(cluster -> cluster.binary("sh"));
        }

        @Override
        public Packaging packaging() {
            return Packaging.ofPrograms("1", List.of(Path.of("/opt/sh")));
        }
    }
}
