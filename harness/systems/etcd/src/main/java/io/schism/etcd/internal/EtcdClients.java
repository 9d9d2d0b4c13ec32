package io.schism.etcd.internal;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.system.ClientAccess;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.ExemptionRule;
import io.schism.etcd.internal.access.EtcdAccess;
import io.schism.etcd.internal.admin.EtcdReplica;
import io.schism.etcd.internal.external.ExternalEtcd;
import io.schism.etcd.internal.external.Sandbox;
import io.schism.etcd.internal.external.SharedHistory;
import io.schism.etcd.internal.jetcd.ReleasedJetcd;
import io.schism.etcd.internal.security.ContainerTls;
import io.schism.etcd.internal.security.EtcdAuth;
import io.schism.etcd.internal.security.EtcdCertificates;
import io.schism.etcd.internal.security.EtcdLogin;
import io.schism.etcd.internal.security.UserAccess;
import io.schism.etcd.spi.client.EarlyWatchEvents;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.client.EtcdStore;
import io.schism.etcd.spi.client.OptionalApi;
import io.schism.etcd.spi.client.RangeStream;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.etcd.spi.settings.EtcdSettings.Client;
import io.schism.etcd.spi.settings.EtcdSettings.Read;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.RevisionedKeyValue;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.spi.client.Replica;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;
import shaded.schism.io.grpc.ClientInterceptor;

/**
 * Opens the connections to an {@link EtcdSystem}, and decides which features its clients use. Thread-safe once probed.
 */
final class EtcdClients {
    private static final ExemptionRule NEEDS_ROOT =
            new ExemptionRule("needs-root", "the run keeps to one prefix, and this needs a user with etcd's root role");

    private static final ExemptionRule ONE_PREFIX =
            new ExemptionRule("one-prefix", "the cluster has other data, so the clients keep to one prefix");

    private final Settings settings;

    /** The oldest version that any member may run during this run. */
    private final EtcdVersion oldest;

    private final Optional<EtcdCertificates> certificates;
    private final Optional<EtcdAuth> auth;
    private final Optional<GrpcProxies> proxies;
    /** The user's credentials, if the user has configured the members. */
    private final Optional<UserAccess> user;

    private final Optional<UserCluster> userCluster;

    /** Whether no proxy can be in front of a member. A user's node may be one. */
    private final boolean direct;

    private final Optional<ReleasedJetcd> jetcd;
    private final EtcdAccess instances = new EtcdAccess();
    private final Set<EtcdIssue> checkedIssues = EnumSet.allOf(EtcdIssue.class);
    private final Map<Environment, OperatorClient<PinnedChannel>> operators = new ConcurrentHashMap<>();

    /** What the {@link #probe} found the server to lack. */
    private volatile Set<OptionalApi> missing = Set.of();

    /** Confines the workload if the user's cluster already has data. */
    private volatile Optional<Sandbox> sandbox = Optional.empty();

    private volatile Optional<EventStream> events = Optional.empty();

    /** Creates clients that avoid the known bugs of all {@code versions} that a member may run. */
    EtcdClients(
            Settings settings,
            List<EtcdVersion> versions,
            Optional<EtcdCertificates> certificates,
            Optional<EtcdAuth> auth,
            Optional<GrpcProxies> proxies,
            Optional<UserAccess> user) {
        this.settings = settings;
        this.oldest = Collections.min(versions);
        this.certificates = certificates;
        this.auth = auth;
        this.proxies = proxies;
        this.user = user;
        this.userCluster = user.map(UserCluster::new);
        this.direct = proxies.isEmpty() && user.isEmpty();
        this.jetcd = Optional.of(settings.get(EtcdSettings.CLIENT))
                .filter(client -> client != Client.PINNED)
                .map(client -> new ReleasedJetcd(client, user));
        for (EtcdVersion version : versions) {
            checkedIssues.retainAll(EtcdIssue.checkedIssues(version, settings.get(EtcdSettings.KNOWN_BUGS)));
        }
    }

    /** Returns the jetcd release that the settings select, if any. */
    Optional<ReleasedJetcd> jetcd() {
        return jetcd;
    }

    Optional<UserAccess> user() {
        return user;
    }

    Optional<UserCluster> userCluster() {
        return userCluster;
    }

    /** Returns whether the run keeps to the user's prefix, and sends nothing that needs the root role. */
    boolean confined() {
        return user.flatMap(UserAccess::prefix).isPresent();
    }

