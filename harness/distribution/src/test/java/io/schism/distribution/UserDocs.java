package io.schism.distribution;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The Java names that the guides and examples show.
 *
 * @param types simple names of top-level types, among other words
 * @param members names of methods, fields and nested types, among other words
 */
record UserDocs(Set<String> types, Set<String> members) {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern IMPORT = Pattern.compile("import (?:static )?io\\.schism\\.[a-z.]+(\\w+)");
    private static final Pattern CODE = Pattern.compile("(?s)(```java.*?```)|```.*?```|(`[^`\\n]+`)");

    /** What is no Java name: a string literal, and words that hyphens join, such as {@code ALL-UNNAMED}. */
    private static final Pattern NO_NAME = Pattern.compile("\"[^\"\\n]*\"|\\b\\w+(?:-\\w+)+");

    private static final Pattern TYPE = Pattern.compile("\\b([A-Z]\\w+)");
    private static final Pattern MEMBER = Pattern.compile("(\\w+)\\(|(?:::|`|\\.)(\\w+)|\\b([A-Z]\\w*)");

    /** Reads them from the repository. */
    static UserDocs read() throws IOException {
        List<String> examples = texts(files(".java", "examples"));
        List<Path> pages = new ArrayList<>(files(".md", "examples", "docs/how-to", "docs/reference"));
        Stream.of("README.md", "checkers/README.md", "harness/systems/sofajraft/README.md", "docs/getting-started.md")
                .forEach(page -> pages.add(ROOT.resolve(page)));
        return of(examples, texts(pages));
    }

    /** Finds them in the texts of Java files and of Markdown pages. */
    static UserDocs of(List<String> examples, List<String> pages) {
        List<String> snippets =
                pages.stream().flatMap(page -> matches(CODE, page)).toList();
        return new UserDocs(
                Stream.concat(matches(IMPORT, examples), matches(TYPE, snippets))
                        .collect(toSet()),
                Stream.concat(matches(MEMBER, examples), matches(MEMBER, snippets))
                        .collect(toSet()));
    }

    /** Returns the files with a suffix below some directories of the repository. */
    static List<Path> files(String suffix, String... directories) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String directory : directories) {
            files.addAll(ModuleBoundariesTest.files(ROOT.resolve(directory)));
        }
        return files.stream().filter(file -> file.toString().endsWith(suffix)).toList();
    }

    /** Returns every group that the pattern captures in the text. */
    static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .flatMap(match -> IntStream.rangeClosed(1, match.groupCount()).mapToObj(match::group))
                .filter(Objects::nonNull);
    }

    private static Stream<String> matches(Pattern pattern, List<String> texts) {
        return texts.stream()
                .flatMap(text -> matches(pattern, NO_NAME.matcher(text).replaceAll(" ")));
    }

    private static List<String> texts(List<Path> files) throws IOException {
        List<String> texts = new ArrayList<>();
        for (Path file : files) {
            texts.add(Files.readString(file));
        }
        return texts;
    }
}
