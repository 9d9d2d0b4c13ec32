package io.schism.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * An application that was compiled against version 2 of a library, but gets version 1. Each method of its class
 * {@code app.Calls} fails with another linkage error, except {@code bug}, which throws an ordinary exception.
 *
 * @param app {@code app.jar}
 * @param library {@code lib/lib-1.jar} next to it, where {@code --plugin} finds it
 * @param expectedLibrary {@code lib-2.jar}
 */
public record MismatchedJars(Path app, Path library, Path expectedLibrary) {
    /** The explanation of the error of {@code app.Calls.method()}. */
    public static final String MISSING_METHOD = "app.Calls in app.jar is incompatible with lib.Util in lib-1.jar"
            + " (NoSuchMethodError: 'lib.Util lib.Util.twice(int)'); use versions that match";

    /** The explanation of the error of {@code app.Calls.type()}. */
    public static final String MISSING_CLASS =
            "app.Calls in app.jar needs lib.Extra, which no jar on the class path has; add the dependency";

    /** The explanation of the error of {@code app.Calls.initializer()}. */
    public static final String FAILED_INITIALIZER = "the static initializer of lib.Config in lib-1.jar threw"
            + " java.lang.IllegalStateException: no home at Config.java:1; fix that cause";

    private static final Pattern TYPE_NAME = Pattern.compile("(?:class|interface) (\\w+)");

    private static final String CALLS = """
            package app;
            public class Calls {
                static class Square implements lib.Shape {}
                static class Early { static { method(); } static void use() {} }
                public static void method() { lib.Util.twice(1); }
                public static void field() { lib.Util.limit = 1L << 40; }
                public static void type() { new lib.Extra(); }
                public static void initializer() { lib.Config.use(); }
                public static void methodInInitializer() { Early.use(); }
                public static void abstractMethod() { lib.Util.draw(new Square()); }
                public static void changedKind() { lib.Kind.use(); }
                public static void access() { lib.Util.hidden(); }
                public static void bug() { throw new IllegalStateException("a real bug"); }
                public static void run(String name) {
                    switch (name) {
                        case "method" -> method();
                        case "type" -> type();
                        case "initializer" -> initializer();
                        default -> bug();
                    }
                }
            }
            """;

    /**
     * Compiles the jars.
     *
     * @param sources further classes of the application, which may use the test's class path
     */
    public static MismatchedJars in(Path directory, String... sources) throws IOException {
        Path expected = compile(
                directory.resolve("lib-2.jar"),
                List.of(),
                """
                package lib;
                public class Util {
                    public static long limit;
                    public static Util twice(int number) { return null; }
                    public static void draw(Shape shape) {}
                    public static void hidden() {}
                }
                """,
                "package lib; public class Extra {}",
                "package lib; public interface Shape {}",
                "package lib; public class Kind { public static void use() {} }",
                "package lib; public class Config { public static void use() {} }");
        Path actual = compile(
                directory.resolve("lib/lib-1.jar"),
                List.of(),
                """
                package lib;
                public class Util {
                    public static void draw(Shape shape) { shape.area(); }
                    private static void hidden() {}
                }
                """,
                "package lib; public interface Shape { int area(); }",
                "package lib; public interface Kind { static void use() {} }",
                "package lib; public class Config { static { use(); } public static void use() {"
                        + " throw new IllegalStateException(\"no home\"); } }");
        String[] all = Stream.concat(Stream.of(CALLS), Stream.of(sources)).toArray(String[]::new);
        return new MismatchedJars(compile(directory.resolve("app.jar"), List.of(expected), all), actual, expected);
    }

    /** Compiles sources with the given jars in front of the test's class path, and returns the new jar. */
    public static Path compile(Path jar, List<Path> libraries, String... sources) throws IOException {
        Path work = Files.createTempDirectory(Files.createDirectories(jar.getParent()), "javac");
        Path classes = Files.createDirectory(work.resolve("classes"));
        List<String> classPath =
                new ArrayList<>(libraries.stream().map(Path::toString).toList());
        classPath.add(System.getProperty("java.class.path"));
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-d", classes.toString(), "-cp", String.join(File.pathSeparator, classPath)));
        for (String source : sources) {
            String name = TYPE_NAME
                    .matcher(source)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            arguments.add(
                    Files.writeString(work.resolve(name + ".java"), source).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(
                        new JarEntry(classes.relativize(file).toString().replace(File.separatorChar, '/')));
                Files.copy(file, out);
            }
        }
        return jar;
    }

    /** Returns a new loader of the application and its library, followed by further jars. */
    public URLClassLoader loader(Path... more) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : Stream.concat(Stream.of(app, library), Stream.of(more)).toList()) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader("mismatched", urls.toArray(URL[]::new), MismatchedJars.class.getClassLoader());
    }
}
