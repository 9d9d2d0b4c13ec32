package io.schism.statemachine;

import io.schism.checkers.history.OperationJson;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Encodes requests and responses as one line of UTF-8 text, which is easy to recognize in a library's log files.
 *
 * <pre>
 * W put {"key":"k","value":"v"}     route, function, arguments
 * ok {"at":7}
 * NOT_LEADER the leader is n2       kind of failure, message
 * </pre>
 */
public final class WireFormat {
    /** The function that returns the applied index, and the digest at the index that is its argument. */
    public static final String INSPECT = "inspect";

    private static final String OK = "ok";
    private static final String ROUTES = "WRL";

    private WireFormat() {}

    /** A decoded request. */
    public record WireCall(String f, @Nullable Object arguments) {}

    /** Encodes a request whose arguments are a JSON value. */
    public static byte[] request(Route route, String f, Object arguments) {
        return bytes(ROUTES.charAt(route.ordinal()) + " " + f + " " + OperationJson.text(arguments));
    }

    static Route route(byte[] request) {
        int route = request.length < 2 || request[1] != ' ' ? -1 : ROUTES.indexOf(request[0]);
        if (route < 0) {
            throw notARequest(request);
        }
        return Route.values()[route];
    }

    /** Decodes a request, or throws {@link IllegalArgumentException}. */
    public static WireCall call(byte[] request) {
        var _ = route(request);
        String text = new String(request, StandardCharsets.UTF_8);
        int space = text.indexOf(' ', 2);
        if (space < 0) {
            throw notARequest(request);
        }
        return new WireCall(text.substring(2, space), OperationJson.readValue(text.substring(space + 1)));
    }

    /** Encodes a response whose result is a JSON value. */
    public static byte[] success(Object result) {
        return bytes(OK + " " + OperationJson.text(result));
    }

    /** Encodes the response to a request that was not served. */
    public static byte[] failure(Kind kind, String message) {
        return bytes(kind.name() + " " + message);
    }

    /**
     * Returns the result in a response.
     *
     * @throws StoreException if the response is a failure, or is not a response at all
     */
    public static @Nullable Object result(byte[] response) {
        String text = new String(response, StandardCharsets.UTF_8);
        int space = text.indexOf(' ');
        String status = space < 0 ? "" : text.substring(0, space);
        if (status.equals(OK)) {
            return OperationJson.readValue(text.substring(space + 1));
        }
        for (Kind kind : Kind.values()) {
            if (kind.name().equals(status)) {
                throw new StoreException(kind, text.substring(space + 1), null);
            }
        }
        throw new StoreException(
                Kind.OTHER,
                "the node sent " + response.length + " bytes that are not a response; send the result of"
                        + " KeyValueStateMachine.apply or read unchanged",
                null);
    }

    private static IllegalArgumentException notARequest(byte[] bytes) {
        return new IllegalArgumentException("these " + bytes.length + " bytes are not a request of StateMachineClient;"
                + " pass only the client's requests, unchanged, and skip the library's own log entries");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
