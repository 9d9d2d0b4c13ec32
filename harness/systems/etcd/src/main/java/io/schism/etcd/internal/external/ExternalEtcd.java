package io.schism.etcd.internal.external;

import io.schism.api.environment.Endpoint;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.system.CapabilityProbe;
import io.schism.api.spi.system.RoleQuery;
import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.StoreFeatures;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.LogPatterns.RoleChange;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.HistoryArchive;
import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.etcd.spi.client.EtcdStore;
import io.schism.etcd.spi.client.OptionalApi;
import io.schism.etcd.spi.client.RangeStream;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.etcd.spi.settings.EtcdSettings.Read;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.RevisionedKeyValue;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.Replica;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/**
 * A running etcd cluster that has other users. Workloads reach it only through a {@link Sandbox}. Sessions offer no
 * {@link Replica}, because a state hash makes a member read all foreign data.
 */
public final class ExternalEtcd implements Database, Leadership, RoleQuery, Lifecycle, StoreFeatures, CapabilityProbe {
    /** The workloads that send modest load, and whose checkers tolerate foreign writes and compactions. */
    public static final List<String> WORKLOADS = List.of(
            "register", "store", "versioned-register", "append", "wr", "set", "counter", "bank", "queue", "watch");

    /** An operation can take several requests, and the final reads are not paced. */
    private static final double REQUESTS_PER_OPERATION = 5;

    private static final double MIN_REQUESTS_PER_SECOND = 200;
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLEANUP_INTERVAL = Duration.ofMillis(500);
    private static final EtcdVersion OLDEST = new EtcdVersion(3, 4, "3.4.0");

    private final List<Endpoint> endpoints;
    private final EtcdEndpoints cluster;
    private final Settings settings;
    private final Consumer<String> progress;
    private final String prefix;
    private final long revisionOffset;
    private final Sandbox sandbox;
    private final List<StatusResponse> statuses;
    private final List<EtcdVersion> versions = new ArrayList<>();

    /** The issues that the versions of the endpoints do not have. */
    private final Set<EtcdIssue> absentIssues = EnumSet.allOf(EtcdIssue.class);

    /** Those of them whose triggers are safe in a cluster that others use. */
    private final Set<EtcdIssue> checkedIssues = EnumSet.of(
            EtcdIssue.PROGRESS,
            EtcdIssue.FUTURE_WATCHES,
            EtcdIssue.LOCK_WITHOUT_KEY,
            EtcdIssue.LEASES,
            EtcdIssue.LEASES_OF_KEYS);

    private volatile Set<OptionalApi> missing = Set.of();
    private volatile boolean used;

    /** Implements {@link io.schism.api.spi.system.Attachable#attach}, given the environment variables. */
    public static ExternalEtcd attach(
            SystemOptions options, List<Endpoint> endpoints, double rate, Map<String, String> variables) {
        Settings settings = EtcdSettings.of(options.settings());
        for (String name : options.settings().keySet()) {
            if (!name.equals(EtcdSettings.READ.name()) && !name.equals(EtcdSettings.PREFIX.name())) {
                throw new UsageException("--set " + name
                        + " cannot be used with --endpoints: only read and prefix apply to a running cluster; omit it");
            }
        }
        if (!WORKLOADS.contains(options.workload())) {
            throw new UsageException("--workload " + options.workload()
                    + " cannot be used with --endpoints: it needs a cluster of its own; choose one of "
                    + String.join(", ", WORKLOADS));
        }
        return new ExternalEtcd(options, settings, endpoints, rate, variables);
    }

