package io.schism.results;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.spi.history.FaultPeriod.Family;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The checkers and the nemesis do not depend on each other, so only this test notices a renamed family. */
class FaultFamilyTest {
    @ParameterizedTest
    @EnumSource(Family.class)
    void nemesisHasEveryFamilyThatCheckersKnow(Family family) {
        assertThat(FaultCatalog.standard().family(family.id()).name()).isEqualTo(family.id());
    }
}
