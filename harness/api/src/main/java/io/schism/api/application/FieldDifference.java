package io.schism.api.application;

import java.util.Optional;

/**
 * A value that differs between two {@link StateFields}. Immutable.
 *
 * @param path where it is, such as {@code accounts[alice].balance}; empty for the root
 * @param field the field as {@link Application#ignore} takes it, such as {@code accounts.balance}; empty if there is
 *     none
 * @param expected the reference's value, abbreviated
 * @param actual the replica's value, abbreviated
 */
public record FieldDifference(String path, String field, String expected, String actual) {
    /** Returns a clause such as {@code total is 3 instead of 5}. */
    public String describe() {
        return (path.isEmpty() ? "the state" : path) + " is " + actual + " instead of " + expected;
    }

    /** Returns the line that excludes the field from comparisons, such as {@code .ignore("Bank.requests")}. */
    public Optional<String> ignoreLine() {
        return field.isEmpty() ? Optional.empty() : Optional.of(".ignore(\"" + field + "\")");
    }

    String describeInResponse() {
        return path.isEmpty() ? actual + " instead of " + expected : "a response in which " + describe();
    }
}
