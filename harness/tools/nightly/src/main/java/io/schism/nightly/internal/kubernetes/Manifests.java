package io.schism.nightly.internal.kubernetes;

import io.schism.base.InputException;
import io.schism.base.spi.input.YamlText;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;
import shaded.schism.tools.jackson.dataformat.yaml.YAMLMapper;
import shaded.schism.tools.jackson.dataformat.yaml.YAMLWriteFeature;

/**
 * Builds the Kubernetes objects of a campaign. The templates hold only constants; the user's values are set in the
 * parsed tree, so they need no escaping. Immutable.
 */
public final class Manifests {
    /** The label that selects a Job together with its pods. */
    static final String JOB_LABEL = "schism.io/job";

    static final String CONTAINER = "schism";
    static final String WORKING_DIRECTORY = "/work";

    /** How long a shard stays on a node that Kubernetes has marked as lost. Its default is five minutes. */
    private static final Duration LOST_NODE_TOLERATION = Duration.ofSeconds(30);

    /** The time between SIGTERM and SIGKILL, in which a shard ends its run and the caller fetches it. */
    static final Duration GRACE_PERIOD = Duration.ofMinutes(2);

    /** How long a Job outlives its budget, so that a caller that was killed can still fetch the results. */
    private static final Duration ATTACH_PERIOD = Duration.ofHours(24);

    /** How long a scheduled caller may outlast its budget and its start timeout, for trials and replaced pods. */
    private static final Duration OVERTIME = Duration.ofHours(1);

    /** The size limit of a ConfigMap. */
    private static final int MAX_CONFIG_MAP_BYTES = 1 << 20;

    private static final String FILES_TOO_LARGE =
            " The files exceed a ConfigMap's 1 MiB: add them to the image, at the paths below.";

    private static final Pattern CPUS = Pattern.compile("\\d+(\\.\\d+)?m?");
    private static final Pattern BYTES = Pattern.compile("\\d+(\\.\\d+)?(k|[MGT]|[KMGT]i)?");
    private static final Set<String> OWN_FIELDS = Set.of("containers", "volumes", "restartPolicy");
    private static final String NAME = "schism-nightly";

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .configureForJackson2()
            .disable(YAMLWriteFeature.SPLIT_LINES)
            .enable(YAMLWriteFeature.INDENT_ARRAYS_WITH_INDICATOR)
            .build();

    /** A pod that passes the Pod Security Standard {@code restricted}. The user is that of Schism's images. */
    private static final String POD = """
            restartPolicy: Never
            automountServiceAccountToken: false
            enableServiceLinks: false
            shareProcessNamespace: true # the pod's first process then reaps orphans
            securityContext:
              runAsNonRoot: true
              runAsUser: 10001
              runAsGroup: 10001
              fsGroup: 10001
              fsGroupChangePolicy: OnRootMismatch
              seccompProfile: {type: RuntimeDefault}
            containers:
              - name: schism
                command: [schism]
                workingDir: /work
                terminationMessagePolicy: FallbackToLogsOnError
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                volumeMounts: [{name: work, mountPath: /work}, {name: tmp, mountPath: /tmp}]
            volumes: [{name: work, emptyDir: {}}, {name: tmp, emptyDir: {}}]
            """;

    /**
     * A pod is replaced as soon as it is terminating, because a lost node never reports that its pods have ended. That
     * rules out a {@code podFailurePolicy}, so evictions count as failures.
     */
    private static final String JOB = """
            apiVersion: batch/v1
            kind: Job
            metadata: {}
            spec:
              completionMode: Indexed
              backoffLimitPerIndex: 9
              podReplacementPolicy: TerminatingOrFailed
              ttlSecondsAfterFinished: 3600
            """;

    private static final String SERVICE_ACCOUNT = "{apiVersion: v1, kind: ServiceAccount, metadata: {}}";

    private static final String ROLE = """
            apiVersion: rbac.authorization.k8s.io/v1
            kind: Role
            metadata: {}
            rules:
              - {apiGroups: [batch], resources: [jobs], verbs: [create, list, delete]}
              - {apiGroups: [""], resources: [pods], verbs: [get, list]}
              - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
              - {apiGroups: [""], resources: [events], verbs: [list]}
            """;

