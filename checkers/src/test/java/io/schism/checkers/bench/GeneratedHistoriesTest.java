package io.schism.checkers.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.txn.ListAppend;
import io.schism.checkers.txn.RwRegister;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GeneratedHistoriesTest {
    private static History history(String name) {
        List<Operation> operations = new ArrayList<>();
        GeneratedHistories.generate(name, operations::add);
        return History.of(operations);
    }

    private static CheckResult check(String name) {
        Checker checker = name.startsWith("append")
                ? ListAppend.ofDefaults()
                : name.startsWith("rw") ? RwRegister.ofDefaults() : Linearizable.of(Models.named("cas-register"));
        return checker.check(history(name), Budget.ofDefaults());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cas-500",
                "cas-200-p5-info5",
                "cas-1k-k10-p20-busy",
                "register-500",
                "uniq-1k-info1-fail5",
                "append-500-info1-fail5",
                "rw-500-p20-info1-fail5"
            })
    void isInvalidOnlyWithStaleRead(String name) {
        assertThat(check(name).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(name + "-stale").verdict()).isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({
        "append-100-g0, G0",
        "append-100-g1a, G1a",
        "rw-100-g1b, G1b",
        "rw-100-g1c, G1c",
        "append-100-gsingle, G-single-item",
        "rw-100-g2, G2-item",
        "append-100-longfork, G-nonadjacent-item",
        "append-100-lostupdate, lost-update",
        "rw-100-internal, internal"
    })
    void containsNamedAnomaly(String name, String anomaly) {
        assertThat(List.<Object>copyOf((List<?>) check(name).details().get("anomalies")))
                .contains(anomaly);
    }

    @Test
    void generatesRequestedLoad() {
        History history = history("uniq-1k-k3-p4");

        assertThat(history.invocations()).isEqualTo(1000);
        assertThat(history.operations().stream().map(Operation::key).distinct()).hasSize(3);
        assertThat(history.operations().stream().map(Operation::process).distinct())
                .hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cas", "cas-1k-g2", "append-1k-k3", "append-1k-g9"})
    void rejectsMalformedName(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> history(name));
    }
}
