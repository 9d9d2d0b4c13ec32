package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.InputException;
import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognizes the keys of one system: its timeouts, and those of its servers and installers. Not thread-safe. */
final class KnownKeys {
    private final TimeoutModel system;
    private final String program;
    private final Map<DeploymentProfile, List<Entry>> samples = new HashMap<>();
    private final Map<Entry, Boolean> timeoutEntries = new HashMap<>();
    private final Optional<ServerKeys> serverKeys;

    /** @param program the name of the system's executable */
    KnownKeys(TimeoutModel system, String program) {
        this.system = system;
        this.program = program;
        serverKeys = Stream.of(ServerKeys.values())
                .filter(keys -> sample(system.deployments().getFirst()).stream()
                        .anyMatch(entry -> keys.identifies(entry.key())))
                .findFirst();
    }

    /** Returns how the system's server spells its keys, if that is known. */
    Optional<ServerKeys> ofServer() {
        return serverKeys;
    }

    /** Returns whether an entry sets a timeout, or is one of this system that may. */
    boolean mentionsTimeout(List<Entry> entries) {
        return entries.stream()
                .anyMatch(entry -> isTimeout(entry)
                        || (isUnknownTimeout(entry)
                                && (entry.key() + entry.value())
                                        .toLowerCase(Locale.ROOT)
                                        .contains(program)));
    }

    /** Returns the entries of the configuration that a deployment suggests. */
    List<Entry> sample(DeploymentProfile deployment) {
        return samples.computeIfAbsent(
                deployment,
                any -> Section.entriesOf(ConfigurationParser.parse(
                                deployment.configuration(deployment.defaults()), program, Optional.empty()))
                        .toList());
    }

    boolean isTimeout(Entry entry) {
        return timeoutEntries.computeIfAbsent(
                entry, any -> system.deployments().stream().anyMatch(each -> isTimeout(entry, each)));
    }

    static boolean isTimeout(Entry entry, DeploymentProfile deployment) {
        try {
            return deployment.parse(Map.of(entry.key(), entry.value())).isPresent();
        } catch (InputException malformedValue) {
            return true;
        }
    }

    /** A system with a sleeping timer has no key for its heartbeat, so such a key is the embedding product's. */
    boolean isUnknownTimeout(Entry entry) {
        return !isTimeout(entry)
                && system.settingFor(entry.key()).isEmpty()
                && ConfigurationParser.TIMEOUT
                        .matcher(entry.key() + " " + entry.value())
                        .results()
                        .anyMatch(found -> system.timer() == TimeoutModel.Timer.TICKING
                                || !found.group().matches("(?i)heartbeat.*"));
    }

    boolean isOfServer(Section section) {
        return section.kind == Kind.SERVER
                || (section.kind != Kind.VALUES
                        && section.entries.stream()
                                .anyMatch(entry -> serverKeys
                                        .filter(keys -> keys.identifies(entry.key()))
                                        .isPresent()));
    }

    boolean hasInstallerVariables(Section section) {
        return section.entries.stream().anyMatch(entry -> entry.key().matches("(?:.*\\.)?" + program + "_.*"));
    }

    boolean hasKeyInCamelCase(Section section) {
        return serverKeys.stream()
                .anyMatch(own -> ServerKeys.keys(section, Syntax.KEY).anyMatch(own::identifiesInCamelCase));
    }
}
