package io.schism.results.internal.text;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.store.StoreText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Formats operations compactly: {@code read → 3}, {@code write 5}, {@code cas 1 to 2}, {@code append x 1, r y → [1 2]}.
 */
public final class OperationText {
    private static final int MAX_VALUE_LENGTH = 200;
    private static final int MAX_LENGTH = 2000;

    private OperationText() {}

    /** Formats a call's arguments and response, without its key. The completion is null if none was recorded. */
    public static String of(Operation invocation, @Nullable Operation completion) {
        boolean succeeded = completion != null && completion.type() == Operation.Type.OK;
        Object request = invocation.value();
        Object response = completion == null ? null : completion.value();
        if (request instanceof Map<?, ?> call
                && call.get("description") instanceof String description
                && call.get("payload") instanceof String payload) {
            return truncate(call.get("name") + "(" + (description.isEmpty() ? payload : description) + ")")
                    + (succeeded ? " → " + value(response) : "");
        }
        GeneratedCall generated = GeneratedCall.of(request).orElse(null);
        if (generated != null) {
            boolean hasResult = succeeded && (response != null || generated.readOnly());
            return plain(invocation.f(), generated.argument(), false, null)
                    + (hasResult ? " → " + value(response) : "");
        }
        Optional<String> store = request instanceof Map
                ? StoreText.of(invocation.f(), request, succeeded ? response : null)
                : Optional.empty();
        if (store.isPresent()) {
            return Texts.truncate(store.get(), MAX_LENGTH);
        }
        if (request instanceof Map && Set.of("get", "txn").contains(invocation.f())) {
            // A key-value store's response does not repeat the request's keys or comparisons, so show both.
            return plain(invocation.f(), request, succeeded, response);
        }
        String text = switch (invocation.f()) {
            case "txn" -> transaction(succeeded ? response : request, succeeded);
            case "cas" -> "cas " + change(request);
            case "transfer" -> "transfer " + transfer(request);
            case "read", "get", "r" -> invocation.f() + (succeeded ? " → " + read(response) : "");
            default -> plain(invocation.f(), request, succeeded, response);
        };
        return Texts.truncate(text, MAX_LENGTH);
    }

    /** Formats a value, truncating it if it is long. */
    public static String value(@Nullable Object value) {
        StringBuilder text = new StringBuilder();
        append(text, value);
        return truncate(text.toString());
    }

    /**
     * Formats a read's result. Checkers abbreviate a long list to its length and the relevant element: {@code 57
     * elements, without 14}.
     */
    private static String read(@Nullable Object response) {
        if (!(response instanceof Map<?, ?> fields) || !(fields.get("elements") instanceof Number elements)) {
            return value(response);
        }
        String times = fields.get("times") instanceof Number number ? " " + number + " times" : "";
        return Formats.count(elements.longValue(), "element") + ", "
                + (fields.containsKey("without")
                        ? "without " + value(fields.get("without"))
                        : "with " + value(fields.get("with")) + times);
    }

    private static String plain(String f, @Nullable Object request, boolean succeeded, @Nullable Object response) {
        String text = request == null ? f : f + " " + value(request);
        return succeeded && response != null && !Objects.equals(request, response)
                ? text + " → " + value(response)
                : text;
    }

    private static String change(@Nullable Object request) {
        return request instanceof List<?> pair && pair.size() == 2
                ? value(pair.get(0)) + " to " + value(pair.get(1))
                : value(request);
    }

    private static String transfer(@Nullable Object request) {
        return request instanceof Map<?, ?> map && map.containsKey("amount")
                ? value(map.get("amount")) + " from " + value(map.get("from")) + " to " + value(map.get("to"))
                : value(request);
    }

    private static String transaction(@Nullable Object value, boolean succeeded) {
        if (!(value instanceof List<?> steps)) {
            return "txn " + value(value);
        }
        List<String> texts = new ArrayList<>();
        for (Object step : steps) {
            texts.add(
                    step instanceof List<?> parts && parts.size() == 3
                            ? step(String.valueOf(parts.get(0)), value(parts.get(1)), parts.get(2), succeeded)
                            : value(step));
        }
        return texts.isEmpty() ? "txn (empty)" : String.join(", ", texts);
    }

    private static String step(String f, String key, @Nullable Object value, boolean succeeded) {
        if (f.equals("r") || f.equals("read")) {
            return !succeeded ? "r " + key : "r " + key + " → " + value(value);
        }
        return f + " " + key + " " + value(value);
    }

    private static void append(StringBuilder text, @Nullable Object value) {
        if (text.length() > MAX_VALUE_LENGTH) {
            return; // the rest is truncated anyway, and it may be megabytes
        }
        if (value instanceof List<?> list) {
            text.append('[');
            String separator = "";
            for (Object element : list) {
                text.append(separator);
                append(text, element);
                separator = " ";
            }
            text.append(']');
            return;
        }
        if (value instanceof Map<?, ?> map) {
            text.append('{');
            String separator = "";
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                text.append(separator).append(entry.getKey()).append(": ");
                append(text, entry.getValue());
                separator = ", ";
            }
            text.append('}');
            return;
        }
        if (value instanceof String string && (string.isBlank() || string.contains(" "))) {
            text.append('"').append(string).append('"'); // make the string's boundaries visible
            return;
        }
        text.append(value);
    }

    /** Truncates text from the system under test to the maximum length of a value. */
    public static String truncate(String text) {
        return Texts.truncate(text, MAX_VALUE_LENGTH);
    }
}
