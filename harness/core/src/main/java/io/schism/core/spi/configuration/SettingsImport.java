package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.timeouts.DeploymentProfile;
import java.util.Optional;

/** Turns the keys of a configuration into settings, and makes sure that each has a fate, whatever the system. */
final class SettingsImport {

    static final String OF_OTHERS = "other members' values; all get the first's";

    private SettingsImport() {}

    /** Returns the first server's settings, which all nodes get, with an account of all keys of all servers. */
    static Imported of(ServerFile file, SystemOptions options, boolean lockStep) {
        Imported imported = file.importer()
                .map(importer -> ServerFile.about(
                        file.path(),
                        () -> importer.importConfiguration(RemainingKeys.forImporter(file.first()), options, lockStep)))
                .orElseGet(() -> TimeoutImport.of(file, options.settings()));
        KeyAccount account = beyondKeys(file);
        account.addAll(imported.account());
        file.importer()
                .ifPresent(importer -> file.deployed().servers().stream()
                        .flatMap(other -> other.keys().stream())
                        .filter(key -> !file.first().keys().contains(key) && importer.isSetting(key))
                        .forEach(key -> account.drop(key, OF_OTHERS)));
        RemainingKeys.settle(file.first(), "the run has no counterpart", account);
        file.deployed().servers().forEach(server -> RemainingKeys.settle(server, OF_OTHERS, account));
        return new Imported(imported.settings(), account);
    }

    /** Returns the fates of what affects the servers, but is none of their keys. It runs no program. */
    static KeyAccount beyondKeys(ServerFile file) {
        KeyAccount account = new KeyAccount();
        if (file.first().reader() != Reader.SERVER) {
            dropAdditions(file, account);
        }
        account.addAll(file.deployed().account());
        file.deployed().unread().forEach(name -> account.note(Fate.DROPPED, name, "not in the file or beside it"));
        return account;
    }

    /** The file of an installer or a product has only what the user has changed. Schism does not guess the rest. */
    private static void dropAdditions(ServerFile file, KeyAccount account) {
        Optional<DeploymentProfile> product =
                file.first().deployment().filter(_ -> file.first().reader() == Reader.PRODUCT);
        String instead = product.flatMap(profile -> file.importer().flatMap(importer -> importer.renderedBy(profile)))
                .orElse("the rendered pod or unit, or docker inspect's output");
        account.note(
                Fate.DROPPED,
                "the flags that " + product.map(DeploymentProfile::id).orElse("the installer or chart") + " adds",
                file.importer().isPresent() ? "to test them, pass " + instead : "the test runs servers of its own");
    }
}
