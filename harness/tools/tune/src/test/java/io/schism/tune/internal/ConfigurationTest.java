package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.InputException;
import io.schism.base.spi.text.InputLimit;
import io.schism.core.spi.configuration.Configuration;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the tables, a text is the name of a sample file, or a configuration with {@code ~} for its line breaks. */
class ConfigurationTest {
    private static final Map<String, TimeoutModel> SYSTEMS = Conditions.tunableSystems(Plugins.installed());
    private static final Path SAMPLES = Path.of("src/test/resources/tuning/configurations");

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            etcd | unit-with-flags.service | flags: 250 ms/2.5 s, 3 members
            etcd | unit-with-drop-in.service | flags: 300 ms/3 s
            etcd | five-members.env | flags: 100 ms/1 s, 5 members
            etcd | template.env.j2 | flags: 1 s/5 s
            etcd | kubeadm-config.json | kubeadm: 500 ms/5 s
            etcd | kubeadm-defaults.yaml | kubeadm: 100 ms/1 s by default
            etcd | static-pod.yaml | kubeadm: 100 ms/2 s, 1 members
            etcd | k3s-config.yaml | k3s: 500 ms/5 s by default
            etcd | compose-with-anchors.yaml | flags: 200 ms/2 s, 5 members
            etcd | stateful-set.yaml | flags: 300 ms/3 s, 5 members
            etcd | mounted-config-map.yaml | flags: 150 ms/1.5 s
            etcd | chart-values.yaml | flags: 100 ms/1 s by default, 5 members
            etcd | parent-chart-values.yaml | flags: 500 ms/2.5 s, 3 members
            etcd | installer-variables.yml | flags: 100 ms/1 s by default (assumed)
            etcd | etcd:~  replicaCount: 5 | flags: 100 ms/1 s by default (assumed), 5 members
            etcd | etcd_election_timeout: "5000" | flags: 100 ms/5 s (assumed)
            etcd | etcd_election_timeout: "5000"~etcd_heartbeat_interval: "250"~etcd_name: "{{ host }}" | flags: 250 ms/5 s
            etcd | name: m1~data-dir: /data~listen-peer-urls: http://m1:2380 | flags: 100 ms/1 s by default
            etcd | [member]~ETCD_NAME=m1~ETCD_DATA_DIR="/var/lib/etcd" | flags: 100 ms/1 s by default
            etcd | [Service]~ExecStart=/usr/bin/etcd --name %H | flags: 100 ms/1 s by default
            etcd | #!/bin/sh~T=4000~exec /opt/etcd --heartbeat-interval 400 --election-timeout $T >log 2>&1 | flags: 400 ms/4 s
            etcd | docker run -d --name etcd -e ETCD_ELECTION_TIMEOUT=3000 bitnami/etcd:3.5 | flags: 100 ms/3 s
            etcd | services:~  etcd:~    extra_args: {election-timeout: 5000, heartbeat-interval: 500} | flags: 500 ms/5 s
            etcd | machine: {type: controlplane}~cluster:~  etcd: {ca: {crt: x}} | talos: 100 ms/1 s by default
            etcd | [Service]~ExecStart=/bin/k3s server --etcd-arg election-timeout=8000 --etcd-arg=heartbeat-interval=400 | k3s: 400 ms/8 s
            etcd | etcd-arg: [election-timeout=8000] | k3s: 500 ms/8 s
            etcd | etcd-arg+: election-timeout=8000 | k3s: 500 ms/8 s
            etcd | etcd-snapshot-retention: 10 | k3s: 500 ms/5 s by default
            etcd | [Service]~Environment=ETCD_ELECTION_TIMEOUT=1000~ExecStart=/bin/etcd~[Service]~Environment=ETCD_ELECTION_TIMEOUT=5000 | flags: 100 ms/5 s
            etcd | [Service]~Environment=ETCD_ELECTION_TIMEOUT=5000~ExecStart=/bin/etcd~[Service]~Environment= | flags: 100 ms/1 s by default
            etcd | [Service]~Environment=ETCD_ELECTION_TIMEOUT=5000 ETCD_HEARTBEAT_INTERVAL=500 | flags: 500 ms/5 s
            etcd | - {op: add, path: /cluster/etcd/extraArgs, value: {election-timeout: 5000, heartbeat-interval: 500}} | flags: 500 ms/5 s
            etcd | replicaCount: 5~extraEnvVars: [{name: ETCD_ELECTION_TIMEOUT, value: "2500"}] | flags: 100 ms/2.5 s, 5 members
            etcd | services: {etcd: {image: bitnami/etcd, deploy: {replicas: 5}}} | flags: 100 ms/1 s by default, 5 members
            etcd | ETCD_INITIAL_CLUSTER=${A}=http://a,${B}=http://b,${C}=http://c | flags: 100 ms/1 s by default, 3 members
            etcd | etcd_cert_dir: /etc/kubernetes/pki/etcd/ | kubeadm: 100 ms/1 s by default (assumed)
            etcd | etcd_version: 3.6.0~etcd_env: {ETCD_NAME: a} | flags: 100 ms/1 s by default (assumed)
            etcd | services: {a: {environment: {ETCD_HEARTBEAT_INTERVAL: 200}}} | flags: 200 ms/1 s (assumed)
            etcd | root@cp1:/# cat /etc/etcd.yaml~name: cp1~heartbeat-interval: 500~election-timeout: 5000~root@cp1:/# | flags: 500 ms/5 s
            etcd | [root@cp1 etc]# grep election-timeout etcd.yaml~election-timeout: 5000 | flags: 100 ms/5 s
            etcd | Bob's etcd.conf.yaml~=====~~```yaml~election-timeout: 5000~``` | flags: 100 ms/5 s
            etcd | cp1:~```~ETCD_ELECTION_TIMEOUT=5000~``` | flags: 100 ms/5 s
            etcd | $ kubectl get pod etcd --namespace=a -o json~{"containers": [{"image": "etcd", "args": ["--election-timeout", 5000]}]} | flags: 100 ms/5 s
            etcd | $ etcd --name a --election-timeout 5000 | flags: 100 ms/5 s
            etcd | $ ps ax~  PID TTY STAT TIME COMMAND~ 7 ? Ssl 9:01 etcd --name=a --election-timeout=5000~ 9 pts/0 S+ 0:00 grep etcd | flags: 100 ms/5 s
            etcd | root@a:/# cat e.yaml~election-timeout: 5000~heartbeat-interval: 500~root@b:/# ps ax~7 ? 0:01 etcd --election-timeout=5000 --heartbeat-interval=500 | flags: 500 ms/5 s
            etcd | data-dir: /data~Election-Timeout: 5000 | flags: 100 ms/5 s
            etcd | ETCD_NAME=a~#ETCD_ELECTION_TIMEOUT=5000~;ETCD_HEARTBEAT_INTERVAL=500 | flags: 100 ms/1 s by default
            etcd | [Unit]~Environment=ETCD_ELECTION_TIMEOUT=5000~[Service]~ExecStart=/bin/etcd | flags: 100 ms/1 s by default
            etcd | ELECTION_TIMEOUT=5000~etcd --election-timeout $ELECTION_TIMEOUT | flags: 100 ms/5 s
            etcd | set -a~ETCD_ELECTION_TIMEOUT=5000~etcd | flags: 100 ms/5 s
            etcd | [{"Path": "/bin/etcd", "Args": ["--election-timeout", "5000"], "Config": {"Cmd": ["/bin/etcd", "--election-timeout", "5000"], "Env": ["ETCD_HEARTBEAT_INTERVAL=500"], "Entrypoint": null, "Image": "quay.io/coreos/etcd:v3.5.15"}}] | flags: 500 ms/5 s
            etcd | ["--name", "a", "--election-timeout", "5000"] | flags: 100 ms/5 s
            etcd | services: {a: &m {image: etcd, command: "etcd --initial-cluster ${CLUSTER}"}, b: *m, c: *m} | flags: 100 ms/1 s by default, 3 members
            etcd | [etcd]~cp[1:3]~[workers]~w1~[all:vars]~etcd_election_timeout=2000~etcd_heartbeat_interval=500~[etcd:vars]~etcd_election_timeout = 5000 | flags: 500 ms/5 s, 3 members
            etcd | [cp]~a~b~c~[etcd:children]~cp | flags: 100 ms/1 s by default (assumed), 3 members
            etcd | all: {vars: {etcd_election_timeout: 5000, etcd_heartbeat_interval: 500}, hosts: {w: }, children: {etcd: {hosts: {a: , b: , c: }}}} | flags: 500 ms/5 s, 3 members
            ratis | $ cat ozone-site.xml~<?xml version="1.0"?>~<property name="ozone.om.ratis.minimum.timeout" value="1s"/> | ozone-om: min 1 s/max 1.2 s
            ratis | Our settings~raft.server.rpc.timeout.max = 2s | properties: min 150 ms/max 2 s
            ratis | OZONE-SITE.XML_ozone.om.ratis.minimum.timeout=1s | ozone-om: min 1 s/max 1.2 s
            ratis | <property name="ozone.om.ratis.minimum.timeout" value="1s"/> | ozone-om: min 1 s/max 1.2 s
            ratis | <raft.server.rpc.timeout.max>1s</raft.server.rpc.timeout.max> | properties: min 150 ms/max 1 s
            ratis | OPTS+=" -Draft.server.rpc.timeout.max=2s" | properties: min 150 ms/max 2 s
            etcd | ETCD_AUTO_COMPACTION_RETENTION=1 | flags: 100 ms/1 s by default
            etcd | ETCD_ELECTION_TIMEOUT=5000~export ETCD_ELECTION_TIMEOUT~exec etcd | flags: 100 ms/5 s
            etcd | nodes: [{kubeadmConfigPatches: ["kind: ClusterConfiguration\\netcd: {local: {extraArgs: {election-timeout: 5000}}}"]}, {role: control-plane}] | kubeadm: 100 ms/5 s
            ratis | celeborn.master.ha.ratis.raft.server.rpc.timeout.min 4s~celeborn.master.ha.ratis.raft.server.rpc.timeout.max 6s | celeborn: min 4 s/max 6 s
            ratis | ozone-site.xml | ozone-om: min 3 s/max 3.2 s, 5 members
            ratis | raft.server.storage.dir = /the owner's data | properties: min 150 ms/max 300 ms by default
            ratis | raft: {server: {rpc: {timeout: {min: 1s, max: 2s}}}} | properties: min 1 s/max 2 s
            ratis | OPTS="-Xmx1g -Draft.server.rpc.timeout.min=1s -Draft.server.rpc.timeout.max=2s" | properties: min 1 s/max 2 s
            ratis | alluxio.master.embedded.journal.addresses=a:1,b:1,c:1 | alluxio: min 10 s/max 20 s by default, 3 members
            """)
    void readsTheTimeoutsAndTheSize(String system, String text, String expected) throws IOException {
        Configuration found = read(system, text);

        assertThat(found.deployment().id() + ": " + model(system).describe(found.timeouts())
                        + (found.stated() ? "" : " by default")
                        + (found.assumed() ? " (assumed)" : "")
                        + found.members().map(size -> ", " + size + " members").orElse(""))
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            etcd | unit-with-environment-file.service | refers to /etc/etcd.env; pass the file
            etcd | compose-members-differ.yaml | differ (m1, m2: 100 ms/1 s; m3: 500 ms/5 s)
            etcd | etcd --name a --election-timeout 2000 &~etcd --name b & | differ (a: 100 ms/2 s; b: 100 ms/1 s)
            etcd | ETCD_ELECTION_TIMEOUT=1000~ETCD_ELECTION_TIMEOUT=5000 | differ (1000 and 5000 for ETCD_ELECTION_TIMEOUT)
            etcd | ETCD_ELECTION_TIMEOUT=1000 etcd --election-timeout=5000 | differs from another key
            etcd | [Service]~ExecStart=/usr/bin/etcd --election-timeout=2000 --heartbeat-interval=200 $DAEMON_ARGS | refers to $DAEMON_ARGS
            etcd | [Service]~ExecStart=/usr/bin/etcd --config-file /etc/etcd.yml | refers to /etc/etcd.yml
            etcd | [Service]~ExecStart=/opt/start-etcd.sh | refers to /opt/start-etcd.sh
            etcd | [Service]~EnvironmentFile=-/etc/default/k3s~ExecStart=/bin/k3s server | refers to /etc/default/k3s
            etcd | ETCD_CONFIG_FILE=/etc/etcd.yml~ETCD_ELECTION_TIMEOUT=2000 | refers to /etc/etcd.yml
            etcd | . /etc/defaults~exec etcd --name m1 | refers to /etc/defaults
            etcd | services: {m1: {image: bitnami/etcd, env_file: [m1.env]}} | refers to m1.env
            etcd | services: {etcd1: {extends: {file: base.yaml, service: member}}} | refers to base.yaml
            etcd | services: {m1: {image: bitnami/etcd, entrypoint: /start.sh}} | refers to /start.sh
            etcd | services: {m1: {image: bitnami/etcd, volumes: ["./m1.yml:/opt/bitnami/etcd/conf/etcd.yaml"]}} | refers to m1.yml
            etcd | containers: [{image: bitnami/etcd, volumeMounts: [{mountPath: /opt/bitnami/etcd/conf/}]}] | refers to /opt/bitnami/etcd/conf/etcd.yaml
            etcd | [Service]~Environment=ETCD_ELECTION_TIMEOUT=3000 | refers to the unit that it amends
            etcd | [Service]~Environment=ETCD_NAME=m1~ExecStart=/opt/wrapper | refers to the configuration of /opt/wrapper
            etcd | [Service]~ExecStart=/bin/k3s server --etcd-arg election-timeout=8000 | refers to the configuration of /bin/k3s
            etcd | kind: InitConfiguration~patches: {directory: /patches}~---~kind: ClusterConfiguration~etcd: {local: {}} | refers to /patches
            etcd | include: [members.yaml]~services: {m1: {image: bitnami/etcd}} | refers to members.yaml
            etcd | etcd: {enabled: false, extraEnvVars: [{name: ETCD_ELECTION_TIMEOUT, value: "2500"}]} | runs no etcd itself
            etcd | services: {m1: {image: bitnami/etcd, environment: "{{ variables }}"}} | refers to {{ variables }}
            etcd | export $(cat m1.env)~exec etcd | refers to $(cat m1.env)
            etcd | set -e~[ -n "$SLOW" ] && export ETCD_ELECTION_TIMEOUT=5000~etcd | leaves ETCD_ELECTION_TIMEOUT to
            etcd | [Unit]~[Service]~Environment=ETCD_ELECTION_TIMEOUT=5000~ExecStart=/bin/etcd~[Unit]~[Service]~ExecStart=/bin/etcd | members that differ
            etcd | election-timeout: 5000~---~listen-peer-urls: http://m2:2380 | members that differ
            etcd | ETCD_NAME=a~ETCD_ELECTION_TIMEOUT=5000~ETCD_NAME=b | members that differ
            etcd | root 7 /usr/bin/etcd --name=a --election-timeout=5000~root 8 /usr/bin/etcd --name=b | members that differ
            etcd | services: {a: {image: bitnami/etcd}, b: {extends: a, environment: [ETCD_ELECTION_TIMEOUT=5000, ETCD_HEARTBEAT_INTERVAL=500]}} | members that differ
            etcd | all: {hosts: {node1: {etcd_election_timeout: 5000}, node2: {port: 22}}} | members that differ
            ratis | services: {om1: {image: ozone, environment: [ozone.om.ratis.minimum.timeout=1s]}, om2: {image: ozone}} | members that differ
            ratis | <name>ozone.om.ratis.minimum.timeout.service.om3</name><value>1s</value> | cannot interpret
            etcd | services: {m1: {image: bitnami/etcd, environment: [ETCD_ELECTION_TIMEOUT]}} | leaves ETCD_ELECTION_TIMEOUT to
            etcd | services: {m1: {image: bitnami/etcd, command: "etcd --election-timeout ${T:-1000}"}} | leaves election-timeout to ${T:-1000}
            etcd | containers: [{image: etcd, envFrom: [{secretRef: {name: tuning}}]}] | refers to tuning
            etcd | containers: [{image: etcd, env: [{name: ETCD_ELECTION_TIMEOUT, valueFrom: {secretKeyRef: {}}}]}] | leaves ETCD_ELECTION_TIMEOUT to
            etcd | image: {repository: bitnami/etcd}~extraEnvVarsCM: tuning | refers to tuning
            etcd | etcd: {existingConfigmap: tuning} | refers to tuning
            etcd | apiVersion: kubeadm.k8s.io/v1beta4~etcd: {external: {endpoints: ["https://m1:2379"]}} | runs no etcd itself
            etcd | ETCD_ELECTION_TIMEOUT={{ etcd_election_timeout }} | leaves ETCD_ELECTION_TIMEOUT to {{
            etcd | election-timeout: {{ timeout }} | leaves election-timeout to {{
            etcd | ETCD_NAME=m1~{% if slow %}~ETCD_ELECTION_TIMEOUT=5000~{% endif %} | is a template
            etcd | ETCD_NAME=m1~{% for key in extra %}~{{ key }}=1~{% endfor %} | refers to the template
            etcd | [Service]~{% if a %}~{% endif %}~EnvironmentFile=/m1.env~ExecStart=/bin/etcd | refers to /m1.env
            etcd | containers:~- image: etcd~  {{- include "env" . }} | refers to the template
            etcd | services: {a: {image: own, environment: [ETCD_NAME=a]}, b: {image: own, environment: [ETCD_ELECTION_TIMEOUT=5000]}} | members that differ
            etcd | if slow; then~export ETCD_ELECTION_TIMEOUT=5000~fi~etcd | leaves ETCD_ELECTION_TIMEOUT to
            etcd | etcd: {tuning: {leaderElectionTimeout: 5s}} | in tuning.leaderElectionTimeout that tune cannot interpret
            etcd | etcd: {election: {timeout: 5000}} | cannot interpret
            etcd | election-timeout: 1000~election-timeout: 5000 | line 2: invalid YAML: found duplicate key
            etcd | name: [m1 | line 2: invalid YAML
            etcd | ETCD_NAME="m1 | a quote that is not closed
            etcd | a: &a [*a] | the nesting exceeds the limit
            etcd | election-timeout: 2000~pre-vote: false | disables pre-vote
            etcd | name: a~data-dir: /data~heartbeat_interval: 500~election_timeout: 5000 | has heartbeat_interval, which etcd ignores there; write heartbeat-interval
            etcd | name: a~electionTimeout: 5000 | etcd ignores there; write election-timeout
            etcd | initial-cluster: a=http://a~ETCD_ELECTION_TIMEOUT: 5000 | etcd ignores there; write election-timeout
            etcd | ETCD_NAME=a~etcd_election_timeout=5000 | etcd ignores there; write ETCD_ELECTION_TIMEOUT
            etcd | ETCD_NAME=a~election-timeout=5000 | etcd ignores there; write ETCD_ELECTION_TIMEOUT
            etcd | ELECTION_TIMEOUT=5000 | etcd ignores there; write ETCD_ELECTION_TIMEOUT
            etcd | ETCD_ELECTION_TIMEOUT=5000~etcd --name a | write export ETCD_ELECTION_TIMEOUT
            etcd | [Service]~Environment=ETCD_ELECTIONTIMEOUT=5000~ExecStart=/bin/etcd | etcd ignores there
            etcd | services: {a: {image: etcd, environment: {election-timeout: 5000}}} | etcd ignores there
            etcd | containers: [{image: etcd, env: [{name: ELECTION_TIMEOUT, value: "5000"}]}] | etcd ignores there
            etcd | etcd: {extraEnvVars: [{name: ELECTION_TIMEOUT, value: "5000"}]} | etcd ignores there
            etcd | etcd --election_timeout=5000 | etcd does not accept; write --election-timeout
            etcd | etcd: {local: {extraArgs: {electionTimeout: "5000"}}} | etcd does not accept
            etcd | cluster-init: true~election-timeout: 8000 | among the arguments for etcd
            etcd | etcd --config-file=a.yaml --election-timeout=5000 --heartbeat-interval=500 | refers to a.yaml
            ratis | raft.server.rpc.timeout.Max=1s | ignores there; write raft.server.rpc.timeout.max
            ratis | ratis.server.rpc.timeout.max=1s | ignores there; write raft.server.rpc.timeout.max
            ratis | ozone.om.address=a~raft.server.rpc.timeout.max=1s | the product that embeds it
            etcd | [etcd]~cp1 etcd_heartbeat_interval=500 etcd_election_timeout=5000~cp2~cp3 | differ (cp1: 500 ms/5 s; cp2, cp3: not set)
            etcd | [etcd]~a~b~[slow]~b~[slow:vars]~etcd_election_timeout=5000 | differ (a: not set; b: 100 ms/5 s)
            etcd | etcd: {hosts: {a: {etcd_election_timeout: 5000}, b: }} | differ (a: 100 ms/5 s; b: not set)
            etcd | root 7 0:01 etcd --name=a --election-timeout=5000~root 8 0:01 etcd --name=b | differ (a: 100 ms/5 s; b: 100 ms/1 s)
            etcd | ETCD_NAME=a~ETCD_ELECTION_TIMEOUT=5000~ETCD_HEARTBEAT_INTERVAL=500~ETCD_NAME=b | members that differ
            etcd | services: {east: {image: own, environment: [ETCD_ELECTION_TIMEOUT=5000]}, west: {image: own}} | members that differ
            etcd | [{"Name": "/a", "Config": {"Image": "etcd", "Env": ["ETCD_ELECTION_TIMEOUT=5000"]}}, {"Name": "/b", "Config": {"Image": "etcd"}}] | differ (a: 100 ms/5 s; b: 100 ms/1 s)
            etcd | root@a:/# grep ELECTION etcd.env~ETCD_ELECTION_TIMEOUT=5000~root@b:/# grep ELECTION etcd.env | differ (a: 100 ms/5 s; b: not set)
            etcd | nodes: [{patches: [{etcd: {extraArgs: {election-timeout: 5000}}}]}, {hostname: b}] | only some of its nodes
            etcd | Bob's variables~ETCD_NAME=a | not closed in line 1
            etcd | ETCD_ELECTION_TIMEOUT=5s | has 5s for ETCD_ELECTION_TIMEOUT, with which etcd does not start
            etcd | data-dir: /data~heartbeat-interval: 500ms | with which etcd does not start
            etcd | listen-peer-urls: http://a:2380~etcd: {election-timeout: 5000} | under etcd:, which etcd ignores there
            etcd | ETCD_ELECTION_TIMEOUT=2000~root@b:/# cat e~ETCD_ELECTION_TIMEOUT=5000~root@c:/# cat e~ETCD_ELECTION_TIMEOUT=5000 | differ (the first host: 100 ms/2 s
            ratis | celeborn.master.rpc.timeout.max 6s | the product that embeds it
            etcd | name: !!seq a | does not have the type of its tag
            etcd | server: {port: 8080} | is no configuration of etcd
            etcd | ozone-site.xml | is no configuration of etcd
            ratis | <configuration><xi:include href="ha.xml"/></configuration> | refers to ha.xml
            ratis | <name>ozone.om.leader.election.minimum.timeout.duration</name><value>1s</value> | cannot interpret
            ratis | ozone.om.address=a~ozone.scm.ha.ratis.leader.election.timeout=1s~ozone.om.ratis.minimum.timeout=2s | --deployment ozone-om
            ratis | raft.server.rpc.timeout.max=${timeout} | leaves raft.server.rpc.timeout.max to ${timeout}
            ratis | raft.server.rpc.timeout.max=1s~raft.server.rpc.timeout.max=2s | differ (1s and 2s for
            """)
    void declinesWhatItCannotReadInFull(String system, String text, String reason) {
        assertThatThrownBy(() -> read(system, text))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("\n");
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd | scope: pg~etcd3: {hosts: "cp1:2379,cp2:2379"}~bootstrap: {dcs: {ttl: 30}}
            etcd | containers: [{image: kube-apiserver, args: [--etcd-cafile=/etc/kubernetes/pki/etcd/ca.crt]}]
            etcd | ETCDCTL_ENDPOINTS=cp1:2379
            etcd | ~#ETCD_ELECTION_TIMEOUT=5000
            etcd | raft.server.storage.dir=/data
            ratis | ETCD_NAME=cp1
            ratis | raft.client.rpc.request.timeout=3s
            """)
    void givesNoDefaultsToAFileWithoutAKeyOfTheServer(String system, String text) {
        Stream.concat(
                        Stream.of(Optional.<DeploymentProfile>empty()),
                        model(system).deployments().stream().map(Optional::of))
                .forEach(known -> assertThatThrownBy(
                                () -> Configuration.read("file", text.replace('~', '\n'), model(system), known))
                        .hasMessageContaining("is no configuration of"));
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd | rke2 | token: a~cni: cilium | false
            etcd | flags | name: a~data-dir: /data | false
            etcd | flags | replicaCount: 3~persistence: {size: 8Gi} | true
            ratis | ozone-om | ozone.metadata.dirs=/data | false
            """)
    void givesTheDefaultsOfAKnownDeploymentToItsFile(String system, String id, String text, boolean assumed) {
        DeploymentProfile deployment = model(system).deployments().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();

        Configuration found =
                Configuration.read("file", text.replace('~', '\n'), model(system), Optional.of(deployment));

        assertThat(found.timeouts()).isEqualTo(deployment.defaults());
        assertThat(found.assumed()).isEqualTo(assumed);
    }

    @Test
    void readsTheConfigurationsThatItSuggests() {
        SYSTEMS.values()
                .forEach(system -> system.deployments()
                        .forEach(deployment -> assertThat(Configuration.read(
                                                "file",
                                                deployment.configuration(deployment.defaults()),
                                                system,
                                                Optional.of(deployment))
                                        .timeouts())
                                .as(deployment.id())
                                .isEqualTo(deployment.defaults())));
    }

    @Test
    void namesTheLimitThatAFileExceeds() {
        Map<String, InputLimit> texts = Map.of(
                "<a>".repeat(100_000) + "</a>".repeat(100_000),
                InputLimit.NESTING,
                "{\"a\":".repeat(100_000),
                InputLimit.NESTING,
                "a: " + "[".repeat(100_000),
                InputLimit.NESTING,
                "#".repeat(2 << 20),
                InputLimit.CONFIGURATION_LENGTH,
                "a=1\n".repeat(30_000),
                InputLimit.CONFIGURATION_KEYS,
                "<name>a</name><value>1</value>".repeat(1_000),
                InputLimit.CONFIGURATION_KEYS,
                "etcd\n".repeat(2_000),
                InputLimit.CONFIGURATION_PARTS,
                IntStream.range(0, 60)
                        .mapToObj(i -> "V%d=x${V%d}${V%d}\n".formatted(i + 1, i, i))
                        .collect(Collectors.joining()),
                InputLimit.ALIASED_LENGTH,
                IntStream.range(0, 17)
                        .mapToObj(i -> "a%d: &a%<d [*a%d, *a%<d]\n".formatted(i + 1, i))
                        .collect(Collectors.joining("", "a0: &a0 []\n", "")),
                InputLimit.ALIASED_LENGTH);
        texts.forEach((text, limit) -> assertThatThrownBy(
                        () -> Configuration.read("file", text, model("etcd"), Optional.empty()))
                .hasMessageContaining("the limit of " + limit));
    }

    @Test
    void readsAsManyKeysAsTheLimitAllowsWhenEachRefersToAVariable() throws IOException {
        int keys = InputLimit.CONFIGURATION_KEYS.value() - 5;
        String text = IntStream.range(0, keys)
                .mapToObj("ETCD_K%d=$ONE~"::formatted)
                .collect(Collectors.joining("", "ETCD_ELECTION_TIMEOUT=1000~ONE=1~", ""));

        assertThat(read("etcd", text).otherKeys()).hasSize(keys + 1).containsEntry("ETCD_K" + (keys - 1), "1");
    }

    @Test
    void listsNoMemberAsAKey() throws IOException {
        assertThat(read("etcd", "five-members.env").otherKeys()).containsOnlyKeys("ETCD_NAME");
    }

    private static Configuration read(String system, String text) throws IOException {
        String content = text.matches("[\\w.-]+") ? Files.readString(SAMPLES.resolve(text)) : text.replace('~', '\n');
        return Configuration.read("file", content, model(system), Optional.empty());
    }

    private static TimeoutModel model(String system) {
        return Objects.requireNonNull(SYSTEMS.get(system));
    }
}
