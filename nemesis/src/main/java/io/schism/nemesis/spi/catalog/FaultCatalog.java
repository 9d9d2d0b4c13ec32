package io.schism.nemesis.spi.catalog;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.catalog.FaultProvider;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.internal.clock.ClockFaults;
import io.schism.nemesis.internal.disk.DiskFaults;
import io.schism.nemesis.internal.network.NetworkFaults;
import io.schism.nemesis.internal.operator.OperatorFaults;
import io.schism.nemesis.internal.process.ProcessFaults;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.event.CompactionEvents;
import io.schism.nemesis.spi.event.FileEvents;
import io.schism.nemesis.spi.event.LogEvents;
import io.schism.nemesis.spi.event.MessageEvents;
import io.schism.nemesis.spi.event.RoleEvents;
import io.schism.nemesis.spi.event.UpgradeEvents;
import io.schism.nemesis.spi.plan.AvailableFaults;
import io.schism.nemesis.spi.plan.Plan;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The catalog of all known faults. Immutable. Unknown names cause a {@link UsageException} that lists the
 * valid ones.
 */
public final class FaultCatalog {

    private final List<FaultFamily> families;
    private final List<EventSource> eventSources;
    private final List<URL> scenarios;

    /** Creates a catalog. The names of the families, and those of the events, must be unique. */
    public FaultCatalog(List<FaultFamily> families, List<EventSource> eventSources, List<URL> scenarios) {
        this.scenarios = List.copyOf(scenarios);
        this.families = List.copyOf(families);
        this.eventSources = List.copyOf(eventSources);
        Set<String> events = new HashSet<>();
        for (EventSource source : eventSources) {
            if (!events.add(source.name())) {
                throw new UsageException("two event sources have the name " + source.name());
            }
        }
        Set<String> seen = new HashSet<>();
        for (FaultFamily family : families) {
            if (!seen.add(family.name())) {
                throw new UsageException("two fault families have the name " + family.name());
            }
        }
    }

    /** Returns the catalog of the built-in faults. */
    public static FaultCatalog standard() {
        return standardWith(List.of());
    }

    /** Returns the catalog of the built-in faults, followed by those of the providers. */
    public static FaultCatalog standardWith(List<FaultProvider> providers) {
        List<FaultFamily> families = new ArrayList<>();
        families.addAll(NetworkFaults.families());
        families.addAll(ProcessFaults.families());
        families.addAll(ClockFaults.families());
        families.addAll(DiskFaults.families());
        families.addAll(OperatorFaults.families());
        providers.forEach(provider -> families.addAll(provider.families()));
        List<EventSource> sources = new ArrayList<>(List.of(
                new RoleEvents(),
                new LogEvents(),
                new FileEvents(),
                new MessageEvents(),
                new CompactionEvents(),
                new UpgradeEvents()));
        providers.forEach(provider -> sources.addAll(provider.eventSources()));
        return new FaultCatalog(
                families,
                sources,
                providers.stream()
                        .flatMap(provider -> provider.scenarios().stream())
                        .toList());
    }

    /** Returns the {@linkplain FaultProvider#scenarios scenarios of the providers}. */
    public List<URL> scenarios() {
        return scenarios;
    }

    /** Returns the events that plans can use as triggers, in display order. */
    public List<EventSource> eventSources() {
        return eventSources;
    }

    /** Returns the source of a trigger's event. */
    public EventSource source(Trigger trigger) {
        return eventSources.stream()
                .filter(source -> source.name().equals(trigger.event()))
                .findFirst()
                .orElseThrow(() -> new UsageException("event (" + trigger.event() + ") is not known; use one of "
                        + eventSources.stream().map(EventSource::name).collect(Collectors.joining(", "))));
    }

    /** Returns the families in display order. */
    public List<FaultFamily> families() {
        return families;
    }

    /** Returns the family with the given name, such as {@code partition}. */
    public FaultFamily family(String name) {
        return families.stream()
                .filter(family -> family.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("fault (" + name + ") is not known; use none, all or any of "
                        + families.stream().map(FaultFamily::name).collect(Collectors.joining(", "))));
    }

    /** Returns a variant of a family, such as {@code halves} of {@code partition}. */
    public FaultVariant variant(String fault, String name) {
        FaultFamily family = family(fault);
        return family.variant(name)
                .orElseThrow(() -> new UsageException("variant (" + name + ") of fault " + fault
                        + " is not known; its variants are "
                        + family.variants().stream().map(FaultVariant::name).collect(Collectors.joining(", "))));
    }

    /** Returns the effects of a variant, or of the whole family if it has no such variant; none if it is unknown. */
    public List<Effect> effects(String fault, String name) {
        return families.stream()
                .filter(family -> family.name().equals(fault))
                .flatMap(family -> family.variant(name).map(Stream::of).orElseGet(family.variants()::stream))
                .flatMap(variant -> variant.effects().stream())
                .distinct()
                .toList();
    }

    /**
     * Parses a value of {@code --faults}: {@code none}, {@code all}, or a list such as
     * {@code partition,kill@leader,clock:bump@one}.
     *
     * @throws UsageException if the value is malformed or names an unknown fault
     */
    public FaultSelection parse(String list) {
        return FaultSelection.parse(this, list);
    }

    /** Returns the controls, such as network or process control, that injecting the selected faults may need. */
    public Set<Control<?>> needs(FaultSelection selection) {
        return needs(selection.items().stream()
                .flatMap(item -> family(item.fault()).variants().stream()
                        .filter(variant ->
                                item.variant().isEmpty() || item.variant().get().equals(variant.name()))));
    }

    /** Returns the controls, such as network or process control, that injecting the plan's faults needs. */
    public Set<Control<?>> needs(Plan plan) {
        Set<Control<?>> needs = new HashSet<>();
        for (PlannedFault fault : plan.faults()) {
            needs.addAll(variant(fault.fault(), fault.variant()).needs());
            fault.triggers().forEach(trigger -> needs.addAll(source(trigger).needs()));
        }
        return Set.copyOf(needs);
    }

    private static Set<Control<?>> needs(Stream<FaultVariant> variants) {
        return variants.flatMap(variant -> variant.needs().stream()).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the selected faults that this environment and system support.
     *
     * @param keepQuorum whether to exclude faults that target a majority
     * @throws UsageException if a fault that was requested by name is unsupported
     */
    public AvailableFaults availableFaults(
            FaultSelection selection, Controls controls, Intensity profile, boolean keepQuorum) {
        return new AvailableFaultsBuilder(this, selection, controls, profile, keepQuorum).build();
    }

    /**
     * Checks that every fault in the plan exists and accepts its parameters, and likewise every trigger.
     *
     * @throws UsageException for the first invalid fault, listing the valid names or values
     */
    public void check(Plan plan) {
        for (PlannedFault fault : plan.faults()) {
            variant(fault.fault(), fault.variant()).check(fault);
            TriggerValidation.check(fault, this);
        }
    }

    /**
     * Runs {@link #check(Plan)} and also checks that the run's environment and system provide the controls that every
     * fault needs.
     *
     * @throws UsageException for the first invalid or unsupported fault
     */
    public void check(Plan plan, Controls controls) {
        check(plan);
        for (PlannedFault fault : plan.faults()) {
            variant(fault.fault(), fault.variant())
                    .unsupportedReason(fault, controls)
                    .ifPresent(reason -> {
                        throw new UsageException("fault " + fault.label() + " is not supported here: " + reason);
                    });
            TriggerValidation.checkSupported(fault, this, controls);
        }
    }
}
