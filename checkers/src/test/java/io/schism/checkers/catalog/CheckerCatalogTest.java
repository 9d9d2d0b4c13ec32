package io.schism.checkers.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CheckerCatalogTest {
    private static final CheckerOptions DEFAULTS = CheckerOptions.ofDefaults();

    @Test
    void everyCheckerReportsUnknownForEmptyHistory() {
        for (String name : CheckerCatalog.names()) {
            assertThat(verdict(CheckerCatalog.named(name, DEFAULTS), ""))
                    .as(name)
                    .isEqualTo(Verdict.UNKNOWN);
        }
    }

    /** The history mixes the operations of many checkers, and every one of them is indeterminate. */
    @Test
    void noCheckerReportsInvalidWhenAllOperationsAreIndeterminate() {
        String unknown = """
                0 invoke read ~ 0 info read 5 ~ 1 invoke write 1 ~ 1 info write 1 ~ 2 invoke add 1 ~ 2 info add 1
                3 invoke acquire ~ 3 info acquire 1 ~ 4 invoke release ~ 4 info release ~ 5 invoke enqueue 1 ~ 5 info enqueue 1
                6 invoke dequeue ~ 6 info dequeue ~ 7 invoke txn [["append","x",1]] ~ 7 info txn [["append","x",1]]
                8 invoke generate ~ 8 info generate 1 ~ 9 invoke generate ~ 9 info generate 1
                10 invoke look ~ 10 info look {"term":1,"leader":"a"} ~ 11 invoke look ~ 11 info look {"term":1,"leader":"b"}""".replace("~", "\n");
        for (String name : CheckerCatalog.names()) {
            assertThat(verdict(CheckerCatalog.named(name, DEFAULTS), unknown))
                    .as(name)
                    .isNotEqualTo(Verdict.INVALID);
        }
    }

    @Test
    void distinguishesModelsFromSpecializedCheckers() {
        assertThat(CheckerCatalog.named("counter", DEFAULTS).name()).isEqualTo("linearizable");
        assertThat(CheckerCatalog.named("counter-bounds", DEFAULTS).name()).isEqualTo("counter");
        assertThat(CheckerCatalog.named("set", DEFAULTS).name()).isEqualTo("linearizable");
        assertThat(CheckerCatalog.named("final-set", DEFAULTS).name()).isEqualTo("set");
    }

    @Test
    void listsOptionsThatDifferFromDefaults() {
        assertThat(DEFAULTS.overrides()).isEmpty();
        assertThat(DEFAULTS.withInitial(1L)
                        .withConsistency(List.of("serializable"))
                        .overrides())
                .containsExactly(CheckerOptions.Name.INITIAL, CheckerOptions.Name.CONSISTENCY);
    }

    @Test
    void passesOptionsToChecker() {
        String read = "0 invoke read ~ 0 ok read 7".replace("~", "\n");
        String stale = "0 invoke add 1 ~ 0 ok add 1 ~ 0 invoke read ~ 0 ok read [] ~ 0 invoke read ~ 0 ok read [1]"
                .replace("~", "\n");

        assertThat(verdict(CheckerCatalog.named("counter-bounds", DEFAULTS.withInitial(7L)), read))
                .isEqualTo(Verdict.VALID);
        assertThat(verdict(CheckerCatalog.named("register", DEFAULTS.withInitial(7L)), read))
                .isEqualTo(Verdict.VALID);
        assertThat(verdict(CheckerCatalog.named("register", DEFAULTS), read)).isEqualTo(Verdict.INVALID);
        assertThat(verdict(CheckerCatalog.named("set-full", DEFAULTS), stale)).isEqualTo(Verdict.VALID);
        assertThat(verdict(CheckerCatalog.named("set-full", DEFAULTS.withConsistency(List.of("linearizable"))), stale))
                .isEqualTo(Verdict.INVALID);
        assertThat(verdict(
                        CheckerCatalog.named("bank", DEFAULTS.withInitial(Map.of("a", 1L))),
                        "0 invoke read\n0 ok read {\"a\":2}"))
                .isEqualTo(Verdict.INVALID);
    }

    private static Verdict verdict(Checker checker, String history) {
        return checker.check(Lines.history(history), Budget.ofDefaults()).verdict();
    }

    @Test
    void rejectsUnknownNamesAndInvalidOptions() {
        assertThatThrownBy(() -> CheckerCatalog.named("regster", DEFAULTS))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'regster'")
                .hasMessageContaining("cas-register");
        assertThatThrownBy(() -> CheckerCatalog.named("counter-bounds", DEFAULTS.withInitial("x")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> CheckerCatalog.named("bank", DEFAULTS.withInitial(Map.of("a", "1"))))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> CheckerCatalog.named("list-append", DEFAULTS.withConsistency(List.of("serialisable"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("serialisable");
    }
}
