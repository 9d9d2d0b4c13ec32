package io.schism.etcd.internal.compatible;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.system.CapabilityProbe;
import io.schism.api.spi.system.StoreFeatures;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.api.system.Database;
import io.schism.api.system.NodeRequirements;
import io.schism.checkers.Guarantee;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.client.EtcdStore;
import io.schism.etcd.spi.client.OptionalApi;
import io.schism.etcd.spi.client.RangeStream;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.RevisionedKeyValue;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.Replica;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * A server other than etcd that speaks etcd's API. Clients send it every request that they send to etcd, except for
 * the parts of the API that the {@link #probe} finds it to lack. Thread-safe.
 */
final class CompatibleServer implements Database, NodeRequirements, StoreFeatures, CapabilityProbe {
    private final Map<String, String> description;
    private final BiFunction<NodeConfig, List<NodeConfig>, List<String>> command;

    private volatile Set<OptionalApi> missing = Set.of();
    private volatile ServerDialect dialect = ServerDialect.ETCD;

    /**
     * Creates the system.
     *
     * @param description see {@link Database#description}; its {@code software} is the name of the system
     * @param command returns the command line of a node, given all nodes
     */
    CompatibleServer(Map<String, String> description, BiFunction<NodeConfig, List<NodeConfig>, List<String>> command) {
        this.description = description;
        this.command = command;
    }

    /** Returns what a server may offer. Replicas are not compared, because that relies on etcd's internals. */
    static Set<Class<?>> possibleCapabilities() {
        Set<Class<?>> capabilities = new HashSet<>(EtcdStore.CAPABILITIES);
        capabilities.remove(Replica.class);
        capabilities.add(StreamingStore.class);
        return capabilities;
    }

    @Override
    public String name() {
        return Objects.requireNonNull(description.get("software"));
    }

    @Override
    public Map<String, String> description() {
        return description;
    }

    @Override
    public int tcpPeerPorts() {
        return 1;
    }

    @Override
    public LaunchSpec launch(NodeConfig node, List<NodeConfig> all) {
        return new LaunchSpec(command.apply(node, all), Map.of());
    }

    @Override
    public boolean ready(ClientContext context) {
        try (PinnedChannel channel = open(context)) {
            return EtcdMembers.servesLinearizableReads(channel);
        }
    }

    @Override
    public List<Guarantee> probe(ClientContext context) {
        String workload = context.workload().orElse("");
        try (PinnedChannel channel = open(context)) {
            missing = OptionalApi.missing(OptionalApi.usedBy(workload), channel, "probe");
            if (EtcdStore.REPLAYED_WORKLOADS.contains(workload)) {
                dialect = ServerDialect.of(channel, !missing.contains(OptionalApi.SERIALIZABLE_READS));
            }
        } catch (StoreException e) {
            throw new EnvironmentException(
                    name() + " cannot write a key and list all keys (" + e.getMessage()
                            + "), which this workload needs; choose another --workload",
                    e);
        }
        List<Guarantee> notTested = new ArrayList<>(OptionalApi.notTested(missing));
        if (!dialect.reportsVersions()) {
            notTested.add(Guarantee.skipped("key-versions", UNIMPLEMENTED));
        }
        return notTested;
    }

    @Override
    public Set<Class<?>> capabilities() {
        return OptionalApi.without(missing, possibleCapabilities());
    }

    @Override
    public Set<Feature> storeFeatures() {
        Set<Feature> features = EnumSet.allOf(Feature.class);
        features.removeAll(EtcdStore.MEMBERS_ONLY);
        if (missing.contains(OptionalApi.PROGRESS)) {
            features.remove(Feature.PROGRESS);
        }
        return features;
    }

    @Override
    public Session connect(ClientContext context) {
        PinnedChannel channel =
                PinnedChannel.open(context.address(), context.timeout(), EtcdErrors::kindOf, Optional.empty(), dialect);
        // No server is held to a promise that the newest etcd does not keep.
        Set<EtcdIssue> checkedIssues = EnumSet.complementOf(EnumSet.of(EtcdIssue.LEASES_OF_KEYS));
        if (missing.contains(OptionalApi.PROGRESS)) {
            checkedIssues.remove(EtcdIssue.PROGRESS);
        }
        EtcdLeases leases = new EtcdLeases(channel);
        EtcdStore store = new EtcdStore(channel, leases, false, checkedIssues);
        RevisionedKeyValue keys = new RevisionedKeyValue(store);
        List<Object> capabilities = new ArrayList<>(List.of(keys, new Locks(keys), store, leases));
        if (!missing.contains(OptionalApi.RANGE_STREAM)) {
            capabilities.add(new RangeStream(channel, store));
        }
        return new CompositeSession(channel::close, capabilities.toArray());
    }

    private static PinnedChannel open(ClientContext context) {
        return PinnedChannel.open(context.address(), context.timeout(), EtcdErrors::kindOf);
    }
}
