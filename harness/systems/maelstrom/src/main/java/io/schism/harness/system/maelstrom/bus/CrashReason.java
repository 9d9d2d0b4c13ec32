package io.schism.harness.system.maelstrom.bus;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Extracts the cause of a crash from the tail of a program's standard error. */
final class CrashReason {
    /** Matches the line in which a language runtime reports a fatal error. */
    private static final Pattern REASON = Pattern.compile(
            // Go, Rust, Zig
            "panic: .*|fatal error: .*|thread .* panicked at .*|thread \\d+ panic: .*"
                    // Java, Kotlin, Scala, Clojure
                    + "|Exception in thread .*|Error: (Could not find or load|Unable to access|LinkageError).*"
                    // Python, JavaScript, Dart: NameError: …, Uncaught TypeError: …, json.decoder.JSONDecodeError: …
                    + "|(Uncaught )?(\\w+\\.)*\\w*(Error|Exception|Interrupt|Exit)( \\[\\w+])?(: .*)?"
                    // C#, Swift, OCaml, C++, C, PHP
                    + "|Unhandled exception.*|Fatal error: .*|terminate called .*|.*: Assertion .* failed\\.?|PHP"
                    + " Fatal error: .*"
                    // Elixir, Erlang, Ruby, Haskell
                    + "|\\*\\* \\(.*|.*\\((\\w+::)*\\w*(Error|Exception)\\)|.*: (Prelude|user error).*"
                    // A shell or env that cannot find or execute the program
                    + "|env: .*|.*: (command )?not found|.*: cannot execute.*");

    /** Matches uninformative lines that runtimes print after the error. */
    private static final Pattern NOISE = Pattern.compile(
            "Node\\.js v.*|note: .*|stack backtrace:|goroutine .*|created by .*|exit status \\d+|\\[signal"
                    + " .*|.*\\(0x[0-9a-f?, .x]*\\)|[\\w./*()]+\\(.*\\)|Traceback .*|For more information .*|CallStack"
                    + " .*|\\^+|Caused by: .*|During handling of .*");

    private CrashReason() {}

    /** Returns the last fatal error, or else the last unindented line that is not noise. Empty if there is neither. */
    static Optional<String> find(List<String> lines) {
        String fallback = null;
        for (int i = lines.size() - 1; i >= 0; i--) {
            String line = lines.get(i);
            // Stack frames are indented; the error message is not.
            if (line.isBlank() || Character.isWhitespace(line.charAt(0))) {
                continue;
            }
            String text = line.strip();
            if (REASON.matcher(text).matches()) {
                return Optional.of(withContinuation(text, lines, i));
            }
            if (fallback == null && !NOISE.matcher(text).matches()) {
                fallback = text;
            }
        }
        return Optional.ofNullable(fallback);
    }

    /**
     * Appends the following line to a Rust panic or a C++ {@code terminate} line, because those runtimes print the
     * error message on a line of its own.
     */
    private static String withContinuation(String text, List<String> lines, int index) {
        boolean continues = (text.startsWith("thread ") && text.endsWith(":")) || text.startsWith("terminate called ");
        return continues && index + 1 < lines.size()
                ? text + " " + lines.get(index + 1).strip()
                : text;
    }
}
