package io.schism.core.internal.faults;

import io.schism.api.environment.Environment;
import io.schism.api.spi.environment.Placement;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.catalog.FaultSelection;
import io.schism.results.spi.result.Omission;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tells which faults a cluster cannot take. Like the planners and {@code doctor}, it asks {@link
 * FaultVariant#unsupportedReason}, which alone decides that.
 */
public final class Capabilities {
    /** The controls that depend on the machine. The system or its adapter provides all others, also its own. */
    private static final Set<Control<?>> OF_MACHINE = Set.of(
            Control.LINKS,
            Control.PACKETS,
            Control.SINGLE_PACKETS,
            Control.NAMES,
            Control.NAME_CACHES,
            Control.FREEZER,
            Control.CONTAINERS,
            Control.CPU,
            Control.MEMORY,
            Control.CLOCKS,
            Control.DISKS,
            Control.SERVICES);

    private final FaultCatalog catalog;
    private final Controls controls;
    private final Placement placement;

    /** The controls that count as available, because only a slow probe or another setup could tell. */
    private final Set<Control<?>> unprobed = new HashSet<>();

    /**
     * Looks at a started cluster.
     *
     * @param wanted the controls that the run's faults have asked for
     */
    Capabilities(RunConfiguration configuration, Environment environment, Controls controls, Set<Control<?>> wanted) {
        this.catalog = configuration.plugins().faults();
        this.controls = controls;
        this.placement = configuration.placement();
        unprobed.addAll(List.of(Control.PACKETS, Control.SINGLE_PACKETS));
        if (placement != Placement.PROCESSES) {
            unprobed.add(Control.CLOCKS);
        }
        if (environment.provisioning().isPresent()
                && controls.find(Control.VERSIONS)
                        .flatMap(builds -> builds.steps().version(UpgradeControl.Build.TARGET))
                        .isPresent()) {
            unprobed.add(Control.VERSIONS);
        }
        unprobed.removeIf(control -> controls.find(control).isEmpty());
        if (placement.onThisMachine() && environment.disks().isEmpty()) {
            unprobed.add(Control.DISKS); // nodes get disks only if the run needs them
        }
        unprobed.removeAll(wanted);
    }

    /** Returns whether a fault needs something that the system or its adapter has to provide. */
    public static boolean dependsOnSystem(FaultVariant variant) {
        return !OF_MACHINE.containsAll(variant.needs());
    }

    /** Returns whether the target or the machine rules out a fault that is unsupported. */
    public static Omission.Cause causeOfLack(FaultVariant variant) {
        return variant.needs().isEmpty() || dependsOnSystem(variant) ? Omission.Cause.TARGET : Omission.Cause.MACHINE;
    }

    /** Returns why an item of {@code --faults}, such as {@code pause@leader}, is ruled out; empty if it is not. */
    public Optional<Omission> ruledOut(String fault) {
        if (placement == Placement.ENDPOINTS) {
            return Optional.of(new Omission(Omission.Cause.TARGET, "--endpoints cannot inject faults"));
        }
        FaultSelection.Item item = catalog.parse(fault).items().get(0);
        List<Optional<Omission>> omissions = catalog.family(item.fault()).variants().stream()
                .filter(variant -> item.variant().stream().allMatch(variant.name()::equals))
                .map(this::ruledOut)
                .toList();
        return omissions.stream().allMatch(Optional::isPresent)
                ? omissions.get(0)
                : controls.cluster()
                        .rolesUnsupportedReason()
                        .filter(reason -> item.target().stream().anyMatch(target -> target.isRole()))
                        .map(reason -> new Omission(Omission.Cause.TARGET, reason));
    }

    private Optional<Omission> ruledOut(FaultVariant variant) {
        if (variant.needs().stream().anyMatch(unprobed::contains)) {
            return Optional.empty();
        }
        return variant.unsupportedReason(controls).map(reason -> new Omission(causeOfLack(variant), reason));
    }
}
