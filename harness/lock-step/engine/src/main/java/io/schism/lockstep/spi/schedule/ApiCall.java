package io.schism.lockstep.spi.schedule;

import io.schism.base.spi.json.Json;
import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Node;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.DeserializationFeature;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * What a {@code call} step sends, such as <code>KV/Put as=u1 {"key":"a"}</code>. See {@link
 * io.schism.lockstep.spi.api.SteppedApi} for the form of messages.
 *
 * @param user empty for the administrator
 */
public record ApiCall(String method, String user, ObjectNode request) {
    static final String METHOD = "\\w+/\\w+";
    static final String FORM = "(" + METHOD + ")(?: as=([\\w.-]+))? (\\{.*\\})";

    private static final Pattern TEXT = Pattern.compile(FORM);

    /** Characters that are invisible, or that would break a line of a schedule. */
    private static final Pattern ESCAPED = Pattern.compile("[^!-~]|>");

    /**
     * Parses the argument of a {@code call} step.
     *
     * @throws UsageException if it is malformed
     */
    public static ApiCall of(ScheduleStep step) {
        Matcher text = TEXT.matcher(step.argument());
        String hint = "the request is not valid JSON; write it like " + StepKind.CALL.example();
        if (!text.matches()) {
            throw new UsageException(hint);
        }
        try {
            JsonNode request = Json.plainMapper()
                    .reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(text.group(3));
            return new ApiCall(text.group(1), text.group(2) == null ? "" : text.group(2), (ObjectNode) request);
        } catch (JacksonException e) {
            throw new UsageException(hint, e);
        }
    }

    /** Returns a message as one word of printable ASCII. */
    public static String format(JsonNode message) {
        return ESCAPED.matcher(message.toString())
                .replaceAll(found ->
                        found.group().chars().mapToObj("\\\\u%04x"::formatted).reduce("", String::concat));
    }

    /** Returns the step that sends this to a node. */
    public ScheduleStep at(Node node) {
        return ScheduleStep.of(StepKind.CALL, node)
                .with(method + (user.isEmpty() ? "" : " as=" + user) + " " + format(request));
    }
}
