package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import io.schism.core.spi.configuration.Section.Overrides;
import io.schism.core.spi.configuration.Section.Reference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects all keys of the servers in a configuration, and in the files that it refers to. Not thread-safe. */
final class DeployedReader {

    /** A script can load variables that name the server's own file. */
    private static final int MAX_DEPTH = 3;

    private final Path file;
    private final TimeoutModel system;
    private final ReferencedFiles files;
    private final Set<String> unread = new LinkedHashSet<>();

    DeployedReader(Path file, TimeoutModel system) {
        this.file = file;
        this.system = system;
        files = new ReferencedFiles(file);
    }

    /**
     * Returns the servers; empty if the text is no configuration of the system.
     *
     * @throws UsageException if it is malformed or incomplete; the message continues a sentence about the file
     */
    Optional<Deployed> read(String text) {
        ConfigurationReader reader = reader(text);
        List<Section> members = reader.members();
        members.forEach(member -> complete(member, 1));
        Optional<Reader> audience = reader.audience(members);
        if (audience.isEmpty()) {
            return Optional.empty();
        }
        members.forEach(member -> reader.requireInForce(member, members, audience.get() == Reader.PRODUCT));
        List<Section> servers = members.stream()
                .filter(member -> member.kind == Kind.SERVER || member.kind == Kind.HOST)
                .toList();
        if (servers.isEmpty()) {
            Section whole = new Section(file.toString(), Kind.KEYS);
            members.forEach(whole::include);
            whole.image = audience.get() == Reader.PRODUCT ? "" : members.get(0).image;
            whole.container = members.size() == 1 && audience.get() == Reader.SERVER
                    ? members.get(0).container
                    : DeployedContainer.UNKNOWN;
            servers = List.of(whole);
        }
        var deployment = reader.deployment(members);
        return Optional.of(new Deployed(
                servers.stream()
                        .map(server -> new Server(keys(server), audience.get(), Optional.of(deployment)))
                        .toList(),
                servers.stream().map(server -> server.container).toList(),
                Optional.of(withDefaults(servers.get(0).image)).filter(image -> !image.isEmpty()),
                ConfigurationReader.size(members, deployment),
                List.copyOf(unread),
                files.all()));
    }

    private ConfigurationReader reader(String text) {
        return new ConfigurationReader(file.toString(), text, system, Optional.empty(), Optional.of(files));
    }

    /** Adds the keys of the files that a section refers to. */
    private void complete(Section section, int depth) {
        section.references.forEach(reference -> reference.rejectDatastore(system));
        for (Reference reference : List.copyOf(section.references)) {
            String target = reference.target();
            Optional<String> text = depth > MAX_DEPTH ? Optional.empty() : files.read(target);
            if (text.isPresent()) {
                List<Entry> entries = new ArrayList<>();
                for (Section other : reader(text.get()).members()) {
                    complete(other, depth + 1);
                    entries.addAll(other.entries);
                }
                if (reference.overrides() == Overrides.EVERYTHING) {
                    section.remove(0, any -> true);
                }
                section.insert(reference.overrides() == Overrides.NOTHING ? 0 : section.entries.size(), entries);
            } else if (isSupplement(reference, section)) {
                unread.add(Secrets.maskMessage(target));
            } else {
                throw new UsageException(
                        "refers to " + target + "; put a copy with the same name beside it, or pass that file");
            }
        }
    }

    /** Returns whether the section says something about its server even without what it refers to. */
    private static boolean isSupplement(Reference reference, Section section) {
        return switch (reference.overrides()) {
            case NOTHING -> true;
            case VARIABLES -> section.entries.stream().anyMatch(entry -> entry.flag() && entry.isResolved());
            case EVERYTHING -> reference.target().startsWith("$");
        };
    }

    private static List<Assignment> keys(Section server) {
        return server.entries.stream()
                .map(entry -> new Entry(entry.key(), withDefaults(entry.value()), entry.syntax()))
                .map(entry -> new Assignment(entry.key(), entry.value(), entry.syntax(), entry.isResolved()))
                .toList();
    }

    /** Replaces each variable that has a default, as in Compose and shells. */
    private static String withDefaults(String value) {
        return value.replaceAll("\\$\\{\\w+:?-([^{}]*)}", "$1");
    }
}
