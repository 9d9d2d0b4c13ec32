package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.PropertiesImport;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.base.InputException;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A configuration, with the system that it belongs to and the servers that it describes.
 *
 * @param model empty for a {@link PropertiesImport}
 */
record ServerFile(Path path, String text, DatabaseProvider system, Optional<TimeoutModel> model, Deployed deployed) {

    /** Returns the first system whose configuration a file is, or the named one. */
    static ServerFile of(Path file, Optional<String> named, Plugins plugins) {
        String text = TextFiles.read(file);
        List<DatabaseProvider> candidates =
                named.map(name -> List.of(plugins.system(name))).orElseGet(plugins::systems);
        DatabaseProvider owner =
                PropertiesFile.systemOf(text, plugins.systems()).orElse(null);
        if (owner instanceof PropertiesImport properties) {
            if (candidates.stream().noneMatch(system -> system.name().equals(owner.name()))) {
                throw new UsageException(file + " configures " + owner.name() + ", not " + named.orElseThrow()
                        + "; pass --system " + owner.name());
            }
            return new ServerFile(
                    file,
                    text,
                    owner,
                    Optional.empty(),
                    about(file, () -> PropertiesFile.read(file, text, properties)));
        }
        if (candidates.size() == 1 && candidates.getFirst() instanceof PropertiesImport properties) {
            throw new UsageException(file + " is not " + properties.fileDescription()
                    + "; pass that file by itself, as the server has it, or test a Compose file with --compose");
        }
        List<InputException> refusals = new ArrayList<>();
        List<String> names = new ArrayList<>();
        StringBuilder others = new StringBuilder();
        for (DatabaseProvider system : candidates) {
            if (system instanceof PropertiesImport properties) {
                others.append(", nor ").append(properties.fileDescription()).append(" by itself");
            } else if (system instanceof Tunable tunable) {
                TimeoutModel model = tunable.timeoutModel();
                names.add(model.displayName());
                try {
                    Optional<Deployed> deployed = about(file, () -> new DeployedReader(file, model).read(text));
                    if (deployed.isPresent()) {
                        return new ServerFile(file, text, system, Optional.of(model), deployed.get());
                    }
                } catch (InputException e) {
                    refusals.add(e);
                }
            }
        }
        if (!refusals.isEmpty()) {
            throw refusals.getLast();
        }
        throw new UsageException(
                names.isEmpty()
                        ? "--from cannot read a configuration of " + named.orElseThrow() + "; use --set"
                        : file + " is no configuration of a server of "
                                + String.join(" or ", names.stream().distinct().toList())
                                + others
                                + "; pass the file that starts or configures one");
    }

    /** Returns what imports all keys; empty if the system takes only those that {@code tune} does. */
    Optional<ConfigurationImport> importer() {
        Object reader = model.isPresent() ? model.get() : system;
        return reader instanceof ConfigurationImport importer ? Optional.of(importer) : Optional.empty();
    }

    Server first() {
        return deployed.servers().getFirst();
    }

    /** Runs a step whose errors continue a sentence about the file. */
    static <T> T about(Path file, Supplier<T> step) {
        try {
            return step.get();
        } catch (InputException e) {
            throw new UsageException(file + " " + e.getMessage(), e);
        }
    }
}
