package io.schism.nightly.internal.plan;

import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.text.TextFiles;
import io.schism.core.spi.configuration.PropertiesFile;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the system of a target that has only the user's cluster. */
final class NamedSystem {
    private NamedSystem() {}

    /**
     * Returns the system whose properties the file has, or that of {@code --plugin}, or else the one that the image or the file of the cluster mentions outside
     * comments. Empty if there is none, or more than one.
     */
    static Optional<String> in(TestSpec target, Plugins plugins) {
        if (TestKey.OWN_CLUSTER.stream().noneMatch(target::has)) {
            return Optional.empty();
        }
        Optional<DatabaseProvider> owner = target.find(TestKey.FROM)
                .flatMap(file -> PropertiesFile.systemOf(TextFiles.read(Path.of(file)), plugins.systems()));
        if (owner.isPresent()) {
            return owner.map(DatabaseProvider::name);
        }
        Stream<String> files = Stream.of(TestKey.COMPOSE, TestKey.FROM)
                .flatMap(key -> target.find(key).stream())
                .map(Path::of)
                .map(file -> file.getFileName() + "\n" + TextFiles.read(file).replaceAll("(?m)(^|\\s)#.*", ""));
        String text = Stream.concat(target.find(TestKey.IMAGE).stream(), files).collect(Collectors.joining("\n"));
        List<String> names = plugins.userSystems().isEmpty()
                ? plugins.systemNames().stream()
                        .filter(name -> Pattern.compile("(?i)(?<![a-z])" + Pattern.quote(name) + "(?![a-z])")
                                .matcher(text)
                                .find())
                        .toList()
                : plugins.userSystems().stream().map(DatabaseProvider::name).toList();
        return names.stream().findFirst().filter(only -> names.size() == 1);
    }
}
