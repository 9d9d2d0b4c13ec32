package io.schism.kraft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.spi.secret.Secrets;
import io.schism.kraft.internal.node.KraftSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KraftProviderTest {
    @Test
    void leavesKafkaItsDefaultsIfSettingsAreKept() {
        assertThat(KraftSettings.of(new KraftProvider().asReleasedSettings()).properties())
                .containsOnlyKeys(KraftSettings.FETCH_TIMEOUT.name(), KraftSettings.ELECTION_TIMEOUT.name());
    }

    @ParameterizedTest
    @CsvSource({"3.9.2", "4.2.2", "4.4.0"})
    void listsItsKnownBugsFor(String version) {
        assertThat(KnownBugs.listedBy(new KraftProvider())).isNotEmpty().allMatch(bug -> bug.affects(version));
    }

    @ParameterizedTest
    @CsvSource({
        "sasl.jaas.config,            PlainLoginModule required user_ann=\"jaas-Zq81x\";",
        "ssl.keystore.key,            pem-Zq82x",
        "ssl.key.password,            key-Zq83x",
        "delegation.token.secret.key, token-Zq84x"
    })
    void keepsKafkasPasswordsSecret(String property, String value) {
        KraftProvider provider = new KraftProvider();
        Secrets.mark(provider.secretSettings());

        String sealed = Secrets.seal(property, value);

        assertThat(sealed).doesNotContain("Zq8");
        assertThat(provider.serverOptions(Map.of(property, sealed)).get(0).value())
                .isEqualTo(value);
    }
}
