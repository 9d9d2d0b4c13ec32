package io.schism.maelstrom.spi.raft;

import io.schism.api.spi.process.CrashReport;
import io.schism.maelstrom.internal.bus.ProtocolViolations;
import io.schism.maelstrom.spi.raft.RaftVocabulary.MappingKey;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** The body of a message between nodes, or a log entry in one, read with a vocabulary. Nesting does not matter. */
final class PeerBody {
    private static final Pattern CLIENT_TRAFFIC =
            Pattern.compile("^(read|write|cas|error)|forward|fwd|proxy|client|redirect|relay");
    private static final Pattern ABOUT_VOTES = Pattern.compile("vote|^rv");
    private static final Pattern ABOUT_APPENDS = Pattern.compile("append|entries|heartbeat|replicat|^logre|^ae");
    private static final Pattern REQUEST = Pattern.compile("req|^append(entries|entry)(rpc|args)?$|^heartbeat$");
    private static final Pattern RESPONSE = Pattern.compile("(res|ret|ack|ok)$|resp|rsp|reply|result|answer");
    private static final Pattern ACCEPTANCE = Pattern.compile("grant|accept|success");
    private static final Pattern REFUSAL = Pattern.compile("fail|reject|denied|deny|refus|nack|not(ok|grant)|nok$");
    private static final Pattern ADDRESSING =
            Pattern.compile("(?!.*(log|commit)).*id|inreplyto|src|dest|from|to|sender|candidate|leader|time(stamp)?");

    private static final int MAX_SHOWN_ELEMENTS = 3;

    private final JsonNode json;
    private final RaftVocabulary vocabulary;
    private final Map<String, JsonNode> fields = new LinkedHashMap<>();
    private final Set<String> nulls = new HashSet<>();
    private final String type;

    /** The exchange that a message belongs to. */
    enum Rpc {
        VOTE,
        APPEND
    }

    PeerBody(JsonNode json, RaftVocabulary vocabulary) {
        this.json = json;
        this.vocabulary = vocabulary;
        // Breadth first, so that an outer field hides an inner one.
        Queue<JsonNode> objects = new ArrayDeque<>(List.of(json));
        while (!objects.isEmpty()) {
            for (Map.Entry<String, JsonNode> field : objects.remove().properties()) {
                if (field.getValue().isNull()) {
                    nulls.add(RaftVocabulary.normalize(field.getKey()));
                } else {
                    fields.putIfAbsent(RaftVocabulary.normalize(field.getKey()), field.getValue());
                }
                if (field.getValue().isObject()) {
                    objects.add(field.getValue());
                }
            }
        }
        type = RaftVocabulary.normalize(type());
        // Early editions of Kleppmann's lecture notes call the prefix of a LogRequest its logLength and logTerm.
        if (type.startsWith("logreq")
                && fields.containsKey("loglength")
                && fields.containsKey("logterm")
                && !vocabulary.maps(MappingKey.PREV_LOG_INDEX)
                && number(MappingKey.PREV_LOG_INDEX).isEmpty()) {
            fields.put("prefixlen", fields.get("loglength"));
            fields.putIfAbsent("prefixterm", fields.get("logterm"));
        }
    }

    String type() {
        return json.path("type").asString("");
    }

    /** Returns the value of a field that the vocabulary does not cover, as text; empty if it is missing. */
    String text(String normalizedName) {
        JsonNode value = fields.get(normalizedName);
        return value == null ? "" : value.asString("");
    }

    private Optional<JsonNode> find(List<String> names, Predicate<JsonNode> fits) {
        return names.stream()
                .map(fields::get)
                .filter(Objects::nonNull)
                .filter(fits)
                .findFirst();
    }

    Optional<Long> number(MappingKey key) {
        return find(vocabulary.names(key), JsonNode::isNumber).map(PeerBody::wrapped);
    }

    /** Returns the low 64 bits of a number, so that an unsigned index that has wrapped around below 0 is -1. */
    static long wrapped(JsonNode number) {
        return number.numberValue().longValue();
    }

