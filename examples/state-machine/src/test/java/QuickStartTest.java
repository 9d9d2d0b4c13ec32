import io.schism.ratis.Ratis;
import org.junit.jupiter.api.Test;

class QuickStartTest {
    @Test
    void replicasAgree() {
        Ratis.application(directory -> new Bank())
                .command("open", (any, bank) -> "open " + any.name())
                .command("close", (any, bank) -> "close " + any.name())
                .query("balance", (any, bank) -> any.name())
                .verify();
    }
}
