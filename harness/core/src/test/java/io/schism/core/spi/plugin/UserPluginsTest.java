package io.schism.core.spi.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.workloads.client.RevisionedStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class UserPluginsTest {
    @TempDir
    Path classes;

    /** Compiles a cluster class that depends on a library class. */
    @BeforeEach
    void compile() throws IOException {
        Path source = Files.writeString(classes.resolve("MyStore.java"), """
                public class MyStore extends Library {
                    public io.schism.api.cluster.ClusterClient client() { return null; }
                }
                abstract class Library extends io.schism.api.process.ProcessCluster {
                    protected java.util.List<String> command(
                            io.schism.api.process.ProcessNode node,
                            java.util.List<io.schism.api.process.ProcessNode> all) { return null; }
                }
                """);
        String path = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-d", classes.toString(), "-cp", path, source.toString()))
                .isZero();
    }

    @Test
    void namesClusterAfterItsClass() {
        assertThat(UserPlugins.load(classes.toString()).userSystems())
                .extracting(DatabaseProvider::name)
                .containsExactly("my-store");
    }

    @Test
    void reportsMissingLibraryClass() throws IOException {
        Files.delete(classes.resolve("Library.class"));

        assertThatThrownBy(() -> UserPlugins.load(classes.toString()).userSystems())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("MyStore in ", "needs Library", "copy-dependencies");
    }

    @Test
    void rejectsFileThatIsNotAJar() {
        assertThatThrownBy(
                        () -> UserPlugins.load(classes.resolve("MyStore.java").toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("is neither a jar nor a directory of classes");
    }

    @Test
    void pointsFromMavenProjectToItsTargetDirectory() throws IOException {
        Files.writeString(classes.resolve("pom.xml"), "<project/>");

        assertThatThrownBy(() -> UserPlugins.load(classes.toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("build it and specify " + classes.resolve("target"));
    }

    @Test
    void findsAPlainDatabaseAndCreatesOnePerRun() throws IOException {
        Path source = Files.writeString(classes.resolve("PlainStore.java"), """
                import io.schism.api.environment.*;
                import io.schism.api.system.*;
                import io.schism.workloads.client.*;
                import java.util.*;
                public class PlainStore implements Database {
                    public LaunchSpec launch(NodeConfig node, List<NodeConfig> all) { return null; }
                    public boolean ready(ClientContext context) { return true; }
                    public Session connect(ClientContext context) { return null; }
                    public Set<Class<?>> capabilities() { return Set.of(RevisionedStore.class); }
                }
                """);
        String path = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-d", classes.toString(), "-cp", path, source.toString()))
                .isZero();

        DatabaseProvider provider = UserPlugins.load(classes.toString()).system("plain-store");

        assertThat(provider.create()).isNotSameAs(provider.create());
        assertThat(SystemWorkloads.of(provider).workloads().get(0).requiredCapabilities())
                .containsExactly(RevisionedStore.class);
    }

    @Test
    void offersWorkloadFieldsToEverySystemUnlessTheirNamesCollide() throws IOException {
        compileWorkload("First", "static");
        Plugins plugins = UserPlugins.load(classes.toString());

        assertThat(plugins.workload(plugins.system("my-store"), "mine")
                        .description()
                        .clients())
                .isEqualTo("call peek");

        compileWorkload("Second", "final");
        assertThatThrownBy(() -> UserPlugins.load(classes.toString()))
                .hasMessageStartingWith("two workloads have the name mine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"extends MyStore", "implements io.schism.api.cluster.Cluster"})
    void acceptsWorkloadFieldThatItsAdapterDeclares(String supertype) throws IOException {
        Path source = Files.writeString(
                classes.resolve("Declaring.java"),
                """
                import io.schism.api.cluster.Guarantees;
                import io.schism.api.workload.ModelWorkload;
                public class Declaring %s {
                    %s
                    static final ModelWorkload<?, ?> MINE =
                            ModelWorkload.of("mine", 0, node -> "client").read("peek", (client, key) -> 0, n -> n);
                    public Guarantees supportedWorkloads() { return Guarantees.of(MINE); }
                }
                """.formatted(
                                supertype,
                                supertype.startsWith("extends")
                                        ? ""
                                        : "public void start() {} public io.schism.api.cluster.ClusterClient client() { return (f, arguments) -> 0; }"));
        String path = classes + File.pathSeparator + System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", path, source.toString()))
                .isZero();

        Plugins plugins = UserPlugins.load(classes.toString());

        assertThat(plugins.workloads(plugins.system("declaring")))
                .singleElement()
                .matches(workload -> workload.name().equals("mine"));
    }

    private void compileWorkload(String owner, String modifier) throws IOException {
        Path source = Files.writeString(classes.resolve(owner + ".java"), """
                import io.schism.api.workload.ModelWorkload;
                class %s {
                    %s ModelWorkload<?, ?> mine =
                            ModelWorkload.of("mine", 0, node -> "client").read("peek", (client, key) -> 0, n -> n);
                }
                """.formatted(owner, modifier));
        String path = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-d", classes.toString(), "-cp", path, source.toString()))
                .isZero();
    }

    @Test
    void rejectsAPathWithoutPlugIns(@TempDir Path empty) {
        assertThatThrownBy(() -> UserPlugins.load(empty.toString())).hasMessageContaining("contains no system");
    }
}
