package io.schism.api.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ContractReportTest {
    @Test
    void showsAStackTraceBelowItsRow() {
        ContractReport.Result result = new ContractReport.Result(
                "start", ContractReport.Status.FAILED, "ready() threw\n  java.io.IOException\n  \tat Store.ready");

        assertThat(result.toString().lines())
                .containsExactly(
                        "FAILED   start         ready() threw", "    java.io.IOException", "    \tat Store.ready");
    }
}
