package io.schism.harness.system.maelstrom.bus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrashReasonTest {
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
        assertThat(CrashReason.find(log.replace('|', '\n').lines().toList())).contains(reason);
    }
}
