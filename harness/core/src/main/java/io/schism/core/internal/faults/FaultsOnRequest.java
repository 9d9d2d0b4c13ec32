package io.schism.core.internal.faults;

import io.schism.core.spi.run.LiveCluster;
import io.schism.core.spi.run.TestRun;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.catalog.FaultSelection;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import java.util.Optional;
import java.util.Set;

/**
 * The faults of an {@linkplain TestRun#interactive interactive} run, which its caller {@linkplain LiveCluster#inject
 * injects}.
 */
record FaultsOnRequest(FaultCatalog catalog, FaultSelection offered) implements FaultSource {
    @Override
    public Set<Control<?>> needs() {
        return catalog.needs(offered);
    }

    @Override
    public String prepare(Context context) {
        return "with faults on request";
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        // The caller decides when.
    }

    /** Returns empty, because the caller need not use what is offered. */
    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        return Optional.empty();
    }

    boolean offers(String family, String variant) {
        return offered.items().stream()
                .anyMatch(item -> item.fault().equals(family)
                        && item.variant().map(variant::equals).orElse(true));
    }
}
