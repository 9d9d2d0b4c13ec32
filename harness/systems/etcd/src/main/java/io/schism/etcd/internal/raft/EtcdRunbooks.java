package io.schism.etcd.internal.raft;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.schism.api.system.LockStep.Request;
import io.schism.api.system.LockStep.Task;
import io.schism.api.system.LockStep.Task.Option;
import io.schism.etcd.internal.release.EtcdVersion;
import io.schism.nemesis.input.InputValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The runbooks in {@code runbooks.yaml} that one version of etcd supports. Immutable. */
public final class EtcdRunbooks {
    /** Part of every successful response of the gateway. */
    static final String SUCCESS = "\"header\"";

    private static final JsonNode DEFINITIONS = load("runbooks.yaml");
    private static final JsonNode REQUESTS = load("requests.yaml");
    private static final Task RESTART = new Task(new Request.ShutDown(), false);
    private static final Pattern BYTES = Pattern.compile("<([a-z0-9]+)>");

    private final Map<String, List<Task>> tasks = new HashMap<>();
    private final Map<Request, Check> checks = new HashMap<>();
    private final Map<Request, AlteredStart> starts = new HashMap<>();

    /**
     * A request with its expected response. The YAML file describes the components, which are empty if it omits them.
     */
    record Check(
            Target target,
            String path,
            String body,
            Map<String, String> headers,
            String expected,
            boolean mustFail,
            String save,
            int times,
            PeerFaults.Forwarding forwarding,
            WrongHash wrongHash,
            Optional<Bystander.Mode> bystanders,
            String deferredAs) {}

    /** What a check queries. In lowercase, these are its keys in the YAML file. */
    enum Target {
        POST,
        GET,
        PEER,
        WATCH,
        STREAM,
        CANCEL,
        HEARD,
        COLLECT,
        ABANDON,
        REMOVE,
        FILE,
        WAL,
        LIST;

        /** Returns whether it needs no request to a member. */
        boolean isLocal() {
            return Set.of(HEARD, COLLECT, ABANDON, REMOVE, FILE, WAL, LIST).contains(this);
        }

        String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Selects the runbooks of a version.
     *
     * @param flags the command-line flags of the members, apart from those that {@code corrupt-check} adds, and the
     *     setting {@code wal-segment-bytes}, which has no flag
     * @param comparesHashes whether a leader checks the hashes of its peers within the time for a task
     */
    public EtcdRunbooks(EtcdVersion version, List<String> flags, boolean comparesHashes) {
        for (JsonNode runbook : DEFINITIONS) {
            if (appliesTo(version, runbook)
                    && flags.stream().noneMatch(flag -> conflicts(runbook, flag))
                    && flags.containsAll(textsOf(runbook.path("only-with")))
                    && (comparesHashes || !runbook.path("needs-hash-checks").asBoolean())) {
                List<Task> steps = new ArrayList<>();
                runbook.path("tasks").forEach(task -> steps.addAll(tasksOf(task, version)));
                tasks.put(runbook.path("name").asText(), List.copyOf(steps));
            }
        }
    }

    private static boolean appliesTo(EtcdVersion version, JsonNode runbookOrTask) {
        return version.atLeast(3, runbookOrTask.path("since-minor").asInt())
                && !version.atLeast(3, runbookOrTask.path("before-minor").asInt(Integer.MAX_VALUE));
    }

    private static boolean conflicts(JsonNode runbook, String flag) {
        return textsOf(runbook.path("not-with")).stream().anyMatch(flag::contains);
    }

