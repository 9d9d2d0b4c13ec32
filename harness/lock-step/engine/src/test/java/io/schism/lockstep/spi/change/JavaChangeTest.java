package io.schism.lockstep.spi.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.process.RewritingLoader;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.lockstep.toy.Programs;
import io.schism.results.spi.comparison.ChangeCoverage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The sources are diffs: a line that starts with - is only in the reference, and one with + only in the tested build.
 */
@Tag("ci")
class JavaChangeTest {
    private static final String TEMPLATE = """
            package lib;
            public class Server implements Runnable {
              enum Role { LEADER, FOLLOWER }
              static void use(Object value) {}
              private int term;
              private int index;
              public void run() {
            %s
              }
            }
            """;

    @TempDir
    Path directory;

    private List<String> source = List.of();
    private Path tested;

    @Test
    void ignoresShiftedLinesAndRenumbering() throws IOException {
        JavaChange change = compare("""
                +Runnable first = () -> use(1);
                +use(new Object() { int copy = index; });
                +switch (Role.LEADER) { case FOLLOWER: use(2); }
                 int local = term;
                 Runnable second = () -> use(local);
                 use(new Object() {
                   public int hashCode() { return term; }
                 });
                 switch (Role.valueOf("LEADER")) {
                   case LEADER: use(3);
                 }
                """, "-g --release=8", "-g --release=8");

        assertThat(missed(change, Set.of())).hasSize(3).allMatch(line -> line.startsWith("+"));
    }

