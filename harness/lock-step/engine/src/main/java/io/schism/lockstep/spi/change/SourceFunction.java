package io.schism.lockstep.spi.change;

/**
 * A Java method, in a form that survives edits and releases. Overloads and the lambdas in them share it.
 *
 * @param file the last directory and the file without its extension, such as {@code raft/Server}
 * @param name the name without its class or parameters
 */
public record SourceFunction(String file, String name) {
    /** Takes the full path of a file, and a name such as {@code lambda$run$3()V}. */
    static SourceFunction of(String path, String qualifiedName) {
        return new SourceFunction(
                path.replaceFirst("^.*/(?=[^/]+/)", "").replaceFirst("\\.\\w+$", ""),
                qualifiedName
                        .replaceFirst("\\(.*", "")
                        .replaceFirst("^.*\\.", "")
                        .replaceFirst("^lambda\\$(.+)\\$\\d+$", "$1"));
    }
}
