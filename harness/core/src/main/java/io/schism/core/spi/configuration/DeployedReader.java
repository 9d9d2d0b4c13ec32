package io.schism.core.spi.configuration;

import static io.schism.core.spi.configuration.Section.withDefaults;

import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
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
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Collects all keys of the servers in a configuration, and in the files that it refers to. Not thread-safe. */
final class DeployedReader {

    /** A script can load variables that name the server's own file. */
    private static final int MAX_DEPTH = 3;

    /** A version, or the tag of an image, such as {@code v3.5.21} or {@code 3.5.21-0}. */
    private static final Pattern VERSION = Pattern.compile("v?(\\d+\\.\\d+(?:\\.\\d+)?)(?:[-+_@].*)?");

    private final Path file;
    private final String program;
    private final TimeoutModel system;
    private final ReferencedFiles files;
    private final Set<String> unread = new LinkedHashSet<>();

    /** The keys of a product's file that do not name the server. */
    private final Set<String> ofProduct = new LinkedHashSet<>();

    DeployedReader(Path file, TimeoutModel system) {
        this.file = file;
        this.system = system;
        program = ConfigurationReader.program(system);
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
        reader.patches(members).forEach(reference -> unread.add(Secrets.maskMessage(reference.target())));
        members.forEach(member -> complete(member, 1));
        Optional<Reader> audience = reader.audience(members);
        if (audience.isEmpty()) {
            if (reader.hasValues()) {
                throw new UsageException("has the values of a chart, but none that shows which server it runs;"
                        + " pass what helm template prints for them");
            }
            return Optional.empty();
        }
        Clusters.requireOne(members, true);
        members.forEach(member -> reader.requireInForce(member, members, audience.get() == Reader.PRODUCT));
        List<Section> servers = servers(members, audience.get());
        if (audience.get() == Reader.SERVER && system instanceof ConfigurationImport) {
            servers.forEach(this::requireOwnFlags);
        }
        Optional<String> image =
                Optional.of(withDefaults(servers.getFirst().image)).filter(name -> !name.isEmpty());
        Optional<String> version =
                image.isPresent() || audience.get() == Reader.SERVER ? Optional.empty() : takeVersion(servers, members);
        var deployment = reader.deployment(members);
        return Optional.of(new Deployed(
                servers.stream()
                        .map(server -> new Server(keys(server), audience.get(), Optional.of(deployment)))
                        .toList(),
                servers.stream().map(server -> server.container).toList(),
                image,
                version,
                Clusters.deployedSize(members, deployment),
                List.copyOf(unread),
                account(servers),
                files.all()));
    }

    /** Returns the processes and hosts among the members, or else one section with the keys of all. */
    private List<Section> servers(List<Section> members, Reader audience) {
        List<Section> servers = members.stream()
                .filter(member -> member.kind == Kind.SERVER || member.kind == Kind.HOST)
                .toList();
        if (!servers.isEmpty()) {
            return servers;
        }
        Section whole = new Section(file.toString(), Kind.KEYS);
        for (Section member : members) {
            int earlier = whole.entries.size();
            whole.include(member);
            // The other keys and the image of a product are its own.
            if (audience == Reader.PRODUCT && member.kind != Kind.VALUES) {
                Predicate<Entry> own =
                        entry -> entry.syntax() == Syntax.KEY && !new KeyOwners(program).namesProgram(entry.key());
                member.entries.stream().filter(own).forEach(entry -> ofProduct.add(Secrets.maskMessage(entry.key())));
                whole.remove(earlier, own);
            } else if (whole.image.isEmpty()) {
                whole.image = member.image;
            }
        }
        whole.container = members.size() == 1 && audience == Reader.SERVER
                ? members.getFirst().container
                : DeployedContainer.UNKNOWN;
        return List.of(whole);
    }

    /** Without a start of the server, all flags pass for its own. Short options show that they are not. */
    private void requireOwnFlags(Section server) {
        if (server.kind == Kind.KEYS
                && keys(server).stream()
                        .anyMatch(
                                key -> key.syntax() == Syntax.FLAG && key.name().length() == 1)) {
            throw new UsageException("has commands, but none that plainly starts " + program
                    + "; pass the running server's command line, as ps prints it, or the output of docker inspect");
        }
    }

