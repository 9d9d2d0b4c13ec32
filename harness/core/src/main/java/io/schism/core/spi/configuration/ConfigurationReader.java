package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the members among the sections of a configuration, and checks that nothing else decides their timeouts. */
final class ConfigurationReader {
    private static final Pattern PRE_VOTE = Pattern.compile("(?i).*pre[-_]?vote");

    /** Keys that only a member has, and not its clients. */
    private static final Pattern MEMBER_KEY = Pattern.compile(
            "(?i:(?:etcd_)?(?:listen|initial.advertise).peer.urls)|ETCD_ELECTION_TIMEOUT|ETCD_HEARTBEAT_INTERVAL");

    private final String path;
    private final TimeoutModel system;
    private final Optional<DeploymentProfile> known;
    private final DeploymentProfile plain;
    private final String program;
    private final List<Section> sections;
    private final Optional<ServerKeys> serverKeys;
    private final Map<DeploymentProfile, List<Entry>> samples = new HashMap<>();
    private final Map<Entry, Boolean> timeoutEntries = new HashMap<>();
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
        plain = system.deployments().get(0);
        program = program(system);
        serverKeys = Stream.of(ServerKeys.values())
                .filter(keys -> sample(plain).stream().anyMatch(entry -> keys.identifies(entry.key())))
                .findFirst();
        beside = files.or(() -> ReferencedFiles.ofUnit(path, text));
        try {
            sections = ConfigurationParser.parse(text, program, files, beside);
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
        List<DeploymentProfile> named = namedDeployments();
        DeploymentProfile deployment = deployment(named, members);
        DeploymentProfile spelling = ownerOfKeys(members, deployment);
        boolean stated = entries(members).anyMatch(entry -> isTimeout(entry, spelling));
        boolean ofProduct = isOfProduct(named);
        boolean ofServer = members.stream().anyMatch(this::isOfServer)
                || ((known.isPresent() || deployment.isNamedIn(path))
                        && serverKeys.stream()
                                .anyMatch(
                                        keys -> entries(members).map(Entry::key).anyMatch(keys::fits)));
        // The values of a chart need not name the system.
        boolean ofChart = known.isPresent()
                && sections.stream().anyMatch(section -> section.kind == Kind.KEYS && section.replicas > 0);
        boolean unknownDefaults = members.stream().anyMatch(member -> hasUnknownDefaults(member, ofProduct))
                || (!stated
                        && !ofServer
                        && !ofProduct
                        && (ofChart
                                || (deployment.isNamedIn(path)
                                        && entries(members).findAny().isPresent())));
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
        entries(members)
                .filter(entry -> !isTimeout(entry, spelling) && !listsMembers(entry, deployment))
                .filter(entry -> !entry.value().isEmpty()
                        && !PRE_VOTE.matcher(entry.key()).matches())
                .forEach(entry -> otherKeys.put(entry.key(), entry.value()));
        return new Configuration(
                deployment,
                settings.keySet().iterator().next(),
                stated,
                unknownDefaults && !members.stream().allMatch(member -> setsAll(member, spelling, any -> true)),
                size(members, deployment),
                otherKeys,
                form(members, spelling));
    }

    /** Returns the deployment whose keys the members use. */
    private DeploymentProfile ownerOfKeys(List<Section> members, DeploymentProfile deployment) {
        return entries(members).anyMatch(entry -> isTimeout(entry, deployment))
                        || entries(members).noneMatch(entry -> isTimeout(entry, plain))
                ? deployment
                : plain;
    }

    /** Returns the form of a text whose values need not be known. */
    Configuration.Form form() {
        List<Section> members = members();
        return form(members, ownerOfKeys(members, deployment(members)));
    }

