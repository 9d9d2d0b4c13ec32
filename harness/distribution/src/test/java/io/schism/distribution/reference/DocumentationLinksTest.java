package io.schism.distribution.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that the targets of Markdown links, the pages that the code names, and the tests of tolerances exist. */
class DocumentationLinksTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Set<String> SKIPPED_DIRECTORIES = Set.of("target", "runs", "node_modules");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`\n]*`");
    private static final Pattern RELATIVE_LINK = Pattern.compile("(?:]\\(|<img src=\")(?![a-z]+:)([^)\"\\s]+)[)\"]");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*)$");
    private static final Pattern TEST_NAME = Pattern.compile("`(\\w+(?:Test|IT)(?:#\\w+)?)`");

    /** The lookbehind follows the literal, so that the matcher can skip ahead to each {@code docs/}. */
    private static final Pattern PAGE_PATH = Pattern.compile("docs/(?<![\\w/]docs/)[\\w/-]+\\.md(#[\\w-]+)?");

    @Test
    void everyRelativeLinkResolves() throws IOException {
        List<Path> pages = pages();
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            brokenLinks(page).forEach(link -> broken.add(ROOT.relativize(page) + ": " + link));
        }

        assertThat(pages).contains(ROOT.resolve("README.md"));
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageNamedInMainSourcesExists() throws IOException {
        Set<String> named = new HashSet<>();
        for (Path file : files(ROOT)) {
            String name = ROOT.relativize(file).toString();
            if (name.matches(".*/src/main/.*\\.(java|properties|sh|txt)|docs/.*\\.(json|ya?ml)")) {
                PAGE_PATH.matcher(Files.readString(file)).results().forEach(match -> named.add(match.group()));
            }
        }

        assertThat(named).isNotEmpty().allMatch(link -> resolves(ROOT.resolve("README.md"), link));
    }

    @Test
    void everyStandaloneScriptIsLinkedFromAPage() throws IOException {
        Set<Path> linked = new HashSet<>();
        for (Path page : pages()) {
            links(page).forEach(link -> linked.add(page.resolveSibling(link).normalize()));
        }

        assertThat(files(ROOT.resolve("findings"))).isNotEmpty().allMatch(linked::contains, "a page links to it");
    }

    @Test
    void everyTestOfAToleranceExists() throws IOException {
        List<String> named = TEST_NAME
                .matcher(Files.readString(ROOT.resolve("docs/tolerances.md")))
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(named).isNotEmpty();
        assertThat(missingTests(named)).isEmpty();
    }

    @Test
    void reportsMissingTests() throws IOException {
        String self = getClass().getSimpleName();

        assertThat(missingTests(List.of(self, self + "#reportsMissing", self + "#gone", "GoneTest")))
                .containsExactly(self + "#gone", "GoneTest");
    }

    @Test
    void reportsMissingFilesAndAnchors(@TempDir Path directory) throws IOException {
        Path page = Files.writeString(directory.resolve("page.md"), """
                # Use `--env ssh`, then wait
                [a](#use---env-ssh-then-wait) [b](page.md) [c](https://example.com) `[d](code.md)`
                [e](gone.md) [f](page.md#comment) <img src="gone.png">
                ```
                # comment
                ```
                """);

        assertThat(brokenLinks(page)).containsExactly("gone.md", "page.md#comment", "gone.png");
    }

    /** Returns the names, each a class with an optional {@code #} and the start of a method, that match no test. */
    private static List<String> missingTests(List<String> names) throws IOException {
        Map<String, List<Path>> byName = files(ROOT).stream()
                .collect(Collectors.groupingBy(file -> file.getFileName().toString()));
        List<String> missing = new ArrayList<>();
        for (String name : names) {
            String[] parts = name.split("#", 2);
            boolean found = false;
            for (Path file : byName.getOrDefault(parts[0] + ".java", List.of())) {
                found |= parts.length == 1 || Files.readString(file).contains("void " + parts[1]);
            }
            if (!found) {
                missing.add(name);
            }
        }
        return missing;
    }

    private static List<Path> pages() throws IOException {
        return files(ROOT).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
    }

    private static Stream<String> links(Path page) throws IOException {
        return RELATIVE_LINK
                .matcher(CODE_SPAN.matcher(withoutCodeBlocks(page)).replaceAll(""))
                .results()
                .map(match -> match.group(1));
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        return links(page).filter(link -> !resolves(page, link)).toList();
    }

    private static boolean resolves(Path page, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        try {
            return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the anchors that GitHub derives from the headings of a page. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        Matcher heading = HEADING.matcher(withoutCodeBlocks(page));
        while (heading.find()) {
            anchors.add(heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-'));
        }
        return anchors;
    }

    private static String withoutCodeBlocks(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /** Lists the files below a directory, without hidden files and the output of builds and runs. */
    private static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                boolean output = SKIPPED_DIRECTORIES.contains(name)
                        && !ROOT.relativize(entry).toString().contains("src/main/");
                if (name.startsWith(".") || output || Files.isSymbolicLink(entry)) {
                    continue;
                }
                files.addAll(Files.isDirectory(entry) ? files(entry) : List.of(entry));
            }
        }
        return files;
    }
}
