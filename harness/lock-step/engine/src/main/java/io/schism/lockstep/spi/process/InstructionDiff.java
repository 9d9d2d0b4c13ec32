package io.schism.lockstep.spi.process;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Matches the instructions of two versions of a method by a weighted longest common subsequence. */
final class InstructionDiff {

    /**
     * Bounds the table of a generated method to 16 MB. The instructions of a larger one match only if they are unique.
     */
    private static final long MAX_CELLS = 4_000_000;

    /** An instruction on an unchanged line outweighs a similar one, such as the same getter in a new log statement. */
    private static final int SAME_LINE_WEIGHT = 3;

    private InstructionDiff() {}

    /**
     * An instruction in a form that does not depend on the build.
     *
     * @param line the texts of all instructions of its source line
     */
    record Token(String text, List<String> line) {}

    /** Returns the index on the right for each index on the left that has exactly one best match. */
    static Map<Integer, Integer> match(List<Token> left, List<Token> right) {
        Map<Integer, Integer> matches = new HashMap<>();
        if (left.equals(right)) {
            IntStream.range(0, left.size()).forEach(index -> matches.put(index, index));
            return matches;
        }
        if ((long) left.size() * right.size() <= MAX_CELLS) {
            // Matching as early and as late as possible gives different results wherever the choice is arbitrary.
            Map<Integer, Integer> early = earliest(left, right);
            earliest(reversed(left), reversed(right))
                    .forEach((i, j) -> matches.put(left.size() - 1 - i, right.size() - 1 - j));
            matches.entrySet().retainAll(early.entrySet());
        }
        addMoved(left, right, matches);
        return matches;
    }

    private static Map<Integer, Integer> earliest(List<Token> left, List<Token> right) {
        int[][] best = new int[left.size() + 1][right.size() + 1];
        for (int i = left.size() - 1; i >= 0; i--) {
            for (int j = right.size() - 1; j >= 0; j--) {
                int skipping = Math.max(best[i + 1][j], best[i][j + 1]);
                best[i][j] = Math.max(skipping, best[i + 1][j + 1] + weight(left.get(i), right.get(j)));
            }
        }
        Map<Integer, Integer> matches = new HashMap<>();
        int i = 0;
        int j = 0;
        while (i < left.size() && j < right.size()) {
            int weight = weight(left.get(i), right.get(j));
            if (weight > 0 && best[i][j] == best[i + 1][j + 1] + weight) {
                matches.put(i++, j++);
            } else if (best[i][j] == best[i + 1][j]) {
                i++;
            } else {
                j++;
            }
        }
        return matches;
    }

    private static int weight(Token one, Token other) {
        if (!one.text().equals(other.text())) {
            return 0;
        }
        return one.line().equals(other.line()) ? SAME_LINE_WEIGHT : 1;
    }

    private static List<Token> reversed(List<Token> tokens) {
        List<Token> copy = new ArrayList<>(tokens);
        Collections.reverse(copy);
        return copy;
    }

    /** Matches the instructions of lines that have moved, if each remains exactly once on both sides. */
    private static void addMoved(List<Token> left, List<Token> right, Map<Integer, Integer> matches) {
        Map<Token, List<Integer>> onRight = remaining(right, new HashSet<>(matches.values()));
        remaining(left, matches.keySet()).forEach((token, indexes) -> {
            List<Integer> candidates = onRight.getOrDefault(token, List.of());
            if (indexes.size() == 1 && candidates.size() == 1) {
                matches.put(indexes.get(0), candidates.get(0));
            }
        });
    }

    private static Map<Token, List<Integer>> remaining(List<Token> tokens, Set<Integer> matched) {
        return IntStream.range(0, tokens.size())
                .filter(index -> !matched.contains(index))
                .boxed()
                .collect(Collectors.groupingBy(tokens::get));
    }
}
