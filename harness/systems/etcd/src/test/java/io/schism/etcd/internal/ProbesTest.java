package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.Endpoint;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.etcd.internal.external.EtcdEndpoints;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.client.OptionalApi;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.Session;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeRequest;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeResponse;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.grpc.Server;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.grpc.netty.NettyServerBuilder;
import shaded.schism.io.grpc.stub.StreamObserver;

/** Tests what a run finds out about a server before the workload. */
class ProbesTest {
    private final List<DeleteRangeRequest> deletions = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    @Test
    void retriesTheDeletionOfTheWholePrefix() throws IOException {
        requireRemoval(Status.UNAVAILABLE, 1);

        assertThat(deletions)
                .hasSize(2)
                .allMatch(request -> request.getRangeEnd().equals(Bytes.prefixEnd("p/")));
    }

    @Test
    void refusesAServerOnWhichNoDeletionSucceeds() {
        assertThatThrownBy(() -> requireRemoval(Status.DEADLINE_EXCEEDED, Integer.MAX_VALUE))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("nothing was written");
        assertThatThrownBy(() -> requireRemoval(Status.UNIMPLEMENTED, Integer.MAX_VALUE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("does not implement DeleteRange");
    }

    @Test
    void probesProgressRequestsOnlyBehindTheProxy() throws IOException {
        assertThat(EtcdClients.partsToProbe("store", false)).doesNotContain(OptionalApi.PROGRESS);
        assertThat(EtcdClients.partsToProbe("store", true)).contains(OptionalApi.PROGRESS);
    }

    @Test
    void expectsUnseenCompactionsOnlyWithARetention() {
        EtcdVersion version = new EtcdVersion(3, 7, "3.7.4");

        assertThat(EtcdClients.compactsByItself(
                        version, EtcdSettings.of(Map.of("etcd.auto-compaction-retention", "5m"))))
                .isTrue();
        assertThat(EtcdClients.compactsByItself(
                        version, EtcdSettings.of(Map.of("etcd.auto-compaction-retention", "0"))))
                .isFalse();
        assertThat(EtcdClients.compactsByItself(version, EtcdSettings.of(Map.of())))
                .isFalse();
    }

    /** The exemption {@code retried-revoke} applies only to a store that is not direct. */
    @Test
    void aNodeOfAComposeFileMayBeAProxy() throws IOException {
        SystemOptions options = SystemOptions.local(Map.of(), Optional.of(program("3.7.5")));

        assertThat(isDirect(new EtcdProvider().createForCompose(options))).isFalse();
        assertThat(isDirect(new EtcdProvider().create(options))).isTrue();
    }

    private static boolean isDirect(Database etcd) {
        ClientContext context = new ClientContext(
                null, new Node("n1"), new InetSocketAddress("127.0.0.1", 1), Optional.of("store"), Duration.ofDays(1));
        try (Session session = etcd.connect(context)) {
            return session.require(RevisionedStore.class).direct();
        }
    }

    @Test
    void streamsNoRangesIfTheRunDowngradesToAVersionWithoutThem() throws IOException {
        Map<String, String> downgrade = Map.of(EtcdSettings.UPGRADE_TO.name(), program("3.6.5"));

        assertThat(etcd(downgrade, true).capabilities()).doesNotContain(StreamingStore.class);
        assertThat(etcd(Map.of(), false).capabilities()).contains(StreamingStore.class);
    }

    @Test
    void isNoReleaseIfTheRunUpgradesToAnUnknownBuild() throws IOException {
        EtcdRelease packaged = new EtcdRelease("/usr/bin/env", new EtcdVersion(3, 6, "3.6.18"), Optional.empty());
        Settings upgrade = EtcdSettings.of(Map.of(EtcdSettings.UPGRADE_TO.name(), program("3.7.5")));

        assertThat(new EtcdSystem(packaged, upgrade, false).description()).containsEntry("build", "release");
        assertThat(new EtcdSystem(packaged, upgrade, true).description()).containsEntry("build", "custom");
    }

    private EtcdSystem etcd(Map<String, String> settings, boolean versionsChange) throws IOException {
        return new EtcdSystem(EtcdRelease.of(program("3.7.5")), EtcdSettings.of(settings), versionsChange);
    }

    private String program(String version) throws IOException {
        Path script = Files.writeString(
                directory.resolve("etcd-" + version), "#!/bin/sh\necho etcd Version: " + version + "\n");
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"))
                .toString();
    }

    /** Runs the check against a server that fails the given number of deletions. */
    private void requireRemoval(Status error, int failures) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> response) {
                        deletions.add(request);
                        if (deletions.size() <= failures) {
                            response.onError(error.asException());
                        } else {
                            response.onNext(DeleteRangeResponse.getDefaultInstance());
                            response.onCompleted();
                        }
                    }
                })
                .build()
                .start();
        List<Endpoint> endpoints = List.of(Endpoint.parse("127.0.0.1:" + server.getPort()));
        try (EtcdEndpoints cluster = new EtcdEndpoints(endpoints, "p/", Map.of())) {
            cluster.requireRemoval(endpoints);
        } finally {
            server.shutdownNow();
        }
    }
}
