package io.schism.explore.internal.policy;

import io.schism.explore.internal.policy.ApiMemory.Fact;
import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiSchema.Field;
import io.schism.lockstep.spi.api.ApiSchema.Method;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
import shaded.schism.tools.jackson.databind.node.JsonNodeFactory;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Draws the requests of one program. A field gets a value from an earlier call, or from a small pool for its name, or
 * else from one for its type. Not thread-safe.
 */
final class SchemaRequests {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final int MAX_DEPTH = 4;

    /** The ordinary user has no right to the last. */
    private static final List<String> KEYS = List.of("a", "a/1", "a/2", "b", "b/1", "c", "x");

    /** How often a number is extreme, or a name or an ID is one that nothing has. */
    private static final double ODD = 0.04;

    /** As a key and as the end of a range, it leaves that side open. */
    private static final String UNBOUNDED = "\0";

    /** The topics without which few requests make sense. */
    private static final Set<String> ESSENTIAL = Set.of("key", "value", "password");

    /** The topics that could name a place outside the episode, or need a value that only a client can compute. */
    private static final String LEFT_OUT = ".*(host|addr|endpoint|port$|path|file|dir$|uri|hash|token).*";

    private final ApiMethods methods;
    private final ApiMemory memory;
    private final RandomGenerator random;
    private final int nodes;
    private final String version;

    /** The share of the optional fields that are set. */
    private final double usualDensity;

    private double density;

    /** @param version the release of the servers, such as {@code 3.7.5} */
    SchemaRequests(ApiMethods methods, ApiMemory memory, RandomGenerator random, int nodes, String version) {
        this.methods = methods;
        this.memory = memory;
        this.random = random;
        this.nodes = nodes;
        this.version = version;
        usualDensity = anyOf(List.of(0.15, 0.3, 0.45));
    }

    /** Returns the method that must succeed before this one can, or else this one. */
    Method firstNeededFor(Method method) {
        Optional<Method> counterpart = methods.counterpart(method)
                .filter(other ->
                        memory.facts().stream().noneMatch(fact -> fact.method().equals(other)));
        return counterpart
                .map(this::firstNeededFor)
                .orElseGet(() -> methods.schema().fields(method.request()).stream()
                        .map(field -> ApiMethods.topic(method, field))
                        .filter(topic -> memory.values(topic).isEmpty())
                        .flatMap(topic -> methods.creator(topic).stream())
                        .findFirst()
                        .orElse(method));
    }

    /**
     * Draws a request.
     *
     * @param serial makes the names of new things unique
     * @param plain whether to set fewer options than usual, because the last ones did not go together
     */
    ObjectNode draw(Method method, int serial, boolean plain) {
        density = plain ? usualDensity / 5 : usualDensity;
        Optional<Method> counterpart = methods.counterpart(method);
        List<Fact> related = memory.facts().stream()
                .filter(fact -> counterpart
                        .map(fact.method()::equals)
                        .orElseGet(() -> ApiMethods.service(fact.method()).equals(ApiMethods.service(method))))
                .toList();
        boolean undoes = counterpart.isPresent() && !related.isEmpty();
        Map<String, JsonNode> given = new HashMap<>();
        if (undoes || (!related.isEmpty() && chance(ApiMethods.removes(method) ? 0.8 : 0.3))) {
            given.putAll(anyOf(related).values());
        }
        if (undoes) {
            ObjectNode request = JSON.objectNode();
            for (Field field : methods.schema().fields(method.request())) {
                Optional.ofNullable(given.get(ApiMethods.topic(method, field)))
                        .ifPresent(value -> request.set(field.name(), value));
            }
            return request;
        }
        for (Field field : methods.schema().fields(method.request())) {
            String topic = ApiMethods.topic(method, field);
            if (methods.creator(topic).filter(method::equals).isPresent()) {
                // With 0, the server chooses the ID.
                given.put(
                        topic,
                        field.type() == ApiSchema.Type.NUMBER
                                ? JSON.numberNode(chance(0.3) ? 0 : 1000 + serial)
                                : JSON.stringNode(topic + serial));
            }
        }
        return message(method, method.request(), given, 0);
    }

    /** Returns the requests with which a read-only method shows all it can: one, or one for each of the latest IDs. */
    List<ObjectNode> survey(Method method) {
        ObjectNode request = JSON.objectNode();
        List<ObjectNode> requests = List.of(request);
        for (Field field : methods.schema().fields(method.request())) {
            String topic = ApiMethods.topic(method, field);
            if (topic.equals("key") || topic.equals("rangeend")) {
                requests.forEach(each -> each.put(field.name(), UNBOUNDED));
            } else if (field.type() == ApiSchema.Type.BOOLEAN && !topic.endsWith("only")) {
                requests.forEach(each -> each.put(field.name(), true));
            } else if (topic.equals("name") || methods.creator(topic).isPresent()) {
                List<JsonNode> known = memory.values(topic);
                requests = known.subList(Math.max(0, known.size() - 2), known.size()).stream()
                        .map(value -> request.deepCopy().set(field.name(), value))
                        .toList();
            }
        }
        return requests;
    }