    private Configuration.Form form(List<Section> members, DeploymentProfile keys) {
        // The top of a script or a ConfigMap passes its values on to a server, whose keys are those in force.
        Section member = members.stream()
                .filter(each -> each.kind == Kind.SERVER)
                .findFirst()
                .orElse(members.getFirst());
        return new Configuration.Form(
                beside.flatMap(ReferencedFiles::overridingTimeouts),
                TimeoutSpelling.of(
                        member,
                        keys,
                        program,
                        entry -> isTimeout(entry, keys),
                        key -> serverKeys.filter(own -> own.identifies(key)).isPresent()),
                sections.getFirst().platform);
    }

    /** A path, in the file or of the file, can also be that of a client or of another part of the product. */
    private boolean isOfProduct(List<DeploymentProfile> named) {
        return named.stream()
                .flatMap(each -> each.markers().stream())
                .filter(marker -> !marker.contains("/"))
                .anyMatch(marker ->
                        entries(sections).anyMatch(entry -> (entry.key() + ": " + entry.value()).contains(marker)));
    }

    /** Returns what reads the keys of the members; empty if nothing shows that they are of this system. */
    Optional<Reader> audience(List<Section> members) {
        if (members.stream().noneMatch(member -> member.kind == Kind.SERVER) && isOfProduct(namedDeployments())) {
            return Optional.of(Reader.PRODUCT);
        }
        if (members.stream()
                .anyMatch(member -> isOfServer(member) && !member.ofChart && !hasInstallerVariables(member))) {
            return Optional.of(Reader.SERVER);
        }
        return Optional.of(Reader.INSTALLER)
                .filter(any -> entries(members).anyMatch(this::isTimeout)
                        || members.stream()
                                .anyMatch(member -> member.kind == Kind.VALUES
                                        || member.kind == Kind.SERVER
                                        || hasInstallerVariables(member)));
    }

    /** Returns the deployment whose defaults apply to the members. */
    DeploymentProfile deployment(List<Section> members) {
        return deployment(namedDeployments(), members);
    }

    /** Describes members with the same setting. The default of an installer is unknown, so it is not stated. */
    private String describe(List<Section> members, Timeouts timeouts, boolean ofProduct) {
        boolean unset = members.stream()
                .allMatch(member -> hasUnknownDefaults(member, ofProduct)
                        && member.entries.stream().noneMatch(this::isTimeout));
        return members.stream()
                        .map(member -> member.value("name")
                                .or(() -> member.value("ETCD_NAME"))
                                .filter(name ->
                                        !Section.PLACEHOLDER.matcher(name).find())
                                .orElse(member.name))
                        .collect(Collectors.joining(", "))
                + ": " + (unset ? "not set" : system.describe(timeouts));
    }

    /** Returns the servers and whatever else sets a timeout, or else the sections that could. Never empty. */
    List<Section> members() {
        List<Section> servers =
                sections.stream().filter(section -> section.kind == Kind.SERVER).toList();
        Set<Entry> inherited = entries(servers).collect(Collectors.toSet());
        List<Section> evident = sections.stream()
                .filter(section -> section.kind == Kind.HOST || isMember(section, servers, inherited))
                .toList();
        List<Section> found = sections.stream()
                .filter(section -> evident.contains(section)
                        || (servers.isEmpty() && evident.stream().anyMatch(section::isSiblingOf)))
                .toList();
        List<Section> values =
                sections.stream().filter(section -> section.kind == Kind.VALUES).toList();
        if (found.stream().anyMatch(section -> section.kind != Kind.OTHER) || (!found.isEmpty() && values.isEmpty())) {
            return found;
        }
        if (!values.isEmpty()) {
            return values;
        }
        Section whole = new Section(path, Kind.KEYS);
        sections.forEach(whole::include);
        return List.of(whole);
    }

