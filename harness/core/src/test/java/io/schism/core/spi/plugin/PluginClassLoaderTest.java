package io.schism.core.spi.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginClassLoaderTest {
    @Test
    void prefersThePluginsClassFilesExceptForThoseOfSchismAndTheJdk(@TempDir Path plugin) throws IOException {
        String library = "org/junit/jupiter/api/Test.class";
        String schism = "io/schism/api/system/Database.class";
        String jdk = "java/lang/Object.class";
        for (String name : List.of(library, schism, jdk)) {
            Files.createDirectories(plugin.resolve(name).getParent());
            Files.createFile(plugin.resolve(name));
        }

        try (PluginClassLoader loader = PluginClassLoader.of(plugin.toString())) {
            assertThat(loader.getResourceAsStream(library)).isEmpty();
            assertThat(loader.getResourceAsStream(schism)).isNotEmpty();
            assertThat(loader.getResourceAsStream(jdk)).isNotEmpty();
        }
    }
}
