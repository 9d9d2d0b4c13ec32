import io.schism.api.application.Application;
import io.schism.core.ClusterTest;
import io.schism.explore.Explorer;
import io.schism.sofajraft.bank.JraftBanks;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class JraftBankTest {
    static final Application<?> BANK = JraftBanks.correct();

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
        ClusterTest.of(BANK).faults("kill@leader").timeLimit(Duration.ofSeconds(15)).verify();
    }
}
