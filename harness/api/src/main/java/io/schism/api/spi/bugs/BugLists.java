package io.schism.api.spi.bugs;

import io.schism.api.system.DatabaseProvider;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/** Parses the list of each system once, because every review of a running test asks for it. Thread-safe. */
final class BugLists {
    private static final Map<DatabaseProvider, List<KnownBug>> PARSED = new WeakHashMap<>();
    private static final Map<String, List<KnownBug>> OF_LIBRARY = new HashMap<>();

    private BugLists() {}

    static synchronized List<KnownBug> of(DatabaseProvider provider) {
        return PARSED.computeIfAbsent(provider, BugLists::parse);
    }

    static synchronized List<KnownBug> ofLibrary(String library, DatabaseProvider product) {
        return OF_LIBRARY.computeIfAbsent(
                library,
                name -> KnownBug.parse(
                                KnownBugs.resource(product, name + ".yaml").orElse(""))
                        .stream()
                        .map(bug -> bug.with("reproducer", "").with("control", ""))
                        .toList());
    }

    private static List<KnownBug> parse(DatabaseProvider provider) {
        String name = KnownBugs.of(provider).sharedList().orElse(provider.name()) + ".yaml";
        try {
            return KnownBug.parse(KnownBugs.resource(provider, name).orElse("")).stream()
                    .map(bug -> withTest(provider, bug)
                            .with("system", provider.name())
                            .with("builtin", true))
                    .toList();
        } catch (InputException e) {
            throw new UsageException("META-INF/schism/bugs/" + name + ", " + e.getMessage(), e);
        }
    }

    private static KnownBug withTest(DatabaseProvider provider, KnownBug bug) {
        return bug.reproducerFile()
                .filter(file -> TestFile.hasExtension(Path.of(file)))
                .map(file -> KnownBugs.resource(provider, file)
                        .orElseThrow(() -> new UsageException("the reproducer " + file + " is missing; add it")))
                .map(text -> bug.with("reproducer", TestFile.parse(text).toMap()))
                .orElse(bug);
    }
}
