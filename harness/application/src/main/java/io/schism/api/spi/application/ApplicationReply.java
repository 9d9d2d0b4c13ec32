package io.schism.api.spi.application;

import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.Payload;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link ApplicationCall}. For a command, both indexes are that of its log entry. Immutable.
 *
 * @param from the index that the serving node had finished applying when the query began
 * @param to the index that it had begun to apply when the query ended
 * @param installing whether the node was installing a snapshot, whose index may be beyond {@code to}
 */
public record ApplicationReply(ApplicationResponse response, long from, long to, boolean installing) {
    /** Parses the value of a successful completion. Throws a runtime exception for any other value. */
    public static ApplicationReply fromJson(@Nullable Object value) {
        Map<?, ?> json = (Map<?, ?>) Objects.requireNonNull(value);
        boolean error = json.containsKey("error");
        Payload payload = Payload.parse((String) Objects.requireNonNull(json.get(error ? "error" : "response")));
        long from = (Long) Objects.requireNonNull(json.get("index"));
        return new ApplicationReply(
                new ApplicationResponse(error, payload),
                from,
                json.get("to") instanceof Long to ? to : from,
                json.containsKey("installing"));
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put(response.error() ? "error" : "response", response.payload().toString());
        json.put("index", from);
        if (to != from) {
            json.put("to", to);
        }
        if (installing) {
            json.put("installing", true);
        }
        return json;
    }
}
