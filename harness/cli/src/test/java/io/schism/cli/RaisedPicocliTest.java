package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaisedPicocliTest {
    @Test
    void writesClassesOfJava8ThatPassVerification(@TempDir Path directory) throws Exception {
        Path copy = directory.resolve("picocli.jar");

        RaisedPicocli.main(new String[] {copy.toString()});

        try (ZipFile jar = new ZipFile(copy.toFile());
                URLClassLoader loader =
                        new URLClassLoader(new URL[] {copy.toUri().toURL()}, null)) {
            assertThat(jar.getEntry("picocli/CommandLine.class")).isNotNull();
            for (ZipEntry entry : Collections.list(jar.entries())) {
                byte[] bytes = jar.getInputStream(entry).readAllBytes();
                assertThat(ClassFile.of().parse(bytes).majorVersion()).isEqualTo(ClassFile.JAVA_8_VERSION);
                // Listing the methods links the class, and so verifies it.
                loader.loadClass(entry.getName().replace(".class", "").replace('/', '.'))
                        .getDeclaredMethods();
            }
        }
    }
}
