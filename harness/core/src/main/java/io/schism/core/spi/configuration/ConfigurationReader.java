package io.schism.core.spi.configuration;

import static io.schism.core.spi.configuration.Section.entriesOf;

import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the timeouts of the members in a configuration, and checks that nothing else decides them. */
final class ConfigurationReader {
    private static final Pattern PRE_VOTE = Pattern.compile("(?i).*pre[-_]?vote");

    private final String path;
    private final TimeoutModel system;
    private final Optional<DeploymentProfile> known;
    private final DeploymentProfile plain;
    private final String program;
    private final boolean allKeys;
    private final List<Section> sections;
    private final KnownKeys keys;
    private final Optional<ReferencedFiles> beside;

    /** @param files present if all keys matter, and not only the timeouts */
    ConfigurationReader(
            String path,
            String text,
            TimeoutModel system,
            Optional<DeploymentProfile> known,
            Optional<ReferencedFiles> files) {
        this.path = path;
        this.system = system;
        this.known = known;
        allKeys = files.isPresent();
        plain = system.deployments().get(0);
        program = program(system);
        keys = new KnownKeys(system, program);
        beside = files.or(() -> ReferencedFiles.ofUnit(path, text));
        try {
            sections = ConfigurationParser.parse(
                    text, program, files, beside.or(() -> ReferencedFiles.ofCompose(path, text)));
        } catch (InputException e) {
            throw files.isPresent() ? e : incomplete(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the name of a system's executable. */
    static String program(TimeoutModel system) {
        return system.displayName().replaceFirst(".* ", "").toLowerCase(Locale.ROOT);
    }

    Configuration read() {
        List<Section> members = members();
        Clusters.requireOne(members, false);
        List<DeploymentProfile> named = namedDeployments();
        DeploymentProfile deployment = deployment(named, members);
        DeploymentProfile spelling = ownerOfKeys(members, deployment);
        boolean stated = entriesOf(members).anyMatch(entry -> KnownKeys.isTimeout(entry, spelling));
        boolean ofProduct = isOfProduct(named);
        boolean ofServer = members.stream().anyMatch(keys::isOfServer)
                || ((known.isPresent() || deployment.isNamedIn(path))
                        && keys.ofServer().stream()
                                .anyMatch(own ->
                                        entriesOf(members).map(Entry::key).anyMatch(own::fits)));
        // The values of a chart need not name the system.
        boolean ofChart = known.isPresent()
                && sections.stream().anyMatch(section -> section.kind == Kind.KEYS && section.replicas > 0);
        boolean unknownDefaults = members.stream().anyMatch(member -> hasUnknownDefaults(member, ofProduct))
                || (!stated
                        && !ofServer
                        && !ofProduct
                        && (ofChart
                                || (deployment.isNamedIn(path)
                                        && entriesOf(members).findAny().isPresent())));
        if (!stated
                && !unknownDefaults
                && !ofProduct
                && !ofServer
                && members.stream().allMatch(member -> member.references.isEmpty())) {
            throw incomplete("is no configuration of " + system.displayName() + " that tune knows (see --system)");
        }
        Map<Timeouts, List<Section>> settings = new LinkedHashMap<>();
        for (Section member : members) {
            requireInForce(member, members, ofProduct);
            requireComplete(member, spelling);
            settings.computeIfAbsent(timeouts(member, spelling).orElse(spelling.defaults()), any -> new ArrayList<>())
                    .add(member);
        }
        if (settings.size() > 1) {
            throw differing(settings.entrySet().stream()
                    .map(each -> describe(each.getValue(), each.getKey(), ofProduct))
                    .collect(Collectors.joining("; ")));
        }
        Map<String, String> otherKeys = new LinkedHashMap<>();
        entriesOf(members)
                .filter(entry -> !KnownKeys.isTimeout(entry, spelling) && !Clusters.listsMembers(entry, deployment))
                .filter(entry -> !entry.value().isEmpty()
                        && !PRE_VOTE.matcher(entry.key()).matches())
                .forEach(entry -> otherKeys.put(entry.key(), entry.value()));
        return new Configuration(
                deployment,
                settings.keySet().iterator().next(),
                stated,
                unknownDefaults && !members.stream().allMatch(member -> setsAll(member, spelling, any -> true)),
                Clusters.size(members, deployment),
                otherKeys,
                form(members, spelling));
    }

    /** See {@link MemberFinder#members}. */
    List<Section> members() {
        return new MemberFinder(path, sections, keys, allKeys).members();
    }

    /** Returns the deployment whose keys the members use. */
    private DeploymentProfile ownerOfKeys(List<Section> members, DeploymentProfile deployment) {
        return entriesOf(members).anyMatch(entry -> KnownKeys.isTimeout(entry, deployment))
                        || entriesOf(members).noneMatch(entry -> KnownKeys.isTimeout(entry, plain))
                ? deployment
                : plain;
    }

    /** Returns the form of a text whose values need not be known. */
    Configuration.Form form() {
        List<Section> members = members();
        return form(members, ownerOfKeys(members, deployment(members)));
    }

    private Configuration.Form form(List<Section> members, DeploymentProfile spelling) {
        // The top of a script or a ConfigMap passes its values on to a server, whose keys are those in force.
        Section member = members.stream()
                .filter(each -> each.kind == Kind.SERVER)
                .findFirst()
                .orElse(members.getFirst());
        return new Configuration.Form(
                beside.flatMap(ReferencedFiles::overridingTimeouts),
                TimeoutSpelling.of(
                        member,
                        spelling,
                        program,
                        entry -> KnownKeys.isTimeout(entry, spelling),
                        key -> keys.ofServer()
                                .filter(own -> own.identifies(key))
                                .isPresent()),
                sections.getFirst().platform);
    }

    /** A path, in the file or of the file, can also be that of a client or of another part of the product. */
    private boolean isOfProduct(List<DeploymentProfile> named) {
        return named.stream()
                .flatMap(each -> each.markers().stream())
                .filter(marker -> !marker.contains("/"))
                .anyMatch(marker ->
                        entriesOf(sections).anyMatch(entry -> (entry.key() + ": " + entry.value()).contains(marker)));
    }

    /** Returns what reads the keys of the members; empty if nothing shows that they are of this system. */
    Optional<Reader> audience(List<Section> members) {
        if (members.stream().noneMatch(member -> isStartedDirectly(member) || isOwnFile(member))
                && isOfProduct(namedDeployments())) {
            return Optional.of(Reader.PRODUCT);
        }
        if (members.stream()
                .anyMatch(
                        member -> keys.isOfServer(member) && !member.ofChart && !keys.hasInstallerVariables(member))) {
            return Optional.of(Reader.SERVER);
        }
        return Optional.of(Reader.INSTALLER)
                .filter(any -> entriesOf(members).anyMatch(keys::isTimeout)
                        || members.stream()
                                .anyMatch(member -> member.kind == Kind.VALUES
                                        || keys.isOfServer(member)
                                        || (member.ofChart && keys.hasKeyInCamelCase(member))
                                        || keys.hasInstallerVariables(member)));
    }

    private static boolean isStartedDirectly(Section section) {
        return section.kind == Kind.SERVER && !section.ofChart;
    }

    /** No product and no installer has a server's addresses under the server's own keys. */
    private static boolean isOwnFile(Section section) {
        return section.kind == Kind.KEYS
                && ServerKeys.keys(section, Syntax.KEY).anyMatch(key -> key.matches("listen-\\w+-urls"));
    }

    /** Returns whether the text is the values of some chart. */
    boolean hasValues() {
        return sections.stream().anyMatch(section -> section.ofChart);
    }

    /** Returns the deployment whose defaults apply to the members. */
    DeploymentProfile deployment(List<Section> members) {
        return deployment(namedDeployments(), members);
    }

    /** Describes members with the same setting. The default of an installer is unknown, so it is not stated. */
    private String describe(List<Section> members, Timeouts timeouts, boolean ofProduct) {
        boolean unset = members.stream()
                .allMatch(member -> hasUnknownDefaults(member, ofProduct)
                        && member.entries.stream().noneMatch(keys::isTimeout));
        return members.stream()
                        .map(member -> member.value("name")
                                .or(() -> member.value("ETCD_NAME"))
                                .filter(name ->
                                        !Section.PLACEHOLDER.matcher(name).find())
                                .orElse(member.name))
                        .collect(Collectors.joining(", "))
                + ": " + (unset ? "not set" : system.describe(timeouts));
    }

    /** Returns the deployments that the path or the keys name. A server that is started directly has plain defaults. */
    private List<DeploymentProfile> namedDeployments() {
        boolean direct = sections.stream().anyMatch(ConfigurationReader::isStartedDirectly);
        return system.deployments().stream()
                .filter(each -> !direct || each.defaults().equals(plain.defaults()))
                .filter(each -> each.isNamedIn(path)
                        || entriesOf(sections).anyMatch(entry -> each.isNamedIn(entry.key() + ": " + entry.value())))
                .toList();
    }

    /** Returns the known deployment, or else the named one whose keys are set. */
    private DeploymentProfile deployment(List<DeploymentProfile> named, List<Section> members) {
        if (known.isPresent()) {
            return known.get();
        }
        List<DeploymentProfile> set = named.stream()
                .filter(each -> entriesOf(members).anyMatch(entry -> KnownKeys.isTimeout(entry, each)))
                .toList();
        List<DeploymentProfile> candidates = set.isEmpty() ? named : set;
        if (candidates.stream()
                        .map(each -> timeouts(members.get(0), each).orElse(each.defaults()))
                        .distinct()
                        .count()
                > 1) {
            throw new UsageException("has several settings; select one with --deployment "
                    + candidates.stream().map(DeploymentProfile::id).collect(Collectors.joining("|")));
        }
        return candidates.isEmpty() ? plain : candidates.get(0);
    }

    /** Throws if a member has a timeout under a key that its server does not read, and under no key that it reads. */
    void requireInForce(Section member, List<Section> members, boolean embedded) {
        Section top = sections.get(0);
        if (member.kind == Kind.VALUES
                && keys.mentionsTimeout(member.entries)
                && keys.isOfServer(top)
                && !keys.mentionsTimeout(top.entries)) {
            throw new UsageException("has a timeout under " + member.name + ":, which " + system.displayName()
                    + " ignores there; move it to the top level, or pass the timeouts that are in force");
        }
        // The top of a script or a ConfigMap passes its values on to servers.
        List<Section> receivers = member.kind == Kind.KEYS ? members : List.of(member);
        for (Entry entry :
                member.entries.stream().filter(keys::isTimeout).distinct().toList()) {
            Optional<String> correction = correction(entry, member, embedded);
            if (correction.isPresent()
                    && receivers.stream()
                            .noneMatch(receiver -> receiver.entries.stream()
                                    .anyMatch(other -> other.value().equals(entry.value())
                                            && keys.isTimeout(other)
                                            && correction(other, receiver, embedded)
                                                    .isEmpty()))) {
                throw new UsageException("has " + entry.key() + ", which " + system.displayName()
                        + (entry.flag() ? " does not accept" : " ignores there") + "; write " + correction.get()
                        + ", or pass the timeouts that are in force");
            }
        }
    }

    private Optional<String> correction(Entry timeout, Section member, boolean embedded) {
        return keys.ofServer().flatMap(own -> own.correction(timeout, member, embedded));
    }

    /** Returns what can change any member from the top level, as Compose's includes and kubeadm's patches do. */
    List<Section.Reference> patches(List<Section> members) {
        return sections.getFirst().references.stream()
                .filter(reference -> reference.overrides() == Section.Overrides.EVERYTHING)
                .filter(reference -> members.stream().noneMatch(member -> member.references.contains(reference)))
                .toList();
    }

    /** Throws if something that the file does not contain, or that tune does not understand, could set a timeout. */
    private void requireComplete(Section member, DeploymentProfile spelling) {
        boolean setsAll = setsAll(member, spelling, any -> true);
        List<Section.Reference> references = new ArrayList<>(member.references);
        references.addAll(patches(List.of(member)));
        references.forEach(reference -> reference.rejectDatastore(system));
        for (Section.Reference reference : references) {
            boolean harmless = switch (reference.overrides()) {
                case NOTHING -> setsAll;
                case VARIABLES -> setsAll(member, spelling, Entry::flag);
                case EVERYTHING -> false;
            };
            if (!harmless) {
                throw incomplete("refers to " + reference.target());
            }
        }
        for (Entry entry : member.entries) {
            if (KnownKeys.isTimeout(entry, spelling) && !entry.isResolved()) {
                throw incomplete("leaves " + entry.key() + " to " + entry.value());
            }
            if (!setsAll && keys.isUnknownTimeout(entry)) {
                throw incomplete("has a timeout in " + entry.key() + " that tune cannot interpret for "
                        + system.displayName() + " (see --system)");
            }
            if (PRE_VOTE.matcher(entry.key()).matches() && entry.value().matches("(?i)false|off")) {
                throw new UsageException("disables pre-vote, which tune assumes; enable it first");
            }
        }
    }

    private static InputException differing(String details) {
        return new UsageException("has members that differ (" + details + "); give all members the same setting");
    }

    private InputException incomplete(String reason) {
        return new UsageException(
                reason + "; pass the file that sets the timeouts, or the timeouts themselves, such as "
                        + (system.timer() == TimeoutModel.Timer.TICKING ? "250ms/2500ms" : "1s/2s"));
    }

    private Optional<Timeouts> timeouts(Section member, DeploymentProfile spelling) {
        List<Entry> entries = member.entries.stream()
                .filter(entry -> entry.isResolved() && KnownKeys.isTimeout(entry, spelling))
                .toList();
        long names = member.entries.stream()
                .filter(entry -> entry.key().equals("ETCD_NAME")
                        || (entry.flag() && entry.key().matches("name|listen-peer-urls")))
                .distinct()
                .collect(Collectors.groupingBy(Entry::key, Collectors.counting()))
                .values()
                .stream()
                .reduce(0L, Math::max);
        Map<String, Long> repeats = entries.stream().collect(Collectors.groupingBy(Entry::key, Collectors.counting()));
        if (member.kind == Kind.KEYS && repeats.values().stream().anyMatch(count -> count < names)) {
            throw differing("only some of the " + names + " set a timeout");
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (Entry entry : entries) {
            String earlier = values.put(entry.key(), entry.value());
            if (earlier != null && !earlier.equals(entry.value())) {
                throw differing(earlier + " and " + entry.value() + " for " + entry.key());
            }
        }
        try {
            return spelling.parse(values);
        } catch (InputException e) {
            throw new UsageException("is invalid: " + e.getMessage(), e);
        }
    }

    /** Returns whether some entries of a member set as many timeouts as its deployment has. */
    private boolean setsAll(Section member, DeploymentProfile spelling, Predicate<Entry> counted) {
        long timeouts = keys.sample(spelling).stream()
                .filter(entry -> KnownKeys.isTimeout(entry, spelling))
                .count();
        return member.entries.stream()
                        .filter(counted.and(Entry::isResolved).and(entry -> KnownKeys.isTimeout(entry, spelling)))
                        .map(entry ->
                                entry.key().toLowerCase(Locale.ROOT).replaceAll("[-_]|.*" + program + "[-_.]", ""))
                        .distinct()
                        .count()
                >= timeouts;
    }

    /** Returns whether an installer, a chart or an unknown image comes between a member and its server. */
    private boolean hasUnknownDefaults(Section member, boolean ofProduct) {
        return switch (member.kind) {
            case SERVER -> false;
            case HOST -> true;
            case VALUES, OTHER -> !ofProduct || keys.hasInstallerVariables(member);
            case KEYS -> keys.hasInstallerVariables(member);
        };
    }
}
