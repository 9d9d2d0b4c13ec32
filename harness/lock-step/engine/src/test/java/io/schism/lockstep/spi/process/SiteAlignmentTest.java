package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import io.schism.lockstep.toy.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles two versions of a class, parks a thread in one, and checks what the other has printed when it parks. */
@Tag("ci")
class SiteAlignmentTest {

    private static final String TEMPLATE = """
            package lib;
            public class Server implements Runnable, AutoCloseable {
                final Object outer = new Object();
                volatile int term;
                int term() { return term; }
                void log(Object value) {}
                public void close() {}
                void submit(Runnable task) { task.run(); }
                void say(String word, int value) { System.out.print(word); }
                public void run() {
                %s
                }
            }""";

    private static final String A = "say(\"a\", term());\n";
    private static final String B = "say(\"b\", term());\n";
    private static final String C = "say(\"c\", term());\n";
    private static final String LOG = "log(term());\n";

    @TempDir
    Path directory;

    private record Parked(Stop stop, String output) {}

    private static String lambda(String body) {
        return "submit(() -> {\n" + body + "});\n";
    }

    private static String anonymous(String body) {
        return "submit(new Runnable() { public void run() {\n" + body + "}});\n";
    }

    private static String locked(String monitor, String body) {
        return "synchronized (" + monitor + ") {\n" + body + "}\n";
    }

    /** Calls a new method, which must end the code. */
    private static String method(String name, String body) {
        return name + "();\n}\nvoid " + name + "() {\n" + body;
    }

    /** The code before and after an edit, and a site of the latter between A and B. */
    static Stream<Arguments> edits() {
        return Stream.of(
                // Newer compilers make fewer copies of the call that closes a resource.
                Arguments.of(
                        A + "if (outer == null) close(); else if (outer != this) close(); else close();\n" + B,
                        "try (Server resource = this) {\n" + A + "}\n" + B,
                        new Trap("Server.run:close", 0)),
                Arguments.of(A + B + C, LOG + A + B + C, new Trap("Server.run:term#3", 0)),
                Arguments.of(A + B + C, LOG + A + B + C, new Trap("Server.term:term", 2)),
                Arguments.of(A + B + C, A + method("extracted", B + C), new Trap("Server.extracted:term", 0)),
                Arguments.of(A + B + C, A + method("extracted", B + C), new Trap("Server.term:term", 1)),
                Arguments.of(A + method("old", B), A + method("renamed", B), new Trap("Server.run:renamed", 0)),
                Arguments.of(
                        A + method("old", B), A + method("renamed", LOG + B), new Trap("Server.renamed:term#2", 0)),
                Arguments.of(
                        lambda(A + B),
                        lambda(LOG) + lambda(A + B) + lambda(LOG),
                        new Trap("Server.lambda$run:term#3", 0)),
                Arguments.of(anonymous(A + B), anonymous(LOG) + anonymous(A + B), new Trap("Server$2.run:term#2", 0)),
                Arguments.of(
                        A + locked("this", B),
                        locked("outer", A + locked("this", B)),
                        new Trap("Server.run:synchronized#2", 0)));
    }

    @ParameterizedTest
    @MethodSource("edits")
    void parksAtTheSamePlaceInBothDirections(String before, String after, Trap trap) throws IOException {
        RewritingLoader release = compile(before);
        RewritingLoader edited = compile(after);
        SiteAlignment toRelease = new SiteAlignment(edited, release);
        SiteAlignment toEdited = new SiteAlignment(release, edited);

        Parked original = run(edited, trap);
        Parked translated = run(release, toRelease.translate(original.stop()));
        Parked back = run(edited, toEdited.translate(translated.stop()));

        assertThat(List.of(original, translated, back)).map(Parked::output).containsOnly("a");
        assertThat(toRelease.isSamePlace(
                        original.stop().arrival(), translated.stop().arrival()))
                .isTrue();
        assertThat(back.stop().arrival()).isEqualTo(original.stop().arrival());
    }

    static Stream<Arguments> placesWithoutACounterpart() {
        return Stream.of(
                Arguments.of(A + B, A + LOG + B, new Trap("Server.run:term#2", 0)),
                Arguments.of(A + B, A + LOG + B, new Trap("Server.term:term", 1)),
                Arguments.of(A + LOG + B, A + LOG + LOG + B, new Trap("Server.run:log", 0)));
    }

    @ParameterizedTest
    @MethodSource("placesWithoutACounterpart")
    void onlyApproximatesAnAddedOrAmbiguousPlace(String before, String after, Trap trap) throws IOException {
        RewritingLoader release = compile(before);
        RewritingLoader edited = compile(after);
        SiteAlignment alignment = new SiteAlignment(edited, release);

        Parked original = run(edited, trap);
        Parked nearby = run(release, alignment.translate(original.stop()));

        assertThat(nearby.output()).isEqualTo("a");
        assertThat(alignment.isSamePlace(
                        original.stop().arrival(), nearby.stop().arrival()))
                .isFalse();
    }

    @Test
    void tellsTheCallersOfOneSiteApart() throws IOException {
        RewritingLoader build = compile(A + B);
        Parked first = run(build, new Trap("Server.term:term", 0));
        Parked second = run(build, new Trap("Server.term:term", 1));

        assertThat(new SiteAlignment(build, build)
                        .isSamePlace(first.stop().arrival(), second.stop().arrival()))
                .isFalse();
    }

    private RewritingLoader compile(String code) throws IOException {
        Path classes = Files.createTempDirectory(directory, "build");
        Path file = Files.writeString(classes.resolve("Server.java"), TEMPLATE.formatted(code));
        String path = classes.toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "--release=17", "-cp", path, "-d", path, file.toString()))
                .isZero();
        return new RewritingLoader(Programs.class, List.of(classes), List.of("lib."));
    }

    private Parked run(RewritingLoader build, Trap trap) throws IOException {
        Path log = Files.createTempFile(directory, "node", ".log");
        VirtualProcess process = new VirtualProcess(build, log, 0, Duration.ZERO, () -> () -> true);
        try {
            process.preemption().arm("trap", trap);
            process.spawn(
                    "main",
                    () -> ((Runnable) build.loadClass("lib.Server")
                                    .getConstructor()
                                    .newInstance())
                            .run());
            process.awaitIdle();
            List<Stop> stops = process.preemption().takeStops();
            assertThat(stops).hasSize(1);
            return new Parked(stops.get(0), Files.readString(log));
        } finally {
            process.dispose();
        }
    }
}
