package io.schism.api.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrashReportTest {
    /** Each case is the standard error of a crashed program, with {@code |} standing for a newline. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "Python; Traceback (most recent call last):|  File \"node.py\", line 9, in <module>|   "
                        + " leader()|NameError: name 'leader' is not defined; NameError: name 'leader' is not defined",
                "Python with a cause; KeyError: 'x'||During handling of the above exception, another exception"
                        + " occurred:||Traceback (most recent call last):|  File \"a.py\", line 2|RuntimeError: no x;"
                        + " RuntimeError: no x",
                "Node.js; /tmp/node.js:8|  leader.send(b)|  ^||ReferenceError: leader is not defined|    at"
                        + " Interface.<anonymous> (/tmp/node.js:8:19)||Node.js v20.20.2; ReferenceError: leader is not"
                        + " defined",
                "Go; starting|panic: runtime error: index out of range [3] with length 3||goroutine 1"
                        + " [running]:|main.main()|\t/tmp/main.go:8 +0x1d|created by main.main in goroutine 1|"
                        + "\t/tmp/main.go:9 +0x2|exit status 2; panic: runtime error: index out of range [3] with length"
                        + " 3",
                "Go, logged; 2026/12/22 10:00:00 no handler for topology; 2026/12/22 10:00:00 no handler for topology",
                "Rust; thread 'main' panicked at src/main.rs:4:5:|no leader|stack backtrace:|   0:"
                        + " rust_begin_unwind|note: Some details are omitted, run with `RUST_BACKTRACE=full` for a verbose"
                        + " backtrace.; thread 'main' panicked at src/main.rs:4:5: no leader",
                "Rust, its first note; thread 'main' panicked at 'no leader', src/main.rs:4:5|note: run with"
                        + " `RUST_BACKTRACE=1` environment variable to display a backtrace; thread 'main' panicked at 'no"
                        + " leader', src/main.rs:4:5",
                "Java; Exception in thread \"main\" java.lang.IllegalStateException: no leader|\tat"
                        + " Node.main(Node.java:7)|Caused by: java.io.IOException: gone|\t... 1 more; Exception in thread"
                        + " \"main\" java.lang.IllegalStateException: no leader",
                "C++; terminate called after throwing an instance of 'std::runtime_error'|  what():  no leader;"
                        + " terminate called after throwing an instance of 'std::runtime_error' what():  no leader",
                "Ruby; node.rb:3:in `<main>': undefined local variable or method `leader' for main:Object (NameError)|"
                        + "\tfrom node.rb:9; node.rb:3:in `<main>': undefined local variable or method `leader' for"
                        + " main:Object (NameError)",
                "C#; Unhandled exception. System.InvalidOperationException: no leader|   at Node.Main() in"
                        + " /tmp/Node.cs:line 5; Unhandled exception. System.InvalidOperationException: no leader",
                "Elixir; ** (RuntimeError) no leader|    node.exs:3: (file); ** (RuntimeError) no leader",
                "a missing interpreter; env: 'python9': No such file or directory; env: 'python9': No such file or"
                        + " directory"
            })
    void extractsErrorLine(String runtime, String log, String reason) {
        assertThat(CrashReport.in(log.replace('|', '\n').lines().toList()).map(CrashReport::message))
                .contains(reason);
    }

    private static CrashReport report(String log) {
        return CrashReport.in(log.lines().toList()).orElseThrow();
    }

    private static String panic(String message, String function) {
        return report("""
                panic: %s

                goroutine 7 [running]:
                go.uber.org/zap.(*Logger).Panic(0xc0001, {0x12, 0x3})
                \t/go/zap/logger.go:285 +0x51
                example.com/toy/v3/store.(*Log).%s(0xc0002)
                """.formatted(message, function)).signature();
    }

    @Test
    void hidesAPasswordBeforeItCutsALine() {
        String line = "panic: cannot reach db://me:" + "Wq5".repeat(150) + "@host " + "x".repeat(5_000);

        assertThat(List.of(
                        CrashReport.printable(line),
                        CrashReport.in(List.of(line)).orElseThrow().toString()))
                .allSatisfy(text -> assertThat(text).contains("db://me:***").doesNotContain("Wq5"));
    }

    @Test
    void signatureIgnoresValues() {
        assertThat(panic("entry 17 of n1 (8e9e05c5) is missing from /runs/a/wal", "Read.func1"))
                .isEqualTo(panic("entry 4096 of n3 (b2c) is missing from /tmp/b/wal", "Read.func2"))
                .isEqualTo("panic: entry _ of _ (_) is missing from _ in store.Log.Read");
    }

    @Test
    void signatureSeparatesMessagesAndFunctions() {
        assertThat(List.of(panic("nil map", "Read"), panic("nil map", "Append"), panic("bad term", "Read")))
                .doesNotHaveDuplicates();
    }

    @Test
    void quotesTheFieldsOfAFatalEntry() {
        CrashReport report = report("{\"level\":\"fatal\",\"ts\":1,\"msg\":\"cannot open\",\"error\":\"bad header\"}");

        assertThat(report.severity()).isEqualTo(CrashReport.Severity.FATAL);
        assertThat(report.message()).isEqualTo("cannot open: bad header");
    }

    @Test
    void ignoresAnExceptionLongBeforeTheExit() {
        assertThat(report("java.io.IOException: reset\n" + "serving\n".repeat(30))
                        .severity())
                .isEqualTo(CrashReport.Severity.NONE);
    }
}
