package io.schism.checkers.linear;

import io.schism.checkers.Verdict;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a linearizability search on one key.
 *
 * @param verdict valid or invalid; a search that cannot decide throws instead
 * @param failing the history index of the completion at which the search failed, or -1 if unknown
 * @param first whether the calls are known to be linearizable before that completion
 * @param core the invocation indexes of a few calls that form a violation together with the writers of the values they
 *     observed; null if unknown
 * @param states up to {@link #MAX_STATES} states that were possible just before the failing completion, if known
 * @param configurations the number of configurations explored
 */
record SearchResult(
        Verdict verdict,
        int failing,
        boolean first,
        @Nullable List<Integer> core,
        List<Object> states,
        long configurations) {
    /** The maximum number of states kept as evidence. */
    static final int MAX_STATES = 16;

    static SearchResult valid(long configurations) {
        return new SearchResult(Verdict.VALID, -1, false, null, List.of(), configurations);
    }

    /** Returns an invalid result for a search that failed at the completion with the given history index. */
    static SearchResult invalid(int failing, List<Object> states, long configurations) {
        return new SearchResult(Verdict.INVALID, failing, true, null, states, configurations);
    }

    /** Returns an invalid result that is caused by the given calls. */
    static SearchResult invalidBecauseOf(Calls calls, int... core) {
        List<Integer> indexes =
                Arrays.stream(core).mapToObj(call -> calls.invoked(call)).toList();
        return new SearchResult(Verdict.INVALID, -1, false, indexes, List.of(), 0);
    }

    /** Returns this result with the history index of a completion before which the calls are linearizable. */
    SearchResult failingAt(int index) {
        return new SearchResult(verdict, index, true, core, states, configurations);
    }

    /** Returns this result for calls that may have another violation before the failing completion. */
    SearchResult perhapsNotFirst() {
        return new SearchResult(verdict, failing, false, core, states, configurations);
    }

    /** Returns this result for the same calls at other history indexes. */
    SearchResult relocate(Calls from, Calls to) {
        return new SearchResult(
                verdict,
                failing < 0 ? failing : to.returned(from.returnedAt(failing)),
                first,
                core == null
                        ? null
                        : core.stream()
                                .map(index -> to.invoked(from.invokedAt(index)))
                                .toList(),
                states,
                configurations);
    }

    boolean isInvalid() {
        return verdict == Verdict.INVALID;
    }
}