    private static List<String> textsOf(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asText()));
        return texts;
    }

    private static JsonNode load(String resource) {
        try (InputStream in = EtcdRunbooks.class.getResourceAsStream(resource)) {
            String yaml = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return GatewayCall.JSON.valueToTree(InputValue.parse(yaml).toJson());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Task> tasksOf(JsonNode task, EtcdVersion version) {
        if (task.isTextual()) {
            return switch (task.asText()) {
                case "restart" -> List.of(RESTART);
                case "restart-leader" -> List.of(new Task(new Request.ShutDown(), true));
                default -> throw new IllegalStateException("unknown task " + task);
            };
        } else if (!appliesTo(version, task)) {
            return List.of();
        } else if (task.has("partitioned")) {
            List<Task> inner = new ArrayList<>();
            task.path("partitioned").forEach(each -> inner.addAll(tasksOf(each, version)));
            return inner.stream().map(each -> each.with(Option.PARTITIONED)).toList();
        } else if (task.has("parked")) {
            String site = task.path("parked").asText();
            List<Task> inner = new ArrayList<>();
            task.path("tasks").forEach(each -> inner.addAll(tasksOf(each, version)));
            return inner.stream().map(each -> each.parkedAt(site)).toList();
        } else if (task.has("each")) {
            return textsOf(task.path("each")).stream()
                    .flatMap(name -> tasksOf(withRequest(task, name), version).stream())
                    .toList();
        } else if (task.has("bodies")) {
            return IntStream.range(0, task.path("bodies").size())
                    .boxed()
                    .flatMap(index -> tasksOf(withBody(task, index), version).stream())
                    .toList();
        }
        Request request = new Request.Maintain(task.path("name").asText());
        if (checks.containsKey(request) || starts.containsKey(request)) {
            throw new IllegalStateException("two tasks are named " + task.path("name"));
        } else if (task.has("start")) {
            starts.put(request, parseStart(task, version));
            return List.of(
                    new Task(request, false),
                    task.path("refused").asBoolean() ? RESTART.with(Option.REFUSES_TO_START) : RESTART);
        }
        checks.put(request, parseCheck(task, version));
        return List.of(new Task(
                request,
                task.path("at").asText().equals("leader"),
                optionsOf(task),
                Duration.ofSeconds(task.path("after-seconds").asLong())));
    }

    private static Set<Option> optionsOf(JsonNode task) {
        if (task.path("exits").asBoolean()) {
            return Set.of(Option.STOPS_NODE);
        } else if (task.path("unparks").asBoolean()) {
            // A stored response never changes, so further attempts can only await it.
            return task.has(Target.COLLECT.key()) ? Set.of(Option.UNPARKS) : Set.of(Option.UNPARKS, Option.ONCE);
        }
        return task.path("once").asBoolean() ? Set.of(Option.ONCE) : Set.of();
    }

    /** Returns a copy of a task with one request of {@code requests.yaml} in place of its list. */
    private static JsonNode withRequest(JsonNode task, String request) {
        ObjectNode copy = task.deepCopy();
        copy.remove("each");
        copy.setAll((ObjectNode) REQUESTS.required(request));
        return copy.put("name", request + "-" + task.path("name").asText());
    }

    /** Returns a copy of a task with one of its bodies in place of their list. */
    private static JsonNode withBody(JsonNode task, int index) {
        ObjectNode copy = task.deepCopy();
        copy.set("body", copy.remove("bodies").required(index));
        return copy.put("name", task.path("name").asText() + "-" + (index + 1));
    }

    private static AlteredStart parseStart(JsonNode task, EtcdVersion version) {
        return new AlteredStart(
                AlteredStart.Data.valueOf(task.path("start").asText().toUpperCase(Locale.ROOT)),
                textsOf(task.path("flags")),
                task.path("environment").properties().stream()
                        .collect(Collectors.toUnmodifiableMap(
                                Map.Entry::getKey,
                                variable -> variable.getValue().asText())),
                task.path("corrupt").asText(),
                WalTail.valueOf(task.path("tail").asText("intact").toUpperCase(Locale.ROOT)),
                textsOf(task.path("without")),
                textsOf(task.path("with")),
                expand(task.path("storage-version").asText(), version),
                AlteredStart.Peers.valueOf(task.path("peers").asText("healthy").toUpperCase(Locale.ROOT)));
    }

    private static Check parseCheck(JsonNode task, EtcdVersion version) {
        // The parser returns every scalar as text, which the gateway accepts for numbers but not for booleans or enums.
        String body = bodyOf(task).replace("\"true\"", "true").replaceAll("(?<=\"action\":)\"(\\d+)\"", "$1");
        Map<String, String> headers = new HashMap<>();
        task.path("headers")
                .properties()
                .forEach(header ->
                        headers.put(header.getKey(), expand(header.getValue().asText(), version)));
        if (task.has("token")) {
            headers.put("Authorization", task.path("token").asText());
        }
        Target target = Stream.of(Target.values())
                .filter(each -> task.has(each.key()))
                .findFirst()
                .orElseThrow();
        return new Check(
                target,
                task.path(target.key()).isTextual() ? task.path(target.key()).asText() : target.key(),
                expand(body, version),
                Map.copyOf(headers),
                expand(task.path(task.has("error") ? "error" : "expect").asText(SUCCESS), version),
                task.has("error"),
                task.path("save").asText(),
                task.path("times").asInt(1),
                PeerFaults.Forwarding.valueOf(
                        task.path("forwarding").asText("relayed").toUpperCase(Locale.ROOT)),
                WrongHash.valueOf(task.path("wrong-hash").asText("none").toUpperCase(Locale.ROOT)),
                Optional.ofNullable(task.get("bystanders"))
                        .map(mode -> Bystander.Mode.valueOf(mode.asText().toUpperCase(Locale.ROOT))),
                task.path("deferred").asBoolean() ? task.path("name").asText() : "");
    }

    /** Returns the JSON body. That of a watch is the concatenation of its requests. */
    private static String bodyOf(JsonNode task) {
        if (task.has("watch")) {
            StringBuilder requests = new StringBuilder();
            task.path("watch").forEach(requests::append);
            return requests.toString();
        }
        if (task.has("stream")) {
            return task.path("stream").toString();
        }
        return task.has("body") ? task.path("body").toString() : "{}";
    }

    private static String expand(String text, EtcdVersion version) {
        return BYTES.matcher(text)
                .replaceAll(bytes -> GatewayCall.base64(bytes.group(1)))
                .replace("$MIN", Long.toString(Long.MIN_VALUE))
                .replace("$MAX", Long.toString(Long.MAX_VALUE))
                .replace("$CURRENT", version.major() + "." + version.minor())
                .replace("$PREVIOUS", version.major() + "." + (version.minor() - 1));
    }

    /** Returns the tasks of each runbook, by its name. */
    public Map<String, List<Task>> tasks() {
        return Map.copyOf(tasks);
    }

    Optional<AlteredStart> startAfter(Request request) {
        return Optional.ofNullable(starts.get(request));
    }

    Optional<Check> checkOf(Request request) {
        return Optional.ofNullable(checks.get(request));
    }
}
