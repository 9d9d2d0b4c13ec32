package io.schism.api.spi.shrink;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Delta debugging (Zeller and Hildebrandt, 2002) that only removes: it tries each chunk of an input once, and then
 * halves the size of the chunks. It goes from the end to the start, because late elements rarely cause a failure.
 */
public final class DeltaDebugging {
    private DeltaDebugging() {}

    /** Tests a part of a failing list. */
    @FunctionalInterface
    public interface SubsetTest<T, X extends Exception> {
        /** Returns whether these elements still reproduce the failure. */
        boolean reproduces(List<T> subset) throws X;
    }

    /** A failing input that runs its own trials, and can therefore run several at once. */
    public interface Reducible<X extends Exception> {
        /** Returns the indices of the elements that may be removed, in ascending order. */
        List<Integer> removable();

        /**
         * Removes the first of these chunks without which the input still fails. Later elements may be removed with it,
         * or get other indices.
         *
         * @return the index of that chunk in the list, or -1 if each is needed
         */
        int removeFirstUnneeded(List<List<Integer>> chunks) throws X;
    }

    /** Returns the needed elements in their original order. Runs one test at a time, starting with halves. */
    public static <T, X extends Exception> List<T> of(List<T> elements, SubsetTest<T, X> test) throws X {
        ReducibleList<T, X> list = new ReducibleList<>(elements, test);
        reduce(list, (elements.size() + 1) / 2);
        return list.remaining;
    }

    /** Repeats {@link #of} until it removes nothing, because one removal can make another possible. */
    public static <T, X extends Exception> List<T> minimal(List<T> elements, SubsetTest<T, X> test) throws X {
        List<T> fewer = of(elements, test);
        return fewer.size() < elements.size() ? minimal(fewer, test) : fewer;
    }

    /** Reduces an input, starting with chunks of up to a quarter of it. */
    public static <X extends Exception> void reduce(Reducible<X> input) throws X {
        reduce(input, Math.max(1, Integer.highestOneBit(input.removable().size()) / 4));
    }

    /** Reduces an input, starting with chunks of this many elements. */
    public static <X extends Exception> void reduce(Reducible<X> input, int firstSize) throws X {
        for (int size = firstSize; size > 0; size /= 2) {
            List<List<Integer>> untried = chunksFromEnd(input.removable(), size);
            while (!untried.isEmpty()) {
                int removed = input.removeFirstUnneeded(untried);
                untried = removed < 0 ? List.of() : untried.subList(removed + 1, untried.size());
            }
        }
    }

    private static List<List<Integer>> chunksFromEnd(List<Integer> indices, int size) {
        List<List<Integer>> chunks = new ArrayList<>();
        for (int end = indices.size(); end > 0; end -= size) {
            chunks.add(indices.subList(Math.max(0, end - size), end));
        }
        return chunks;
    }

    private static final class ReducibleList<T, X extends Exception> implements Reducible<X> {
        private final SubsetTest<T, X> test;
        private List<T> remaining;

        ReducibleList(List<T> elements, SubsetTest<T, X> test) {
            this.remaining = elements;
            this.test = test;
        }

        @Override
        public List<Integer> removable() {
            return IntStream.range(0, remaining.size()).boxed().toList();
        }

        @Override
        public int removeFirstUnneeded(List<List<Integer>> chunks) throws X {
            for (int i = 0; i < chunks.size(); i++) {
                int start = chunks.get(i).get(0);
                List<T> rest = new ArrayList<>(remaining);
                rest.subList(start, start + chunks.get(i).size()).clear();
                if (test.reproduces(rest)) {
                    remaining = rest;
                    return i;
                }
            }
            return -1;
        }
    }
}
