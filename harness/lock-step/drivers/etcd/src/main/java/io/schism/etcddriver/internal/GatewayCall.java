package io.schism.etcddriver.internal;

import io.schism.base.spi.json.Json;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.io.netty.handler.codec.http.HttpMethod;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * A request to etcd's JSON gateway, which lock-step uses because a gRPC client has threads and timers. Each element of
 * the list is a key, and the order of the list is that of their revisions.
 */
record GatewayCall(String path, String body) {

    /** Exceeds the 1 MiB that etcd puts into one append, but not the 1.5 MiB that it accepts in a request. */
    private static final int LARGE_VALUE_BYTES = 1_050_000;

    private static final String PREFIX = "element/";
    private static final String END_OF_PREFIX = "element0";
    private static final Pattern ELEMENT_KEY = Pattern.compile(PREFIX + "(\\d{1,18})");

    /** No client appends a negative number, so the checker rejects a read that returns this one. */
    private static final long NEVER_APPENDED = -1;

    /** Encodes a request. {@code ids} returns the member ID of a node, or 0 if it has none. */
    static GatewayCall of(Request request, boolean serializable, ToLongFunction<Node> ids) {
        return switch (request) {
            case Request.Append append ->
                new GatewayCall(
                        "kv/put",
                        "{\"key\":\"%s\",\"value\":\"%s\"}"
                                .formatted(
                                        base64(PREFIX + append.element()),
                                        append.large() ? base64("x".repeat(LARGE_VALUE_BYTES)) : ""));
            case Request.Read read ->
                new GatewayCall(
                        "kv/range",
                        "{\"key\":\"%s\",\"range_end\":\"%s\",\"keys_only\":true,\"serializable\":%s}"
                                .formatted(base64(PREFIX), base64(END_OF_PREFIX), serializable || read.local()));
            case Request.Add add ->
                new GatewayCall(
                        "cluster/member/add",
                        "{\"peerURLs\":[\"%s\"],\"isLearner\":%s}"
                                .formatted(EtcdDriver.peerUrl(add.member()), add.learner()));
            case Request.Promote promote -> withId("cluster/member/promote", "ID", ids.applyAsLong(promote.member()));
            case Request.Remove remove -> withId("cluster/member/remove", "ID", ids.applyAsLong(remove.member()));
            case Request.Transfer transfer ->
                withId("maintenance/transfer-leadership", "targetID", ids.applyAsLong(transfer.member()));
            case Request.Replace _,
                    Request.Compact _,
                    Request.Prefer _,
                    Request.StepDown _,
                    Request.ShutDown _,
                    Request.Maintain _ ->
                throw new IllegalArgumentException("etcd's gateway has no call for " + request);
        };
    }

    /** Returns the HTTP request, with the token unless that is empty. */
    byte[] encode(String token) {
        Map<String, String> headers = token.isEmpty() ? Map.of() : Map.of("Authorization", token);
        return HttpCodecs.request(HttpMethod.POST, "/v3/" + path, headers, body.getBytes(StandardCharsets.UTF_8));
    }

    private static GatewayCall withId(String path, String field, long id) {
        return new GatewayCall(path, "{\"%s\":\"%s\"}".formatted(field, Long.toUnsignedString(id)));
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Decodes a response. A key that was put more than once appears as often in the list, and one that does not belong
     * to the list appears as {@value #NEVER_APPENDED}.
     */
    static Response response(boolean ok, String body) throws IOException {
        if (!ok) {
            String message =
                    body.startsWith("{") ? Json.tree(body).path("message").asString("") : body;
            return new Response(Optional.of(message.strip()), List.of());
        }
        List<JsonNode> keys = new ArrayList<>();
        Json.tree(body).path("kvs").forEach(keys::add);
        keys.sort(Comparator.comparingLong(key -> key.path("mod_revision").asLong(0)));
        List<Long> elements = new ArrayList<>();
        for (JsonNode key : keys) {
            String name = new String(key.path("key").binaryValue(), StandardCharsets.US_ASCII);
            Matcher listed = ELEMENT_KEY.matcher(name);
            long element = listed.matches() ? Long.parseLong(listed.group(1)) : NEVER_APPENDED;
            elements.addAll(Collections.nCopies(key.path("version").asInt(1), element));
        }
        return new Response(Optional.empty(), elements);
    }
}
