package io.schism.lockstep.spi.schedule;

import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.Payload;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of an application's command or query in a step: its name, its description, and its payload in quotes. */
public final class CommandText {
    static final String FORM = "([A-Za-z][\\w-]*)\\((.*)\\) \"([^\"]*)\"";
    static final String OPTIONAL = "(" + FORM + ")?";
    static final String EXAMPLE = "name(description) \"payload\"";

    private static final Pattern PATTERN = Pattern.compile(FORM);

    private CommandText() {}

    /**
     * Returns the text of a request. It has neither an arrow nor consecutive spaces, which a schedule would not
     * preserve.
     */
    public static String format(ApplicationRequest request) {
        String description =
                request.description().replaceAll("[\\p{Z}\\p{Cc}]+", " ").replace("->", "=>");
        String payload = request.payload().toString().replace("->", "-%3e").replace("  ", " %20");
        return request.name() + "(" + description + ") \"" + payload + '"';
    }

    /**
     * Returns the request in the argument of a step, if it has one.
     *
     * @throws UsageException if its payload is malformed
     */
    static Optional<ApplicationRequest> parse(String argument) {
        Matcher text = PATTERN.matcher(argument);
        return text.matches()
                ? Optional.of(new ApplicationRequest(text.group(1), text.group(2), Payload.parse(text.group(3))))
                : Optional.empty();
    }
}
