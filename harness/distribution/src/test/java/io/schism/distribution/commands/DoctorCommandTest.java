package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorCommandTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --set a=1 --set b=2            | either --system NAME or --client PROGRAM
            --system ratis --client c.py   | either --system NAME or --client PROGRAM
            --system ratis --json          | --json does not apply
            --system ratis --images remove | --images does not apply
            --system ratis --env nowhere   | nowhere
            """)
    void rejectsOptionsThatDoNotFitTheCheckOfAnAdapter(String options, String message) {
        CommandRun run = CommandRun.of(("doctor " + options).split(" "));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains(message).hasLineCount(1);
    }

    @Test
    void failsForAnUnusableHostAndPrintsItsHintOnOneLine() {
        String host = "a-host-with-a-name-so-long-that-its-hint-would-be-wrapped.invalid";

        CommandRun run = CommandRun.of("doctor", "--env", "ssh", "--hosts", host);

        assertThat(run.exit()).as(run.err()).isEqualTo(70);
        assertThat(run.out().lines().takeWhile(line -> !line.isEmpty()))
                .singleElement()
                .asString()
                .startsWith(" no  " + host);
    }

    @Test
    void printsAvailabilityAndMessageAsJson() {
        CommandRun run = CommandRun.of("doctor", "--env", "ssh", "--hosts", "host.invalid", "--json");

        assertThat(run.out()).contains("\"available\":false", "\"message\":\"");
    }
}
