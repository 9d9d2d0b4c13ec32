package io.schism.nemesis.catalog;

import io.schism.nemesis.catalog.FaultSelection.Item;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Repertoire;
import io.schism.nemesis.schedule.Repertoire.LeftOut;
import io.schism.nemesis.schedule.Target;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Determines which faults of a {@link FaultSelection} are available. Single-use and not thread-safe. */
final class RepertoireBuilder {
    private final FaultCatalog catalog;
    private final FaultSelection selection;
    private final Controls controls;
    private final Profile profile;
    private final boolean keepQuorum;
    private final Map<String, Map<String, Repertoire.Variant>> taken = new LinkedHashMap<>();
    private final List<LeftOut> leftOut = new ArrayList<>();

    RepertoireBuilder(
            FaultCatalog catalog, FaultSelection selection, Controls controls, Profile profile, boolean keepQuorum) {
        this.catalog = catalog;
        this.selection = selection;
        this.controls = controls;
        this.profile = profile;
        this.keepQuorum = keepQuorum;
    }

    Repertoire build() {
        for (Item item : selection.items()) {
            FaultFamily family = catalog.family(item.fault());
            item.variant()
                    .ifPresentOrElse(
                            name -> addNamed(item, catalog.variant(item.fault(), name)), () -> addFamily(item, family));
        }
        List<Repertoire.Family> families = new ArrayList<>();
        taken.forEach((name, variants) -> families.add(new Repertoire.Family(name, List.copyOf(variants.values()))));
        return new Repertoire(families, leftOut);
    }

    private void addNamed(Item item, FaultVariant variant) {
        if (keepQuorum && variant.againstQuorum()) {
            throw new IllegalArgumentException("fault (" + item
                    + ") can break the quorum, which --keep-quorum forbids; remove the fault or the option");
        }
        variant.refusal(controls).ifPresent(reason -> {
            throw refused(item, reason);
        });
        if (!take(item, variant)) {
            throw new IllegalArgumentException(
                    "fault (" + item + ") has no target that matches --targets, --intensity and"
                            + " --keep-quorum; name one, such as " + item.fault() + ":" + variant.name() + "@one");
        }
    }

    private void addFamily(Item item, FaultFamily family) {
        List<LeftOut> refused = new ArrayList<>();
        boolean some = false;
        for (FaultVariant variant : family.variants()) {
            if (!wanted(item, variant)) {
                continue;
            }
            Optional<String> refusal = variant.refusal(controls);
            if (refusal.isPresent()) {
                refused.add(new LeftOut(family.name(), variant.name(), refusal.get()));
                continue;
            }
            some |= take(item, variant);
        }
        if (!some && !selection.everything()) {
            throw refused.isEmpty()
                    ? new IllegalArgumentException("fault (" + item
                            + ") has no variant that matches --targets, --intensity and"
                            + " --keep-quorum; name one, such as "
                            + FaultLabel.of(
                                    item.fault(), family.variants().get(0).name()))
                    : refused(item, refused.get(0).reason());
        }
        leftOut.addAll(refused);
    }

    /**
     * Returns whether to include a variant that was not named. {@code --targets} decides for target variants, and the
     * intensity otherwise.
     */
    private boolean wanted(Item item, FaultVariant variant) {
        boolean unasked = selection.everything()
                ? variant.onlyOnDemand().isPresent()
                : selection.onlyNamed().contains(FaultLabel.of(item.fault(), variant.name()));
        if (unasked || (keepQuorum && variant.againstQuorum())) {
            return false;
        }
        if (item.target().isPresent()
                && !variant.targets().contains(item.target().get())) {
            return false;
        }
        if (variant.target().isPresent() && !selection.targets().isEmpty()) {
            return selection.targets().contains(variant.target().get());
        }
        return profile.takes(variant.profile());
    }

    /** Adds the variant, or returns false if none of its targets is allowed. */
    private boolean take(Item item, FaultVariant variant) {
        List<Target> targets = targets(item, variant);
        if (targets.isEmpty() && !variant.targets().isEmpty()) {
            return false;
        }
        taken.computeIfAbsent(item.fault(), name -> new LinkedHashMap<>())
                .put(
                        variant.name(),
                        new Repertoire.Variant(variant.name(), variant.momentary(), variant.deposing(), targets));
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
                        ? profile.takes(target.profile())
                        : selection.targets().contains(target))
                .filter(target -> !(keepQuorum && target.againstQuorum()))
                .filter(target -> controls.nodes().size() >= target.fewestNodes())
                .toList();
    }

    private static IllegalArgumentException refused(Item item, String reason) {
        return new IllegalArgumentException("fault (" + item + ") is not supported here: " + reason);
    }
}
