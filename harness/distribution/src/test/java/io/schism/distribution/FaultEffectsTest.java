package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.spec.Need;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what the built-in faults declare. */
class FaultEffectsTest {
    private static final FaultCatalog CATALOG = Plugins.installed().faults();

    static List<String> familiesOfFormatVersion1() {
        return List.of("""
                partition flap packet lag message reset service kill terminate pause freeze restart cpu-throttle memory
                wipe clock disk corrupt-file power membership leadership maintenance upgrade retune restore operator
                recover idle""".split("\\s"));
    }

    @ParameterizedTest
    @MethodSource("familiesOfFormatVersion1")
    void faultStoredByNameHasTheEffectsThatItDeclares(String family) {
        assertThat(CATALOG.family(family).variants())
                .allSatisfy(variant -> assertThat(StoredEffects.byName(family, variant.name()))
                        .as(variant.name())
                        .isEqualTo(variant.effects().stream()
                                .filter(effect -> effect != Effect.CHANGES_ADDRESS) // no address changed then
                                .toList()));
    }

    @ParameterizedTest
    @CsvSource({
        "kill, one, a restart, PROCESS_FAULTS",
        "memory, one, a restart, PROCESS_FAULTS",
        "freeze, one, a paused node, PROCESS_FAULTS",
        "cpu-throttle, one, a paused node,",
        "flap, one, lost or delayed messages, NETWORK_FAULTS",
        "message, drop, lost or delayed messages, MESSAGE_FAULTS",
        "power, one, a power failure, DISK_FAULTS",
        "disk, hung, a slow disk, DISK_FAULTS",
        "disk, full, an I/O error, DISK_FAULTS",
        "restore, snapshot, 'a wiped, corrupted or restored disk',",
        "idle, restart, idle clients,",
        "disk, renamed-since, an I/O error, DISK_FAULTS",
        "operator, unsafe-changes, a restart, PROCESS_FAULTS",
        "recover, force-new-cluster, a restart, PROCESS_FAULTS",
        "recover, snapshot, a custom fault,",
        "service, kill, a custom fault,",
        "stutter, one, a custom fault,"
    })
    void principalEffectDecidesTheNeedAndTheKind(String family, String variant, String need, @Nullable CheckKind kind) {
        assertThat(Need.of(CATALOG.effects(family, variant)).label()).isEqualTo(need);
        assertThat(CheckKind.of(CATALOG.effects(family, variant)).orElse(null)).isEqualTo(kind);
    }
}
