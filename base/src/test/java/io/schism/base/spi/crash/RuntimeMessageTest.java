package io.schism.base.spi.crash;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeMessageTest {
    @Test
    void findsATracebackBehindAProgressBar() {
        assertThat(RuntimeMessage.TRACEBACK.matches("40%\r50%Traceback (most recent call last):"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            panic: tocommit(9) is out of range                        | [ERROR, UNCAUGHT, FATAL, PANIC, TRACE_START]
            Terminating due to java.lang.AssertionError               | [UNCAUGHT, FATAL, PROGRAMMING_ERROR]
            Exception in thread "main" java.io.IOException: closed    | [ERROR, UNCAUGHT, TRACE_START]
            java.io.IOException: closed                               | [ERROR]
            thread 'main' panicked at src/main.rs:2:5:                | [ERROR, UNCAUGHT, PANIC, HEADER]
            Traceback (most recent call last):                        | [TRACEBACK, TRACE_START]
            sh: 1: node: not found                                    | [ERROR]
            INFO no panic: the leader is back                         | []
            """)
    void classifiesALine(String line, String meanings) {
        assertThat(Arrays.stream(RuntimeMessage.values())
                        .filter(kind -> kind.matches(line))
                        .toList())
                .hasToString(meanings);
    }
}
