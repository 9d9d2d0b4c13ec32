package io.schism.nemesis.catalog;

import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.nemesis.schedule.Target;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What {@code --faults} asks for, checked against a catalog by {@link FaultCatalog#parse}.
 *
 * @param items in the order asked for; empty means no faults
 * @param everything whether {@code all} was asked for: then what cannot be had here is left out instead of refused
 * @param targets whom faults may hit, from {@code --targets}; empty leaves that to the profile
 * @param onlyNamed variants that are left out unless they are named or everything is asked for, such as {@code partition:client-node}
 */
public record FaultSelection(List<Item> items, boolean everything, Set<Target> targets, Set<String> onlyNamed) {
    public FaultSelection {
        items = List.copyOf(items);
        targets = Set.copyOf(targets);
        onlyNamed = Set.copyOf(onlyNamed);
    }

    /** No faults. */
    public static final FaultSelection NONE = new FaultSelection(List.of(), false, Set.of(), Set.of());

    /** The same, hitting only these; none given leaves it to the profile. */
    public FaultSelection hitting(Set<Target> only) {
        return new FaultSelection(items, everything, only, onlyNamed);
    }

    /** The same, but these variants must be named. */
    public FaultSelection leavingOut(Set<String> unlessNamed) {
        return new FaultSelection(items, everything, targets, unlessNamed);
    }

    /**
     * One item: {@code kill}, {@code partition@leader}, {@code clock:bump@leader}.
     *
     * @param fault the family
     * @param variant the one variant asked for, or empty for those that the profile takes
     * @param target whom to hit, or empty for whom the profile hits
     */
    public record Item(String fault, Optional<String> variant, Optional<Target> target) {
        @Override
        public String toString() {
            return FaultLabel.of(fault, variant.orElse(""))
                    + target.map(whom -> "@" + whom.word()).orElse("");
        }
    }

    /** Reads {@code family[:variant][@target]}, separated by commas; or {@code none}; or {@code all}, without some: {@code all,-corrupt-file}. */
    static FaultSelection parse(FaultCatalog catalog, String list) {
        List<String> words = List.of(list.strip().split("\\s*,\\s*", -1));
        if (words.contains("none") || words.contains("all")) {
            return noneOrAll(catalog, list, words);
        }
        Set<Item> items = new LinkedHashSet<>();
        for (String word : words) {
            if (word.isEmpty()) {
                throw new IllegalArgumentException("faults (" + list
                        + ") has an empty item; write none, all or a list such as partition,kill,pause");
            }
            items.add(item(catalog, word));
        }
        return new FaultSelection(List.copyOf(items), false, Set.of(), Set.of());
    }

    private static FaultSelection noneOrAll(FaultCatalog catalog, String list, List<String> words) {
        boolean everything = words.contains("all");
        if (words.size() > 1 && !(everything && words.stream().allMatch(FaultSelection::allOrWithout))) {
            throw new IllegalArgumentException(
                    "faults (" + list + ") mixes " + (everything ? "all" : "none") + " with others; "
                            + (everything ? "only all,-corrupt-file and the like can be" : "it must stand alone"));
        }
        if (!everything) {
            return NONE;
        }
        Set<String> without = words.stream()
                .filter(word -> word.startsWith("-"))
                .map(word -> catalog.family(word.substring(1)).name())
                .collect(Collectors.toSet());
        List<Item> every = catalog.families().stream()
                .filter(family -> !without.contains(family.name()))
                .map(family -> new Item(family.name(), Optional.empty(), Optional.empty()))
                .toList();
        return new FaultSelection(every, true, Set.of(), Set.of());
    }

    private static boolean allOrWithout(String word) {
        return word.equals("all") || word.startsWith("-");
    }

    /** Resolves {@code family@target} to the variant named after the target, or else to all variants that accept it. */
    private static Item targeted(FaultFamily family, Target target) {
        if (family.variant(target.word()).isPresent()) {
            return new Item(family.name(), Optional.of(target.word()), Optional.empty());
        }
        if (family.variants().stream().noneMatch(variant -> variant.targets().contains(target))) {
            throw new IllegalArgumentException(
                    "fault " + family.name() + " does not support the target " + target.word() + "; use one of "
                            + family.variants().stream()
                                    .map(variant -> FaultLabel.of(family.name(), variant.name()))
                                    .collect(Collectors.joining(", ")));
        }
        return new Item(family.name(), Optional.empty(), Optional.of(target));
    }

    private static Item item(FaultCatalog catalog, String word) {
        int at = word.indexOf('@');
        Optional<Target> target = at < 0 ? Optional.empty() : Optional.of(Target.parse(word.substring(at + 1)));
        String what = at < 0 ? word : word.substring(0, at);
        int colon = what.indexOf(':');
        if (colon < 0) {
            FaultFamily family = catalog.family(what);
            return target.map(nodes -> targeted(family, nodes))
                    .orElseGet(() -> new Item(family.name(), Optional.empty(), Optional.empty()));
        }
        FaultVariant variant = catalog.variant(what.substring(0, colon), what.substring(colon + 1));
        if (target.isPresent() && variant.targets().isEmpty()) {
            throw new IllegalArgumentException("fault (" + word + ") says by its variant which nodes are hit; leave @"
                    + target.get().word() + " out");
        }
        return new Item(what.substring(0, colon), Optional.of(variant.name()), target);
    }
}
