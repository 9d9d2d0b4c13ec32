package io.schism.nemesis.spi.catalog;

import io.schism.checkers.UsageException;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A value of {@code --faults}, validated by {@link FaultCatalog#parse}.
 *
 * @param items the requested faults, in order; empty for no faults
 * @param everything whether {@code all} was requested, in which case unsupported faults are skipped instead of rejected
 * @param targets the allowed targets, from {@code --targets}; if empty, the intensity decides
 * @param onlyNamed variants that run only if named or if {@code all} is requested, such as
 *     {@code partition:client-node}
 */
public record FaultSelection(List<Item> items, boolean everything, Set<Target> targets, Set<String> onlyNamed) {
    public FaultSelection {
        items = List.copyOf(items);
        targets = Set.copyOf(targets);
        onlyNamed = Set.copyOf(onlyNamed);
    }

    /** The empty selection. */
    public static final FaultSelection NONE = new FaultSelection(List.of(), false, Set.of(), Set.of());

    /** Returns a copy restricted to the given targets. If the set is empty, the fault intensity selects the targets. */
    public FaultSelection withTargets(Set<Target> only) {
        return new FaultSelection(items, everything, only, onlyNamed);
    }

    /**
     * Returns a copy in which the given variants run only if they are named, not when just their family is selected.
     */
    public FaultSelection withOnlyNamed(Set<String> unlessNamed) {
        return new FaultSelection(items, everything, targets, unlessNamed);
    }

    /**
     * One item of {@code --faults}, such as {@code kill}, {@code partition@leader} or {@code clock:bump@leader}.
     *
     * @param fault the family
     * @param variant the requested variant, or empty to let the intensity decide
     * @param target the requested target, or empty to let the intensity decide
     */
    public record Item(String fault, Optional<String> variant, Optional<Target> target) {
        /** Returns whether a planned fault is one of those that this item selects. */
        public boolean matches(PlannedFault planned) {
            return fault.equals(planned.fault())
                    && variant.stream().allMatch(planned.variant()::equals)
                    && target.stream()
                            .allMatch(each ->
                                    each.id().equals(planned.parameters().get(PlannedFault.TARGET)));
        }

        @Override
        public String toString() {
            return FaultLabel.of(fault, variant.orElse(""))
                    + target.map(selected -> "@" + selected.id()).orElse("");
        }
    }

    /**
     * Parses a comma-separated list of {@code family[:variant][@target]}, or {@code none}, or {@code all} with optional
     * exclusions: {@code all,-corrupt-file}.
     */
    static FaultSelection parse(FaultCatalog catalog, String list) {
        List<String> tokens = List.of(list.strip().split("\\s*,\\s*", -1));
        if (tokens.contains("none") || tokens.contains("all")) {
            return noneOrAll(catalog, list, tokens);
        }
        Set<Item> items = new LinkedHashSet<>();
        for (String token : tokens) {
            if (token.isEmpty()) {
                throw new UsageException("faults (" + list
                        + ") has an empty item; use none, all or a list such as partition,kill,pause");
            }
            items.add(item(catalog, token));
        }
        return new FaultSelection(List.copyOf(items), false, Set.of(), Set.of());
    }

    private static FaultSelection noneOrAll(FaultCatalog catalog, String list, List<String> tokens) {
        boolean everything = tokens.contains("all");
        if (tokens.size() > 1 && !(everything && tokens.stream().allMatch(FaultSelection::isAllOrExclusion))) {
            throw new UsageException("faults (" + list + ") mixes " + (everything ? "all" : "none")
                    + " with other faults; "
                    + (everything ? "all accepts only exclusions, such as all,-corrupt-file" : "use none alone"));
        }
        if (!everything) {
            return NONE;
        }
        Set<String> excluded = tokens.stream()
                .filter(token -> token.startsWith("-"))
                .map(token -> catalog.family(token.substring(1)).name())
                .collect(Collectors.toSet());
        List<Item> every = catalog.families().stream()
                .filter(family -> !excluded.contains(family.name()))
                .map(family -> new Item(family.name(), Optional.empty(), Optional.empty()))
                .toList();
        return new FaultSelection(every, true, Set.of(), Set.of());
    }

    private static boolean isAllOrExclusion(String token) {
        return token.equals("all") || token.startsWith("-");
    }

    /**
     * Resolves {@code family@target} to the variant named after the target or, if there is none, to all variants that
     * accept the target.
     */
    private static Item targeted(FaultFamily family, Target target) {
        if (family.variant(target.id()).isPresent()) {
            return new Item(family.name(), Optional.of(target.id()), Optional.empty());
        }
        if (family.variants().stream().noneMatch(variant -> variant.targets().contains(target))) {
            throw new UsageException(
                    "fault " + family.name() + " does not support the target " + target.id() + "; use one of "
                            + family.variants().stream()
                                    .map(variant -> FaultLabel.of(family.name(), variant.name()))
                                    .collect(Collectors.joining(", ")));
        }
        return new Item(family.name(), Optional.empty(), Optional.of(target));
    }

    private static Item item(FaultCatalog catalog, String token) {
        int at = token.indexOf('@');
        Optional<Target> target = at < 0 ? Optional.empty() : Optional.of(Target.parse(token.substring(at + 1)));
        String name = at < 0 ? token : token.substring(0, at);
        int colon = name.indexOf(':');
        if (colon < 0) {
            FaultFamily family = catalog.family(name);
            return target.map(nodes -> targeted(family, nodes))
                    .orElseGet(() -> new Item(family.name(), Optional.empty(), Optional.empty()));
        }
        FaultVariant variant = catalog.variant(name.substring(0, colon), name.substring(colon + 1));
        if (target.isPresent() && variant.targets().isEmpty()) {
            throw new UsageException("fault (" + token + ") does not accept @"
                    + target.get().id() + "; use " + FaultLabel.of(name.substring(0, colon), variant.name()));
        }
        return new Item(name.substring(0, colon), Optional.of(variant.name()), target);
    }
}
