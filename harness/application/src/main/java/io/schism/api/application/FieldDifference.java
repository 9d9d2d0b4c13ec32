package io.schism.api.application;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A value that differs between two {@link StateFields}. Immutable.
 *
 * @param path where it is, such as {@code accounts[alice].balance}; empty for the root
 * @param field the field as {@link Application#ignore} takes it, such as {@code accounts.balance}; empty if there is
 *     none
 * @param chain the nested fields that lead to it, each with its declaring class, such as {@code Account.balance}
 * @param expected the reference's value, abbreviated
 * @param actual the replica's value, abbreviated
 */
public record FieldDifference(String path, String field, List<String> chain, String expected, String actual) {
    public FieldDifference {
        chain = List.copyOf(chain);
    }

    /** Returns a clause such as {@code total is 3 instead of 5}. */
    public String describe() {
        return (path.isEmpty() ? "the state" : path) + " is " + actual + " instead of " + expected;
    }

    /** Returns the line that excludes the field from comparisons, such as {@code .ignore("Bank.requests")}. */
    public Optional<String> ignoreLine() {
        return field.isEmpty() ? Optional.empty() : Optional.of(ignoreCall(List.of(field)));
    }

    static String ignoreCall(List<String> fields) {
        return fields.stream().collect(Collectors.joining("\", \"", ".ignore(\"", "\")"));
    }

    /** Returns whether another difference is in the same field with the same values, whatever its path. */
    boolean resembles(FieldDifference other) {
        return !chain.isEmpty()
                && !other.chain.isEmpty()
                && chain.getLast().equals(other.chain.getLast())
                && expected.equals(other.expected)
                && actual.equals(other.actual);
    }

    /** Returns whether ignoring this field would ignore that of another difference too. */
    boolean covers(FieldDifference other) {
        return field.equals(other.field)
                || (!other.chain.isEmpty() && FieldChains.anyMatches(List.of(field), other.chain));
    }

    FieldDifference named(String name) {
        return new FieldDifference(path, name, chain, expected, actual);
    }

    String describeInResponse() {
        return path.isEmpty() ? actual + " instead of " + expected : "a response in which " + describe();
    }
}
