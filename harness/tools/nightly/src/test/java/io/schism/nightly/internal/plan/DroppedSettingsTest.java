package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DroppedSettingsTest {

    @Test
    void aStoredTargetNamesWhatItLacksAsTheFirstGap(@TempDir Path directory) {
        Matrix matrix = Plans.matrix(Plugins.installed());
        CampaignDirectory campaign = CampaignDirectory.at(directory);
        CampaignTarget target = Plans.target(
                        "etcd.service", TestSpec.EMPTY, List.of("store"), List.of("pause@leader"), 1, Map.of(), "")
                .withOrigins(
                        List.of(),
                        List.of(
                                ScopeItem.leftOut(Kind.CONFIGURATION, "MemoryMax", Cause.TARGET, "no limits"),
                                ScopeItem.leftOut(Kind.CONFIGURATION, "ETCDCTL_API", Cause.EXCUSED, "not read")));

        CampaignTarget.write(List.of(target), campaign);

        assertThat(new ScopeAssembler(matrix, matrix.gate(Baseline.EMPTY), campaign, false)
                        .of(CampaignTarget.read(directory), List.of(), "", true, false)
                        .gaps())
                .startsWith("of your configuration, MemoryMax (no limits)");
    }
}
