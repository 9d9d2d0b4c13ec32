package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.etcd.internal.security.CertificateAuthority;
import io.schism.nemesis.spi.upgrade.Rollout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs etcd as operators deploy it: with mutual TLS for clients and peers, and a service that creates the users. */
@Timeout(400)
class SecureComposeIT {
    private static final String MEMBER = """
              NAME:
                image: ${ETCD_IMAGE}
                command: etcd
                environment:
                  ETCD_NAME: NAME
                  ETCD_DATA_DIR: /var/lib/etcd
                  ETCD_LISTEN_CLIENT_URLS: https://0.0.0.0:2379
                  ETCD_LISTEN_PEER_URLS: https://0.0.0.0:2380
                  ETCD_ADVERTISE_CLIENT_URLS: https://NAME:2379
                  ETCD_INITIAL_ADVERTISE_PEER_URLS: https://NAME:2380
                  ETCD_INITIAL_CLUSTER: etcd1=https://etcd1:2380,etcd2=https://etcd2:2380,etcd3=https://etcd3:2380
                  ETCD_CLIENT_CERT_AUTH: "true"
                  ETCD_TRUSTED_CA_FILE: /pki/ca.crt
                  ETCD_CERT_FILE: /pki/NAME.crt
                  ETCD_KEY_FILE: /pki/NAME.key
                  ETCD_PEER_CLIENT_CERT_AUTH: "true"
                  ETCD_PEER_TRUSTED_CA_FILE: /pki/ca.crt
                  ETCD_PEER_CERT_FILE: /pki/NAME.crt
                  ETCD_PEER_KEY_FILE: /pki/NAME.key
                volumes: ["./pki:/pki:ro", "NAME:/var/lib/etcd"]
            """.replaceAll("\\bNAME", "%1\\$s");

    private static final String USERS = """
              users:
                image: ${TOOLS_IMAGE}
                depends_on: [etcd1, etcd2, etcd3]
                environment:
                  ETCDCTL_ENDPOINTS: https://etcd1:2379
                  ETCDCTL_CACERT: /pki/ca.crt
                  ETCDCTL_CERT: /pki/root.crt
                  ETCDCTL_KEY: /pki/root.key
                volumes: ["./pki:/pki:ro"]
                command:
                  - /bin/sh
                  - -ec
                  - |
                    until etcdctl endpoint health; do :; done
                    etcdctl user add root --no-password
                    etcdctl user grant-role root root
                    etcdctl role add app
                    etcdctl role grant-permission app --prefix readwrite /app/
                    etcdctl user add app --no-password
                    etcdctl user grant-role app app
                    etcdctl auth enable
            volumes: {etcd1: , etcd2: , etcd3: }
            """;

    private static final String PLAN = """
            {"event":"planned","id":1,"at":"1s","hold":"2s","fault":"partition","variant":"one","seed":1,"parameters":{"nodes":"n1"}}
            {"event":"planned","id":2,"at":"5s","hold":"3s","fault":"message","variant":"drop","seed":1,"parameters":{"target":"all","type":"append-response"}}
            """;

    @TempDir
    Path directory;

    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void writeDeployment() throws IOException {
        StandInImages.requireCompose();
        Path pki = Files.createDirectory(directory.resolve("pki"));
        CertificateAuthority authority = CertificateAuthority.create();
        Files.writeString(pki.resolve("ca.crt"), authority.certificatePem());
        StringBuilder file = new StringBuilder("services:\n");
        for (String name : List.of("etcd1", "etcd2", "etcd3", "root", "app")) {
            boolean member = name.startsWith("etcd");
            // No certificate names the loopback address on which Schism reaches the members.
            CertificateAuthority.Identity identity = authority.issue(name, member ? List.of(name) : List.of());
            Files.writeString(pki.resolve(name + ".crt"), identity.certificatePem());
            Files.writeString(pki.resolve(name + ".key"), identity.keyPem());
            file.append(member ? MEMBER.formatted(name) : "");
        }
        Files.writeString(directory.resolve("compose.yaml"), file + USERS);
        variables.put("ETCD_IMAGE", StandInImages.of("etcd"));
        variables.put("TOOLS_IMAGE", StandInImages.of("etcdctl"));
        variables.put("ETCDCTL_CACERT", pki.resolve("ca.crt").toString());
        variables.put("ETCDCTL_CERT", pki.resolve("app.crt").toString());
        variables.put("ETCDCTL_KEY", pki.resolve("app.key").toString());
    }