    private boolean isMember(Section section, List<Section> servers, Set<Entry> inherited) {
        if (servers.isEmpty() || section.kind == Kind.SERVER) {
            return isOfServer(section) || mentionsTimeout(section.entries);
        }
        // A server inherits the variables of the script or the container that starts it.
        List<Entry> own = section.entries.stream()
                .filter(entry -> !inherited.contains(entry))
                .toList();
        return section.kind == Kind.OTHER
                ? own.stream().anyMatch(entry -> MEMBER_KEY.matcher(entry.key()).matches())
                : mentionsTimeout(own);
    }

    /** Returns whether an entry sets a timeout, or is one of this system that may. */
    private boolean mentionsTimeout(List<Entry> entries) {
        return entries.stream()
                .anyMatch(entry -> isTimeout(entry)
                        || (isUnknownTimeout(entry)
                                && (entry.key() + entry.value())
                                        .toLowerCase(Locale.ROOT)
                                        .contains(program)));
    }

    /** Returns the deployments that the path or the keys name. A server that is started directly has plain defaults. */
    private List<DeploymentProfile> namedDeployments() {
        boolean direct = sections.stream().anyMatch(section -> section.kind == Kind.SERVER);
        return system.deployments().stream()
                .filter(each -> !direct || each.defaults().equals(plain.defaults()))
                .filter(each -> each.isNamedIn(path)
                        || entries(sections).anyMatch(entry -> each.isNamedIn(entry.key() + ": " + entry.value())))
                .toList();
    }

