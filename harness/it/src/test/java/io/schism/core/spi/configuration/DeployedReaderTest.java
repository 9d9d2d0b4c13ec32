package io.schism.core.spi.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.checkers.UsageException;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which cluster and which keys {@code --from} finds in YAML. In the tables, {@code ~} ends a line. */
class DeployedReaderTest {
    private static final TimeoutModel ETCD = ((Tunable) Plugins.installed().system("etcd")).timeoutModel();
    private static final String ABC = "--initial-cluster=a=http://a:2380,b=http://b:2380,c=http://c:2380";
    private static final String TALOS = "version: v1alpha1~machine: {type: controlplane}~";
    private static final String KUBEADM = "apiVersion: kubeadm.k8s.io/v1beta4~kind: ClusterConfiguration~";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            kind: Cluster~spec: {etcdClusters: [{name: main, etcdMembers: [{name: a}]}, {name: events, etcdMembers: [{name: a}]}]} | main; events
            kind: EtcdCluster~metadata: {name: a}~spec: {size: 1}~---~kind: EtcdCluster~metadata: {name: b}~spec: {} | EtcdCluster a; EtcdCluster b
            kind: ClusterConfiguration~clusterName: a~etcd: {local: {}}~---~kind: ClusterConfiguration~clusterName: b~etcd: {local: {}} | ClusterConfiguration a; ClusterConfiguration b
            search: {etcd: {replicaCount: 3}}~gateway: {etcd: {replicaCount: 1}}                                    | search.etcd; gateway.etcd
            services: {a: {image: etcd}, b: {image: etcd}}                                                          | a; b
            services: {a: &x {image: etcd, command: "etcd --initial-cluster a=http://a,b=http://b"}, b: *x, c: &y {image: etcd, command: "etcd --initial-cluster a=http://c,b=http://d"}, d: *y} | a, b; c, d
            services: {a: &x {image: etcd, command: "etcd --initial-cluster default=http://localhost:2380"}, b: *x} | a; b
            services: {a: {image: etcd, command: "etcd --discovery-srv a.test"}, b: {image: etcd, command: "etcd --discovery-srv b.test"}} | a; b
            kind: Pod~metadata: {name: a}~spec: {containers: [{name: m, image: etcd}, {name: e, image: etcd}]}      | Pod a m; Pod a e
            [etcd_main]~a etcd_name=a~b~[etcd_events]~c                                                             | a, b; c
            [etcd]~a etcd_cluster=x~b etcd_cluster=y                                                                | a; b
            etcd --name a --initial-cluster a=http://a &~etcd --name b --initial-cluster b=http://b                 | a; b
            """)
    void namesSeveralClustersAndStops(String text, String names) {
        assertThatThrownBy(() -> read(text))
                .hasMessage("has 2 clusters (" + names + "); pass a copy that has only one of them");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"3 | --max-wals=7", "1 | --max-wals=7", "3 | " + ABC, "3 | --initial-cluster=$(peers)"})
    void twoStatefulSetsAreTwoClustersUnlessTheyNeedEachOther(int replicas, String flag) {
        String text = set("main", replicas, "args: ['" + flag + "']") + set("events", 3, "args: ['" + flag + "']");

        assertThatThrownBy(() -> read(text)).hasMessageContaining("(StatefulSet main; StatefulSet events)");
    }

    @Test
    void tuneStopsAtSeveralClustersToo() {
        assertThatThrownBy(() -> Configuration.read("file", set("a", 3, "") + set("b", 3, ""), ETCD, Optional.empty()))
                .hasMessageContaining("has 2 clusters");
    }

    @Test
    void statefulSetsThatListEachOtherAreOneCluster() {
        String args = "args: ['" + ABC + "']";

        assertThat(read(set("a", 1, args) + set("b", 1, args) + set("c", 1, args))
                        .size())
                .contains(3);
        assertThat(read(set("a", 2, args) + set("c", 1, args)).size()).contains(3);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            kind: Deployment~spec: {replicas: 1, template: {spec: {containers: [{image: etcd}]}}}                | 1
            kind: StatefulSet~spec: {template: {spec: {containers: [{image: etcd}]}}}                            | 1
            kind: StatefulSet~spec: {replicas: "$N", template: {spec: {containers: [{image: etcd}]}}}            | 0
            kind: StatefulSet~spec: {replicas: 5, template: {spec: {containers: [{image: etcd, args: ["--initial-cluster=a=http://a,b=http://b"]}]}}} | 5
            kind: Pod~spec: {containers: [{image: etcd, args: ["--initial-cluster=a=http://a"]}]}                | 0
            services: {etcd: {image: etcd}, app: {image: app}}                                                   | 1
            services: {etcd: {image: etcd, command: "etcd --initial-cluster ${PEERS}"}}                          | 0
            services: {etcd: {image: etcd, env_file: absent.env}}                                                | 0
            services: {a: {image: etcd, command: "etcd --initial-cluster a=http://a"}, b: {image: etcd, command: "etcd --initial-cluster a=http://a,b=http://b"}} | 2
            etcd: {local: {dataDir: /a}}~---~etcd: {local: {dataDir: /b}}                                        | 0
            kind: HelmRelease~spec: {values: {replicaCount: 3, autoCompactionMode: revision}}                    | 3
            items: [{kind: Pod, metadata: {name: a-0, ownerReferences: [{kind: StatefulSet, name: a}]}, spec: &p {containers: [{image: etcd}]}}, {kind: StatefulSet, metadata: {name: a}, spec: {replicas: 3, template: {spec: *p}}}] | 3
            etcd: {replicaCount: 1}                                                                              | 1
            etcd: {autoCompactionMode: revision}                                                                 | 0
            kind: Etcd~metadata: {name: a}~spec: {replicas: 3}                                                   | 3
            kind: Cluster~spec: {etcdClusters: [{name: main, etcdMembers: [{name: a}, {name: b}, {name: c}]}]}   | 3
            [etcd]~a etcd_name=a~[etcd_clients]~b~c                                                              | 1
            """)
    void countsOneMemberOnlyIfTheFileShowsThatThereIsNoOther(String text, int size) {
        assertThat(read(text).size().orElse(0)).isEqualTo(size);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                TALOS
                        + "---~kind: EtcdMemberConfig~extraArgs: {max-wals: 7}~---~kind: KubeAPIServerConfig~extraArgs: {feature-gates: A=true}",
                TALOS + "cluster: {etcd: {extraArgs: {max-wals: 7}}, apiServer: {extraArgs: {feature-gates: A=true}}}",
                KUBEADM
                        + "apiServer: {extraArgs: [{name: tls-min-version, value: a}]}~etcd: {local: {extraArgs: [{name: max-wals, value: 7}]}}",
                "cluster-init: true~etcd-arg: [max-wals=7]~kubelet-arg: [feature-gates=A=true]~kube-apiserver-arg: v=2",
                "etcd: {extraArgs: [--max-wals=7], backup: {extraArgs: [--log-level=debug], run: 'save --debug'}}",
                "etcd_name: a~etcd_extra_args: {max-wals: 7}~kube_apiserver_extra_args: {feature-gates: A=true}",
                "nodes: [{address: a}]~services: {etcd: {extra_args: {max-wals: 7}}, kube-api: {extra_args: {v: 2}}}"
            })
    void takesNoFlagOfAnotherProgram(String text) {
        assertThat(keys(read(text), Syntax.FLAG)).containsExactly("max-wals=7");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                KUBEADM + "apiServer: {extraArgs: {feature-gates: A=true}}",
                TALOS + "---~kind: KubeAPIServerConfig~extraArgs: {feature-gates: A=true}",
                "kind: KubeadmControlPlane~spec: {kubeadmConfigSpec: {preKubeadmCommands: ['prepare --log-level debug']}}"
            })
    void productThatSetsNothingForEtcdGivesItNoKey(String text) {
        assertThat(read(text).servers().getFirst().keys()).isEmpty();
    }

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            replicaCount: 3~autoCompactionRetention: "700"~extraEnvVars: [{name: ETCD_QUOTA_BACKEND_BYTES, value: "9"}]~ | image: {repository: a/etcd, tag: 3.6.1} | INSTALLER
            autoCompactionMode: revision~volumePermissions: {enabled: true, image: {tag: "1"}}~ | image: a/etcd:3.6.1          | INSTALLER
            version: v1alpha1~machine: {type: controlplane}~cluster:~  etcd:~    extraArgs: {max-wals: 7}~ | ^    image: a/etcd:3.6.1^ | PRODUCT
            cluster-init: true~etcd-arg: [max-wals=7]~                                 | image: a/etcd:3.6.1          | PRODUCT
            name: a~listen-peer-urls: http://a:2380~                                   | image: a/etcd:3.6.1          | SERVER
            name: etcd-argo~listen-peer-urls: http://a:2380~                           | replicaCount: 3              | SERVER
            """)
    void unrelatedKeyChangesNeitherTheReaderNorTheOtherKeys(String text, String more, Reader reader) {
        Server without = read(text).servers().getFirst();
        Server with = read(text + more).servers().getFirst();

        assertThat(List.of(without.reader(), with.reader())).containsOnly(reader);
        assertThat(with.keys()).containsAll(without.keys()).isNotEmpty();
    }

    @Test
    void keepsEveryKeyOfTheClustersOwnValues() {
        Deployed deployed = read("""
                proxy: {extraArgs: [--debug]}
                etcd:
                  labels: {tier: a}
                  diagnosticMode: {enabled: true, command: [sleep]}
                  defrag: {extraEnvVars: [{name: ETCD_LOG_LEVEL, value: debug}]}
                  livenessProbe: {enabled: true}
                  startupProbe: {enabled: false}
                """);

        assertThat(deployed.servers().getFirst().keys())
                .extracting(Assignment::name)
                .containsExactly(
                        "labels.tier",
                        "diagnosticMode.enabled",
                        "diagnosticMode.command",
                        "defrag.extraEnvVars.ETCD_LOG_LEVEL");
        assertThat(deployed.account().subjects(Fate.DROPPED)).containsExactly("livenessProbe");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd: {local: {imageRepository: a.test, imageTag: 3.5.21-0}} | a.test/etcd:3.5.21-0 | ''
            etcd: {local: {imageTag: 3.5.21-0}}                          | ''                   | 3.5.21
            etcd: {image: {tag: 3.6.1-debian-12-r0}}                     | ''                   | 3.6.1
            kind: EtcdCluster~spec: {version: v3.6.1}                    | ''                   | 3.6.1
            etcd_version: v3.5.9~kube_version: v1.33.1                   | ''                   | 3.5.9
            version: "3.8"~etcd_name: a                                  | ''                   | ''
            machine: {type: init}~cluster: {etcd: {image: "a/etcd:v3"}}  | a/etcd:v3            | ''
            """)
    void findsTheImageOrElseTheVersion(String text, String image, String version) {
        Deployed deployed = read(text);

        assertThat(deployed.image().orElse("")).isEqualTo(image);
        assertThat(deployed.version().orElse("")).isEqualTo(version);
    }

    @Test
    void testsNoOtherVersionInSilence() throws IOException {
        TestSpec test = from(KUBEADM + "etcd: {local: {imageTag: 3.5.21-0}}");

        assertThatThrownBy(() -> preview(test)).hasMessageContaining("add --binary 3.5.21");
        assertThat(preview(test.with(TestKey.BINARY, "3.5.21"))).contains("file: took version 3.5.21");
        assertThat(preview(test.with(TestKey.BINARY, "3.7")))
                .contains("file: dropped version 3.5.21 (--binary overrides it)");
    }

    @Test
    void oneReplicaIsOneNodeUnlessTheUserAsksForMore() throws IOException {
        TestSpec test = from(set("a", 1, "")).with(TestKey.BINARY, "3.7");

        assertThat(FromFile.preview(test, Plugins.installed(), _ -> {}).get(TestKey.NODES))
                .isOne();
        assertThat(preview(test.with(TestKey.NODES, 3))).contains("file: dropped 1 member (--nodes overrides it)");
    }

    @Test
    void oneNodeIsNotPartitionedByDefault() throws IOException {
        TestSpec one =
                FromFile.preview(from(set("a", 1, "")).with(TestKey.BINARY, "etcd"), Plugins.installed(), _ -> {});

        assertThat(new RunOptions().with(one).build().faults()).contains("kill").doesNotContain("partition");
    }

    @Test
    void emptyDirHoldsNoConfiguration() {
        Deployed deployed = read(pod(
                "env: [{name: ETCD_MAX_WALS, value: '7'}], volumeMounts: [{name: v, mountPath: /opt/vendor/etcd/conf/, subPath: c}]",
                "emptyDir: {}"));

        assertThat(keys(deployed, Syntax.VARIABLE)).containsExactly("ETCD_MAX_WALS=7");
    }

    @ParameterizedTest(name = "{0} of {1}")
    @CsvSource(delimiter = '|', textBlock = """
            mountPath: /conf/                        | configMap: {name: files}                                          | 1
            mountPath: /conf                         | configMap: {name: files, items: [{key: other, path: etcd.yml}]}   | 2
            mountPath: /conf/etcd.yml, subPath: other | configMap: {name: files}                                         | 2
            mountPath: /conf, subPath: d             | configMap: {name: files, items: [{key: other, path: d/etcd.yml}]} | 2
            mountPath: /conf                         | projected: {sources: [{secret: {name: a}}, {configMap: {name: files}}]} | 1
            """)
    void readsTheFileThatAPodMountsWhereverItsConfigMapStands(String mount, String volume, int expected) {
        String pod = pod(
                "args: [--config-file=/conf/etcd.yml, --max-snapshots=3], volumeMounts: [{name: v, " + mount + "}]",
                volume);
        String files =
                "{kind: ConfigMap, metadata: {name: files}, data: {etcd.yml: 'max-wals: 1', other: 'max-wals: 2'}}";
        String unused = "{kind: ConfigMap, metadata: {name: b}, data: {etcd.yml: \"name: b\\nelection-timeout: 9\"}}";

        for (String text : List.of(
                "---~" + pod + "~---~" + files + "~---~" + unused,
                "kind: List~items: [" + unused + ", " + files + ", " + pod + "]")) {
            Deployed deployed = read(text);
            assertThat(deployed.servers().getFirst().keys())
                    .containsExactly(new Assignment("max-wals", String.valueOf(expected), Syntax.KEY, true));
            assertThat(deployed.account().subjects(Fate.IGNORED)).containsExactly("max-snapshots");
        }
    }

    @Test
    void computesTheVariablesAsTheKubeletDoes() {
        Deployed deployed = read(set("a", 3, """
                args: ['--max-snapshots=$(N)', '--name=$(POD)'], \
                envFrom: [{configMapRef: {name: first}, prefix: ETCD_}, {configMapRef: {name: second}}, {secretRef: {name: s}}], \
                env: [{name: ETCD_A, value: $(N)}, {name: N, valueFrom: {configMapKeyRef: {name: first, key: B}}}, \
                {name: ETCD_C, value: '$(N)0'}, {name: ETCD_D, value: $$(N)x}, {name: POD, valueFrom: {fieldRef: {}}}]""") + """
                {kind: ConfigMap, metadata: {name: first}, data: {B: "1", C: "1"}}
                ---
                {kind: ConfigMap, metadata: {name: second}, data: {ETCD_B: "2"}}
                ---
                {kind: Secret, metadata: {name: s}, stringData: {ETCD_E: hidden}}
                """);

        assertThat(keys(deployed, Syntax.FLAG)).containsExactly("max-snapshots=1", "name=$(valueFrom)");
        assertThat(keys(deployed, Syntax.VARIABLE))
                .contains("ETCD_A=$(N)", "ETCD_B=2", "ETCD_C=10", "ETCD_D=$(N)x", "ETCD_E=$(valueFrom)")
                .doesNotContain("ETCD_B=1", "ETCD_C=1");
        assertThat(deployed.unread()).isEmpty();
    }

    @Test
    void readsAMountedStartScriptAndNamesAllThatTheRunLacks() {
        Deployed deployed = read("""
                kind: Pod
                spec:
                  initContainers: [{name: restore, image: etcd}]
                  containers:
                  - name: etcd
                    image: etcd
                    command: [bash, /scripts/start.sh]
                    ports: [{containerPort: 2379}]
                    livenessProbe: {httpGet: {path: /livez}}
                    lifecycle: {preStop: {exec: {command: [leave, --password=hidden]}}}
                    volumeMounts: [{name: v, mountPath: /scripts}]
                  - {name: backup, image: backup, args: [--max-wals=1]}
                  volumes: [{name: v, configMap: {name: scripts}}]
                ---
                {kind: ConfigMap, metadata: {name: scripts}, data: {start.sh: "#!/bin/bash\\nexec etcd --max-wals 7\\n"}}
                """);

        assertThat(deployed.servers().getFirst().keys())
                .containsExactly(new Assignment("max-wals", "7", Syntax.FLAG, true));
        assertThat(deployed.account().subjects(Fate.DROPPED))
                .containsExactly(
                        "the start script /scripts/start.sh",
                        "livenessProbe",
                        "lifecycle.preStop",
                        "init container restore",
                        "container backup");
    }

    @Test
    void readsTheFilesOfAServiceByTheirPathsOnTheHost() throws IOException {
        Files.writeString(directory.resolve("m1.yml"), "max-wals: 7\n");
        Files.writeString(directory.resolve("a.env"), "A=1\n");
        Files.writeString(directory.resolve("b.env"), "A=2\n");

        Deployed deployed = read("""
                services:
                  m1:
                    image: etcd
                    command: --config-file /etc/etcd.yml
                    env_file: [a.env, b.env]
                    environment: [PASSED_ON]
                    volumes: ["./m1.yml:/etc/etcd.yml:ro"]
                    healthcheck: {test: [CMD, etcdctl, endpoint, health]}
                """);

        assertThat(keys(deployed, Syntax.KEY)).contains("max-wals=7");
        assertThat(keys(deployed, Syntax.VARIABLE)).containsSubsequence("A=1", "A=2", "PASSED_ON=$PASSED_ON");
        assertThat(deployed.account().subjects(Fate.DROPPED))
                .containsExactly("any entry point of the image", "healthcheck");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            write-kubeconfig-mode: "0640"~datastore-endpoint: postgres://a:hidden@db.test/a | runs no etcd itself
            etcd: {enabled: false}                                                          | runs no etcd itself
            etcd --config-file https://a:hidden@a.test/etcd.yml                             | which Schism does not fetch
            etcd --config-file /a/$ROLE.yml                                                 | pass the rendered file
            containers: [{image: etcd, volumeMounts: [{mountPath: /opt/a/etcd/conf}]}]      | put a copy named etcd.yaml beside it
            include: [more.yaml]~services: {app: {image: shop}}                             | pass what docker compose config prints
            replicaCount: 3~persistence: {size: 8Gi}                                        | pass what helm template prints
            """)
    void refusesWithTheCauseAndWithoutASecret(String text, String cause) throws IOException {
        TestSpec test = from(text);

        assertThatThrownBy(() -> preview(test))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            sudo useradd -r -g etcd etcd~sudo chown -R etcd /var/lib/etcd~sudo -u etcd etcd --max-wals=7
            sudo apt-get install etcd -y~sudo nano /etc/default/etcd~exec etcd --max-wals=7
            docker volume create etcd~docker pull etcd:v3.6.1~docker run -d etcd:v3.6.1 --max-wals=7~docker logs etcd
            taskset -c 0-3 etcd --max-wals=7
            exec gosu etcd:etcd nice -n 5 etcd --max-wals=7
            flags=(~  "--max-wals" 7 # few~)~exec etcd "${flags[@]}"
            flags=()~flags+=(--max-wals=7)~exec etcd "${flags[@]}"
            cat <<END > etcd.service~[Service]~ExecStart=/bin/etcd \\\\~  --max-wals=7~END
            services: {etcd: {image: etcd, command: [--max-wals=7]}, app: {extends: {file: web.yaml, service: web}}}
            include: [web.yaml]~services: {etcd: {image: etcd, command: [--max-wals=7]}}
            """)
    void findsTheOneServerWithItsFlags(String text) {
        Deployed deployed = read(text);

        assertThat(deployed.servers()).hasSize(1);
        assertThat(keys(deployed, Syntax.FLAG)).containsExactly("max-wals=7");
    }

    @Test
    void theOptionsOfAnInstallationAreNotTheServers() {
        assertThatThrownBy(() -> read("sudo useradd -r etcd~ETCD_NAME=$(hostname)"))
                .hasMessageStartingWith("has commands, but none that plainly starts etcd");
    }

    @Test
    void anArrayThatGrowsUnderAConditionIsNamedAsUnread() {
        Deployed deployed = read("a=(--max-wals=7)~if [ -n \"$X\" ]; then a+=(--unsafe-no-fsync); fi~etcd \"${a[@]}\"");

        assertThat(keys(deployed, Syntax.FLAG)).isEmpty();
        assertThat(deployed.unread()).containsExactly("${a}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            N=7                  | ${N:-5} | 7
            export N="7" # few   | $N      | 7
            M=7 # few~N=${M}0    | ${N?}   | 70
            N=                   | ${N:-5} | 5
            M=7                  | ${N:-5} | 5
            M=7                  | ${N}    | ${N}
            """)
    void composeTakesVariablesFromItsEnvFileAndNotFromTheContainer(String file, String value, String expected)
            throws IOException {
        Files.writeString(directory.resolve(".env"), file.replace('~', '\n'));

        Deployed deployed =
                read("services: {a: {image: etcd, environment: {N: 1}, command: 'etcd --max-wals=" + value + "'}}");

        assertThat(keys(deployed, Syntax.FLAG)).containsExactly("max-wals=" + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            M=7 | ${N}           | ${N}
            M=7 | $N             | $N
            M=7 | ${N:-5}        | 5
            N=7 | ${N}           | 7
            N=7 | $$N            | 1
            N=7 | $${N:-5}       | 1
            M=7 | $$N --name=$N  | 1
            """)
    void aShellInComposeSeesTheContainersVariableOnlyAfterTwoDollarSigns(String file, String value, String expected)
            throws IOException {
        Files.writeString(directory.resolve(".env"), file);

        Deployed deployed = read("services: {a: {image: etcd, environment: {N: 1}, command: [sh, -c, 'etcd --max-wals="
                + value + "']}}");

        assertThat(keys(deployed, Syntax.FLAG)).first().isEqualTo("max-wals=" + expected);
    }

    @Test
    void composeTakesNeitherFlagsNorOtherVariablesFromTheContainer() {
        Deployed deployed = read("""
                services:
                  a:
                    image: etcd
                    environment: [N=1, ETCD_MAX_WALS=$N, MORE=--unsafe-no-fsync]
                    command: [sh, -c, etcd $MORE]
                """);

        assertThat(keys(deployed, Syntax.FLAG)).isEmpty();
        assertThat(keys(deployed, Syntax.VARIABLE)).contains("ETCD_MAX_WALS=$N");
        assertThat(deployed.unread()).containsExactly("$MORE");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            N=7                     | ${N:-5} | 7
            N=7                     | ${N-5}  | 7
            N=                      | ${N:-5} | 5
            M=7                     | ${N:-5} | 5
            N=${N:-6}               | ${N:-5} | 6
            if true; then N=7; fi   | ${N:-5} | $N
            N=6~N=7                 | ${N:-5} | ${N}
            """)
    void aScriptTakesADefaultOnlyForAVariableThatIsNotSet(String before, String value, String expected) {
        assertThat(keys(read(before + "~etcd --max-wals=" + value), Syntax.FLAG))
                .containsExactly("max-wals=" + expected);
    }

    @Test
    void tuneReadsTheFilesBesideAComposeFileUnlessComposeHasResolvedIt() throws IOException {
        String text = "services:\n  a: {image: etcd, command: 'etcd --election-timeout=${WAIT:-1000}'}\n";
        String rendered = text.replace("${WAIT:-1000}", "3000");
        String path = Files.writeString(directory.resolve("compose.yaml"), text).toString();
        Files.writeString(directory.resolve(".env"), "WAIT=3000");
        Configuration expected = Configuration.read("", rendered, ETCD, Optional.empty());

        assertThat(Configuration.read(path, text, ETCD, Optional.empty()).timeouts())
                .isEqualTo(expected.timeouts());

        Files.writeString(directory.resolve("compose.override.yml"), "services: {a: {command: etcd}}");
        assertThatThrownBy(() -> Configuration.read(path, text, ETCD, Optional.empty()))
                .hasMessageStartingWith("is amended by compose.override.yml");
        assertThat(Configuration.read(path, rendered, ETCD, Optional.empty()).timeouts())
                .isEqualTo(expected.timeouts());
    }

    @ParameterizedTest
    @ValueSource(strings = {KUBEADM + "etcd:~  endpoints: [http://a:2379]", "etcd:~  endpoints: http://a:2379"})
    void aProductThatIsToldTheEndpointsRunsNoServer(String text) {
        assertThatThrownBy(() -> read(text)).hasMessageStartingWith("uses an external datastore");
    }

    @Test
    void namesAMissingConfigMapThatHoldsTheValueOfAVariable() {
        Deployed deployed =
                read(set("a", 3, "env: [{name: ETCD_MAX_WALS, valueFrom: {configMapKeyRef: {name: m, key: k}}}]"));

        assertThat(deployed.unread()).containsExactly("ConfigMap m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"extends: a", "extends: {service: a}", "extends: {file: etcd.yaml, service: member}"})
    void aServiceThatMayExtendAServerIsLeftToCompose(String keys) {
        assertThatThrownBy(() -> read("services: {a: {image: etcd}, b: {" + keys + "}}"))
                .hasMessageStartingWith("has extends");
    }

    @Test
    void anOverrideFileThatAmendsAServerIsLeftToCompose() throws IOException {
        Path override = directory.resolve("compose.override.yml");
        DeployedReader reader = new DeployedReader(directory.resolve("compose.yaml"), ETCD);
        String text = "services: {db: {image: etcd}, app: {image: shop}}";

        Files.writeString(override, "services: {db: {ports: [2379]}, app: {command: debug}}");
        assertThat(reader.read(text)).isPresent();
        Files.writeString(override, "services: {db: {command: --unsafe-no-fsync}}");
        assertThatThrownBy(() -> reader.read(text)).hasMessageStartingWith("is amended by compose.override.yml");
    }

    @Test
    void theRestOfASecretIsNoNameOfAKey() throws IOException {
        Files.writeString(directory.resolve("vars"), "KEY=abc\nhidden/+x==\n");

        assertThat(keys(read("[Service]~EnvironmentFile=vars~ExecStart=/bin/etcd"), Syntax.KEY))
                .containsExactly("EnvironmentFile.(no name)==");
    }

    private static String set(String name, int replicas, String container) {
        return """
                kind: StatefulSet
                metadata: {name: %s}
                spec: {replicas: %d, template: {spec: {containers: [{name: etcd, image: etcd, %s}]}}}
                ---
                """.formatted(name, replicas, container);
    }

    private static String pod(String container, String volume) {
        return "{kind: Pod, spec: {containers: [{image: etcd, %s}], volumes: [{name: v, %s}]}}"
                .formatted(container, volume);
    }

    private static List<String> keys(Deployed deployed, Syntax syntax) {
        return deployed.servers().getFirst().keys().stream()
                .filter(key -> key.syntax() == syntax && !key.value().isEmpty())
                .map(key -> key.name() + "=" + key.value())
                .toList();
    }

    private static List<String> preview(TestSpec test) {
        List<String> lines = new ArrayList<>();
        var _ = FromFile.preview(test, Plugins.installed(), lines::add);
        return lines;
    }

    private TestSpec from(String text) throws IOException {
        return TestSpec.EMPTY.with(
                TestKey.FROM,
                Files.writeString(directory.resolve("file"), text.replace('~', '\n'))
                        .toString());
    }

    private Deployed read(String text) {
        return new DeployedReader(directory.resolve("file"), ETCD)
                .read((text.startsWith("{") ? "---\n" : "") + text.replace('~', '\n'))
                .orElseThrow();
    }
}
