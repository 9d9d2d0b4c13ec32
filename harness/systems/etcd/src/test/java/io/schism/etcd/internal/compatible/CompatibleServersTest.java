package io.schism.etcd.internal.compatible;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.NodeConfig;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.store.Entry;
import io.schism.etcd.internal.release.KineReleases;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.io.etcd.jetcd.api.Compare;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.KeyValue;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.etcd.jetcd.api.TxnRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.Status;

class CompatibleServersTest {
    private static final ServerDialect KINE = new ServerDialect(Set.of(Bytes.of("/own")), false, false);
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(Bytes.of("!"))
            .setRangeEnd(Bytes.of("~"))
            .build();

    private static KeyValue pair(String key) {
        return KeyValue.newBuilder().setKey(Bytes.of(key)).build();
    }

    private static WatchResponse events(String... keys) {
        return WatchResponse.newBuilder()
                .addAllEvents(Stream.of(keys)
                        .map(key -> Event.newBuilder().setKv(pair(key)).build())
                        .toList())
                .build();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    UNIMPLEMENTED    | delete is not implemented by kine                        | UNSUPPORTED
                    INVALID_ARGUMENT | etcdserver: unsupported operations in txn request        | UNSUPPORTED
                    UNKNOWN          | lease keep alive is not supported                        | UNSUPPORTED
                    UNKNOWN          | etcdserver: requested lease not found                    | NOT_FOUND
                    UNKNOWN          | etcdserver: mvcc: required revision has been compacted   | COMPACTED
                    UNKNOWN          | etcdserver: leader changed                               | LEADER_CHANGED
                    UNKNOWN          | etcdserver: request timed out                            | UNAVAILABLE
                    UNKNOWN          | etcdserver: mvcc: database space exceeded                | OTHER
                    UNKNOWN          | database is locked                                       | OTHER
                    """)
    void classifiesErrorsWithoutACodeByTheirText(Status.Code code, String text, Kind expected) {
        assertThat(EtcdErrors.kindOf(code.toStatus().withDescription(text))).isEqualTo(expected);
    }

    @Test
    void hidesTheServersOwnKeysButKeepsAWrongCount() {
        RangeResponse response = RangeResponse.newBuilder()
                .addKvs(pair("/own"))
                .addKvs(pair("k"))
                .setCount(7)
                .build();

        RangeResponse visible = KINE.toClient(ALL, response).orElseThrow();

        assertThat(visible.getKvsList())
                .containsExactly(
                        pair("k").toBuilder().setVersion(Entry.UNKNOWN_VERSION).build());
        assertThat(visible.getCount()).isEqualTo(6);
        assertThat(ServerDialect.ETCD.toClient(ALL, response)).contains(response);
    }

    @Test
    void neverTurnsHiddenEventsIntoAProgressNotification() {
        assertThat(KINE.toClient(null, events("/own"))).isEmpty();
        assertThat(KINE.toClient(null, events("/own", "k")).orElseThrow().getEventsList())
                .hasSize(1);
        assertThat(KINE.toClient(null, events())).isPresent();
    }

    @Test
    void sendsLinearizableReadsToAServerWithoutSerializableOnes() {
        RangeRequest serializable = ALL.toBuilder().setSerializable(true).build();

        assertThat(KINE.toServer(serializable)).isEqualTo(ALL);
        assertThat(ServerDialect.ETCD.toServer(serializable)).isEqualTo(serializable);
    }

    private static TxnRequest comparing(Compare.CompareTarget target) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setTarget(target))
                .build();
    }

    @Test
    void sendsNothingThatDependsOnVersionsToAServerWithoutThem() {
        TxnRequest byVersion = comparing(Compare.CompareTarget.VERSION);
        TxnRequest nested = TxnRequest.newBuilder()
                .addFailure(RequestOp.newBuilder().setRequestTxn(byVersion))
                .build();
        RangeRequest sorted =
                ALL.toBuilder().setSortTarget(RangeRequest.SortTarget.VERSION).build();

        for (Object request : List.of(byVersion, nested, sorted)) {
            assertThatThrownBy(() -> KINE.toServer(request))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.kind()).isEqualTo(Kind.UNSUPPORTED));
            assertThat(ServerDialect.ETCD.toServer(request)).isEqualTo(request);
        }
        TxnRequest byRevision = comparing(Compare.CompareTarget.MOD);
        assertThat(KINE.toServer(byRevision)).isEqualTo(byRevision);
    }

    private static Database fromTemplate(String command) {
        return new EtcdApiProvider().create(SystemOptions.local(Map.of("command", command), Optional.empty()));
    }

    @Test
    void fillsInTheTemplate() {
        NodeConfig node = new NodeConfig(
                new Node("n1"), "10.0.0.1", 2380, 2379, "n1", "/my data/$1", "/logs", OptionalInt.empty(), List.of());

        assertThat(fromTemplate("sh {name} --data={data} {client} {client-port} {peer} {peer-urls}")
                        .launch(node, List.of(node))
                        .command())
                .containsExactly(
                        "sh",
                        "n1",
                        "--data=/my data/$1",
                        "10.0.0.1:2379",
                        "2379",
                        "10.0.0.1:2380",
                        "n1=http://n1:2380");
    }

    @ParameterizedTest
    @CsvSource({
        "'', where to listen",
        "sh {client} {port}, unknown placeholder {port}",
        "no-such-server {client}, cannot find no-such-server"
    })
    void rejectsABadTemplate(String command, String message) {
        assertThatThrownBy(() -> fromTemplate(command)).hasMessageContaining(message);
    }

    @Test
    void selectsTheNewestCachedKine(@TempDir Path cache) throws IOException {
        for (String version : List.of("0.17.8", "0.17.10", "0.9.0")) {
            Path binary = Files.createDirectories(cache.resolve("schism/kine").resolve(version))
                    .resolve("kine");
            assertThat(Files.createFile(binary).toFile().setExecutable(true)).isTrue();
        }
        KineReleases releases = new KineReleases(Map.of("XDG_CACHE_HOME", cache.toString()));

        assertThat(releases.program(Optional.of("0.17"))).endsWith("0.17.10/kine");
        assertThat(releases.fetch("v0.17.8", Optional.empty(), line -> {}).version())
                .isEqualTo("0.17.8");
        assertThatThrownBy(() -> releases.program(Optional.of("0.16"))).hasMessageContaining("fetch kine 0.16");
        assertThatThrownBy(() -> releases.fetch("0.16.1", Optional.empty(), line -> {}))
                .hasMessageContaining("go is not on the PATH");
        assertThatThrownBy(() -> releases.fetch("../x", Optional.empty(), line -> {}))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
