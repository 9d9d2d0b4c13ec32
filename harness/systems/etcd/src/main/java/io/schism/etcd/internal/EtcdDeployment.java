package io.schism.etcd.internal;

import io.schism.api.spi.admin.DurationText;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The ways in which etcd is run. Each names the source of its defaults and keys. */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum EtcdDeployment implements DeploymentProfile {
    /** See {@code server/embed/config.go} in etcd-io/etcd. */
    FLAGS("etcd flags"),
    ENV("Environment variables"),
    /** Keeps etcd's defaults; see {@code cmd/kubeadm/app/phases/etcd/local.go} in kubernetes/kubernetes. */
    KUBEADM("kubeadm ClusterConfiguration (v1beta4)", "/etc/kubernetes/pki/etcd/", "kubeadm.k", "kubeadmConfig"),
    /** See {@code pkg/etcd/etcd.go} in k3s-io/k3s. */
    K3S(
            "k3s /etc/rancher/k3s/config.yaml",
            " k3s[",
            "k3s.service",
            "/k3s/",
            "-k3s1",
            "etcd-arg",
            "etcd-expose-metrics: ",
            "etcd-snapshot-retention: ",
            "etcd-snapshot-schedule-cron: ",
            "cluster-init: ",
            "tls-san: ",
            "write-kubeconfig-mode: "),
    /** Starts etcd with the code of k3s. */
    RKE2("RKE2 /etc/rancher/rke2/config.yaml", " rke2[", "rke2-server", "rke2/"),
    /** See {@code cluster.etcd} in the configuration reference of Talos. */
    TALOS("Talos machine configuration", "/system/secrets/etcd/", "machine.type: "),
    /**
     * Has two profiles, and a default that depends on the platform; see {@code modules/etcd-tuning-parameters.adoc}
     * in openshift/openshift-docs.
     */
    OPENSHIFT("OpenShift", "openshift-etcd", "/static-pod-certs/", "controlPlaneHardwareSpeed");

    private static final Timeouts STANDARD = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Timeouts SLOWER = new Timeouts(Duration.ofMillis(500), Duration.ofMillis(2500));
    private static final Timeouts RANCHER = new Timeouts(Duration.ofMillis(500), Duration.ofSeconds(5));

    private final String title;
    private final List<String> markers;

    EtcdDeployment(String title, String... markers) {
        this.title = title;
        this.markers = List.of(markers);
    }

    @Override
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public List<String> markers() {
        return markers;
    }

    @Override
    public Timeouts defaults() {
        return this == K3S || this == RKE2 ? RANCHER : STANDARD;
    }

    @Override
    public Timeouts nearest(Timeouts timeouts) {
        if (this != OPENSHIFT) {
            return timeouts;
        }
        return timeouts.election().compareTo(STANDARD.election()) > 0 ? SLOWER : STANDARD;
    }

    @Override
    public String configuration(Timeouts timeouts) {
        String template = switch (this) {
            case FLAGS -> "--heartbeat-interval=%s --election-timeout=%s --pre-vote=true";
            case ENV -> "ETCD_HEARTBEAT_INTERVAL=%s\nETCD_ELECTION_TIMEOUT=%s\nETCD_PRE_VOTE=true";
            case KUBEADM -> """
                etcd:
                  local:
                    extraArgs:
                      - name: heartbeat-interval
                        value: "%s"
                      - name: election-timeout
                        value: "%s\"""";
            case K3S, RKE2 -> "etcd-arg:\n  - heartbeat-interval=%s\n  - election-timeout=%s";
            case TALOS -> """
                cluster:
                  etcd:
                    extraArgs:
                      heartbeat-interval: "%s"
                      election-timeout: "%s\"""";
            case OPENSHIFT ->
                "oc patch etcd/cluster --type=merge -p '{\"spec\": {\"controlPlaneHardwareSpeed\": \""
                        + (timeouts.equals(SLOWER) ? "Slower" : "Standard") + "\"}}'";
        };
        return template.formatted(
                timeouts.heartbeat().toMillis(), timeouts.election().toMillis());
    }

    @Override
    public Optional<Timeouts> parse(Map<String, String> configuration) {
        // Other programs have keys that end in the same words.
        String start = "(?:(?:.*\\.)?etcd[-_.]?)?";
        Optional<Duration> heartbeat = DurationText.configured(start + "heartbeat[-_]?interval", configuration);
        Optional<Duration> election = DurationText.configured(start + "election[-_]?timeout", configuration);
        if (heartbeat.isEmpty() && election.isEmpty()) {
            return Optional.ofNullable(configuration.get("spec.controlPlaneHardwareSpeed"))
                    .map(Map.of("Standard", STANDARD, "Slower", SLOWER)::get);
        }
        return Optional.of(new Timeouts(
                heartbeat.orElse(defaults().heartbeat()),
                election.orElse(defaults().election())));
    }

    /** Returns where the product shows everything that it gives to etcd. */
    Optional<String> rendered() {
        return switch (this) {
            case FLAGS, ENV -> Optional.empty();
            case KUBEADM -> Optional.of("/etc/kubernetes/manifests/etcd.yaml");
            // Their files have the same keys, so either may pass for the other.
            case K3S, RKE2 -> Optional.of("/var/lib/rancher/{k3s,rke2}/server/db/etcd/config");
            case TALOS -> Optional.of("etcd's command line from talosctl processes");
            case OPENSHIFT -> Optional.of("an etcd pod from oc get pod -o yaml");
        };
    }

    @Override
    public List<String> logCommands() {
        String journal = "ssh MEMBER journalctl -u " + (this == K3S ? "k3s" : "etcd") + " --since -7d >logs/MEMBER.log";
        List<String> pods = podLogs("kubectl -n kube-system logs -l component=etcd");
        return switch (this) {
            case FLAGS, ENV -> Stream.concat(Stream.of(journal), pods.stream()).toList();
            case K3S -> List.of(journal);
            case KUBEADM, RKE2 -> pods;
            case TALOS -> List.of("talosctl -n MEMBER logs etcd >logs/MEMBER.log");
            case OPENSHIFT -> podLogs("oc -n openshift-etcd logs -l app=etcd -c etcd");
        };
    }

    /** Adds the previous container, which has what preceded a restart. A pod that has none is an error to kubectl. */
    private static List<String> podLogs(String command) {
        String week = command + " --prefix --tail=-1 --since=168h";
        return List.of(week + " >logs/etcd.log", week + " --previous --ignore-errors >logs/etcd-previous.log");
    }
}
