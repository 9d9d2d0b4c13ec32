package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The part of a configuration that applies to one program. The parsers fill it in. Not thread-safe. */
final class Section {
    /** Marks a value that a shell, Compose, Kubernetes or a template engine has yet to fill in. */
    static final Pattern PLACEHOLDER = Pattern.compile("[$`]|\\{[{%]|<%");

    /** What a section describes. */
    enum Kind {
        /** Keys that belong to no particular program, such as those at the top of a file. */
        KEYS,
        /** Values for the system in a Helm chart or an installer, which has defaults of its own. */
        VALUES,
        /** A process of the system. */
        SERVER,
        /** A host that runs the system, in an inventory or in a session that visits several. */
        HOST,
        /** A process of another program. */
        OTHER
    }

    /**
     * A key and its value.
     *
     * @param key the name of a flag or a variable, or the path to a value, with dots
     */
    record Entry(String key, String value, Syntax syntax) {
        boolean flag() {
            return syntax == Syntax.FLAG;
        }

        boolean isResolved() {
            return !PLACEHOLDER.matcher(value).find();
        }
    }

    /** Which keys of a section lose against those in a file that it refers to. */
    enum Overrides {
        NOTHING,
        VARIABLES,
        EVERYTHING
    }

    /**
     * A file, a variable or a template that contributes keys.
     *
     * @param datastore whether it is instead the address of a store that takes the place of the servers
     */
    record Reference(String target, Overrides overrides, boolean datastore) {
        /** Throws if it is a datastore. The message continues a sentence about the file. */
        void rejectDatastore(TimeoutModel system) {
            if (datastore) {
                throw new UsageException("uses an external datastore, so it runs no " + system.displayName()
                        + " itself; if that store is " + system.displayName() + ", pass the file that configures it");
            }
        }
    }

    /** What the number of {@link #replicas} says about a cluster. */
    enum Count {
        /** Nothing, as with a pod, of which each machine can have one. */
        UNKNOWN,
        /** It is one item in a list of servers, such as a service or a host. */
        LISTED,
        /** The file says how many there are. */
        STATED
    }

    /**
     * The object, service or group of hosts that a section belongs to.
     *
     * @param name empty if there is none
     * @param isCluster whether it describes a whole cluster, so that another owner describes another
     */
    record Owner(String name, Count count, boolean isCluster) {
        static final Owner NONE = new Owner("", Count.UNKNOWN, false);
    }

    final String name;
    /** Others may append to it, but use {@link #insert} and {@link #remove} otherwise: {@link #value} has an index. */
    final List<Entry> entries = new ArrayList<>();

    final List<Reference> references = new ArrayList<>();

    /** How each key is written, where it stands last. */
    final Map<String, Notation> notations = new LinkedHashMap<>();

    Kind kind;

    /** What starts the members. Only the section of the top level knows it. */
    Optional<Platform> platform = Optional.empty();

    /** The number of processes; 0 if unknown. */
    int replicas;

    /** The image and the command of a container; empty if unknown. */
    String launch = "";

    /** The image of a container, with its tag; empty if unknown. */
    String image = "";

    DeployedContainer container = DeployedContainer.UNKNOWN;

    /** Whether it holds the values of the system's own chart, which spells the keys in its own way. */
    boolean ofChart;

    /** Whether those values are the system's alone, and include no chart for it. */
    boolean exclusive;

    Owner owner = Owner.NONE;

    MountedFiles mounted = MountedFiles.NONE;

    /** The scripts, hooks, probes and containers that run with the server. */
    final Set<String> notRun = new LinkedHashSet<>();

    /** The flags and variables that the server ignores, because it has a file of its own. */
    final List<Entry> superseded = new ArrayList<>();

    /** The values of the first {@link #indexed} entries; empty for a key that has several. */
    private final Map<String, Optional<String>> values = new HashMap<>();

    private int indexed;

    /** The number of references that override keys. */
    private int overriding;

    Section(String name, Kind kind) {
        this.name = name;
        this.kind = kind;
    }

    static Stream<Entry> entriesOf(List<Section> sections) {
        return sections.stream().flatMap(section -> section.entries.stream());
    }

    /** Returns the value of a key, if it has exactly one. */
    Optional<String> value(String key) {
        for (; indexed < entries.size(); indexed++) {
            Entry entry = entries.get(indexed);
            values.merge(entry.key, Optional.of(entry.value), (old, next) -> old.equals(next) ? old : Optional.empty());
        }
        return values.getOrDefault(key, Optional.empty());
    }

    /** Returns whether a key has any value. */
    boolean has(String key) {
        return value(key).isPresent() || values.containsKey(key);
    }

    /** Removes the selected entries from an index on. */
    void remove(int from, Predicate<Entry> selected) {
        entries.subList(from, entries.size()).removeIf(selected);
        forgetValues();
    }

    /** Sets aside the flags and variables of a program that reads only its own file. */
    void supersede(String program) {
        // An image's entry point still reads the variables that hold its secrets.
        Predicate<Entry> ofProgram = entry -> entry.flag()
                || (entry.syntax != Syntax.KEY
                        && entry.key.startsWith(program.toUpperCase(Locale.ROOT) + "_")
                        && !entry.key.endsWith("_PASSWORD"));
        entries.stream().filter(ofProgram).forEach(superseded::add);
        remove(0, ofProgram);
    }

    /** Replaces each variable that has a default, as in Compose and shells. */
    static String withDefaults(String value) {
        return value.replaceAll("\\$\\{\\w+:?-([^{}]*)}", "$1");
    }

    void insert(int index, List<Entry> more) {
        entries.addAll(index, more);
        forgetValues();
    }

    private void forgetValues() {
        values.clear();
        indexed = 0;
    }

    /** Returns whether no file that it refers to overrides any of its keys. */
    boolean isFinal() {
        return overriding == 0;
    }

    /** Returns whether both are processes that start alike, or have names such as {@code om1} and {@code om2}. */
    boolean isSiblingOf(Section other) {
        return kind == Kind.OTHER
                && other.kind == Kind.OTHER
                && (name.replaceAll("\\d+", "0").equals(other.name.replaceAll("\\d+", "0"))
                        || (!launch.isEmpty() && launch.equals(other.launch)));
    }

    /** Gives a syntax to the entries from an index on, apart from flags. */
    void declare(int from, Syntax syntax) {
        entries.subList(from, entries.size())
                .replaceAll(entry -> entry.flag() ? entry : new Entry(entry.key, entry.value, syntax));
    }

    void refer(String target, Overrides overrides) {
        references.add(new Reference(target, overrides, false));
        overriding += overrides == Overrides.NOTHING ? 0 : 1;
    }

    void referToDatastore(String address) {
        references.add(new Reference(address, Overrides.EVERYTHING, true));
        overriding++;
    }

    /** Removes a reference whose keys have been found. */
    void resolve(Reference reference) {
        if (references.remove(reference) && reference.overrides() != Overrides.NOTHING) {
            overriding--;
        }
    }

    void include(Section other) {
        entries.addAll(other.entries);
        references.addAll(other.references);
        notations.putAll(other.notations);
        overriding += other.overriding;
        notRun.addAll(other.notRun);
        superseded.addAll(other.superseded);
        owner = owner.equals(Owner.NONE) ? other.owner : owner;
        mounted = mounted.equals(MountedFiles.NONE) ? other.mounted : mounted;
    }
}