    /** Returns the known deployment, or else the named one whose keys are set. */
    private DeploymentProfile deployment(List<DeploymentProfile> named, List<Section> members) {
        if (known.isPresent()) {
            return known.get();
        }
        List<DeploymentProfile> set = named.stream()
                .filter(each -> entries(members).anyMatch(entry -> isTimeout(entry, each)))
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
                && mentionsTimeout(member.entries)
                && isOfServer(top)
                && !mentionsTimeout(top.entries)) {
            throw new UsageException("has a timeout under " + member.name + ":, which " + system.displayName()
                    + " ignores there; move it to the top level, or pass the timeouts that are in force");
        }
        // The top of a script or a ConfigMap passes its values on to servers.
        List<Section> receivers = member.kind == Kind.KEYS ? members : List.of(member);
        for (Entry entry :
                member.entries.stream().filter(this::isTimeout).distinct().toList()) {
            Optional<String> correction = correction(entry, member, embedded);
            if (correction.isPresent()
                    && receivers.stream()
                            .noneMatch(receiver -> receiver.entries.stream()
                                    .anyMatch(other -> other.value().equals(entry.value())
                                            && isTimeout(other)
                                            && correction(other, receiver, embedded)
                                                    .isEmpty()))) {
                throw new UsageException("has " + entry.key() + ", which " + system.displayName()
                        + (entry.flag() ? " does not accept" : " ignores there") + "; write " + correction.get()
                        + ", or pass the timeouts that are in force");
            }
        }
    }

    private Optional<String> correction(Entry timeout, Section member, boolean embedded) {
        return serverKeys.flatMap(keys -> keys.correction(timeout, member, embedded));
    }

    /** Throws if something that the file does not contain, or that tune does not understand, could set a timeout. */
    private void requireComplete(Section member, DeploymentProfile spelling) {
        boolean setsAll = setsAll(member, spelling, any -> true);
        // Compose's includes and kubeadm's patches are at the top level, and can replace any member.
        List<Section.Reference> references = new ArrayList<>(member.references);
        sections.get(0).references.stream()
                .filter(reference -> reference.overrides() == Section.Overrides.EVERYTHING)
                .forEach(references::add);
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
            if (isTimeout(entry, spelling) && !entry.isResolved()) {
                throw incomplete("leaves " + entry.key() + " to " + entry.value());
            }
            if (!setsAll && isUnknownTimeout(entry)) {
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
                .filter(entry -> entry.isResolved() && isTimeout(entry, spelling))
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
        long keys = sample(spelling).stream()
                .filter(entry -> isTimeout(entry, spelling))
                .count();
        return member.entries.stream()
                        .filter(counted.and(Entry::isResolved).and(entry -> isTimeout(entry, spelling)))
                        .map(entry ->
                                entry.key().toLowerCase(Locale.ROOT).replaceAll("[-_]|.*" + program + "[-_.]", ""))
                        .distinct()
                        .count()
                >= keys;
    }

    /** Returns the entries of the configuration that a deployment suggests. */
    private List<Entry> sample(DeploymentProfile deployment) {
        return samples.computeIfAbsent(
                deployment,
                any -> entries(ConfigurationParser.parse(
                                deployment.configuration(deployment.defaults()), program, Optional.empty()))
                        .toList());
    }

    private boolean isTimeout(Entry entry) {
        return timeoutEntries.computeIfAbsent(
                entry, any -> system.deployments().stream().anyMatch(each -> isTimeout(entry, each)));
    }

    private static boolean isTimeout(Entry entry, DeploymentProfile deployment) {
        try {
            return deployment.parse(Map.of(entry.key(), entry.value())).isPresent();
        } catch (InputException malformedValue) {
            return true;
        }
    }

    /** A system with a sleeping timer has no key for its heartbeat, so such a key is the embedding product's. */
    private boolean isUnknownTimeout(Entry entry) {
        return !isTimeout(entry)
                && system.settingFor(entry.key()).isEmpty()
                && ConfigurationParser.TIMEOUT
                        .matcher(entry.key() + " " + entry.value())
                        .results()
                        .anyMatch(found -> system.timer() == TimeoutModel.Timer.TICKING
                                || !found.group().matches("(?i)heartbeat.*"));
    }

    private boolean isOfServer(Section section) {
        return section.kind == Kind.SERVER
                || (section.kind != Kind.VALUES
                        && section.entries.stream()
                                .anyMatch(entry -> serverKeys
                                        .filter(keys -> keys.identifies(entry.key()))
                                        .isPresent()));
    }

    /** Returns whether an installer, a chart or an unknown image comes between a member and its server. */
    private boolean hasUnknownDefaults(Section member, boolean ofProduct) {
        return switch (member.kind) {
            case SERVER -> false;
            case HOST -> true;
            case VALUES, OTHER -> !ofProduct || hasInstallerVariables(member);
            case KEYS -> hasInstallerVariables(member);
        };
    }

    private boolean hasInstallerVariables(Section section) {
        return section.entries.stream().anyMatch(entry -> entry.key().matches("(?:.*\\.)?" + program + "_.*"));
    }

    /** Returns the length of the longest list of members, or else the number of servers. */
    static Optional<Integer> size(List<Section> members, DeploymentProfile deployment) {
        return entries(members)
                .filter(entry -> listsMembers(entry, deployment))
                // A variable in the place of a whole item can stand for any number of members.
                .filter(entry -> Stream.of(entry.value().split(",", -1))
                        .allMatch(item -> item.contains("=")
                                || !Section.PLACEHOLDER.matcher(item).find()))
                .map(entry -> Stream.of(entry.value().split(",", -1))
                        .map(member -> member.replaceFirst("(?s)=.*", "").strip())
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList())
                .filter(names -> !names.isEmpty()
                        && names.stream().allMatch(name -> name.matches("(?:[\\w.:-]++|\\$\\{\\w+})++")))
                .map(List::size)
                .max(Integer::compare)
                .or(() -> Optional.of(members.stream()
                                .mapToInt(member -> member.replicas)
                                .sum())
                        .filter(servers -> servers > 1));
    }

    private static boolean listsMembers(Entry entry, DeploymentProfile deployment) {
        return entry.key().matches("(?i)(?:etcd_)?initial[-_]cluster|.*\\.journal\\.addresses")
                || entry.key().contains(deployment.id().replace('-', '.') + ".nodes.");
    }

    private static Stream<Entry> entries(List<Section> sections) {
        return sections.stream().flatMap(section -> section.entries.stream());
    }
}
