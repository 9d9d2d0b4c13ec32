package io.schism.base.spi.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConsoleTextTest {
    @Test
    void indentsTheDetailsOfAMessage() {
        assertThat(ConsoleText.message("n1 exited\r\nVALID\n::error::a\n"))
                .containsExactly("n1 exited", "  VALID", "  \\u003a:error::a");
    }

    @Test
    void keepsOnlyTheEndsOfManyDetails() {
        assertThat(ConsoleText.message("failed\nfirst\n" + "frame\n".repeat(500) + "cause"))
                .hasSize(82)
                .startsWith("failed", "  first")
                .contains("  … 422 more lines")
                .endsWith("  cause");
    }

    @Test
    void keepsACommandThatRepeatsALongArgumentOfThisProgram() {
        String plugin = "--plugin " + "/repository/library.jar:".repeat(1_000);
        String replay = "replay  schism " + plugin + " replay found.schedule";
        String own = System.getProperty("sun.java.command");
        System.setProperty("sun.java.command", "Main " + plugin + " explore");
        try {
            assertThat(ConsoleText.line(replay)).isEqualTo(replay);
            assertThat(ConsoleText.line("x".repeat(100_000))).hasSizeLessThan(100);
        } finally {
            System.setProperty("sun.java.command", own);
        }
    }
}
