package io.schism.etcddriver.internal;

import io.schism.base.spi.json.Json;
import io.schism.checkers.UsageException;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.control.Node;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.com.google.protobuf.Descriptors.Descriptor;
import shaded.schism.com.google.protobuf.Descriptors.FieldDescriptor;
import shaded.schism.com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import shaded.schism.com.google.protobuf.DynamicMessage;
import shaded.schism.com.google.protobuf.Message;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.JsonNodeFactory;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Converts the messages of one cluster from and to the JSON of {@link io.schism.lockstep.spi.api.SteppedApi}. Fields that the
 * schema lacks are ignored. Not thread-safe.
 */
final class MessageText {
    /** The fields whose values the API leaves open. A version is open only if it is a text. */
    private static final Pattern OPEN =
            Pattern.compile("(?i)raft.*|.*size.*|.*bytes|.*reason|errors|hash|blob|token|fragment|cluster_id");

    /** The lists whose order the API defines. */
    private static final Pattern ORDERED = Pattern.compile(".*kvs|responses|events");

    /** No counter of an episode gets this far, so a server has chosen such a number unless a request had it. */
    private static final long LARGE = 1L << 40;

    private static final Pattern ALIAS = Pattern.compile("id([1-9]\\d{0,5})");

    /** The key of a lock or a candidate ends with the ID of its lease. */
    private static final Pattern ID_IN_KEY = Pattern.compile("(?<=/)[1-7][0-9a-f]{15}$|(?<=/)[0-9a-f]{11,15}$");

    private static final Pattern ALIAS_IN_KEY = Pattern.compile("(?<=/)" + ALIAS + "$");
    private static final Pattern URL = Pattern.compile("unix://\\w+-(n\\d):1");
    private static final List<Node> NODES = ClusterShape.nodes(ScheduleStep.MAX_NODES);
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final ToLongFunction<Node> memberIds;
    private final List<Long> chosen = new ArrayList<>();
    private final Set<Long> written = new HashSet<>();

    /** Creates the converter. {@code memberIds} returns the member ID of a node, or 0 if it has none. */
    MessageText(ToLongFunction<Node> memberIds) {
        this.memberIds = memberIds;
    }

    /**
     * Converts a request.
     *
     * @throws UsageException if it does not fit its type, or names a host
     */
    DynamicMessage parse(Descriptor type, String request) {
        return parse(type, Json.read(request, JsonNode.class).orElseThrow());
    }

