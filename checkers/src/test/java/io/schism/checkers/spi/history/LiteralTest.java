package io.schism.checkers.spi.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LiteralTest {
    /** If a client writes the number 1 and reads the string "1", the violation message must tell the two apart. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            register    | write 1                | read null              | read "1"             | "1" was never written
            set-full    | add 1                  | read null              | read ["1"]           | returned "1", which no client had tried to add
            final-set   | add 1                  | read null              | read ["1"]           | did not return 1, although add by process 0
            total-queue | enqueue 1              | dequeue null           | dequeue "1"          | returned "1", which no client had tried to enqueue
            list-append | txn [["append","x",1]] | txn [["r","x",null]]   | txn [["r","x",["1"]]]| T2 read ["1"] by process 1, and no later read returned 1
            rw-register | txn [["w","x",1]]      | txn [["r","x",null]]   | txn [["r","x","1"]]  | as "1" and T2 wrote the later version 1
            """)
    void distinguishesStringsFromNumbersInMessages(
            String checker, String write, String request, String response, String expectedMessage) {
        History history =
                Lines.history("0 invoke %s\n0 ok %s\n1 invoke %s\n1 ok %s".formatted(write, write, request, response));

        CheckResult result =
                CheckerCatalog.named(checker, CheckerOptions.ofDefaults()).check(history, Budget.ofDefaults());

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.evidence()).anyMatch(violation -> violation.message().contains(expectedMessage));
    }

    @Test
    void quotesOnlyAmbiguousStrings() {
        assertThat(Literal.of(Arrays.asList(
                        "a b", "", "null", null, "-1.5", -1.5, "1a", "[1]", List.of("2"), Map.of("k", "3"))))
                .isEqualTo("[a b, \"\", \"null\", null, \"-1.5\", -1.5, 1a, \"[1]\", [\"2\"], {k=\"3\"}]");
    }
}
