package io.schism.api.spi.library;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class JdkLoaderTest {
    @Test
    void loadsTheJdkButNothingOnTheModulePath(@TempDir Path directory) throws Exception {
        Path module = Path.of(TestAbortedException.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path output = directory.resolve("output");
        Process probe = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--module-path=" + module,
                        "--add-modules=ALL-MODULE-PATH",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Probe.class.getName(),
                        "java.sql.Driver",
                        TestAbortedException.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(probe.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            probe.destroyForcibly();
        }

        assertThat(Files.readAllLines(output))
                .contains(
                        "jdk loads java.sql.Driver",
                        "jdk reads java.sql.Driver",
                        "platform loads org.opentest4j.TestAbortedException",
                        "jdk lacks org.opentest4j.TestAbortedException")
                .doesNotContain("jdk reads org.opentest4j.TestAbortedException");
    }

    static final class Probe {
        private Probe() {}

        public static void main(String[] classes) {
            for (String name : classes) {
                probe(ClassLoader.getPlatformClassLoader(), name);
                probe(JdkLoader.INSTANCE, name);
            }
        }

        private static void probe(ClassLoader loader, String name) {
            try {
                System.out.println(
                        loader.getName() + " loads " + loader.loadClass(name).getName());
            } catch (ClassNotFoundException e) {
                System.out.println(loader.getName() + " lacks " + name);
            }
            if (loader.getResource(name.replace('.', '/') + ".class") != null) {
                System.out.println(loader.getName() + " reads " + name);
            }
        }
    }
}
