package io.schism.harness.system.maelstrom;

import io.schism.harness.environment.process.SearchPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds out before the start why a program cannot be started: shells say little about it, and late. Stateless. */
final class Scripts {
    private static final int FIRST_LINE = 256;

    private Scripts() {}

    /**
     * Resolves a program name without a slash against the working directory, as Maelstrom does. The PATH is used only if
     * there is no such file, or if the file is not executable and the PATH has the program.
     */
    static String resolve(String program, Path workingDirectory) {
        Path local = workingDirectory.resolve(program);
        boolean useLocal = !program.contains("/")
                && Files.isRegularFile(local)
                && (Files.isExecutable(local) || SearchPath.find(program).isEmpty());
        return useLocal ? local.toString() : program;
    }

    /** Why this file cannot be run as a program and how to mend it, in one line; empty when it can, or nobody knows. */
    static Optional<String> refusal(Path file) {
        if (!Files.isExecutable(file)) {
            return Optional.of(file + " is not executable; chmod +x " + file
                    + ", and let its first line be such as #!/usr/bin/env python3");
        }
        String begin;
        try (InputStream stream = Files.newInputStream(file)) {
            begin = new String(stream.readNBytes(FIRST_LINE), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return Optional.empty(); // it may be run all the same
        }
        if (begin.indexOf('\0') >= 0) {
            return Optional.empty(); // no text, so no script
        }
        String first = begin.lines().findFirst().orElse("");
        if (!first.startsWith("#!")) {
            return Optional.of(file + " is a text that does not say what runs it; let its first line be such as"
                    + " #!/usr/bin/env python3, or name the interpreter: --binary python3 --arg " + file);
        }
        if (begin.startsWith(first + "\r")) {
            return Optional.of(file + " has Windows line ends, so its interpreter is not found; remove them with"
                    + " sed -i 's/\\r$//' " + file);
        }
        return missingInterpreter(List.of(first.substring(2).strip().split("\\s+")))
                .map(missing -> file + " needs " + missing + " by its first line (" + first
                        + "), which is not installed here; install it, or change that line");
    }

    private static Optional<String> missingInterpreter(List<String> words) {
        if (!Files.exists(Path.of(words.get(0)))) {
            return Optional.of(words.get(0));
        }
        return words.size() > 1
                        && words.get(0).endsWith("/env")
                        && words.get(1).matches("\\w[\\w.+-]*")
                        && SearchPath.find(words.get(1)).isEmpty()
                ? Optional.of(words.get(1))
                : Optional.empty();
    }
}
