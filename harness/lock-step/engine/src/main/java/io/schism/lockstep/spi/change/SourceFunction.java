package io.schism.lockstep.spi.change;

/**
 * A function or method, in a form that survives edits and releases. Overloads and the lambdas in them share it.
 *
 * @param file the last directory and the file without its extension, such as {@code wal/repair}
 * @param name the name without a receiver, class or parameters; empty if it is not known
 */
public record SourceFunction(String file, String name) {
    /** Takes the full path of a file, and a name such as {@code *WAL.cut} or {@code lambda$run$3()V}. */
    static SourceFunction of(String path, String qualifiedName) {
        return new SourceFunction(
                path.replaceFirst("^.*/(?=[^/]+/)", "").replaceFirst("\\.\\w+$", ""),
                qualifiedName
                        .replaceFirst("\\(.*", "")
                        .replaceFirst("^.*\\.", "")
                        .replaceFirst("^lambda\\$(.+)\\$\\d+$", "$1"));
    }

    /** Returns the directory of its file. */
    public String directory() {
        return file.substring(0, file.indexOf('/') + 1);
    }
}
