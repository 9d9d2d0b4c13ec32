package io.schism.ratis.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ties the README's test and its output to {@code examples/state-machine}, which {@code .ci/outside} builds. */
class QuickStartExampleTest {
    private static final Path ROOT = Path.of("../../..");
    private static final Path EXAMPLE = ROOT.resolve("examples/state-machine/src");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "docs/getting-started.md"})
    void pageShowsTheExample(String page) throws IOException {
        assertThat(EXAMPLE.resolve("test/java/QuickStartTest.java")).hasContent(block(page, "java"));
    }

    @Test
    void tutorialShowsTheCurrentVersion() throws IOException {
        String version = find("(<version>.*?</version>)", Files.readString(Path.of("pom.xml")));

        assertThat(block("docs/getting-started.md", "xml")).contains(version);
    }

    @Test
    @Tag("slow")
    void buggyBankFailsAsTheReadmeShows() throws IOException {
        String[] excerpts = block("README.md", "text").split("…\n", -1);

        assertThatThrownBy(() -> runExample(true))
                .cause()
                .isInstanceOf(AssertionError.class)
                .satisfies(failure -> assertThat(failure.getMessage() + "\n").containsSubsequence(excerpts));
    }

    @Test
    @Tag("slow")
    void correctBankPasses() throws Exception {
        runExample(false);
    }

    /** Runs the README's test with the seed in its output. */
    private void runExample(boolean buggy) throws IOException, ReflectiveOperationException {
        String seed = find("seed (\\d+)", block("README.md", "text"));
        compile(block("README.md", "java")
                .replace("new Bank()", "new Bank(" + buggy + ")")
                .replace(".verify()", ".check().seed(" + seed + ").verify()"));
        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
            Class<?> example = loader.loadClass("QuickStartTest");
            Constructor<?> constructor = example.getDeclaredConstructor();
            Method test = example.getDeclaredMethod("replicasAgree");
            constructor.setAccessible(true);
            test.setAccessible(true);
            test.invoke(constructor.newInstance());
        }
    }

    private void compile(String test) throws IOException {
        String[] arguments = {
            "-proc:none",
            "-cp",
            System.getProperty("java.class.path"),
            "-d",
            directory.toString(),
            EXAMPLE.resolve("main/java/Bank.java").toString(),
            Files.writeString(directory.resolve("QuickStartTest.java"), test).toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }

    private static String block(String page, String language) throws IOException {
        return find("(?s)```" + language + "\n(.*?)```", Files.readString(ROOT.resolve(page)));
    }

    private static String find(String regex, String text) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        assertThat(matcher.find()).as(regex).isTrue();
        return matcher.group(1);
    }
}
