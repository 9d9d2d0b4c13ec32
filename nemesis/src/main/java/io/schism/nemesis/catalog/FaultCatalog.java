package io.schism.nemesis.catalog;

import io.schism.nemesis.clock.ClockFaults;
import io.schism.nemesis.disk.DiskFaults;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.network.NetworkFaults;
import io.schism.nemesis.operator.OperatorFaults;
import io.schism.nemesis.process.ProcessFaults;
import io.schism.nemesis.schedule.Aliases;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Repertoire;
import io.schism.nemesis.target.Control;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All faults there are. Immutable; wrong names end in an {@link IllegalArgumentException} of one line that lists the right ones. */
public final class FaultCatalog {
    private static volatile ClassLoader providers = FaultCatalog.class.getClassLoader();

    private final List<FaultFamily> families;

    /** A catalog of these families, names unique. */
    public FaultCatalog(List<FaultFamily> families) {
        this.families = List.copyOf(families);
        Set<String> seen = new HashSet<>();
        for (FaultFamily family : families) {
            if (!seen.add(family.name())) {
                throw new IllegalArgumentException("two fault families have the name " + family.name());
            }
        }
    }

    /** From now on {@link #standard} looks for each {@link FaultProvider} with this loader, which has the class path as its parent. */
    public static void findProvidersIn(ClassLoader loader) {
        providers = loader;
    }

    /** Everything that ships with Schism, and what each {@link FaultProvider} brings. */
    public static FaultCatalog standard() {
        List<FaultFamily> families = new ArrayList<>();
        families.addAll(NetworkFaults.families());
        families.addAll(ProcessFaults.families());
        families.addAll(ClockFaults.families());
        families.addAll(DiskFaults.families());
        families.addAll(OperatorFaults.families());
        ServiceLoader.load(FaultProvider.class, providers).forEach(provider -> families.addAll(provider.families()));
        return new FaultCatalog(families);
    }

    /** The families in the order in which they are shown. */
    public List<FaultFamily> families() {
        return families;
    }

    /** {@code partition}. */
    public FaultFamily family(String name) {
        return families.stream()
                .filter(family -> family.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("fault (" + name + ") is not known; take none, all or some of "
                                + families.stream().map(FaultFamily::name).collect(Collectors.joining(", "))));
    }

    /** {@code partition:halves}. */
    public FaultVariant variant(String fault, String name) {
        FaultFamily family = family(fault);
        return family.variant(name)
                .orElseThrow(() -> new IllegalArgumentException("variant (" + name + ") of fault " + fault
                        + " is not known; take one of "
                        + family.variants().stream().map(FaultVariant::name).collect(Collectors.joining(", "))));
    }

    /**
     * Reads a list as {@code --faults} takes it: {@code none}, {@code all}, or {@code partition,kill@leader,clock:bump@one}.
     *
     * @throws IllegalArgumentException in one line
     */
    public FaultSelection parse(String list) {
        return FaultSelection.parse(this, Aliases.faults(list));
    }

    /** The controls that faults of this selection may need. */
    public Set<Control<?>> needs(FaultSelection selection) {
        return needs(selection.items().stream()
                .flatMap(item -> family(item.fault()).variants().stream()
                        .filter(variant ->
                                item.variant().isEmpty() || item.variant().get().equals(variant.name()))));
    }

    /** The controls that the faults of this plan need. */
    public Set<Control<?>> needs(Plan plan) {
        return needs(plan.faults().stream().map(fault -> variant(fault.fault(), fault.variant())));
    }

    private static Set<Control<?>> needs(Stream<FaultVariant> variants) {
        return variants.flatMap(variant -> variant.needs().stream()).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * What of the selection can be had here.
     *
     * @param keepQuorum whether what can never spare the quorum is left out
     * @throws IllegalArgumentException when something that was asked for by name cannot be had; one line with the reason and how to fix it
     */
    public Repertoire repertoire(FaultSelection selection, Controls controls, Profile profile, boolean keepQuorum) {
        return new RepertoireBuilder(this, selection, controls, profile, keepQuorum).build();
    }

    /**
     * Checks that every fault of a plan is known, and takes the parameters that the plan sets.
     *
     * @throws IllegalArgumentException for the first that does not; one line that lists the right ones
     */
    public void check(Plan plan) {
        for (PlannedFault fault : plan.faults()) {
            variant(fault.fault(), fault.variant()).check(fault);
        }
    }

    /**
     * As {@link #check(Plan)}, and that every fault can be had here.
     *
     * @throws IllegalArgumentException for the first that cannot; one line with the reason and how to fix it
     */
    public void check(Plan plan, Controls controls) {
        check(plan);
        for (PlannedFault fault : plan.faults()) {
            variant(fault.fault(), fault.variant()).refusal(controls).ifPresent(reason -> {
                throw new IllegalArgumentException("fault " + fault.label() + " does not work here: " + reason);
            });
        }
    }
}
