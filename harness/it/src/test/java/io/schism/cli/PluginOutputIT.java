package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Campaigns and {@code shrink} parse the standard output of their runs, and client libraries print to it. */
@Timeout(120)
class PluginOutputIT {
    @Test
    void whatAPluginPrintsGoesToStandardError(@TempDir Path plugin, @TempDir Path logs) throws Exception {
        Path source = Files.writeString(plugin.resolve("Noisy.java"), """
                import io.schism.api.process.*;
                import java.util.List;

                public class Noisy extends ProcessCluster {
                    public Noisy() { System.out.println("a banner of the client library"); }
                    protected List<String> command(ProcessNode node, List<ProcessNode> all) { return List.of(); }
                    public io.schism.api.cluster.ClusterClient client() { return (name, arguments) -> null; }
                }
                """);
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", classPath, source.toString()))
                .isZero();

        Process schism = ForkedJvm.processBuilder(Map.of(), "--plugin=" + plugin, "replay", "--list")
                .redirectErrorStream(false)
                .redirectOutput(logs.resolve("out").toFile())
                .redirectError(logs.resolve("err").toFile())
                .start();

        assertThat(schism.waitFor()).isZero();
        assertThat(logs.resolve("out")).content(StandardCharsets.UTF_8).startsWith("NAME");
        assertThat(logs.resolve("err")).content(StandardCharsets.UTF_8).contains("a banner");
    }
}