    @Test
    void namesOnlyTheChangedMethodsAndTheirFiles() throws IOException {
        assertThat(compare("+use(term);", "-g", "-g").functions())
                .containsOnly(new SourceFunction("lib/Server", "run"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', textBlock = """
            synchronized (this) {|-use(1);|+use(2);|}                  @ false
            -synchronized (this) {|use(1);|-}                          @ true
            }|+synchronized|void other() {|use(1);                     @ true
            }|-volatile|int flag;|void other() {|use(flag);            @ true
            +new java.util.concurrent.CountDownLatch(1).countDown();   @ true
            +use(java.util.concurrent.TimeUnit.SECONDS.toMillis(1));   @ false
            """)
    void tellsWhetherAChangeAltersSynchronization(String diff, boolean expected) throws IOException {
        assertThat(compare(diff.replace('|', '\n'), "-g", "-g").altersSynchronization())
                .isEqualTo(expected);
    }

    @Test
    void ignoresAccessorsThatOnlyOneBuildNeeds() throws IOException {
        JavaChange change = compare("use(new Object() { int copy = index++; });", "-g --release=8", "-g --release=17");

        assertThat(change.coverage(Set.of()).lines()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', textBlock = """
            -use(term < 1);|+use(term <= 1);|use(2);                           @ +use(term <= 1);
            int a = 1, b = 2;|-use(a);|+use(b);                                @ +use(b);
            use(1);|-use(2);|use(3);                                           @ use(3);
            if (term > 0) {|use(1);|-use(2);|}|use(3);                         @ use(1);
            if (term > 0) {|use(1);|-}|use(2);|+}|use(3);                      @ if (term > 0) {
            if (term > 0) {|use(1);|+use(2);|} else {|use(3);|}                @ +use(2);
            +use(2);|use(1);|use(3);|-use(2);|use(4);                          @ +use(2);|use(4);
            +try {|use(1);|-try {|use(2);|} catch (Error e) {}                 @ use(1);
            }|+synchronized|void other() {|use(1);                             @ use(1);
            try (java.io.StringReader r = null) {|use(1);|+r.close();|use(2);|} @ +r.close();
            """)
    void findsTheChangedLines(String diff, String expected) throws IOException {
        for (String options : List.of("-g", "-g:lines")) {
            assertThat(missed(compare(diff.replace('|', '\n'), options, options), Set.of()))
                    .containsExactly(expected.split("\\|"));
        }
    }

    @Test
    void countsALineThatThrowsButNotTheNextOneOrAnUncalledLambda() throws IOException {
        JavaChange change = compare("""
                -Runnable never = () -> use(1);
                +Runnable never = () -> use(2);
                +new StringBuilder(term > 0 ? "a" : "b");
                +index = Integer.parseInt("none");
                +index = 3;
                """, "-g", "-g");

        Set<Integer> reached = run(loader(change), new BitSet());

        assertThat(missed(change, reached)).containsExactly("+Runnable never = () -> use(2);", "+index = 3;");
    }

    @ParameterizedTest
    @CsvSource({"-g --release=8", "-g --release=17"})
    void followsBranchesUpToACallThatThrows(String options) throws IOException {
        JavaChange change = compare("""
                +if (term > 0) {
                +  index = 1;
                +} else {
                +  index = 2;
                +}
                +switch (index) {
                +  case 1: term = 1;
                +  case 2: term = 2; break;
                +  default: term = 3;
                +}
                +index = 4;
                 Integer.parseInt("none");
                """, options, options);

        assertThat(missed(change, run(loader(change), new BitSet())))
                .containsExactly("+  index = 1;", "+  case 1: term = 1;", "+  default: term = 3;");
    }

    @Test
    void keepsWhatOnlyAColdLoaderRunsApart() throws IOException {
        JavaChange change = compare("""
                +  use(1);
                 }
                 static int prepared;
                +static { prepare(); prepared = 1; }
                 static void prepare() {
                +  use(2);
                """, "-g", "-g");
        RewritingLoader loader = loader(change);

        BitSet inInitializers = new BitSet();
        Set<Integer> cold = run(loader, inInitializers);

        assertThat(run(loader, new BitSet())).isEqualTo(cold).hasSize(1);
        assertThat(inInitializers.cardinality()).isEqualTo(2);
    }

    @Test
    void saysThatANewClassWasNeverLoaded() throws IOException {
        JavaChange change = compare("+class Unused {}", "-g", "-g");

        var unused = run(loader(change), new BitSet());

        assertThat(missed(change, Set.of())).containsExactly("+class Unused {}");
        assertThat(change.coverage(Set.of()).note()).contains("never loaded the classes of 1 missed line");
    }

    @ParameterizedTest
    @CsvSource({"-g, -g:none", "-g:none, -g"})
    void measuresNothingWithoutLineNumbers(String referenceOptions, String testedOptions) throws IOException {
        ChangeCoverage coverage =
                compare("+use(1);", referenceOptions, testedOptions).coverage(Set.of());

        assertThat(coverage.lines()).isNull();
        assertThat(coverage.note()).contains("javac -g");
    }

    private JavaChange compare(String diff, String referenceOptions, String testedOptions) throws IOException {
        List<String> both = TEMPLATE.formatted(diff).lines().toList();
        source = both.stream().filter(line -> !line.startsWith("-")).toList();
        tested = compile(source, testedOptions);
        Path reference =
                compile(both.stream().filter(line -> !line.startsWith("+")).toList(), referenceOptions);
        return JavaChange.between(
                List.of(reference), List.of(tested), getClass().getClassLoader());
    }

    private Path compile(List<String> lines, String options) throws IOException {
        Path classes = Files.createTempDirectory(directory, "build");
        Path file = Files.write(
                classes.resolve("Server.java"),
                lines.stream().map(line -> line.replaceFirst("^[-+]", "")).toList());
        List<String> arguments = new ArrayList<>(List.of(options.split(" ")));
        arguments.addAll(List.of(
                "-proc:none", "-Xlint:-options", "-cp", classes.toString(), "-d", classes.toString(), file.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return classes;
    }

    private List<String> missed(JavaChange change, Set<Integer> reached) {
        return change.coverage(reached).missed().stream()
                .filter(file -> file.file().equals("lib/Server.java"))
                .flatMap(file -> file.lines().stream())
                .map(number -> source.get(number - 1))
                .toList();
    }

    private RewritingLoader loader(JavaChange change) {
        RewritingLoader loader = new RewritingLoader(Programs.class, List.of(tested), List.of("lib."));
        loader.coverage().instrumentWith(change.probes());
        return loader;
    }

    private Set<Integer> run(RewritingLoader loader, BitSet inInitializers) throws IOException {
        VirtualProcess process =
                new VirtualProcess(loader, directory.resolve("log"), 0, Duration.ZERO, () -> () -> true);
        try {
            process.spawn(
                    "main",
                    () -> ((Runnable) loader.loadClass("lib.Server")
                                    .getConstructor()
                                    .newInstance())
                            .run());
            process.awaitIdle();
            BitSet lines = new BitSet();
            loader.coverage().drainTo(lines, inInitializers);
            return lines.stream().boxed().collect(Collectors.toSet());
        } finally {
            process.dispose();
        }
    }
}
