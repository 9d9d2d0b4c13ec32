package io.schism.cli;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine;

/**
 * The main class that the launcher runs to copy Picocli's classes in the format of Java 8. The AOT cache leaves out the
 * originals, which are those of Java 5 and lack stack maps, so every start would load and verify them.
 */
final class RaisedPicocli {
    private RaisedPicocli() {}

    /** Writes the jar that the only argument names. */
    public static void main(String[] arguments) throws IOException, URISyntaxException {
        ClassFile files = ClassFile.of(
                ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                ClassFile.ClassHierarchyResolverOption.of(
                        ClassHierarchyResolver.ofResourceParsing(CommandLine.class.getClassLoader())
                                .cached()));
        ClassTransform version = (builder, element) -> builder.with(
                element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0) : element);
        ClassTransform raise = version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
        Path original = Path.of(CommandLine.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ZipFile in = new ZipFile(original.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (entry.getName().startsWith("picocli/") && entry.getName().endsWith(".class")) {
                    try (InputStream bytes = in.getInputStream(entry)) {
                        out.putNextEntry(new ZipEntry(entry.getName()));
                        out.write(files.transformClass(files.parse(bytes.readAllBytes()), raise));
                    }
                }
            }
        }
    }
}