    private static final String ROLE_BINDING = """
            apiVersion: rbac.authorization.k8s.io/v1
            kind: RoleBinding
            metadata: {}
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: schism-nightly}
            subjects: [{kind: ServiceAccount, name: schism-nightly}]
            """;

    private static final String CLAIM = """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}}
            """;

    /**
     * Any verdict other than valid fails the Job. A caller that is evicted or killed is replaced, and resumes. One on a
     * lost node is not, so its Job has a deadline, and gives way to the next night.
     */
    private static final String CRON_JOB = """
            apiVersion: batch/v1
            kind: CronJob
            metadata: {}
            spec:
              concurrencyPolicy: Replace
              failedJobsHistoryLimit: 7
              jobTemplate:
                spec:
                  backoffLimit: 3
                  podFailurePolicy:
                    rules:
                      - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
                      - {action: FailJob, onExitCodes: {operator: In, values: [1, 2, 64, 70]}}
            """;

    private static final String VARIABLES = """
            - {name: JOB, valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}}}
            - {name: UID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}}}
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            """;

    private static final String REPORTS = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {}
            spec:
              replicas: 0
              selector: {matchLabels: {app.kubernetes.io/name: schism-reports}}
              template: {metadata: {labels: {app.kubernetes.io/name: schism-reports}}}
            """;

    private final JobOptions options;
    private final ObjectNode podSpec;

    /**
     * Validates the options and reads the file of {@code --pod-spec}.
     *
     * @throws UsageException if an option is invalid
     */
    public Manifests(JobOptions options) {
        requireQuantity("--pod-cpu", options.cpu(), CPUS, "2 or 500m");
        requireQuantity("--pod-memory", options.memory(), BYTES, "4Gi");
        this.options = options;
        this.podSpec = options.podSpec().map(Manifests::readPodSpec).orElseGet(YAML::createObjectNode);
    }

    JobOptions options() {
        return options;
    }

    /**
     * Returns YAML for a CronJob that runs the campaign unattended, with everything that it needs.
     *
     * @param caller the command of the CronJob, without {@code --name} and {@code --runs}
     * @param schedule the schedule in cron format
     */
    public String dryRun(PortableCommand caller, String schedule) {
        boolean fits = caller.files().values().stream()
                        .mapToLong(content -> content.length)
                        .sum()
                <= MAX_CONFIG_MAP_BYTES;
        return yaml(
                        "The identity of the CronJob, and the permissions that any caller needs.",
                        named(SERVICE_ACCOUNT, NAME))
                + yaml("", named(ROLE, NAME))
                + yaml("", named(ROLE_BINDING, NAME))
                + yaml("Holds the reports, the history and the build to test.", named(CLAIM, NAME))
                + (fits && !caller.files().isEmpty()
                        ? yaml("The files that the command line names.", configMap(caller))
                        : "")
                + yaml(
                        "Its Job fails unless the campaign is valid." + (fits ? "" : FILES_TOO_LARGE)
                                + secretHint(caller),
                        cronJob(caller, schedule, fits))
                + yaml("Scale it to 1 and use kubectl port-forward to read the reports.", reports());
    }

    private String secretHint(PortableCommand caller) {
        if (caller.secrets().isEmpty()) {
            return "";
        }
        return "\n# It needs a Secret, which this file leaves out: kubectl create secret generic " + NAME
                + (options.namespace().isEmpty() ? "" : " --namespace " + options.namespace())
                + caller.secrets().stream()
                        .map(variable -> " --from-literal=" + variable + "=VALUE")
                        .collect(Collectors.joining());
    }

    /** Returns whether the caller must create the {@link #secret} of a Job. A scheduled one shares its own. */
    boolean needsSecret(List<String> variables) {
        return !variables.isEmpty() && options.night().isEmpty();
    }

    /** Returns the Secret with these variables for a Job, as JSON. It is deleted with the Job. */
    String secret(String job, String jobUid, List<String> variables) {
        ObjectNode secret = named("{apiVersion: v1, kind: Secret, metadata: {}, immutable: true}", job);
        setOwner(secret, job, jobUid);
        Map<String, String> values = Secrets.values();
        variables.forEach(variable -> secret.withObject("/stringData").put(variable, values.get(variable)));
        return secret.toString();
    }

    private static void setOwner(ObjectNode object, String job, String uid) {
        object.withArray("/metadata/ownerReferences")
                .add(((ObjectNode) YAML.readTree("{apiVersion: batch/v1, kind: Job}"))
                        .put("name", job)
                        .put("uid", uid));
    }

    private static void readFromSecret(ObjectNode pod, String secret, List<String> variables) {
        variables.forEach(variable -> container(pod)
                .withArray("/env")
                .addObject()
                .put("name", variable)
                .withObject("/valueFrom/secretKeyRef")
                .put("name", secret)
                .put("key", variable));
    }

    /**
     * Returns the Job that runs the shards, as JSON. It is deleted with the Job of a scheduled caller.
     *
     * @param secrets the environment variables that the shards read from a Secret
     */
    String job(String name, List<String> secrets) {
        ObjectNode pod =
                pod(List.of("nightly", "pod", "--processors=" + options.processors()), options.cpu(), options.memory());
        // Lock-step keeps its episodes there, and the default of 64 MB does not hold one of etcd.
        mount(pod, "memory", "/dev/shm").putObject("emptyDir").put("medium", "Memory");
        leaveLostNodes(pod.withArray("/tolerations"));
        readFromSecret(pod, needsSecret(secrets) ? name : NAME, secrets);
        if (options.privileged()) {
            pod.set("securityContext", YAML.readTree("{runAsUser: 0}"));
            container(pod).set("securityContext", YAML.readTree("{privileged: true}"));
        }
        ObjectNode job = named(JOB, name);
        job.withObject("/metadata/labels").put(JOB_LABEL, name);
        job.withObject("/spec")
                .put("completions", options.shards())
                .put("parallelism", options.shards())
                .put(
                        "activeDeadlineSeconds",
                        options.budget().plus(ATTACH_PERIOD).toSeconds());
        job.withObject("/spec/template/metadata/labels").put(JOB_LABEL, name);
        job.withObject("/spec/template").set("spec", pod);
        options.night().ifPresent(night -> setOwner(job, night.job(), night.uid()));
        return job.toString();
    }

    /** Adds the tolerations that {@code --pod-spec} has not set. */
    private static void leaveLostNodes(ArrayNode tolerations) {
        for (String taint : List.of("node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready")) {
            if (tolerations
                    .valueStream()
                    .noneMatch(each -> each.path("key").asString("").equals(taint))) {
                tolerations
                        .addObject()
                        .put("key", taint)
                        .put("operator", "Exists")
                        .put("effect", "NoExecute")
                        .put("tolerationSeconds", LOST_NODE_TOLERATION.toSeconds());
            }
        }
    }

    private ObjectNode configMap(PortableCommand caller) {
        ObjectNode configMap = named("{apiVersion: v1, kind: ConfigMap, metadata: {}}", NAME);
        caller.files().forEach((path, content) -> {
            String text = new String(content, StandardCharsets.UTF_8);
            if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), content) && text.indexOf('\0') < 0) {
                configMap.withObject("/data").put(key(path), text);
            } else {
                configMap
                        .withObject("/binaryData")
                        .put(key(path), Base64.getEncoder().encodeToString(content));
            }
        });
        return configMap;
    }

    private static String key(String path) {
        return path.replaceAll("[^A-Za-z0-9._]+", "-");
    }

    private ObjectNode cronJob(PortableCommand caller, String schedule, boolean withFiles) {
        // Kubernetes expands $(JOB). The name is the same for every pod of one night, so a replacement resumes.
        List<String> arguments =
                caller.arguments("--name=$(JOB)", "--scheduled-as", "$(JOB)", "$(UID)", "$(NODE)").stream()
                        .map(argument -> withFiles ? argument : caller.withOriginalPaths(argument))
                        .toList();
        ObjectNode pod = withClaim(pod(arguments, "100m", "2Gi"));
        pod.put("serviceAccountName", NAME).put("automountServiceAccountToken", true);
        container(pod).set("env", YAML.readTree(VARIABLES));
        readFromSecret(pod, NAME, caller.secrets());
        if (withFiles && !caller.files().isEmpty()) {
            ArrayNode items = mount(pod, "input", WORKING_DIRECTORY + "/" + PortableCommand.DIRECTORY)
                    .putObject("configMap")
                    .put("name", NAME)
                    .putArray("items");
            caller.files()
                    .keySet()
                    .forEach(path -> items.addObject()
                            .put("key", key(path))
                            .put("path", path.substring(PortableCommand.DIRECTORY.length() + 1)));
        }
        ObjectNode cronJob = named(CRON_JOB, NAME);
        cronJob.withObject("/spec").put("schedule", schedule);
        Duration deadline = options.budget().plus(options.startTimeout()).plus(OVERTIME);
        cronJob.withObject("/spec/jobTemplate/spec").put("activeDeadlineSeconds", deadline.toSeconds());
        cronJob.withObject("/spec/jobTemplate/spec/template").set("spec", pod);
        return cronJob;
    }

    private ObjectNode reports() {
        ObjectNode pod = withClaim(pod(List.of("serve"), "100m", "1Gi"));
        pod.put("restartPolicy", "Always");
        ObjectNode deployment = named(REPORTS, "schism-reports");
        deployment.withObject("/spec/template").set("spec", pod);
        return deployment;
    }

    private ObjectNode pod(List<String> arguments, String cpu, String memory) {
        ObjectNode pod = (ObjectNode) YAML.readTree(POD);
        pod.put("terminationGracePeriodSeconds", GRACE_PERIOD.toSeconds());
        ObjectNode container = container(pod).put("image", options.image());
        arguments.forEach(container.putArray("args")::add);
        // A CPU limit would throttle the nodes, which looks like a fault.
        container.withObject("/resources/requests").put("cpu", cpu).put("memory", memory);
        container.withObject("/resources/limits").put("memory", memory);
        return pod.setAll(podSpec.deepCopy());
    }

    private static ObjectNode withClaim(ObjectNode pod) {
        // The commands in the reports are then relative, and work on a copy.
        mount(pod, "runs", WORKING_DIRECTORY + "/runs")
                .putObject("persistentVolumeClaim")
                .put("claimName", NAME);
        return pod;
    }

    /** Adds a volume and mounts it. Returns the volume, which still needs its source. */
    private static ObjectNode mount(ObjectNode pod, String name, String path) {
        container(pod).withArray("/volumeMounts").addObject().put("name", name).put("mountPath", path);
        return pod.withArray("/volumes").addObject().put("name", name);
    }

    private static ObjectNode container(ObjectNode pod) {
        return (ObjectNode) pod.at("/containers/0");
    }

    private ObjectNode named(String template, String name) {
        ObjectNode object = (ObjectNode) YAML.readTree(template);
        ObjectNode metadata = object.withObject("/metadata").put("name", name);
        if (!options.namespace().isEmpty()) {
            metadata.put("namespace", options.namespace());
        }
        return object;
    }

    private static void requireQuantity(String option, String value, Pattern format, String example) {
        if (!format.matcher(value).matches()) {
            throw new UsageException(option + " (" + value + ") is not a quantity; write it as " + example);
        }
    }

    private static ObjectNode readPodSpec(Path file) {
        String text = TextFiles.read(file);
        JsonNode fields;
        try {
            fields = YAML.valueToTree(YamlText.load(text).stream().findFirst().orElse(""));
        } catch (InputException e) {
            throw new UsageException("--pod-spec " + file + ": " + e.getMessage(), e);
        }
        if (!(fields instanceof ObjectNode object) || OWN_FIELDS.stream().anyMatch(object::has)) {
            throw new UsageException("--pod-spec " + file + " must be YAML with fields of a pod spec, such as"
                    + " nodeSelector or imagePullSecrets, other than containers, volumes and restartPolicy");
        }
        return object;
    }

    private static String yaml(String comment, ObjectNode object) {
        // Kubernetes reads YAML 1.1, where these characters break a line. Every value is in double quotes.
        String text =
                YAML.writeValueAsString(object).replace("\u2028", "\\u2028").replace("\u2029", "\\u2029");
        return "---\n" + (comment.isEmpty() ? "" : "# " + comment + "\n") + text.replaceFirst("^---\n", "");
    }
}