    /** Adds the counts of retried administrative requests, early watch events and expired tokens to the verdict. */
    void attach(RunExtension.Run run) {
        operator(run.environment()).countAttempts(run.events());
        EarlyWatchEvents.countIn(run.events());
        auth.ifPresent(users -> users.countIn(run.events()));
        events = Optional.of(run.events());
    }

    boolean mayTrigger(EtcdIssue issue) {
        return checkedIssues.contains(issue);
    }

    /**
     * Connects a workload through the client that the settings select. The harness always probes members directly.
     *
     * @param statuses receives each status that the session polls, with its channel
     */
    Session connect(ClientContext context, BiConsumer<StatusResponse, PinnedChannel> statuses) {
        return context.workload().isPresent() && jetcd.isPresent()
                ? jetcd.get().connect(context)
                : pinnedSession(context, statuses);
    }

    private Session pinnedSession(ClientContext context, BiConsumer<StatusResponse, PinnedChannel> statuses) {
        InetSocketAddress address = clientAddress(context);
        Duration deadline = context.timeout();
        Optional<Sandbox> confined = sandbox.filter(any -> context.workload().isPresent());
        if (confined.isPresent()) {
            return ExternalEtcd.sharedSession(
                    channel(address, deadline, confined.get()),
                    settings,
                    checkedIssues,
                    capabilities().contains(StreamingStore.class));
        }
        PinnedChannel channel = channel(address, deadline);
        boolean serializable = settings.get(EtcdSettings.READ) == Read.SERIALIZABLE;
        EtcdLeases leases = new EtcdLeases(channel, auth.flatMap(EtcdAuth::streamAge));
        EarlyWatchEvents.Listener earlyEvents = events.map(stream -> EarlyWatchEvents.listener(stream, context.node()))
                .orElse(EarlyWatchEvents.Listener.NONE);
        EtcdStore store = new EtcdStore(channel, leases, serializable, checkedIssues, direct, earlyEvents);
        RevisionedKeyValue keys = new RevisionedKeyValue(store);
        List<Object> abilities = new ArrayList<>(List.of(
                keys,
                new Locks(keys),
                store,
                leases,
                new EtcdReplica(
                        channel,
                        address,
                        user.flatMap(access -> access.tls(address))
                                .map(ContainerTls::sockets)
                                .or(() -> certificates.map(EtcdCertificates::socketFactory)),
                        status -> statuses.accept(status, channel))));
        if (oldest.atLeast(3, 7) && !missing.contains(OptionalApi.RANGE_STREAM)) {
            abilities.add(new RangeStream(channel, store));
        }
        if (Set.of("watch", "kubernetes").contains(context.workload().orElse(""))) {
            // Their watches always ask for prev_kv, which a compaction by the nemesis may remove.
            abilities.add(0, new SharedHistory(store));
        } else if (user.isPresent() || compactsByItself(oldest, settings)) {
            abilities.add(0, SharedHistory.withAllOptions(store));
        }
        return new CompositeSession(channel::close, abilities.toArray());
    }

    /** Returns whether the members compact on their own, which no history shows. */
    static boolean compactsByItself(EtcdVersion version, Settings settings) {
        return EtcdFlags.ofSettings(version, settings).stream()
                .anyMatch(flag -> flag.matches("--?auto-compaction-retention(=.*[1-9].*)?"));
    }

    Set<Feature> storeFeatures() {
        if (sandbox.isPresent() || confined()) {
            Set<Feature> shared = ExternalEtcd.sharedFeatures(checkedIssues);
            if (confined()) {
                shared.remove(Feature.COMPACTION);
            }
            return shared;
        }
        Set<Feature> features = EnumSet.allOf(Feature.class);
        for (EtcdIssue issue : EtcdIssue.values()) {
            issue.extra().filter(feature -> !checkedIssues.contains(issue)).ifPresent(features::remove);
        }
        if (proxies.isPresent()) {
            features.removeAll(EtcdStore.MEMBERS_ONLY);
        }
        return features;
    }

    Set<Class<?>> capabilities() {
        if (jetcd.isPresent()) {
            return Set.of(KeyValue.class, Transactions.class);
        }
        Set<Class<?>> abilities = new HashSet<>(EtcdStore.CAPABILITIES);
        if (oldest.atLeast(3, 7) && !confined()) {
            abilities.add(StreamingStore.class);
        }
        if (confined()) {
            abilities.remove(Replica.class);
        }
        return OptionalApi.without(missing, abilities);
    }

