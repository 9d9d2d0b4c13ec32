package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiSchema.Field;
import io.schism.lockstep.spi.api.ApiSchema.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import shaded.schism.tools.jackson.databind.JsonNode;

/** What the calls of one program have created, so that later calls can refer to it. Not thread-safe. */
final class ApiMemory {
    /** The topics that identify something, besides those that have a {@linkplain ApiMethods#creator creator}. */
    private static final Set<String> NAMES = Set.of("key", "rangeend", "name");

    private final ApiMethods methods;
    private final String administrator;
    private final List<Fact> facts = new ArrayList<>();
    private long revision = 1;
    private long oldestRevision = 1;

    /** The names and IDs in a call that succeeded, by {@linkplain ApiMethods#topic topic}. */
    record Fact(Method method, Map<String, JsonNode> values) {}

    /** Creates a memory that never offers the administrator, whose account must keep working. */
    ApiMemory(ApiMethods methods, String administrator) {
        this.methods = methods;
        this.administrator = administrator;
    }

    void succeeded(Method method, JsonNode request, JsonNode response) {
        revision = Math.max(revision, response.path("header").path("revision").asLong(0));
        if (method.name().contains("Compact")) {
            oldestRevision = Math.max(oldestRevision, request.path("revision").asLong(0));
        }
        Map<String, JsonNode> values = new HashMap<>();
        collect(method, method.request(), request, values);
        if (ApiMethods.removes(method)) {
            forget(values);
        } else if (!ApiMethods.reads(method) && !method.streamsResponses()) {
            collect(method, method.response(), response, values);
            for (Field field : methods.schema().fields(method.response())) {
                if (field.type() == ApiSchema.Type.MESSAGE && !field.repeated() && response.has(field.name())) {
                    values.put(field.message(), response.get(field.name()));
                }
            }
            if (values.values().stream()
                    .noneMatch(value -> value.isString() && value.stringValue().equals(administrator))) {
                facts.add(new Fact(method, values));
            }
        }
    }

    /** Forgets what a request has named and the server does not know, such as a lease that has expired. */
    void missed(Method method, JsonNode request) {
        Map<String, JsonNode> values = new HashMap<>();
        collect(method, method.request(), request, values);
        values.keySet().removeAll(NAMES);
        forget(values);
    }

    private void forget(Map<String, JsonNode> values) {
        facts.removeIf(fact -> !values.isEmpty()
                && values.entrySet().stream()
                        .allMatch(value ->
                                has(fact, value.getKey(), value.getValue().asString(""))));
    }

    private static boolean has(Fact fact, String topic, String text) {
        JsonNode value = fact.values().get(topic);
        return value != null && value.asString("").equals(text);
    }

    private void collect(Method method, String type, JsonNode message, Map<String, JsonNode> values) {
        for (Field field : methods.schema().fields(type)) {
            JsonNode value = message.path(field.name());
            String topic = ApiMethods.topic(method, field);
            if (value.isObject()) {
                collect(method, field.message(), value, values);
            } else if (value.isValueNode()
                    && !value.asString("").matches("0?")
                    && (NAMES.contains(topic) || methods.creator(topic).isPresent())) {
                values.putIfAbsent(topic, value);
            }
        }
    }

    /** Returns the facts, oldest first. */
    List<Fact> facts() {
        return facts;
    }

    /** Returns the known values of a topic, oldest first. */
    List<JsonNode> values(String topic) {
        return facts.stream()
                .filter(fact -> fact.values().containsKey(topic))
                .map(fact -> fact.values().get(topic))
                .distinct()
                .toList();
    }

    long revision() {
        return revision;
    }

    /** Returns the first revision that has not been compacted. */
    long oldestRevision() {
        return Math.min(oldestRevision, revision);
    }
}
