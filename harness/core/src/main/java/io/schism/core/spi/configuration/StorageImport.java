package io.schism.core.spi.configuration;

import io.schism.api.environment.ContainerImages;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.storage.Storage;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives a test the storage that a configuration declares for its servers. */
final class StorageImport {

    private StorageImport() {}

    /** Returns the test with that storage, unless it has its own, and notes what it cannot test. */
    static TestSpec addTo(TestSpec test, ServerFile file, Plugins plugins, boolean lockStep, KeyAccount account) {
        if (test.has(TestKey.STORAGE) || file.importer().isEmpty()) {
            return test;
        }
        Optional<EnvironmentProvider> environment = test.find(TestKey.ENV).map(plugins::environment);
        Optional<ImageStore.Provider> images = environment
                .filter(provider -> test.has(TestKey.IMAGE) && provider instanceof ImageStore.Provider)
                .map(ImageStore.Provider.class::cast);
        List<String> storage = declared(file, file.importer().get(), images, account);
        if (storage.isEmpty()) {
            return test;
        }
        if (lockStep) {
            account.note(Fate.DROPPED, "storage", "lock-step keeps the data");
            return test;
        }
        account.note(Fate.TAKEN, "storage " + String.join(",", storage), "");
        if (environment.filter(ContainerImages.class::isInstance).isEmpty()
                && storage.stream().map(Storage::parse).anyMatch(StorageImport::isLostOnlyWithContainer)) {
            account.note(Fate.DROPPED, "the loss of the data directory", "only --env docker replaces containers");
        }
        return test.with(TestKey.STORAGE, storage);
    }

    /**
     * Returns the value of {@code --storage}; empty if the data of all servers is durable.
     */
    private static List<String> declared(
            ServerFile file, ConfigurationImport importer, Optional<ImageStore.Provider> images, KeyAccount account) {
        Deployed deployed = file.deployed();
        Optional<ImageStore.Defaults> image = deployed.image()
                .filter(name -> !Section.PLACEHOLDER.matcher(name).find())
                .filter(_ -> deployed.unread().isEmpty()
                        && !deployed.containers().stream().allMatch(DeployedContainer.UNKNOWN::equals))
                .flatMap(name -> images.flatMap(store -> store.defaults(name)));
        String program = file.model()
                .map(ConfigurationReader::program)
                .orElse(file.system().name());
        List<Storage> all = new ArrayList<>();
        for (int i = 0; i < deployed.servers().size(); i++) {
            DeployedContainer container = deployed.containers().get(i);
            Storage storage = container.storage(deployed.servers().get(i), importer, program, image);
            if (isLostOnlyWithContainer(storage) && container.mayPrepareData(program, image)) {
                account.note(Fate.DROPPED, "the loss of the data directory", "its start script is not run");
                storage = new Storage(Medium.VOLUME, storage.directory());
            } else if (container.mounts().equals(Mounts.UNKNOWN) && !container.equals(DeployedContainer.UNKNOWN)) {
                account.note(Fate.DROPPED, "storage", "its mounts cannot be read");
            }
            all.add(storage);
        }
        if (all.stream().allMatch(storage -> storage.medium() == Medium.VOLUME)) {
            return List.of();
        }
        // A comma separates the items of the list.
        List<String> items =
                all.stream().map(storage -> storage.format().replace(',', '?')).toList();
        return items.stream().distinct().count() == 1 ? items.subList(0, 1) : items;
    }

    private static boolean isLostOnlyWithContainer(Storage storage) {
        return storage.medium().isLostAt(Medium.Event.REPLACED)
                && !storage.medium().isLostAt(Medium.Event.POWER_LOST);
    }
}
