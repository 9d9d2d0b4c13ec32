package io.schism.maelstrom.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.Guarantees;
import io.schism.base.InputException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ProgramDeclarationIT {
    /** Runs its first argument for describe, and the second for any other request. */
    private static final String CLIENT = """
            error() { echo '{"in_reply_to":1,"type":"error","code":'$1'}'; }
            while read -r line; do
              case $line in *describe*) eval "$0" ;; *) eval "$1" ;; esac
            done
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            exit 3   | error 10 | exited with status 3 during describe
            error 13 | error 10 | responded to describe with error 13
            sleep 60 | error 10 | did not respond to describe
            sleep 60 | exit 1   | did not respond to describe
            """)
    void stopsIfAProgramKnowsDescribeButFails(String onDescribe, String otherwise, String reason) {
        assertThatThrownBy(() -> declaration(onDescribe, otherwise))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"error 10", "error 13", "exit 1", "true"})
    void acceptsAProgramThatDoesNotKnowDescribe(String onUnknown) {
        assertThat(declaration(onUnknown, onUnknown).guarantees()).isEqualTo(Guarantees.UNDECLARED);
    }

    private static ProgramDeclaration declaration(String onDescribe, String otherwise) {
        return ProgramDeclaration.of(List.of("sh", "-c", CLIENT, onDescribe, otherwise), Duration.ofSeconds(3));
    }
}
