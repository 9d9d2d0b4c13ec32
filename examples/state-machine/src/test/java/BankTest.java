import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.api.application.Application;
import io.schism.core.ClusterTest;
import io.schism.explore.Explorer;
import io.schism.ratis.Ratis;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Passes with {@code mvn test}, and fails with {@code mvn test -Dbuggy}. */
class BankTest {
    static final Application<Bank> BANK = bank(Boolean.getBoolean("buggy"));

    static Application<Bank> bank(boolean buggy) {
        return Ratis.application(directory -> new Bank(buggy))
                .named("bank")
                .command("open", (any, bank) -> "open " + any.name())
                .command("close", (any, bank) -> "close " + any.of(bank.accounts()))
                .command("move", (any, bank) -> "move " + any.of(bank.accounts()) + " " + any.name() + " " + any.upTo(2))
                .query("balance", (any, bank) -> any.name())
                .rejectedIf((request, response) -> new String(response, UTF_8).startsWith("error"))
                .invariant("the balances add up to zero", bank -> bank.total() == 0);
    }

    @Test
    void withoutCluster() {
        BANK.verify();
    }

    @Test
    void inLockStep() {
        Explorer.of(BANK).explore();
    }

    @Test
    void inRealTime() {
        ClusterTest.of(BANK).faults("kill", "partition").timeLimit(Duration.ofSeconds(20)).verify();
    }
}