    private DynamicMessage parse(Descriptor type, JsonNode json) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (var named : json.properties()) {
            FieldDescriptor field = type.findFieldByName(named.getKey());
            if (field == null) {
                throw new UsageException(type.getName() + " has only the fields "
                        + type.getFields().stream()
                                .map(FieldDescriptor::getName)
                                .toList());
            } else if (field.isRepeated() != named.getValue().isArray()) {
                throw unfit(field);
            } else if (field.isRepeated()) {
                named.getValue().forEach(item -> message.addRepeatedField(field, parse(field, item, json)));
            } else {
                message.setField(field, parse(field, named.getValue(), json));
            }
        }
        return message.build();
    }

    private Object parse(FieldDescriptor field, JsonNode value, JsonNode owner) {
        String text = value.asString("");
        Object parsed = switch (field.getJavaType()) {
            case BOOLEAN -> value.isBoolean() ? value.booleanValue() : null;
            case INT -> value.isInt() ? value.intValue() : null;
            case FLOAT -> value.isNumber() ? value.numberValue().floatValue() : null;
            case DOUBLE -> value.isNumber() ? value.numberValue().doubleValue() : null;
            case LONG -> number(value).orElse(null);
            case STRING -> value.isString() ? text(field, text, owner) : null;
            case BYTE_STRING ->
                value.isString()
                        ? ByteString.copyFrom(
                                ALIAS_IN_KEY.matcher(text).replaceAll(id -> Long.toHexString(idOf(id.group()))),
                                StandardCharsets.ISO_8859_1)
                        : null;
            case ENUM -> field.getEnumType().findValueByName(text);
            case MESSAGE -> value.isObject() ? parse(field.getMessageType(), value) : null;
        };
        if (parsed == null) {
            throw unfit(field);
        }
        return parsed;
    }

    private static UsageException unfit(FieldDescriptor field) {
        return new UsageException(
                field.getName() + " has the type " + (field.isRepeated() ? "list of " : "") + field.getType());
    }

    private Optional<Long> number(JsonNode value) {
        if (value.isIntegralNumber() && value.canConvertToLong()) {
            written.add(value.longValue());
            return Optional.of(value.longValue());
        } else if (ALIAS.matcher(value.asString("")).matches()) {
            return Optional.of(idOf(value.asString("")));
        }
        return node(value.asString("")).map(memberIds::applyAsLong);
    }

    /** An alias whose origin has been removed from the schedule stands for an ID that nothing has. */
    private long idOf(String alias) {
        int number = Integer.parseInt(alias.substring(2));
        return number <= chosen.size() ? chosen.get(number - 1) : LARGE - number;
    }

    private static Optional<Node> node(String name) {
        return NODES.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    /**
     * A server connects to the URLs that it is given, so a schedule names only nodes. Nothing listens at the URL unless
     * it is that of the member in question, because Schism tells the members apart by their URLs.
     */
    private static String text(FieldDescriptor field, String text, JsonNode owner) {
        if (!field.getName().matches("(?i).*urls?") && !text.contains("://")) {
            return text;
        }
        Node node = node(text)
                .orElseThrow(() -> new UsageException(field.getName() + " takes no URL; name a node, such as n4"));
        return owner.path("ID").asString("").equals(text) ? EtcdDriver.peerUrl(node) : "unix://spare-" + node + ":1";
    }

    /** Converts a response. */
    ObjectNode format(Message message) {
        ObjectNode json = JSON.objectNode();
        message.getAllFields().forEach((field, value) -> {
            String name = field.getName();
            if (OPEN.matcher(name).matches()
                    || (field.getJavaType() == JavaType.STRING && name.matches("(?i).*version"))) {
                return;
            } else if (value instanceof List<?> list) {
                List<JsonNode> items = new ArrayList<>();
                list.forEach(item -> items.add(format(field, item)));
                if (!ORDERED.matcher(name).matches()) {
                    items.sort(Comparator.comparing(JsonNode::toString));
                }
                json.putArray(name).addAll(items);
            } else {
                json.set(name, format(field, value));
            }
        });
        return json;
    }

    /**
     * Converts a message of a stream. Batches are left open, so each event becomes an item without the header, and a
     * message with nothing but open fields becomes none.
     */
    List<ObjectNode> items(Message message) {
        ObjectNode json = format(message);
        for (var field : json.properties()) {
            if (field.getValue().isArray()) {
                List<ObjectNode> items = new ArrayList<>();
                for (JsonNode event : field.getValue()) {
                    ObjectNode item = JSON.objectNode().setAll(json);
                    item.remove("header");
                    item.putArray(field.getKey()).add(event);
                    items.add(item);
                }
                return items;
            }
        }
        return json.isEmpty() ? List.of() : List.of(json);
    }

    private JsonNode format(FieldDescriptor field, Object value) {
        return switch (field.getJavaType()) {
            case MESSAGE -> format((Message) value);
            case LONG -> name((Long) value);
            case BYTE_STRING ->
                JSON.stringNode(ID_IN_KEY
                        .matcher(((ByteString) value).toString(StandardCharsets.ISO_8859_1))
                        .replaceAll(hex -> {
                            JsonNode name = name(Long.parseLong(hex.group(), 16));
                            return ALIAS.matcher(name.asString("")).matches() ? name.asString("") : hex.group();
                        }));
            case STRING, ENUM -> JSON.stringNode(URL.matcher(value.toString()).replaceAll("$1"));
            case BOOLEAN, INT, FLOAT, DOUBLE -> Json.plainMapper().valueToTree(value);
        };
    }

    private JsonNode name(long number) {
        if ((number > -LARGE && number < LARGE) || written.contains(number)) {
            return JSON.numberNode(number);
        }
        for (Node node : NODES) {
            if (memberIds.applyAsLong(node) == number) {
                return JSON.stringNode(node.name());
            }
        }
        if (!chosen.contains(number)) {
            chosen.add(number);
        }
        return JSON.stringNode("id" + (chosen.indexOf(number) + 1));
    }
}