    @Tag("smoke")
    @Test
    void isValidWithRaftsRulesForAUserWithOnePrefix() throws Exception {
        ForkedJvm.Result result = test(
                "--time-limit=12s",
                "--protocol=enforce",
                "--plan=" + Files.writeString(directory.resolve("plan.jsonl"), PLAN));

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).contains("2 injected, 2 verified, 2 healed");
        Path run = directory.resolve("runs/latest").toRealPath();
        assertThat(run.resolve("raft.jsonl.gz")).isNotEmptyFile();
        // Only a cluster with authentication denies this user anything.
        assertThat(run.resolve("verdict.json")).content(StandardCharsets.UTF_8).contains("needs-root");
        String key = Files.readAllLines(directory.resolve("pki/app.key")).get(2);
        try (Stream<Path> files = Files.walk(run)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(file)
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContain(key, "app.key"));
        }
    }

    @Test
    void upgradesAndRollsBackAsRoot() throws Exception {
        variables.put("ETCDCTL_CERT", directory.resolve("pki/root.crt").toString());
        variables.put("ETCDCTL_KEY", directory.resolve("pki/root.key").toString());

        ForkedJvm.Result result = upgrade();

        assertThat(result.exit()).as(result.output()).isZero();
        UpgradePlan.assertUpgradedAndRolledBack(directory.resolve("runs/latest"), "3.6.", "3.7.");
    }

    @Test
    void upgradesButCannotRollBackAsAUserWithOnePrefix() throws Exception {
        ForkedJvm.Result result = upgrade();

        assertThat(result.output()).contains("a downgrade needs etcd's root role");
        assertThat(result.exit()).as(result.output()).isEqualTo(2);
        assertThat(UpgradePlan.rollouts(directory.resolve("runs/latest")))
                .extracting(Rollout::outcome)
                .containsExactly(Rollout.Outcome.COMPLETED);
    }

    private ForkedJvm.Result upgrade() throws Exception {
        variables.put("ETCD_IMAGE", StandInImages.of(NeedsEtcd.program("3.6")));
        return test("--set=upgrade-to=" + StandInImages.of(NeedsEtcd.program("3.7")), UpgradePlan.option(directory));
    }

    @Test
    void preloadsUnderTheUsersPrefix() throws Exception {
        ForkedJvm.Result result = test("--preload=1MB", "--workload=store", "--time-limit=5s", "--faults=none");

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).contains("preloading").doesNotContain("permission denied");
    }

    @Test
    void refusesAPrefixThatTheUserLacksAtTheTrialStart() throws Exception {
        ForkedJvm.Result result = test("--set=prefix=/other/");

        assertThat(result.output()).contains("service etcd1 does not let the user app read and write under /other/");
        assertThat(result.exit()).isEqualTo(64);
        assertThat(directory.resolve("runs/latest")).doesNotExist();
    }

    private ForkedJvm.Result test(String... options) throws Exception {
        ProcessBuilder schism = ForkedJvm.processBuilder(
                variables,
                "test",
                "--system=etcd",
                "--compose=" + directory.resolve("compose.yaml"),
                "--rate=50",
                "--seed=1",
                "--runs=" + directory.resolve("runs"));
        schism.command().addAll(List.of(options));
        return ForkedJvm.Result.of(schism);
    }
}
