package io.schism.lockstep.spi.change;

import io.schism.lockstep.spi.process.LineProbes;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import shaded.schism.com.github.difflib.DiffUtils;
import shaded.schism.com.github.difflib.patch.AbstractDelta;
import shaded.schism.com.github.difflib.patch.DeltaType;
import shaded.schism.com.github.difflib.patch.Patch;
import shaded.schism.org.objectweb.asm.tree.ClassNode;

/**
 * Finds the changed lines of one top-level class and the classes in it. Methods are paired by signature, then by name,
 * then by body, and each pair is compared line by line, as {@code diff} would. Immutable.
 */
final class BytecodeDiff {
    private final Set<LineProbes.Position> changed = new LinkedHashSet<>();

    /** The methods that have no partner yet. */
    private final Map<String, List<CodeFragment>> oldMethods;

    private final Map<String, List<CodeFragment>> newMethods;

    BytecodeDiff(Map<String, ClassNode> before, Map<String, ClassNode> after) {
        boolean named = namesVariables(before) && namesVariables(after);
        oldMethods = new FragmentReader(before, named).methods();
        newMethods = new FragmentReader(after, named).methods();
        pairBy((signature, body) -> signature);
        pairBy((signature, body) -> signature.substring(0, signature.indexOf('(')));
        pairBy((signature, body) -> operations(body));
        newMethods.values().forEach(this::mark);
    }

    /** Returns the lines that were added or modified, and for each deletion a line next to it. */
    Set<LineProbes.Position> changed() {
        return Collections.unmodifiableSet(changed);
    }

    int removedMethods() {
        return oldMethods.size();
    }

    private static boolean namesVariables(Map<String, ClassNode> nest) {
        return nest.values().stream()
                .flatMap(type -> type.methods.stream())
                .anyMatch(method -> method.localVariables != null && !method.localVariables.isEmpty());
    }

    private void pairBy(BiFunction<String, List<CodeFragment>, Object> key) {
        Map<Object, String> candidates = new HashMap<>();
        oldMethods.forEach((signature, body) -> candidates.putIfAbsent(key.apply(signature, body), signature));
        new LinkedHashMap<>(newMethods).forEach((signature, body) -> {
            String partner = candidates.remove(key.apply(signature, body));
            if (partner != null) {
                newMethods.remove(signature);
                compare(Objects.requireNonNull(oldMethods.remove(partner)), body);
            }
        });
    }

    private void compare(List<CodeFragment> before, List<CodeFragment> after) {
        NavigableMap<Integer, Integer> matches = commonSubsequence(before, after);
        Map<CodeFragment, CodeFragment> partners = new LinkedHashMap<>();
        matches.forEach((i, j) -> partners.put(before.get(i), after.get(j)));
        boolean sameOperations = operations(before).equals(operations(after));
        if (!sameOperations) {
            matches.put(before.size(), after.size());
            markGaps(before, after, matches);
        }
        Set<CodeFragment> kept = new HashSet<>(partners.values());
        partners.forEach((old, current) -> {
            if (jumpsElsewhere(old, current, partners, kept)
                    || (sameOperations && !old.context.equals(current.context))) {
                changed.add(current.position);
            }
        });
    }

    /** Returns the new index for each old index in a longest common subsequence. */
    private static NavigableMap<Integer, Integer> commonSubsequence(
            List<CodeFragment> before, List<CodeFragment> after) {
        Patch<String> patch = DiffUtils.diff(
                before.stream().map(CodeFragment::text).toList(),
                after.stream().map(CodeFragment::text).toList(),
                true);
        NavigableMap<Integer, Integer> matches = new TreeMap<>();
        for (AbstractDelta<String> delta : patch.getDeltas()) {
            for (int i = 0;
                    delta.getType() == DeltaType.EQUAL && i < delta.getSource().size();
                    i++) {
                matches.put(
                        delta.getSource().getPosition() + i, delta.getTarget().getPosition() + i);
            }
        }
        return matches;
    }

    private void markGaps(List<CodeFragment> before, List<CodeFragment> after, NavigableMap<Integer, Integer> matches) {
        int oldStart = 0;
        int newStart = 0;
        for (Map.Entry<Integer, Integer> match : matches.entrySet()) {
            List<CodeFragment> removed = before.subList(oldStart, match.getKey());
            List<CodeFragment> added = after.subList(newStart, match.getValue());
            // The same operations may only be divided into lines differently.
            if (!operations(removed).equals(operations(added))) {
                mark(added.isEmpty() ? List.of(neighborOf(removed.get(0), after, newStart)) : added);
            }
            oldStart = match.getKey() + 1;
            newStart = match.getValue() + 1;
        }
    }

    /**
     * Returns the line after a deletion, or the one before if it ended a branch, since other paths reach the next line
     * too.
     */
    private static CodeFragment neighborOf(CodeFragment deleted, List<CodeFragment> body, int next) {
        boolean endedBranch = next == body.size() || (next > 0 && body.get(next).isTarget && !deleted.isTarget);
        return body.get(endedBranch ? next - 1 : next);
    }

    /**
     * Detects a moved brace, or a {@code break} in place of a {@code continue}. A jump to changed code is no change
     * itself.
     */
    private static boolean jumpsElsewhere(
            CodeFragment old, CodeFragment current, Map<CodeFragment, CodeFragment> partners, Set<CodeFragment> kept) {
        for (int i = 0; i < Math.min(old.targets.size(), current.targets.size()); i++) {
            CodeFragment expected = partners.get(old.targets.get(i));
            CodeFragment actual = current.targets.get(i);
            if (expected != null && kept.contains(actual) && !expected.position.equals(actual.position)) {
                return true;
            }
        }
        return false;
    }

    private void mark(List<CodeFragment> fragments) {
        fragments.forEach(fragment -> changed.add(fragment.position));
    }

    private static List<String> operations(List<CodeFragment> fragments) {
        return fragments.stream()
                .flatMap(fragment -> fragment.operations.stream())
                .toList();
    }
}
