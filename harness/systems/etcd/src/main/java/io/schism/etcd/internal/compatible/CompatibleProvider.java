package io.schism.etcd.internal.compatible;

import io.schism.api.environment.ContainerImages;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.system.Documented;
import io.schism.api.spi.system.TrialSettings;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.TestDefaults;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.workloads.Workload;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The defaults that all servers other than etcd share: one node, the {@code store} workload, kills and pauses. */
abstract class CompatibleProvider implements DatabaseProvider, TrialSettings, Documented, TestDefaults, Binaries {
    @Override
    public Set<Class<?>> defaultCapabilities() {
        return CompatibleServer.possibleCapabilities();
    }

    @Override
    public int defaultNodeCount() {
        return 1;
    }

    @Override
    public Optional<String> defaultWorkload(Map<String, String> settings) {
        return Optional.of("store");
    }

    /** Gives {@code store} enough clients for all of its roles, including the watches of single keys. */
    @Override
    public int defaultProcessesPerNode(Workload workload) {
        return workload.name().equals("store")
                ? 3 * workload.defaultProcessesPerNode() / 2
                : workload.defaultProcessesPerNode();
    }

    @Override
    public String defaultFaults() {
        return "kill,pause";
    }

    /** Returns false, because the scenarios are made for Raft clusters. */
    @Override
    public boolean defaultsToTargetedFaults(Workload workload) {
        return false;
    }

    @Override
    public boolean inDefaultCampaign() {
        return false;
    }

    @Override
    public OptionalInt defaultClientPort() {
        return OptionalInt.of(EtcdProvider.CLIENT_PORT);
    }

    @Override
    public DatabaseProvider forTrial(Map<String, String> settings) {
        EtcdSettings.requireOnly(List.of(), settings);
        return this;
    }

    @Override
    public Database createForCompose(SystemOptions options) {
        EtcdSettings.requireOnly(List.of(), options.settings());
        String image = options.image().orElseThrow();
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", name());
        ContainerImages engine = options.containers().orElseThrow();
        String version = versionIn(engine, image);
        description.put("version", version);
        description.put("image", image);
        boolean official = officialImage(version).equals(Optional.of(image)) && engine.isFromRegistry(image);
        description.put(KnownBugs.BUILD, official ? KnownBugs.RELEASE : KnownBugs.CUSTOM);
        return new CompatibleServer(description, (node, all) -> List.of());
    }

    /** Returns the version of the server in an image, or an empty string if it is unknown. */
    String versionIn(ContainerImages images, String image) {
        return "";
    }

    /** Returns the name of the published image of a version; empty if there is none. */
    Optional<String> officialImage(String version) {
        return Optional.empty();
    }
}
