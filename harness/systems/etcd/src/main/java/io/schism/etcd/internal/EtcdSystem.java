package io.schism.etcd.internal;

import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.ReleasedPrograms;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.system.AdminRequests;
import io.schism.api.spi.system.CapabilityProbe;
import io.schism.api.spi.system.ClientAccess;
import io.schism.api.spi.system.FaultControls;
import io.schism.api.spi.system.LoggedSettings;
import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.Snapshots;
import io.schism.api.spi.system.StoreFeatures;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.spi.system.UserData;
import io.schism.api.spi.tap.PeerTls;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.DataFiles;
import io.schism.api.system.DataLayout;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.LogPatterns;
import io.schism.api.system.Membership;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.api.system.RaftProtocol;
import io.schism.base.spi.input.Durations;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.etcd.internal.admin.EtcdDowngrade;
import io.schism.etcd.internal.admin.EtcdMaintenance;
import io.schism.etcd.internal.admin.EtcdMembership;
import io.schism.etcd.internal.admin.EtcdRetuning;
import io.schism.etcd.internal.admin.EtcdRoster;
import io.schism.etcd.internal.admin.EtcdSnapshots;
import io.schism.etcd.internal.admin.EtcdUpgrades;
import io.schism.etcd.internal.backup.EtcdBackup;
import io.schism.etcd.internal.operator.AdminSequence;
import io.schism.etcd.internal.operator.EtcdOperator;
import io.schism.etcd.internal.operator.OperatorCheck;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.security.EtcdAuth;
import io.schism.etcd.internal.security.EtcdCertificates;
import io.schism.etcd.internal.security.MemberTls;
import io.schism.etcd.internal.security.UserAccess;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.grpc.spi.ChannelSource;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import io.schism.nemesis.control.SettingsControl;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.results.RoleChange.Role;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.Session;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/** An etcd cluster under test: starts its members, opens client sessions and provides the fault controls. */
public final class EtcdSystem
        implements Database,
                Leadership,
                ElectionTimeout,
                LogPatterns,
                LoggedSettings,
                Packaged,
                DataLayout,
                NodeRequirements,
                Lifecycle,
                StoreFeatures,
                CapabilityProbe,
                ClientAccess,
                ChannelSource,
                Membership,
                Administration,
                AdminRequests,
                Snapshots,
                Upgrades,
                UserData,
                FaultControls,
                RunExtension,
                PeerTls,
                ReleasedPrograms,
                RaftProtocol {

    private static final Duration RESTORED_START_STAGGER = Duration.ofSeconds(2);
    private static final Duration START_STAGGER = Duration.ofMillis(150);

    private final EtcdRelease release;
    /** The binary that members change to during this run, if any. */
    private final Optional<EtcdRelease> upgradeTarget;

    private final Settings settings;
    private static final Pattern ROLE_CHANGE =
            Pattern.compile("[0-9a-f]+ became (leader|follower|candidate|pre-candidate) at term (\\d+)");

    private final Optional<EtcdCertificates> certificates;
    private final Optional<EtcdAuth> auth;
    private final Optional<EtcdBackup> backup;
    private final EtcdRoster roster;
    private final EtcdClients clients;
    /** The newest version that any member may run during this run. */
    private final EtcdVersion newest;
    /** The oldest version that any member may run during this run. */
    private final EtcdVersion oldest;

    private final Optional<GrpcProxies> proxies;

    /** The directory for the logs of the proxies, set by {@link #prepare}. */
    private volatile Path logs = Path.of("nodes");

    private final boolean configuredByUser;

    /** The longest election timeout that the user's members have logged. */
    private volatile Optional<Duration> loggedTimeout = Optional.empty();

    /** The events of the run, unless the system is used outside of one or the user has configured the members. */
    private volatile @Nullable EventStream events;

    private final Map<Long, Node> members = new ConcurrentHashMap<>();

    /**
     * Creates the system. If {@code versionsChange} is set, clients avoid the known bugs of both the initial release
     * and the upgrade target.
     */
    EtcdSystem(EtcdRelease release, Settings settings, boolean versionsChange) {
        this(release, settings, versionsChange, Optional.empty(), Optional.empty());
    }

    EtcdSystem(
            EtcdRelease release,
            Settings settings,
            boolean versionsChange,
            Optional<UserAccess> user,
            Optional<EtcdBackup> backup) {
        this.backup = backup;
        this.configuredByUser = user.isPresent();
        this.release = release;
        this.settings = settings;
        this.certificates = EtcdCertificates.of(settings);
        this.auth = settings.get(EtcdSettings.AUTH) ? Optional.of(new EtcdAuth(settings)) : Optional.empty();

        this.roster = new EtcdRoster(release);

        this.upgradeTarget =
                versionsChange ? EtcdUpgrades.target(release, settings.get(EtcdSettings.UPGRADE_TO)) : Optional.empty();
        Optional<EtcdVersion> other = upgradeTarget.map(EtcdRelease::version);
        List<EtcdVersion> versions = Stream.concat(Stream.of(release.version()), other.stream())
                .sorted()
                .toList();
        this.proxies = settings.get(EtcdSettings.PROXY) == EtcdSettings.Proxy.GRPC
                ? Optional.of(new GrpcProxies(release.program()))
                : Optional.empty();
        this.oldest = versions.get(0);
        this.newest = versions.getLast();
        this.clients = new EtcdClients(
                settings, versions, certificates.filter(EtcdCertificates::secureClients), auth, proxies, user);
    }

    /** Creates a system whose members' flags Schism does not choose, so that its description claims none. */
    static EtcdSystem configuredByUser(
            EtcdRelease release, Settings settings, boolean versionsChange, UserAccess user) {
        return new EtcdSystem(release, settings, versionsChange, Optional.of(user), Optional.empty());
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", "etcd");
        description.put("version", release.version().text());
        description.put(
                release.image().isPresent() ? "image" : "binary",
                release.image().orElse(release.program()));
        boolean released =
                Stream.concat(Stream.of(release), upgradeTarget.stream()).allMatch(EtcdRelease::isUnmodified);
        description.put(KnownBugs.BUILD, released ? KnownBugs.RELEASE : KnownBugs.CUSTOM);
        description.putAll(settings.all());
        description.put(EtcdSettings.UNSAFE_NO_FSYNC.name(), raftSkipsSyncs() ? "on" : "off");
        description.remove(EtcdSettings.PREFIX.name());
        backup.ifPresent(data -> description.putAll(data.description()));
        clients.jetcd().ifPresent(client -> description.put("jetcd", client.version()));
        description.put("pre-vote", EtcdFlags.preVote(release.version(), settings) ? "on" : "off");
        if (configuredByUser) {
            settings.all().keySet().stream()
                    .filter(name -> !EtcdSettings.OF_CLIENTS.contains(name))
                    .forEach(description::remove);
            description.put(EtcdSettings.ELECTION_TIMEOUT.name(), Durations.format(electionTimeout()));
        }
        return description;
    }

    /** The nodes show nothing about an image that they change to later. */
    @Override
    public Optional<Claimed> claimedRelease() {
        return upgradeTarget.stream().allMatch(EtcdRelease::isUnmodified) ? release.claimed() : Optional.empty();
    }

    @Override
    public Optional<String> image() {
        return release.image();
    }

    @Override
    public Optional<String> image(Node node) {
        return roster.release(node).image();
    }

    @Override
    public Packaging packaging() {
        return packaging(release.program());
    }

    @Override
    public Packaging packaging(String program) {
        return EtcdProvider.packaging(program);
    }

    @Override
    public Duration electionTimeout() {
        return loggedTimeout.orElse(settings.get(EtcdSettings.ELECTION_TIMEOUT));
    }

    @Override
    public Optional<String> dataDirectory(LaunchSpec container) {
        return UserMember.dataDirectory(container);
    }

    @Override
    public void prepare(Environment environment, Path runDirectory) {
        logs = runDirectory.resolve("nodes");
        certificates.ifPresent(certs -> certs.writeTo(runDirectory.resolve("tls")));
        auth.ifPresent(users -> users.writeTo(runDirectory.resolve("auth")));
        backup.ifPresent(data ->
                data.restore(snapshots(environment), release.version(), EtcdFlags.ofSettings(newest, settings)));
    }

    @Override
    public boolean startsFromBackup() {
        return backup.isPresent();
    }

    /**
     * Routes peer traffic through the forward proxy, if there is one. Members use Go's default transport, which reads
     * its proxy from the environment; the user's {@code NO_PROXY} is cleared so that it cannot bypass the proxy.
     */
    @Override
    public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
        EtcdRelease installed = roster.release(site.node());
        List<String> command = new ArrayList<>();
        command.add(installed.program());
        Settings own = EtcdRetuning.apply(settings, roster.changes(site.node()));
        command.addAll(EtcdFlags.of(installed.version(), own, site, all, roster.existingCluster(site.node())));
        Optional<List<String>> isolation = roster.isolation(site.node());
        isolation.ifPresent(command::addAll);
        Map<String, String> environment =
                new LinkedHashMap<>(installed.version().requiredVariables());
        site.forwardProxyPort().ifPresent(port -> {
            for (String name : List.of("HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy")) {
                environment.put(
                        name, isolation.isPresent() ? EtcdOperator.unusedPeerUrl(1) : "http://127.0.0.1:" + port);
            }
            environment.put("NO_PROXY", "");
            environment.put("no_proxy", "");
        });
        if (settings.get(EtcdSettings.VERIFY)) {
            environment.put("ETCD_VERIFY", "all");
        }
        certificates.ifPresent(certs -> command.addAll(certs.flags(site)));
        auth.ifPresent(users -> command.addAll(users.flags()));
        List<Path> files = new ArrayList<>();
        certificates.ifPresent(certs -> files.addAll(certs.files(site)));
        auth.ifPresent(users -> files.add(users.signingKey()));
        return new LaunchSpec(command, environment, files);
    }

    /**
     * Returns the delay between the initial starts of the members. A new member queries its peers, and blocks for a
     * second on a peer that listens but does not respond yet. The initial corruption check of a restored one blocks for
     * a whole request timeout, and starts only once the member has read its data.
     */
    @Override
    public Duration startInterval() {
        return backup.isPresent() ? RESTORED_START_STAGGER : START_STAGGER;
    }

    @Override
    public Setup peerTls(List<String> command, Map<String, String> variables, NodeFiles files) throws IOException {
        return MemberTls.of(command, variables, files);
    }

    @Override
    public boolean raftSkipsSyncs() {
        return EtcdFlags.ofSettings(newest, settings).stream()
                .anyMatch(flag -> flag.matches("--unsafe-no-fsync(=true)?"));
    }

    /** etcd drops a torn last record of its WAL, and bbolt switches to new pages only after it has synced them. */
    @Override
    public boolean repairsTornWrites() {
        return !configuredByUser && !raftSkipsSyncs();
    }

    @Override
    public DataFiles dataFiles() {
        // etcd 3.7 still writes *.snap files, but no longer reads them.
        List<String> snapshots = newest.atLeast(3, 7)
                ? List.of("glob:member/snap/db")
                : List.of("glob:member/snap/*.snap", "glob:member/snap/db");
        return new DataFiles(List.of("glob:member/wal/*.wal"), snapshots);
    }

    @Override
    public Optional<Node> leader(Environment environment, Duration deadline) {
        if (clients.user().filter(user -> !user.showsStatus()).isPresent()) {
            return clients.userCluster().orElseThrow().leader(environment, deadline);
        }
        OperatorClient<PinnedChannel> operator = clients.operator(environment);
        return NodePoll.leader(
                environment.nodes(), node -> operator.query(node, deadline, EtcdMembers::status), this::leaders);
    }

    /** Maps the reported leader IDs to nodes. A node's member ID is learned from its own status response. */
    private List<Node> leaders(Map<Node, StatusResponse> statuses) {
        statuses.forEach((node, status) -> members.put(status.getHeader().getMemberId(), node));
        return statuses.values().stream()
                .map(status -> members.get(status.getLeader()))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public Optional<RoleChange> parseRoleChange(String logLine) {
        Matcher line = ROLE_CHANGE.matcher(logLine);
        return line.find()
                ? Optional.of(new RoleChange(
                        switch (line.group(1)) {
                            case "leader" -> Role.LEADER;
                            case "follower" -> Role.FOLLOWER;
                            default -> Role.CANDIDATE;
                        },
                        Long.parseLong(line.group(2))))
                : Optional.empty();
    }

    @Override
    public Map<String, String> intendedSettings() {
        return configuredByUser ? Map.of() : StartupSettings.ofFlags(EtcdFlags.ofSettings(release.version(), settings));
    }

    @Override
    public Map<String, String> loggedSettings(List<String> log) {
        return StartupSettings.ofLog(log);
    }

    @Override
    public boolean isSameValue(String intended, String logged) {
        return StartupSettings.isSame(intended, logged);
    }

    @Override
    public Optional<String> snapshotInstalledMarker() {
        return Optional.of(EtcdLogs.SNAPSHOT_INSTALLED);
    }

    /** Checks health like etcd's {@code /health} endpoint: with a linearizable read of a key that need not exist. */
    @Override
    public boolean ready(ClientContext context) {
        if (configuredByUser) {
            return clients.userCluster().orElseThrow().ready(context);
        }
        var _ = clients.operator(context.environment()).send(context.node(), context.timeout(), EtcdMembers::revision);
        return proxies.map(all -> all.ready(context, logs)).orElse(true);
    }

    @Override
    public Optional<String> fatalError(Node node) {
        return proxies.flatMap(all -> all.fatalError(node))
                .or(() -> clients.userCluster().flatMap(cluster -> cluster.refusal(node)));
    }

    @Override
    public List<ProcessExit> takeExits() {
        return proxies.map(GrpcProxies::takeExits).orElse(List.of());
    }

    @Override
    public List<Checker> finish() {
        proxies.ifPresent(GrpcProxies::close);
        return List.of();
    }

    @Override
    public void attach(RunExtension.Run run) {
        clients.attach(run);
        if (!configuredByUser) {
            events = run.events();
            run.events().addChecker(RunEvent.class, new OperatorCheck());
        }
    }

    @Override
    public void inspect(Environment environment) {
        if (events != null) {
            etcdOperator(environment).compareFinalViews();
        }
    }

    @Override
    public void addControls(Environment environment, Controls.Builder controls) {
        if (!configuredByUser) {
            controls.add(SettingsControl.class, new EtcdRetuning(roster, settings, oldest))
                    .add(EtcdOperator.class, etcdOperator(environment));
        }
    }

    @Override
    public Optional<Sequence> adminRequests(Environment environment, RandomGenerator random) {
        boolean updatesLearner = clients.mayTrigger(EtcdIssue.LEARNER_UPDATE);
        return configuredByUser
                ? Optional.empty()
                : Optional.of(new AdminSequence(etcdOperator(environment), auth, updatesLearner, random));
    }

    private EtcdOperator etcdOperator(Environment environment) {
        return new EtcdOperator(clients.operator(environment), roster, settings, () -> Objects.requireNonNull(events));
    }

    @Override
    public AdminControl admin(Environment environment) {
        return new EtcdMaintenance(clients.operator(environment), electionTimeout(), clients::confined);
    }

    @Override
    public UpgradeControl.Steps upgrades(Environment environment, Placement placement) {
        OperatorClient<PinnedChannel> operator = clients.operator(environment);
        EtcdDowngrade downgrade = new EtcdDowngrade(operator, this::electionTimeout, clients::confined, response -> {
            if (events != null) {
                etcdOperator(environment).downgradeCancelled(response);
            }
        });
        return new EtcdUpgrades(operator, roster, downgrade, release, settings);
    }

    @Override
    public EtcdSnapshots snapshots(Environment environment) {
        return new EtcdSnapshots(
                clients.operator(environment),
                roster,
                EtcdFlags.initialCluster(settings, environment.nodeConfigs()),
                site -> EtcdFlags.peerUrl(settings, site));
    }

    @Override
    public MembershipControl membership(Environment environment) {
        return new EtcdMembership(clients.operator(environment), roster, site -> EtcdFlags.peerUrl(settings, site));
    }

    @Override
    public Set<Feature> storeFeatures() {
        return clients.storeFeatures();
    }

    @Override
    public Set<Class<?>> capabilities() {
        return clients.capabilities();
    }

    @Override
    public List<Guarantee> probe(ClientContext context) {
        backup.ifPresent(any -> clients.avoidBackup(context));
        return clients.probe(context);
    }

    @Override
    public boolean pinsClients() {
        return clients.jetcd().isEmpty();
    }

    @Override
    public Optional<String> capabilitiesLimitedBy(List<Class<?>> missing) {
        return clients.jetcd().map(any -> "--set client=" + settings.get(EtcdSettings.CLIENT));
    }

    @Override
    public Session connect(ClientContext context) {
        return clients.connect(context, (status, channel) -> {
            if (events != null) {
                etcdOperator(context.environment()).noticeAlarms(context.node(), status, channel);
            }
        });
    }

    @Override
    public PinnedChannel channel(InetSocketAddress address, Duration timeout) {
        return clients.channel(address, timeout);
    }

    @Override
    public Optional<Grant> grantAccess(Environment environment, Consumer<String> refusals) {
        return clients.grantAccess(environment, refusals);
    }

    @Override
    public Optional<String> keyPrefix() {
        return clients.user().flatMap(UserAccess::prefix);
    }

    @Override
    public void warmUp(Environment environment) {
        if (configuredByUser) {
            loggedTimeout = environment.nodes().stream()
                    .flatMap(node -> environment.liveLog(node).flatMap(UserMember::electionTimeout).stream())
                    .max(Comparator.naturalOrder());
        }
        clients.jetcd().ifPresent(client -> client.warmUp(environment));
        auth.ifPresent(users -> users.enable(clients.operator(environment), clients::channel));
    }
}
