package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.Main;
import io.schism.cli.TestHelp;
import io.schism.distribution.reference.ElectionPlot;
import io.schism.distribution.reference.FoundBugsPage;
import io.schism.distribution.reference.LessonsPage;
import io.schism.distribution.reference.ReferencePage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Checks that the generated documentation is up to date. With {@code -Dpages=write} (see
 * {@code scripts/generate-docs}), regenerates it first.
 */
class ReferencePageTest {
    private static final Path DOCS = Path.of("../../docs");
    private static final Map<String, String> PAGES = pages();

    @ParameterizedTest
    @MethodSource("files")
    void isUpToDate(String file) throws IOException {
        assertUpToDate(file, PAGES.get(file));
    }

    @Test
    @Tag("slow")
    void simulatedElectionsAreUpToDate() throws IOException {
        assertUpToDate("reference/" + ReferencePage.ELECTIONS.file(), ReferencePage.ELECTIONS.text());
        assertUpToDate("reference/elections.svg", ElectionPlot.svg());
    }

    private static void assertUpToDate(String file, String text) throws IOException {
        if ("write".equals(System.getProperty("pages"))) {
            Files.writeString(DOCS.resolve(file), text);
        }
        assertThat(DOCS.resolve(file))
                .as("docs/%s is out of date: run scripts/generate-docs", file)
                .exists()
                .content(StandardCharsets.UTF_8)
                .isEqualTo(text);
    }

    private static Set<String> files() {
        return PAGES.keySet();
    }

    /** Returns the text of every page that needs no simulation, by its path in {@code docs}. */
    private static Map<String, String> pages() {
        Map<String, String> pages = new LinkedHashMap<>();
        for (ReferencePage page : EnumSet.complementOf(EnumSet.of(ReferencePage.ELECTIONS))) {
            pages.put("reference/" + page.file(), page.text());
        }
        pages.put("reference/commands.md", CommandsPage.text());
        CommandLine schism = Main.commandLine();
        TestHelp.showAll(schism.getSubcommands().get("test"));
        pages.put(
                "reference/schemas/test.schema.json",
                TestSchema.text(schism.getSubcommands().get("test").getCommandSpec()));
        pages.put(
                "reference/schemas/nightly.schema.json",
                TestSchema.matrix(schism.getSubcommands().get("test").getCommandSpec()));
        pages.put("found/README.md", FoundBugsPage.text());
        pages.put("learn/README.md", LessonsPage.text());
        return pages;
    }
}
