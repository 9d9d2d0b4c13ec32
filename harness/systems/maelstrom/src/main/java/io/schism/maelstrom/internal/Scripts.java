package io.schism.maelstrom.internal;

import io.schism.base.spi.process.SearchPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks before launch whether a node's program can be executed, because the shell's own errors are late and vague. */
public final class Scripts {
    private static final int MAX_SHEBANG_BYTES = 256;

    private Scripts() {}

    /**
     * Resolves a program name without a slash against the working directory, as Maelstrom does. The PATH is used only
     * if there is no such file, or if the file is not executable and the PATH has the program.
     */
    public static String resolve(String program, Path workingDirectory) {
        Path local = workingDirectory.resolve(program);
        boolean useLocal = !program.contains("/")
                && Files.isRegularFile(local)
                && (Files.isExecutable(local) || SearchPath.find(program).isEmpty());
        return useLocal ? local.toString() : program;
    }

    /** Returns a one-line error with a hint if the file cannot be executed. Empty if it can, or if that is unknown. */
    static Optional<String> launchError(Path file) {
        return launchError(file, "--binary python3 --arg " + file);
    }

    /** Like {@link #launchError(Path)}; {@code withInterpreter} shows the options that name an interpreter. */
    public static Optional<String> launchError(Path file, String withInterpreter) {
        if (!Files.isExecutable(file)) {
            return Optional.of(file + " is not executable; run chmod +x " + file
                    + " and start it with a shebang line such as #!/usr/bin/env python3");
        }
        String head;
        try (InputStream stream = Files.newInputStream(file)) {
            head = new String(stream.readNBytes(MAX_SHEBANG_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return Optional.empty(); // an unreadable file may still be executable
        }
        if (head.indexOf('\0') >= 0) {
            return Optional.empty(); // a binary, not a script
        }
        String firstLine = head.lines().findFirst().orElse("");
        if (!firstLine.startsWith("#!")) {
            return Optional.of(file + " has no shebang line; add one such as #!/usr/bin/env python3,"
                    + " or specify the interpreter: " + withInterpreter);
        }
        if (head.startsWith(firstLine + "\r")) {
            return Optional.of(file + " has Windows line endings, which break its shebang line; convert them with"
                    + " sed -i 's/\\r$//' " + file);
        }
        return missingInterpreter(List.of(firstLine.substring(2).strip().split("\\s+")))
                .map(interpreter -> file + " requires " + interpreter + " (" + firstLine
                        + "), which is not installed; install it or change the shebang line");
    }

    private static Optional<String> missingInterpreter(List<String> shebang) {
        if (!Files.exists(Path.of(shebang.get(0)))) {
            return Optional.of(shebang.get(0));
        }
        return shebang.size() > 1
                        && shebang.get(0).endsWith("/env")
                        && shebang.get(1).matches("\\w[\\w.+-]*")
                        && SearchPath.find(shebang.get(1)).isEmpty()
                ? Optional.of(shebang.get(1))
                : Optional.empty();
    }
}
