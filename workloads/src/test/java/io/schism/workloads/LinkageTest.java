package io.schism.workloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.linkage.LinkageLog;
import io.schism.checkers.history.ErrorKind;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Explains the errors that this JVM really throws. It is in this module because the tests of others share its jars. */
class LinkageTest {
    private static MismatchedJars jars;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        jars = MismatchedJars.in(directory);
    }

    static Stream<Arguments> errors() {
        String calls = "app.Calls in app.jar is incompatible with ";
        return Stream.of(
                Arguments.of("method", MismatchedJars.MISSING_METHOD),
                Arguments.of("methodInInitializer", MismatchedJars.MISSING_METHOD),
                Arguments.of("type", MismatchedJars.MISSING_CLASS),
                Arguments.of("initializer", MismatchedJars.FAILED_INITIALIZER),
                Arguments.of("field", calls + "lib.Util in lib-1.jar (NoSuchFieldError: "),
                Arguments.of("access", calls + "lib.Util in lib-1.jar (IllegalAccessError: "),
                Arguments.of("changedKind", calls + "lib.Kind in lib-1.jar (IncompatibleClassChangeError: "),
                Arguments.of(
                        "abstractMethod",
                        "app.Calls$Square in app.jar is incompatible with lib.Shape in lib-1.jar (AbstractMethodError: "));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void explainsTheFirstAndALaterErrorInAChainOfCausesAndInALog(String call, String expected) throws IOException {
        try (URLClassLoader loader = jars.loader()) {
            for (int use = 0; use < 2; use++) {
                Throwable thrown = new CompletionException(failure(loader, call));

                assertThat(Linkage.explain(thrown, loader).orElseThrow())
                        .startsWith(expected)
                        .hasLineCount(1);
                assertThat(log("Exception in thread \"main\" ", thrown)
                                .explain(loader)
                                .orElseThrow())
                        .startsWith(expected);
            }
        }
    }

    @Test
    void ignoresAnOrdinaryException() throws IOException {
        try (URLClassLoader loader = jars.loader()) {
            Throwable thrown = failure(loader, "bug");

            assertThat(Linkage.explain(thrown, loader)).isEmpty();
            assertThat(log("Exception in thread \"main\" ", thrown).found()).isFalse();
        }
    }

    @Test
    void namesTheJarThatIsHidden() throws IOException {
        try (URLClassLoader loader = jars.loader(jars.expectedLibrary())) {
            assertThat(Linkage.explain(failure(loader, "method"), loader).orElseThrow())
                    .contains("lib.Util in lib-1.jar (also in lib-2.jar)");
        }
    }

    @Test
    void namesTheJarThatNeedsANewerJava(@TempDir Path directory) throws IOException {
        Path future = Files.copy(jars.library(), directory.resolve("future 1+.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(future)) {
            Path file = jar.getPath("lib/Util.class");
            byte[] bytes = Files.readAllBytes(file);
            bytes[7] = (byte) (99 + 44); // the low byte of the major version
            Files.write(file, bytes);
        }
        try (URLClassLoader loader = new MismatchedJars(jars.app(), future, future).loader()) {
            assertThat(Linkage.explain(failure(loader, "method"), loader).orElseThrow())
                    .startsWith("lib.Util in future 1+.jar, which app.Calls in app.jar uses, needs Java 99; ");
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            12:00:01 [main] ERROR Updater - cannot apply, type,   true
            12:00:01 [main] WARN Epoll - falling back,    type,   false
            12:00:01 [main] DEBUG Probe - ERROR ignored,  type,   false
            12:00:01 [main] WARN Updater - retrying,      method, true
            12:00:01 [main] DEBUG Probe - not available,  method, false
            ts=1 level=debug msg="not available",         method, false
            {"level":"debug" "msg":"ERROR ignored"},      type,   false
            [info] falling back,                          method, false
            [error] cannot apply,                         type,   true
            no info about an error,                       method, true
            """)
    void disregardsProbesForOptionalClassesInALog(String message, String call, boolean found) throws IOException {
        try (URLClassLoader loader = jars.loader()) {
            assertThat(log(message + "\n", failure(loader, call)).found()).isEqualTo(found);
        }
    }

    @Test
    void doesNotAttributeALoggedProbeToAnEarlierError() {
        assertThat(LinkageLog.of(List.of(
                                "ERROR cannot connect",
                                "java.net.ConnectException: refused",
                                "\tat app.Peer.connect(Peer.java:3)",
                                "java.lang.NoClassDefFoundError: lib/Extra"))
                        .found())
                .isFalse();
    }

    @Test
    void explainsALogWithoutAStackTraceOrAClassPath() throws IOException {
        LinkageLog log =
                LinkageLog.of(List.of("ERROR failed: java.lang.NoSuchMethodError: 'void a.B.c()'", "INFO next"));

        try (URLClassLoader nothing = new URLClassLoader(new URL[0], null)) {
            assertThat(log.explain(nothing).orElseThrow())
                    .startsWith("a class cannot be linked (NoSuchMethodError: 'void a.B.c()')");
        }
    }

    @Test
    void makesADefiniteFailureIndeterminate() throws IOException {
        try (URLClassLoader loader = jars.loader()) {
            Linkage.register(loader);

            assertThat(Outcome.of(
                            new StoreException(StoreException.Kind.NOT_LEADER, "", failure(loader, "method")), true))
                    .isEqualTo(Outcome.info(ErrorKind.LINKAGE_ERROR, MismatchedJars.MISSING_METHOD));
        }
    }

    private static Throwable failure(ClassLoader loader, String call) {
        return catchThrowable(
                () -> loader.loadClass("app.Calls").getMethod(call).invoke(null));
    }

    private static LinkageLog log(String prefix, Throwable thrown) {
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        return LinkageLog.of(
                ("INFO started\n" + prefix + trace + "INFO stopped").lines().toList());
    }
}