    private ExternalEtcd(
            SystemOptions options,
            Settings settings,
            List<Endpoint> endpoints,
            double rate,
            Map<String, String> variables) {
        this.endpoints = endpoints;
        this.settings = settings;
        this.progress = options.progress();
        // The prefix is not derived from the seed, so that concurrent and repeated runs never share keys.
        this.prefix =
                settings.get(EtcdSettings.PREFIX) + HexFormat.of().toHexDigits(new SecureRandom().nextLong()) + "/";
        this.cluster = new EtcdEndpoints(endpoints, prefix, variables);
        long revision = currentRevision(cluster, endpoints);
        this.revisionOffset = EtcdStore.REPLAYED_WORKLOADS.contains(options.workload()) ? revision - 1 : 0;
        this.sandbox =
                new Sandbox(prefix, revisionOffset, Math.max(MIN_REQUESTS_PER_SECOND, REQUESTS_PER_OPERATION * rate));
        this.statuses = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            Optional<StatusResponse> status = cluster.status(endpoint.address(), STATUS_TIMEOUT);
            status.ifPresent(statuses::add);
            Optional<EtcdVersion> version = status.map(StatusResponse::getVersion)
                    .or(() -> cluster.version(endpoint.address()))
                    .flatMap(EtcdVersion::tryParse);
            version.ifPresent(versions::add);
            absentIssues.retainAll(EtcdIssue.checkedIssues(version.orElse(OLDEST), Set.of()));
        }
        checkedIssues.retainAll(absentIssues);
    }

    /** Returns the cluster's revision, after checking that all endpoints respond and belong to one cluster. */
    private static long currentRevision(EtcdEndpoints cluster, List<Endpoint> endpoints) {
        try {
            ResponseHeader first = cluster.greet(endpoints.get(0), true);
            for (Endpoint other : endpoints.subList(1, endpoints.size())) {
                if (cluster.greet(other, false).getClusterId() != first.getClusterId()) {
                    throw new UsageException("--endpoints " + endpoints.get(0) + " and " + other
                            + " belong to different clusters; list the members of one cluster");
                }
            }
            return first.getRevision();
        } catch (IllegalArgumentException | EnvironmentException e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", name());
        description.put(
                "version",
                versions.stream().sorted().findFirst().map(EtcdVersion::text).orElse(""));
        description.put(EtcdSettings.READ.name(), settings.text(EtcdSettings.READ));
        description.put(EtcdSettings.PREFIX.name(), prefix);
        description.put("revision-offset", Long.toString(revisionOffset));
        return description;
    }

    @Override
    public LaunchSpec launch(NodeConfig config, List<NodeConfig> allConfigs) {
        throw new IllegalStateException("the cluster is already running");
    }

    @Override
    public void prepare(Environment environment, Path runDirectory) {
        progress.accept("using only keys under " + prefix);
        if (statuses.isEmpty()) {
            progress.accept("the members do not report their status to this user, so the report shows no leaders");
        }
    }

    @Override
    public boolean ready(ClientContext context) {
        cluster.requireReady(context.address(), context.timeout());
        return true;
    }

    @Override
    public Optional<RoleChange> role(ClientContext context) {
        return statuses.isEmpty()
                ? Optional.empty()
                : cluster.status(context.address(), context.timeout())
                        .map(status ->
                                new RoleChange(leads(status) ? Role.LEADER : Role.FOLLOWER, status.getRaftTerm()));
    }

    private static boolean leads(StatusResponse status) {
        return status.getLeader() != 0
                && status.getLeader() == status.getHeader().getMemberId();
    }

    /** Returns any ready node if the leader is not among the endpoints. */
    @Override
    public Optional<Node> leader(Environment environment, Duration timeout) {
        return NodePoll.query(
                        environment.nodes(),
                        node -> role(ClientContext.of(environment, node, timeout))
                                .filter(role -> role.role() == Role.LEADER))
                .keySet()
                .stream()
                .findFirst()
                .or(() -> Leadership.firstReadyNode(this).leader(environment, timeout));
    }

    @Override
    public boolean knowsLeader() {
        return statuses.stream().anyMatch(ExternalEtcd::leads);
    }

    @Override
    public Set<Class<?>> capabilities() {
        Set<Class<?>> capabilities = new HashSet<>(EtcdStore.CAPABILITIES);
        capabilities.remove(Replica.class);
        return OptionalApi.without(missing, capabilities);
    }

    /** Probes under the run's prefix, and refuses a server from which the run could not remove its keys. */
    @Override
    public List<Guarantee> probe(ClientContext context) {
        cluster.requireRemoval(endpoints);
        missing = cluster.missing(
                OptionalApi.usedBy(context.workload().orElse("")), context.address(), context.timeout());
        List<Guarantee> notTested = new ArrayList<>(OptionalApi.notTested(missing));
        notTested.addAll(EtcdIssue.avoided(context.workload().orElse(""), absentIssues));
        if (missing.contains(OptionalApi.PROGRESS)) {
            checkedIssues.remove(EtcdIssue.PROGRESS);
        }
        return notTested;
    }

    @Override
    public Set<Feature> storeFeatures() {
        return sharedFeatures(checkedIssues);
    }

    /** Returns the features that work in a {@link Sandbox}. */
    public static Set<Feature> sharedFeatures(Set<EtcdIssue> checkedIssues) {
        Set<Feature> features = checkedIssues.stream()
                .flatMap(issue -> issue.extra().stream())
                .collect(Collectors.toCollection(HashSet::new));
        features.add(Feature.RANGE_COMPARISONS);
        features.removeAll(EtcdStore.MEMBERS_ONLY);
        return features;
    }

    @Override
    public Session connect(ClientContext context) {
        used = true;
        return sharedSession(
                cluster.open(context.address(), context.timeout(), sandbox), settings, checkedIssues, false);
    }

    /** Returns a session on a channel that passes through a {@link Sandbox}, which may let it stream ranges. */
    public static Session sharedSession(
            PinnedChannel channel, Settings settings, Set<EtcdIssue> checkedIssues, boolean streamsRanges) {
        EtcdLeases leases = new EtcdLeases(channel);
        EtcdStore store =
                new EtcdStore(channel, leases, settings.get(EtcdSettings.READ) == Read.SERIALIZABLE, checkedIssues);
        RevisionedKeyValue keys = new RevisionedKeyValue(store);
        List<Object> abilities =
                new ArrayList<>(List.of(keys, new Locks(keys), new SharedHistory(store), store, leases));
        if (streamsRanges) {
            abilities.add(new RangeStream(channel, store));
        }
        return new CompositeSession(channel::close, abilities.toArray());
    }

    @Override
    public List<Checker> finish() {
        List<Long> leases = sandbox.close();
        boolean interrupted = Thread.interrupted();
        try (cluster) {
            if (!used) {
                return List.of();
            }
            Optional<String> failure = remove(leases)
                    .map(error -> "could not remove the run's keys (" + error
                            + "); its leases expire, but run: etcdctl del --prefix " + prefix);
            progress.accept(failure.orElse("removed the run's keys and leases"));
            return failure.<Checker>map(FailedCleanup::new).stream().toList();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Records a failed cleanup among the run's results. Like any failed teardown, it does not change the verdict. */
    private record FailedCleanup(String message) implements IncrementalChecker {
        @Override
        public String name() {
            return "cleanup";
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            return IncrementalCheck.decidedAtEnd(operation -> {}, () -> CheckResult.valid(name(), message));
        }
    }

    /** Tries the members in turn, and returns the last error if none succeeds in time. */
    private Optional<String> remove(List<Long> leases) {
        Deadline deadline = Deadline.after(CLEANUP_TIMEOUT);
        for (int attempt = 0; ; attempt++) {
            try {
                cluster.remove(endpoints.get(attempt % endpoints.size()), leases);
                return Optional.empty();
            } catch (StoreException e) {
                boolean denied = String.valueOf(e.getMessage()).startsWith("PERMISSION_DENIED");
                boolean triedAll = attempt + 1 >= endpoints.size();
                if (denied || (triedAll && deadline.passed()) || !Polling.sleep(CLEANUP_INTERVAL)) {
                    return Optional.of(String.valueOf(e.getMessage()));
                }
            }
        }
    }
}
