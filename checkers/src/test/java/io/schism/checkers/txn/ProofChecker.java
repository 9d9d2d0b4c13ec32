package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Verifies the proof by cases that explains a {@code no-version-order} anomaly: every stated fact is true of the
 * history, the facts of each case form a cycle, and the cases cover every order of the writes.
 */
final class ProofChecker {
    private record Before(String first, String key, String second) {
        Before reversed() {
            return new Before(second, key, first);
        }
    }

    private final History history;
    private final Map<String, Integer> invocations = new HashMap<>();

    private ProofChecker(History history) {
        this.history = history;
    }

    static void verify(History history, Evidence evidence) {
        ProofChecker checker = new ProofChecker(history);
        String text = evidence.explanation();
        find("(T\\d+) = process \\d+, operations? (\\d+)", text)
                .forEach(let -> checker.invocations.put(let.group(1), Integer.valueOf(let.group(2))));
        List<List<Before>> cases = new ArrayList<>();
        for (MatchResult line : find("  - (?:in every order,|if (.*), then) (.*)\\.\n", text)) {
            List<Before> assumed =
                    find("(T\\d+) wrote key (\\w+) before (T\\d+)", String.valueOf(line.group(1))).stream()
                            .map(pair -> new Before(pair.group(1), pair.group(2), pair.group(3)))
                            .toList();
            cases.add(assumed);
            String[] facts = line.group(2).split(", (yet )?(?=T\\d)");
            for (int i = 0; i < facts.length; i++) {
                List<MatchResult> names = find("T\\d+", facts[i]);
                String to = names.get(1).group();
                assertThat(facts[(i + 1) % facts.length]).as(text).matches(to + "\\D.*");
                assertThat(checker.holds(facts[i], names.get(0).group(), to, assumed))
                        .as("%s in %s", facts[i], text)
                        .isTrue();
            }
        }
        assertThat(cover(cases)).as(text).isTrue();
    }

    private static List<MatchResult> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }

    private static boolean cover(List<List<Before>> cases) {
        if (cases.isEmpty() || cases.contains(List.<Before>of())) {
            return !cases.isEmpty();
        }
        Before split = cases.get(0).get(0);
        return Stream.of(split, split.reversed())
                .allMatch(chosen -> cover(cases.stream()
                        .filter(assumed -> !assumed.contains(chosen.reversed()))
                        .map(assumed -> assumed.stream()
                                .filter(pair -> !pair.equals(chosen))
                                .toList())
                        .toList()));
    }

    private boolean holds(String fact, String from, String to, List<Before> assumed) {
        if (!fact.contains(" key ")) {
            return last(from).type() == Operation.Type.OK
                    && last(from).index() < invocations.get(to)
                    && (fact.endsWith("was invoked") || last(from).process() == last(to).process());
        }
        String key = find("key (\\w+)", fact).get(0).group(1);
        if (fact.contains("was read by")) {
            return reads(to, key).anyMatch(read -> writes(from, key).anyMatch(read::contains));
        }
        if (writes(to, key).findAny().isEmpty()) {
            return false;
        }
        if (fact.contains("precedes")) {
            return writes(from, key).findAny().isPresent()
                    && (fact.endsWith(")") || assumed.contains(new Before(from, key, to)));
        }
        return reads(from, key).anyMatch(read -> {
            List<Object> others = new ArrayList<>(read);
            others.removeAll(writes(from, key).toList());
            return others.isEmpty()
                    || assumed.stream()
                            .anyMatch(pair -> pair.equals(new Before(pair.first(), key, to))
                                    && writes(pair.first(), key).anyMatch(others.get(others.size() - 1)::equals));
        });
    }

    private Operation last(String name) {
        int invocation = Objects.requireNonNull(invocations.get(name), name);
        return history.get(Math.max(invocation, history.pairOf(invocation)));
    }

    private Stream<Object> values(String name, String key, boolean read) {
        return ((List<?>) Objects.requireNonNull(last(name).value()))
                .stream()
                        .map(mop -> (List<?>) mop)
                        .filter(mop -> mop.get(0).equals("r") == read && key.equals(String.valueOf(mop.get(1))))
                        .map(mop -> (Object) mop.get(2));
    }

    private Stream<Object> writes(String name, String key) {
        return values(name, key, false);
    }

    private Stream<List<?>> reads(String name, String key) {
        return values(name, key, true)
                .map(value -> value instanceof List<?> list
                        ? list
                        : Stream.ofNullable(value).toList());
    }
}
