package io.schism.core.spi.configuration;

/**
 * The text around a key and its value where a configuration has them.
 *
 * @param before such as {@code export } or {@code - --}
 */
record Notation(String before, String between, String after) {
    static final Notation YAML = new Notation("", ": ", "");
    static final Notation QUOTED_YAML = new Notation("", ": \"", "\"");
    static final Notation JSON = new Notation("\"", "\": ", ",");
    static final Notation QUOTED_JSON = new Notation("\"", "\": \"", "\",");
    static final Notation NAME_AND_VALUE = new Notation("- name: ", "\n  value: \"", "\"");
    static final Notation XML = new Notation("<property>\n  <name>", "</name>\n  <value>", "</value>\n</property>");

    /** Returns the notation {@code KEY=VALUE} after some text. */
    static Notation assignment(String before) {
        return new Notation(before, "=", "");
    }

    /** Returns whether it is a word of a command line, which shares its line with others. */
    boolean isArgument() {
        return before.startsWith("-") && !before.startsWith("- ");
    }

    /** Returns the same notation for a number or a boolean. */
    Notation unquoted() {
        return equals(QUOTED_YAML) ? YAML : equals(QUOTED_JSON) ? JSON : this;
    }

    String format(String key, String value) {
        return before + key + between + value + after;
    }
}
