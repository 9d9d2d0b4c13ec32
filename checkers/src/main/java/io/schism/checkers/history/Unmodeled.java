package io.schism.checkers.history;

import org.jspecify.annotations.Nullable;

/**
 * A field, operation or error in another tool's history whose meaning Schism does not know. It could reveal a
 * violation, so the history cannot be valid unless the user declares it irrelevant.
 *
 * @param name the name by which the user refers to it
 * @param message a clause that says what is not modeled and where it first occurs
 * @param mayExplainViolation whether it could also explain what looks like a violation, so that the history cannot be
 *     invalid either
 */
public record Unmodeled(String name, String message, boolean mayExplainViolation) {
    /**
     * Describes a field, which could change the verdict either way.
     *
     * @param location where it first occurs, such as {@code row 3}
     */
    public static Unmodeled field(String name, String location) {
        return new Unmodeled(name, "the field " + name + " (" + location + ") is not modeled", true);
    }

    /** Describes the {@code argument} or {@code result} of an operation for which the model has none. */
    public static Unmodeled part(String f, String part, @Nullable Object value, String location) {
        return new Unmodeled(
                f + "." + part,
                "the " + part + " of " + f + " (" + MalformedHistoryException.abbreviate(value) + ", " + location
                        + ") is not modeled",
                true);
    }

    /** Describes an error that was treated as indeterminate, which allows every outcome. */
    public static Unmodeled error(String error, String location) {
        return new Unmodeled(
                "errors",
                "the error " + error + " (" + location + ") is not modeled, and counted as indeterminate",
                false);
    }
}
