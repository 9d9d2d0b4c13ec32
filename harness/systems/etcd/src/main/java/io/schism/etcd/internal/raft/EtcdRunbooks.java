package io.schism.etcd.internal.raft;

import com.fasterxml.jackson.databind.JsonNode;
import io.schism.api.system.LockStep.Request;
import io.schism.api.system.LockStep.Task;
import io.schism.etcd.internal.release.EtcdVersion;
import io.schism.nemesis.input.InputValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** The runbooks in {@code runbooks.yaml} that one version of etcd supports. Immutable. */
public final class EtcdRunbooks {
    private static final JsonNode DEFINITIONS = load();
    private static final Pattern BYTES = Pattern.compile("<([a-z0-9]+)>");

    private final Map<String, List<Task>> tasks = new HashMap<>();
    private final Map<Request, Check> checks = new HashMap<>();

    /** An HTTP request. The YAML file describes the components, which are empty if it omits them. */
    record Check(
            boolean asPeer,
            String path,
            String body,
            Map<String, String> headers,
            String expected,
            String save,
            WrongHash wrongHash) {}

    /** Which of a member's hashes reach its peers altered. */
    enum WrongHash {
        NONE,
        LATEST,
        COMPACTED
    }

    /**
     * Selects the runbooks of a version.
     *
     * @param flags the command-line flags of the members, apart from those that {@code corrupt-check} adds
     * @param comparesHashes whether a leader checks the hashes of its peers within the time for a task
     */
    public EtcdRunbooks(EtcdVersion version, List<String> flags, boolean comparesHashes) {
        for (JsonNode runbook : DEFINITIONS) {
            if (version.atLeast(3, runbook.path("since-minor").asInt())
                    && flags.stream().noneMatch(flag -> conflicts(runbook, flag))
                    && (comparesHashes || runbook.findValue("wrong-hash") == null)) {
                List<Task> steps = new ArrayList<>();
                runbook.path("tasks").forEach(task -> steps.add(taskOf(task, version)));
                tasks.put(runbook.path("name").asText(), List.copyOf(steps));
            }
        }
    }

    private static boolean conflicts(JsonNode runbook, String flag) {
        for (JsonNode name : runbook.path("not-with")) {
            if (flag.contains(name.asText())) {
                return true;
            }
        }
        return false;
    }

    private static JsonNode load() {
        try (InputStream in = EtcdRunbooks.class.getResourceAsStream("runbooks.yaml")) {
            String yaml = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return GatewayCall.JSON.valueToTree(InputValue.parse(yaml).toJson());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Task taskOf(JsonNode task, EtcdVersion version) {
        if (task.isTextual()) {
            return switch (task.asText()) {
                case "restart" -> new Task(new Request.ShutDown(), false);
                case "restart-leader" -> new Task(new Request.ShutDown(), true);
                default -> throw new IllegalStateException("unknown task " + task);
            };
        }
        Request request = new Request.Maintain(task.path("name").asText());
        // The parser returns every scalar as text, which the gateway accepts for numbers but not for booleans.
        String body = task.has("body") ? task.path("body").toString().replace("\"true\"", "true") : "{}";
        Map<String, String> headers = new HashMap<>();
        task.path("headers")
                .properties()
                .forEach(header ->
                        headers.put(header.getKey(), expand(header.getValue().asText(), version)));
        if (task.has("token")) {
            headers.put("Authorization", task.path("token").asText());
        }
        Check check = new Check(
                task.has("peer"),
                task.path(task.has("peer") ? "peer" : "post").asText(),
                expand(body, version),
                Map.copyOf(headers),
                expand(task.path("expect").asText("\"header\""), version),
                task.path("save").asText(),
                WrongHash.valueOf(task.path("wrong-hash").asText("none").toUpperCase(Locale.ROOT)));
        if (checks.put(request, check) != null) {
            throw new IllegalStateException("two tasks are named " + task.path("name"));
        }
        return new Task(request, task.path("at").asText().equals("leader"));
    }

    private static String expand(String text, EtcdVersion version) {
        return BYTES.matcher(text)
                .replaceAll(bytes -> GatewayCall.base64(bytes.group(1)))
                .replace("$CURRENT", version.major() + "." + version.minor())
                .replace("$PREVIOUS", version.major() + "." + (version.minor() - 1));
    }

    /** Returns the tasks of each runbook, by its name. */
    public Map<String, List<Task>> tasks() {
        return Map.copyOf(tasks);
    }

    Optional<Check> checkOf(Request request) {
        return Optional.ofNullable(checks.get(request));
    }
}