    /** Moves the version out of the keys of a chart or an installer. */
    private Optional<String> takeVersion(List<Section> servers, List<Section> members) {
        // In other places, a bare "version" is that of the file's format or of another program.
        boolean own = members.stream().anyMatch(member -> member.kind == Kind.VALUES);
        Pattern key = Pattern.compile("(?i)(?:(?:local|spec)\\.)?(?:image\\.?tag" + (own ? "|version" : "") + ")|"
                + "(?:.*\\.)?" + program + "_?(?:ver|version|release|image_?tag)");
        Predicate<Entry> isVersion = entry -> key.matcher(entry.key()).matches()
                && VERSION.matcher(entry.value()).matches();
        Optional<Entry> first =
                servers.getFirst().entries.stream().filter(isVersion).findFirst();
        first.ifPresent(entry -> servers.forEach(server -> server.remove(0, entry::equals)));
        return first.map(entry -> VERSION.matcher(entry.value()).replaceFirst("$1"));
    }

    private KeyAccount account(List<Section> servers) {
        KeyAccount account = new KeyAccount();
        ofProduct.forEach(
                key -> account.note(Fate.IGNORED, key, "the product's own; " + program + " does not read it"));
        String image = withDefaults(servers.getFirst().image);
        for (Section server : servers) {
            server.notRun.forEach(name -> account.note(Fate.DROPPED, name, "the run starts only the server"));
            for (Entry entry : server.superseded) {
                if (entry.key().matches("(?i).*config[-_]file")) {
                    account.note(Fate.REPLACED, entry.key(), "the keys of that file");
                } else {
                    account.note(Fate.IGNORED, entry.key(), "the server reads only its configuration file");
                }
            }
            if (!server.image.isEmpty() && !withDefaults(server.image).equals(image)) {
                account.note(Fate.DROPPED, "image " + withDefaults(server.image), SettingsImport.OF_OTHERS);
            }
        }
        return account;
    }

    private ConfigurationReader reader(String text) {
        return new ConfigurationReader(file.toString(), text, system, Optional.empty(), Optional.of(files));
    }

    /** Adds the keys of the files that a section refers to. */
    private void complete(Section section, int depth) {
        section.references.forEach(reference -> reference.rejectDatastore(system));
        int overridden = 0; // the keys of files that the section's own keys override; a later file wins
        for (Reference reference : List.copyOf(section.references)) {
            String target = withDefaults(reference.target());
            Optional<String> text = depth > MAX_DEPTH ? Optional.empty() : files.read(target);
            if (text.isPresent()) {
                List<Entry> entries = new ArrayList<>();
                for (Section other : reader(text.get()).members()) {
                    complete(other, depth + 1);
                    entries.addAll(other.entries);
                    section.superseded.addAll(other.superseded);
                }
                section.resolve(reference);
                if (reference.overrides() == Overrides.EVERYTHING) {
                    section.supersede(program);
                    overridden = 0;
                }
                if (reference.overrides() == Overrides.NOTHING) {
                    section.insert(overridden, entries);
                    overridden += entries.size();
                } else {
                    section.insert(section.entries.size(), entries);
                }
            } else if (isSupplement(reference, section)) {
                unread.add(Secrets.maskMessage(target));
            } else {
                throw missing(target);
            }
        }
    }

    private static UsageException missing(String target) {
        String name = Secrets.maskMessage(target);
        if (target.contains("://")) {
            return new UsageException("takes its settings from " + name
                    + ", which Schism does not fetch; pass the file that it leads to");
        }
        if (Section.PLACEHOLDER.matcher(target).find()) {
            return new UsageException("leaves its settings to " + name
                    + "; pass the rendered file, or what docker inspect prints for the running container");
        }
        return new UsageException("refers to " + name + "; put a copy named " + name.replaceFirst(".*/(?=.)", "")
                + " beside it, or pass that file");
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
                // The keys that it carried have taken its place.
                .filter(entry -> !entry.value().isEmpty()
                        || !ConfigurationParser.CARRIER.matcher(entry.key()).matches())
                .map(entry -> new Entry(entry.key(), withDefaults(entry.value()), entry.syntax()))
                .map(entry -> new Assignment(entry.key(), entry.value(), entry.syntax(), entry.isResolved()))
                .toList();
    }
}
