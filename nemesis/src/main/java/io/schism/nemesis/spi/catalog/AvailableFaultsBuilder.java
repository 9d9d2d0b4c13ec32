package io.schism.nemesis.spi.catalog;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.catalog.FaultSelection.Item;
import io.schism.nemesis.spi.plan.AvailableFaults;
import io.schism.nemesis.spi.plan.AvailableFaults.SkippedVariant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines which faults of a {@link FaultSelection} are available. Single-use and not thread-safe. */
final class AvailableFaultsBuilder {
    private final FaultCatalog catalog;
    private final FaultSelection selection;
    private final Controls controls;
    private final Intensity intensity;
    private final boolean keepQuorum;
    private final Optional<String> noRoles;
    private final Map<Item, Map<String, AvailableFaults.Variant>> included = new LinkedHashMap<>();
    private final List<SkippedVariant> skipped = new ArrayList<>();

    AvailableFaultsBuilder(
            FaultCatalog catalog,
            FaultSelection selection,
            Controls controls,
            Intensity intensity,
            boolean keepQuorum) {
        this.catalog = catalog;
        this.selection = selection;
        this.controls = controls;
        this.intensity = intensity;
        this.keepQuorum = keepQuorum;
        this.noRoles = controls.cluster().rolesUnsupportedReason();
    }

    AvailableFaults build() {
        for (Item item : selection.items()) {
            if (noRoles.isPresent()
                    && Stream.concat(item.target().stream(), selection.targets().stream())
                            .anyMatch(Target::isRole)) {
                throw unsupported(item, noRoles.get());
            }
            FaultFamily family = catalog.family(item.fault());
            item.variant()
                    .ifPresentOrElse(
                            name -> addNamed(item, catalog.variant(item.fault(), name)), () -> addFamily(item, family));
        }
        List<AvailableFaults.Family> families = new ArrayList<>();
        included.forEach((item, variants) ->
                families.add(new AvailableFaults.Family(item.fault(), List.copyOf(variants.values()))));
        return new AvailableFaults(families, skipped);
    }

    private void addNamed(Item item, FaultVariant variant) {
        if (keepQuorum && variant.canBreakQuorum()) {
            throw new UsageException("fault (" + item
                    + ") can break the quorum, which --keep-quorum forbids; remove the fault or the option");
        }
        variant.unsupportedReason(controls).ifPresent(reason -> {
            throw unsupported(item, reason);
        });
        if (!include(item, variant)) {
            throw new UsageException("fault (" + item + ") has no target that matches --targets, --intensity and"
                    + " --keep-quorum; name one, such as " + item.fault() + ":" + variant.name() + "@one");
        }
    }

    private void addFamily(Item item, FaultFamily family) {
        List<SkippedVariant> unsupported = new ArrayList<>();
        boolean anyIncluded = false;
        for (FaultVariant variant : family.variants()) {
            if (!includedByDefault(item, variant)) {
                continue;
            }
            Optional<String> unsupportedReason = variant.unsupportedReason(controls);
            if (unsupportedReason.isPresent()) {
                unsupported.add(new SkippedVariant(family.name(), variant.name(), unsupportedReason.get()));
                continue;
            }
            anyIncluded |= include(item, variant);
        }
        if (!anyIncluded && !selection.everything()) {
            throw unsupported.isEmpty()
                    ? new UsageException("fault (" + item
                            + ") has no variant that matches --targets, --intensity and"
                            + " --keep-quorum; name one, such as "
                            + FaultLabel.of(
                                    item.fault(), family.variants().get(0).name()))
                    : unsupported(item, unsupported.get(0).reason());
        }
        skipped.addAll(unsupported);
    }

    /**
     * Returns whether to include a variant when {@code --faults} names only its family. A variant with a fixed target,
     * such as {@code kill@leader}, is included if {@code --targets} lists that target. Without {@code --targets}, and
     * for all other variants, {@code --intensity} decides.
     */
    private boolean includedByDefault(Item item, FaultVariant variant) {
        boolean mustBeNamed = selection.everything()
                ? variant.onlyOnDemand().isPresent()
                : selection.onlyNamed().contains(FaultLabel.of(item.fault(), variant.name()));
        if (mustBeNamed || (keepQuorum && variant.canBreakQuorum())) {
            return false;
        }
        if (item.target().isPresent()
                && !variant.targets().contains(item.target().get())) {
            return false;
        }
        if (variant.target().isPresent() && !selection.targets().isEmpty()) {
            return selection.targets().contains(variant.target().get());
        }
        return intensity.includes(variant.intensity()) && (!variant.aimsAtRole() || noRoles.isEmpty());
    }

    /** Adds the variant, or returns false if none of its targets is allowed. */
    private boolean include(Item item, FaultVariant variant) {
        List<Target> targets = targets(item, variant);
        if (targets.isEmpty() && !variant.targets().isEmpty()) {
            return false;
        }
        included.computeIfAbsent(item, key -> new LinkedHashMap<>())
                .put(
                        variant.name(),
                        new AvailableFaults.Variant(
                                variant.name(), variant.instantaneous(), variant.forcesElection(), targets));
        return true;
    }

    private List<Target> targets(Item item, FaultVariant variant) {
        if (item.target().isPresent()) {
            return variant.targets().stream()
                    .filter(target -> item.target().get() == target)
                    .toList();
        }
        return variant.targets().stream()
                .filter(target -> selection.targets().isEmpty()
                        ? intensity.includes(target.intensity())
                        : selection.targets().contains(target))
                .filter(target -> !target.isRole() || noRoles.isEmpty())
                .filter(target -> !(keepQuorum && target.canBreakQuorum()))
                .filter(target -> controls.nodes().size() >= target.minNodes())
                .toList();
    }

    private static InputException unsupported(Item item, String reason) {
        return new UsageException("fault (" + item + ") is not supported here: " + reason);
    }
}