    /** Returns the numbers besides terms and addresses, by their normalized names. */
    Map<String, Long> otherNumbers() {
        Map<String, Long> numbers = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            boolean term =
                    name.contains("term") || vocabulary.names(MappingKey.TERM).contains(name);
            if (value.isNumber() && !term && !ADDRESSING.matcher(name).matches()) {
                numbers.put(name, wrapped(value));
            }
        });
        return numbers;
    }

    /** Returns whether a field is present, but null. */
    boolean isNull(MappingKey key) {
        return number(key).isEmpty() && vocabulary.names(key).stream().anyMatch(nulls::contains);
    }

    /** Returns a log index. One that is left out is 0, and null precedes the index 0. */
    long index(MappingKey key) {
        return number(key).orElse(isNull(key) ? -1L : 0L);
    }

    /** Returns the entries of an append, of which there may be a single one without a list. */
    Optional<List<PeerBody>> entries() {
        return find(vocabulary.names(MappingKey.ENTRIES), JsonNode::isContainer).map(entries -> {
            Stream.Builder<JsonNode> each = Stream.builder();
            if (entries.isObject()
                    && entries.properties().stream().anyMatch(f -> f.getValue().isValueNode())) {
                each.add(entries);
            } else {
                entries.forEach(each);
            }
            return each.build().map(entry -> new PeerBody(entry, vocabulary)).toList();
        });
    }

    /** Hashes the key of the request in an entry. A node may change the rest when it applies the entry. */
    long digest() {
        return text("key").hashCode();
    }

    /** Returns whether a response accepts its request; empty if it does not say. */
    Optional<Boolean> accepts(Rpc rpc) {
        List<String> names = Stream.of(
                        rpc == Rpc.VOTE ? MappingKey.VOTE_GRANTED : MappingKey.SUCCESS,
                        MappingKey.SUCCESS,
                        MappingKey.VOTE_GRANTED)
                .flatMap(key -> vocabulary.names(key).stream())
                .toList();
        Optional<Boolean> flag = find(names, PeerBody::isFlag)
                .map(value -> value.asBoolean(false))
                .or(() -> find(List.of("reject", "rejected"), PeerBody::isFlag).map(value -> !value.asBoolean(false)));
        if (flag.isPresent()) {
            return flag;
        } else if (REFUSAL.matcher(type).find()) {
            return Optional.of(false);
        }
        boolean named =
                Stream.of(MappingKey.VOTE_GRANTED, MappingKey.SUCCESS).anyMatch(key -> vocabulary.maps(key) && is(key));
        return named || ACCEPTANCE.matcher(type).find() ? Optional.of(true) : Optional.empty();
    }

    private static boolean isFlag(JsonNode value) {
        return value.isBoolean() || value.asString("").matches("true|false|0|1");
    }

    private boolean is(MappingKey messageType) {
        return vocabulary.names(messageType).contains(type);
    }

    /** Returns whether the message is a forwarded request, a response to one, or ignored by the mapping. */
    boolean isIgnored() {
        return is(MappingKey.IGNORE)
                || (mappedRpc().isEmpty()
                        && namedRpc().isEmpty()
                        && CLIENT_TRAFFIC.matcher(type).find());
    }

    boolean isPreVote() {
        return type.contains("prevote")
                || text("prevote").equals("true")
                || text("isprevote").equals("true");
    }

    boolean typeContains(String word) {
        return type.contains(word);
    }

    /** Returns the exchange that the type names. It outranks the fields: some nodes send all fields in each message. */
    Optional<Rpc> rpcByType() {
        return mappedRpc().or(this::namedRpc);
    }

    private Optional<Rpc> mappedRpc() {
        return rpc(
                is(MappingKey.REQUEST_VOTE) || is(MappingKey.REQUEST_VOTE_RESPONSE),
                is(MappingKey.APPEND_ENTRIES) || is(MappingKey.APPEND_ENTRIES_RESPONSE));
    }

    private Optional<Rpc> namedRpc() {
        return rpc(ABOUT_VOTES.matcher(type).find(), ABOUT_APPENDS.matcher(type).find());
    }

    Optional<Rpc> rpcByFields() {
        boolean success =
                find(vocabulary.names(MappingKey.SUCCESS), PeerBody::isFlag).isPresent();
        boolean granted = find(vocabulary.names(MappingKey.VOTE_GRANTED), PeerBody::isFlag)
                .isPresent();
        boolean append = number(MappingKey.PREV_LOG_INDEX).isPresent()
                || (success && (!granted || number(MappingKey.MATCH_INDEX).isPresent()));
        return rpc(!append && (granted || number(MappingKey.LAST_LOG_TERM).isPresent()), append);
    }

    private static Optional<Rpc> rpc(boolean vote, boolean append) {
        return vote ? Optional.of(Rpc.VOTE) : append ? Optional.of(Rpc.APPEND) : Optional.empty();
    }

    /** Returns whether the message is a response; empty if neither its type nor its fields say. */
    Optional<Boolean> isResponse() {
        if (mappedRpc().isPresent()) {
            return Optional.of(is(MappingKey.REQUEST_VOTE_RESPONSE) || is(MappingKey.APPEND_ENTRIES_RESPONSE));
        } else if (Stream.of(RESPONSE, ACCEPTANCE, REFUSAL)
                .anyMatch(word -> word.matcher(type).find())) {
            return Optional.of(true);
        } else if (REQUEST.matcher(type).find()) {
            return Optional.of(false);
        } else if (accepts(Rpc.VOTE).isPresent()) {
            return Optional.of(true);
        }
        return number(MappingKey.PREV_LOG_INDEX)
                .or(() -> number(MappingKey.LAST_LOG_TERM))
                .map(request -> false);
    }

    /** Returns whether a field of this kind has no known meaning, so that it may be one that seems to be missing. */
    boolean hasUnknownField(Predicate<JsonNode> kind) {
        return hasFieldBesides(kind, MappingKey.values());
    }

    /** Returns whether a field of this kind stands for none of these keys, and is not ignored. */
    boolean hasFieldBesides(Predicate<JsonNode> kind, MappingKey... keys) {
        return fields.entrySet().stream()
                .filter(field -> kind.test(field.getValue()))
                .map(Map.Entry::getKey)
                .filter(name -> !ADDRESSING.matcher(name).matches())
                .anyMatch(name -> Stream.concat(Stream.of(keys), Stream.of(MappingKey.IGNORE))
                        .noneMatch(key -> vocabulary.names(key).contains(name)));
    }

    /** Returns the JSON for reports. Long lists are shortened, so that the fields after them remain. */
    String abbreviated() {
        return CrashReport.printable(abbreviate(json).toString());
    }

    private static JsonNode abbreviate(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode copy = object.objectNode();
            object.properties().forEach(field -> copy.set(field.getKey(), abbreviate(field.getValue())));
            return copy;
        }
        return value instanceof ArrayNode list && list.size() > MAX_SHOWN_ELEMENTS
                ? list.arrayNode().add(list.get(0)).add("… " + (list.size() - 1) + " more")
                : value;
    }

    @Override
    public String toString() {
        return ProtocolViolations.excerpt(json.toString());
    }
}
