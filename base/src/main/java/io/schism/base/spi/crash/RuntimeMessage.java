package io.schism.base.spi.crash;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a line of a log says about a crash. {@link Form} is the one list of the runtimes' messages. The ids of failures
 * depend on which line is taken for a crash, so a change to that list can change them. Thread-safe.
 */
public enum RuntimeMessage {
    /** Names an error or an exception, which the program may have handled. */
    ERROR,
    /** Reports an error that nothing handled. It may have ended only a thread. */
    UNCAUGHT,
    /** Reports an error that always ends the process. */
    FATAL,
    /** Reports a panic or a failed assertion, as opposed to an error on which the program chose to exit. */
    PANIC,
    /** Reports an error in the program's own logic, such as a nil dereference. */
    PROGRAMMING_ERROR,
    /** Announces an uncaught error whose message is on the next line. */
    HEADER,
    /** Begins Python's stack trace, which the exception follows. */
    TRACEBACK,
    /** Begins the trace of a crash, in a log that gives it no level. */
    TRACE_START;

    /** The start of the line that names the cause of a Java exception. */
    public static final String CAUSED_BY = "Caused by: ";

    private static final Map<RuntimeMessage, Pattern> PATTERNS =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(kind -> kind, RuntimeMessage::compile));

    private static final Pattern EXCEPTION = Pattern.compile("\\b[A-Z]\\w*+(?<=Exception|Error): .*");

    /** The start of a line, with everything that it means. */
    private record Form(String start, Set<RuntimeMessage> meanings) {
        static final List<Form> ALL = List.of(
                // Go, and the fatal entries of klog and capnslog
                of("panic: |fatal error: ", ERROR, UNCAUGHT, FATAL, PANIC, TRACE_START),
                of("panic: (runtime error|interface conversion): |fatal error: concurrent map ", PROGRAMMING_ERROR),
                of("F\\d{4} |\\S++ \\S++ C \\| ", FATAL),
                // The JVM
                of("Exception in thread ", ERROR, TRACE_START),
                of("Exception in thread \".*\" \\S|Terminating due to java\\.lang\\.", UNCAUGHT),
                of("Terminating due to ", FATAL),
                of(
                        "(Exception in thread .*|Terminating due to) java\\.lang\\.(AssertionError|"
                                + "(NullPointer|\\w*IndexOutOfBounds|ClassCast|Arithmetic)Exception)",
                        PROGRAMMING_ERROR),
                of("# A fatal error ", FATAL, PANIC),
                of("# A fatal error has been detected by the Java Runtime", HEADER),
                of("Error: (Could not find or load|Unable to access|LinkageError)", ERROR),
                // Rust and Zig
                of("thread .* panic", PANIC),
                of("thread .* panicked at ", ERROR),
                of("thread '.*' .*panicked at .*:$", HEADER),
                of("thread '.*' (panicked at |.*has overflowed its stack)", UNCAUGHT),
                of("thread \\d+ panic: ", ERROR, UNCAUGHT),
                // C and C++
                of(".*: Assertion .* failed", PANIC),
                of(".*: Assertion .* failed\\.?$", ERROR),
                of("\\S+: \\S+:\\d+: .*Assertion .* failed|==\\d+==ERROR: \\w+Sanitizer", UNCAUGHT),
                of("terminate called ", ERROR),
                of("terminate called after ", HEADER),
                of("terminate called without ", UNCAUGHT),
                // Python, JavaScript and Dart: NameError: …, Uncaught TypeError: …, json.decoder.JSONDecodeError: …
                of("(Uncaught )?(\\w+\\.)*\\w*(Error|Exception|Interrupt|Exit)( \\[\\w+])?(: .*)?$", ERROR),
                of("(?! )(?s:.*)Traceback \\(most recent call last\\):$", TRACEBACK),
                of("Traceback \\(", TRACE_START),
                of("FATAL ERROR: ", UNCAUGHT),
                // .NET, PHP, Swift and OCaml
                of("Unhandled exception", ERROR),
                of("Unhandled [Ee]xception[.:] ", UNCAUGHT),
                of("(PHP )?Fatal error: ", ERROR, UNCAUGHT),
                // Ruby
                of(".*\\((\\w+::)*\\w*(Error|Exception)\\)$", ERROR),
                of("\\S+:\\d+:in .*\\([A-Z][\\w:]*\\)$", UNCAUGHT),
                // Elixir, Erlang and Haskell
                of("\\*\\* \\(|.*: (Prelude|user error)", ERROR),
                // A shell or env that cannot find or execute the program
                of("env: |.*: (command )?not found$|.*: cannot execute", ERROR));

        private static Form of(String start, RuntimeMessage... meanings) {
            return new Form(start, Set.of(meanings));
        }
    }

    private static Pattern compile(RuntimeMessage kind) {
        return Pattern.compile(Form.ALL.stream()
                .filter(form -> form.meanings().contains(kind))
                .map(Form::start)
                .collect(Collectors.joining("|")));
    }

    /** Returns whether a line, without trailing whitespace, is such a message. */
    public boolean matches(String line) {
        return Objects.requireNonNull(PATTERNS.get(this)).matcher(line).lookingAt();
    }

    /** Returns the simple name and the message of an exception that a line mentions anywhere. */
    public static Optional<String> exceptionIn(String line) {
        // A node can log megabytes, on which the pattern alone is slow.
        return line.contains("Exception: ") || line.contains("Error: ")
                ? EXCEPTION.matcher(line).results().findFirst().map(MatchResult::group)
                : Optional.empty();
    }

    /** Returns whether the error that a line names goes on in the next line, as Rust and C++ print it. */
    public static boolean continuesBelow(String line) {
        return (line.startsWith("thread ") && line.endsWith(":")) || line.startsWith("terminate called ");
    }
}