    private ObjectNode message(Method method, String type, Map<String, JsonNode> given, int depth) {
        List<Field> fields = methods.schema().fields(type);
        Map<String, Field> chosen = new HashMap<>();
        ObjectNode message = JSON.objectNode();
        for (Field field : fields) {
            String topic = ApiMethods.topic(method, field);
            boolean wanted;
            if (field.oneof().isEmpty()) {
                // A small message has few options, and a new voter that never starts could cost the quorum.
                wanted = ESSENTIAL.contains(topic)
                        || topic.endsWith("learner")
                        || (field.equals(fields.get(0)) && field.type() != ApiSchema.Type.BOOLEAN)
                        || (field.type() == ApiSchema.Type.BOOLEAN
                                ? chance(topic.startsWith("ignore") ? density / 3 : density)
                                : (fields.size() <= 3 && !topic.equals("rangeend")) || chance(density));
            } else {
                // The first alternative tends to be the one that the others build on.
                wanted = field.equals(chosen.computeIfAbsent(
                        field.oneof(),
                        group -> chance(0.25)
                                ? field
                                : anyOf(fields.stream()
                                        .filter(other -> other.oneof().equals(group))
                                        .toList())));
            }
            wanted &= field.type() == ApiSchema.Type.MESSAGE || !topic.matches(LEFT_OUT);
            if (wanted && field.repeated()) {
                ArrayNode items = message.putArray(field.name());
                int count = topic.contains("url") ? 1 : depth >= MAX_DEPTH - 2 ? random.nextInt(2) : random.nextInt(3);
                for (int i = 0; i < count; i++) {
                    value(method, field, Map.of(), depth).ifPresent(items::add);
                }
            } else if (wanted) {
                value(method, field, given, depth).ifPresent(value -> message.set(field.name(), value));
            }
        }
        for (Field field : fields) {
            if (field.name().startsWith("ignore_") && message.has(field.name())) {
                message.remove(field.name().substring("ignore_".length()));
            }
        }
        if (message.has("range_end") && !given.containsKey("rangeend")) {
            String key = message.path("key").asString("a");
            message.put("range_end", anyOf(List.of(UNBOUNDED, key + "0", key + "0", "e")));
        }
        return message;
    }

    private Optional<JsonNode> value(Method method, Field field, Map<String, JsonNode> given, int depth) {
        String topic = ApiMethods.topic(method, field);
        List<JsonNode> known = memory.values(topic);
        if (given.containsKey(topic)) {
            return Optional.of(given.get(topic));
        } else if (methods.creator(topic).isPresent() && chance(ODD)) {
            return Optional.of(field.type() == ApiSchema.Type.NUMBER ? JSON.numberNode(999) : JSON.stringNode("none"));
        } else if (methods.creator(topic).isPresent() || (field.type() == ApiSchema.Type.MESSAGE && !known.isEmpty())) {
            return known.isEmpty() ? Optional.empty() : Optional.of(known.get(recent(known.size())));
        }
        return switch (field.type()) {
            case BOOLEAN -> Optional.of(JSON.booleanNode(true));
            case ENUM -> Optional.of(JSON.stringNode(anyOf(field.constants())));
            case NUMBER -> Optional.of(number(topic));
            case TEXT, BYTES -> Optional.of(JSON.stringNode(text(topic)));
            case MESSAGE ->
                depth > MAX_DEPTH ? Optional.empty() : Optional.of(message(method, field.message(), given, depth + 1));
        };
    }

    private JsonNode number(String topic) {
        if (topic.matches("(member|target)id")) {
            return JSON.stringNode(ClusterShape.node(1 + random.nextInt(nodes)).name());
        } else if (topic.matches(".*rev(ision)?")) {
            long oldest = memory.oldestRevision();
            long latest = memory.revision();
            long revision = chance(0.15)
                    ? anyOf(List.of(oldest - 1, oldest, latest + 1))
                    : oldest + recent((int) (latest - oldest + 1));
            return JSON.numberNode(revision);
        } else if (chance(ODD)) {
            return JSON.numberNode(anyOf(List.of(-1L, Long.MAX_VALUE)));
        } else if (topic.endsWith("ttl")) {
            return JSON.numberNode(anyOf(List.of(1, 5, 60, 600, 9000, 9000)));
        }
        return JSON.numberNode(anyOf(List.of(0, 1, 1, 2, 3, 100)));
    }

    private String text(String topic) {
        if (topic.contains("url")) {
            // It stands for a socket of the episode, at which no node listens.
            return ClusterShape.node(ScheduleStep.MAX_NODES - random.nextInt(3)).name();
        } else if (topic.endsWith("version") && version.matches("\\d+\\.\\d+\\..*")) {
            String[] parts = version.split("\\.", -1);
            return parts[0] + "." + (Integer.parseInt(parts[1]) - anyOf(List.of(0, 1, 1, 1, 1))) + ".0";
        }
        return switch (topic) {
            case "key" -> chance(0.02) ? "" : anyOf(KEYS);
            case "name" -> anyOf(List.of("a", "b"));
            case "password" -> anyOf(List.of("one", "two"));
            default -> chance(0.03) ? "v".repeat(2500) : anyOf(List.of("", "v1", "v2", "v3"));
        };
    }

    /** Draws an index, and prefers the last ones. */
    private int recent(int size) {
        return size - 1 - (int) (3 * random.nextExponential()) % size;
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    private <T> T anyOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
