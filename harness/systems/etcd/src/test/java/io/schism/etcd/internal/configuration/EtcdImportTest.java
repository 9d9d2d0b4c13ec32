package io.schism.etcd.internal.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdImportTest {

    private static final EtcdVersion VERSION = new EtcdVersion(3, 7, "3.7.4");
    private static final Set<String> HELP =
            Set.of(("quota-backend-bytes grpc-keepalive-timeout peer-auto-tls feature-gates"
                            + " socket-reuse-address cert-file auth-token auth-token-ttl bcrypt-cost compaction-batch-limit"
                            + " auto-compaction-retention proxy proxy-dial-timeout raft-read-timeout snapshot-catchup-entries")
                    .split(" ", -1));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --election-timeout=2500                                 | election-timeout=2500ms
            --unsafe-no-fsync=true                                  | unsafe-no-fsync=on
            --flag-of-a-fork=fast                                   | etcd.flag-of-a-fork=fast
            --v2-deprecation=write-only                             | flag=--v2-deprecation=write-only
            --feature-gates=A=true,B=false                          | etcd.A=true etcd.B=false
            --quota-backend-bytes=1 --quota-backend-bytes=2         | etcd.quota-backend-bytes=2
            Quota-Backend-Bytes=3                                   | etcd.quota-backend-bytes=3
            grpc-keepalive-timeout=500                              | etcd.grpc-keepalive-timeout=500ns
            grpc-keepalive-timeout=5.0E9                            | etcd.grpc-keepalive-timeout=5000000000ns
            election-timeout=2000                                   | election-timeout=2000ms
            grpc-keepalive-timeout=20000000000                      | etcd.grpc-keepalive-timeout=20000000000ns
            --cert-file=/a --listen-client-urls=https://a:1         | tls=server peer-tls=none
            --cert-file=/a --trusted-ca-file=/b --peer-cert-file=/c | tls=mutual
            reuse-address=true                                      | etcd.socket-reuse-address=true
            peer-transport-security.auto-tls=true                   | peer-tls=auto
            --peer-cert-file=/a --peer-cert-allowed-cn=corp         | peer-tls=mutual etcd.peer-cert-allowed-cn=member
            --auth-token=jwt,priv-key=/a,sign-method=RS256          | auth=on tokens=jwt sign-method=RS256 token-ttl=5m
            --auth-token=jwt,priv-key=/a,sign-method=ES384,ttl=10m  | sign-method=ES384 token-ttl=10m
            ETCD_ROOT_PASSWORD=a                                    | auth=on tokens=simple token-ttl=5m
            ETCD_ROOT_PASSWORD=a --auth-token-ttl=30 --bcrypt-cost=6 | token-ttl=30s etcd.bcrypt-cost=6
            --cipher-suites=TLS_ECDHE_RSA_A,TLS_ECDHE_ECDSA_A       | etcd.cipher-suites=TLS_ECDHE_ECDSA_A
            """)
    void takesSettings(String keys, String expected) {
        Map<String, String> settings = imported(keys, Map.of(), false).settings();

        assertThat(settings.entrySet().stream().map(Object::toString)).contains(expected.split(" ", -1));
        assertThat(EtcdSettings.of(settings).all()).containsAllEntriesOf(settings);
    }

    @Test
    void passesOnNoHostFileOrSecret() {
        Imported imported = imported(
                "--name=corp --data-dir=corp --discovery-srv=corp --discovery-password=corp-1x --log-outputs=corp"
                        + " --distributed-tracing-address=corp --fork-sink=corp:9000 --fork-dump=/corp"
                        + " --fork-token=corp-2x --enable-distributed-tracing=true --force-new-cluster=true"
                        + " ETCD_BACKUP_PASSWORD=corp-3x",
                Map.of(),
                false);

        assertThat(imported.toString()).doesNotContain("corp");
        assertThat(imported.settings()).isEqualTo(imported("", Map.of(), false).settings());
    }

    @Test
    void leavesTheUsersSettingsInForce() {
        Map<String, String> given = Map.of("election-timeout", "3s", "tls", "none", "flag", "--b=2");

        assertThat(imported("--election-timeout=2500 --peer-cert-file=/a --a=x-y", given, false)
                        .settings())
                .doesNotContainKeys("election-timeout", "tls", "peer-tls")
                .containsEntry("flag", "--a=x-y --b=2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=true",
                "experimental-compaction-batch-limit=10",
                "experimental-snapshot-catch-up-entries=10",
                "ETCD_Quota_Backend_Bytes=1",
                "ETCD_QUOTA_BACKEND_BYTES=",
                "ETCDCTL_API=3",
                "cert-file=/a",
                "peer-auto-tls=true",
                "raft-read-timeout=5",
                "ETCD_PROXY_DIAL_TIMEOUT=1000"
            })
    void leavesOffWhatEtcdWouldIgnore(String key) {
        Imported imported = imported(key, Map.of(), false);

        assertThat(imported.settings()).isEqualTo(imported("", Map.of(), false).settings());
        assertThat(imported.account().subjects(Fate.IGNORED)).containsExactly(key.split("=", -1)[0]);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD_QUOTA_BACKEND_BYTES=1 --quota-backend-bytes=2 | has both --quota-backend-bytes and ETCD_QUOTA_BACKEND_BYTES
            grpc-keepalive-timeout=5s                          | write a number of nanoseconds
            """)
    void refusesWhatStopsEtcd(String keys, String message) {
        assertThatThrownBy(() -> imported(keys, Map.of(), false))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --auth-token=jwt,priv-key=/a,sign-method=RS256,ttl=1s | auth-token
            --auth-token=jwt,priv-key=/a,sign-method=$METHOD      | auth-token
            --auth-token=jwt,pub-key=/a,sign-method=RS256         | auth-token
            ETCD_UNSUPPORTED_ARCH=arm                             | ETCD_UNSUPPORTED_ARCH
            --wal-dir=/wal                                        | wal-dir
            --listen-client-http-urls=https://127.0.0.1:2382      | listen-client-http-urls
            --enable-v2=true                                      | enable-v2
            """)
    void dropsWhatItCannotKeep(String key, String name) {
        KeyAccount account =
                imported(key, Map.of("omit-flags", "enable-v2"), false).account();

        assertThat(account.subjects(Fate.DROPPED)).containsExactly(name);
        assertThat(account.subjects(Fate.REPLACED)).isEmpty();
        assertThat(account.subjects(Fate.TAKEN)).isEmpty();
    }

    @Test
    void keepsTheLifetimeOfTokensIfTheUserEnablesAuthentication() {
        assertThat(imported("--auth-token-ttl=30", Map.of("auth", "on"), false).settings())
                .containsEntry("tokens", "simple")
                .containsEntry("token-ttl", "30s");
    }

    @Test
    void saysThatLockStepHasNoTls() {
        Imported imported = imported("--cert-file=/a --auth-token=jwt", Map.of(), true);

        assertThat(imported.settings()).doesNotContainKeys("tls", "peer-tls", "auth");
        assertThat(imported.account().byReason(Fate.DROPPED))
                .containsEntry("lock-step runs without TLS and users", List.of("cert-file", "auth-token"));
    }

    @Test
    void guessesNoTlsFromASwitchThatIsLeftToAVariable() {
        Imported imported = imported("ETCD_PEER_AUTO_TLS=$(AUTO)", Map.of(), false);

        assertThat(imported.settings()).doesNotContainKeys("tls", "peer-tls");
        assertThat(imported.account().subjects(Fate.DROPPED)).containsExactly("ETCD_PEER_AUTO_TLS");
    }

    @Test
    void claimsNoEquivalentOfACertificateThatNoConnectionUses() {
        Imported imported = imported("--listen-client-urls=http://a:1 --cert-file=/a", Map.of(), false);

        assertThat(imported.settings()).doesNotContainKey("tls");
        assertThat(imported.account().subjects(Fate.IGNORED)).containsExactly("cert-file");
    }

    @Test
    void refusesARejectedFlagUnlessItWasRenamed() {
        assertThatThrownBy(() -> imported("--enable-v2=true", Map.of(), false))
                .hasMessageStartingWith("has --enable-v2=true, which etcd 3.7.4 rejects");
        assertThat(imported("--experimental-initial-corrupt-check=true", Map.of(), false)
                        .account()
                        .byReason(Fate.REPLACED))
                .containsKey("etcd 3.7.4 rejects it, and needs --feature-gates=InitialCorruptCheck=true");
        assertThat(imported("ETCD_ENABLE_V2=true", Map.of(), false).account().byReason(Fate.IGNORED))
                .containsEntry("etcd 3.7.4 does not read it", List.of("ETCD_ENABLE_V2"));
    }

    @Test
    void asksTheProgramAboutVariablesThatItsHelpOmits() {
        List<String> asked = new ArrayList<>();
        Server server =
                server("ETCD_HIDDEN_FLAG=corp ETCD_ON_K8S=yes ETCD_VERSION=3 ETCD_BCRYPT_COST=5", Reader.SERVER);

        Set<String> known = FlagsInForce.withUndocumented(HELP, server, flags -> {
            asked.addAll(flags);
            return flags.contains("--hidden-flag=0") ? List.of() : flags;
        });

        assertThat(known).containsAll(HELP).contains("hidden-flag").doesNotContain("on-k8s");
        assertThat(asked).containsExactly("--hidden-flag=0", "--on-k8s=0");
    }

    @Test
    void asksForTheRenderedFileIfEtcdRejectsTheValueOfAnInstallersKey() {
        EtcdImport reading =
                new EtcdImport(server("heartbeatInterval=250ms", Reader.INSTALLER), Map.of(), VERSION, HELP, false);

        assertThatThrownBy(() -> reading.run(flags -> flags))
                .hasMessageStartingWith("has heartbeatInterval: 250ms,")
                .hasMessageContaining("pass the rendered pod");
    }

    @Test
    void callsNoCertificateEquivalentThatTheUserOverrides() {
        KeyAccount account = imported("--cert-file=/a --peer-cert-file=/b", Map.of("peer-tls", "none"), false)
                .account();

        assertThat(account.subjects(Fate.DROPPED)).containsExactly("peer-cert-file");
    }

    private static Imported imported(String words, Map<String, String> given, boolean lockStep) {
        return new EtcdImport(server(words, Reader.SERVER), given, VERSION, HELP, lockStep)
                .run(flags -> flags.stream()
                        .filter(flag -> flag.matches("--(experimental|enable-v2).*"))
                        .toList());
    }

    private static Server server(String words, Reader reader) {
        List<Assignment> keys = Stream.of(words.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> {
                    String[] sides = word.replaceFirst("^--", "").split("=", 2);
                    Syntax syntax = word.startsWith("--")
                            ? Syntax.FLAG
                            : word.startsWith("ETCD") ? Syntax.VARIABLE : Syntax.KEY;
                    return new Assignment(sides[0], sides[1], syntax, !word.contains("$"));
                })
                .toList();
        return new Server(
                keys,
                reader,
                Optional.of(new EtcdProvider().timeoutModel().deployments().get(0)));
    }
}