    /** Finds out what the server lacks, and returns the guarantees that the workload will not test. */
    List<Guarantee> probe(ClientContext context) {
        try (PinnedChannel channel = channel(clientAddress(context), context.timeout())) {
            // jetcd keeps to the prefix by itself.
            userCluster
                    .filter(any -> jetcd.isEmpty() || !confined())
                    .ifPresent(cluster -> confineIfUsed(context.workload().orElse(""), cluster.revision(channel)));
            missing = OptionalApi.missing(
                    partsToProbe(context.workload().orElse(""), proxies.isPresent()),
                    channel,
                    user.flatMap(UserAccess::prefix).orElse("") + "probe");
        }
        List<Guarantee> notTested = new ArrayList<>(OptionalApi.notTested(missing));
        notTested.addAll(EtcdIssue.avoided(context.workload().orElse(""), checkedIssues));
        if (sandbox.isPresent() && context.workload().equals(Optional.of("store"))) {
            Stream.of("open-ranges", "binary-keys", "large-values", "lease-lists", "slow-watches", "invalid-requests")
                    .forEach(id -> notTested.add(Guarantee.skipped(id, ONE_PREFIX)));
        }
        if (confined()) {
            Stream.of("replica-comparison", "compaction")
                    .forEach(id -> notTested.add(Guarantee.skipped(id, NEEDS_ROOT)));
        }
        if (missing.contains(OptionalApi.PROGRESS)) {
            checkedIssues.remove(EtcdIssue.PROGRESS);
        }
        return notTested;
    }

    /** Keeps a workload away from the data that a cluster has started with. Call this before {@link #probe}. */
    void avoidBackup(ClientContext context) {
        confineIfUsed(
                context.workload().orElse(""),
                operator(context.environment()).send(context.node(), context.timeout(), EtcdMembers::revision));
    }

    /** Checkers expect a new store, but a backup or earlier tests of a class may have filled the cluster. */
    private void confineIfUsed(String workload, long revision) {
        if ((revision == 1 && !confined()) || workload.equals("none")) {
            return;
        }
        if (jetcd.isPresent()) {
            throw new EnvironmentException("the cluster is at revision " + revision
                    + ", but this client needs an empty one; start a new cluster, or use Schism's client");
        }
        long offset = EtcdStore.REPLAYED_WORKLOADS.contains(workload) ? revision - 1 : 0;
        sandbox = Optional.of(Sandbox.ofOwnCluster(
                user.flatMap(UserAccess::prefix).orElse("/schism/") + UUID.randomUUID() + "/", offset));
    }

    /** Returns the parts to probe. etcd itself answers progress requests, so only a proxy's silence excuses them. */
    static Set<OptionalApi> partsToProbe(String workload, boolean proxied) {
        Set<OptionalApi> parts = OptionalApi.usedBy(workload);
        if (!proxied) {
            parts.remove(OptionalApi.PROGRESS);
        }
        return parts;
    }

    /** Returns where a client connects: a workload to the node's proxy, if it has one, and the harness to the node. */
    private InetSocketAddress clientAddress(ClientContext context) {
        return proxies.filter(any -> context.workload().isPresent())
                .map(all -> all.address(context))
                .orElse(context.address());
    }

    /** Gives an instance of the user's application the certificates and the user of these clients. */
    Optional<ClientAccess.Grant> grantAccess(Environment environment, Consumer<String> refusals) {
        InetSocketAddress first = environment.clientAddress(environment.nodes().get(0));
        return instances.grant(
                environment,
                user.flatMap(own -> own.tls(first))
                        .map(ContainerTls::sockets)
                        .or(() -> certificates
                                .filter(EtcdCertificates::secureClients)
                                .map(EtcdCertificates::socketFactory)),
                user.flatMap(own -> new EtcdLogin(own.variables()).request()).or(() -> auth.map(EtcdAuth::clientLogin)),
                refusals);
    }

    OperatorClient<PinnedChannel> operator(Environment environment) {
        return operators.computeIfAbsent(
                environment,
                env -> new OperatorClient<>(
                        env,
                        (node, deadline) -> channel(env.clientAddress(node), deadline),
                        new EtcdMembers.ReadQuorumFinder()));
    }

    PinnedChannel channel(InetSocketAddress address, Duration deadline, ClientInterceptor... outer) {
        if (user.isPresent()) {
            return user.get().open(address, deadline, outer);
        }
        return PinnedChannel.open(
                address,
                deadline,
                EtcdErrors::kindOf,
                certificates.map(EtcdCertificates::clientContext),
                Stream.concat(auth.map(users -> users.at(address)).stream(), Stream.of(outer))
                        .toArray(ClientInterceptor[]::new));
    }
}
