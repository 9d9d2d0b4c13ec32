package io.schism.base.spi.linkage;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * One throwable in a chain of causes, from this JVM or from a log. Immutable.
 *
 * @param type the name of its class
 * @param message empty if it has none
 * @param frames its stack trace, innermost first
 * @param linkage whether it is a {@link LinkageError}
 */
record Thrown(String type, String message, List<Frame> frames, boolean linkage) {
    /**
     * A frame of a stack trace.
     *
     * @param source the file and the line, such as {@code Bank.java:17}
     */
    record Frame(String className, String method, String source) {
        boolean inJdk() {
            return Stream.of("java.", "javax.", "jdk.", "sun.").anyMatch(className::startsWith);
        }
    }

    static Thrown of(Throwable thrown) {
        return new Thrown(
                thrown.getClass().getName(),
                Objects.requireNonNullElse(thrown.getMessage(), ""),
                Stream.of(thrown.getStackTrace())
                        .map(frame -> new Frame(
                                frame.getClassName(),
                                frame.getMethodName(),
                                frame.getFileName() + ":" + frame.getLineNumber()))
                        .toList(),
                thrown instanceof LinkageError);
    }

    boolean is(Class<? extends LinkageError> kind) {
        return type.equals(kind.getName());
    }
}
