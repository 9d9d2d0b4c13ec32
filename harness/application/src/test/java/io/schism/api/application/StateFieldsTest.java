package io.schism.api.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.OperationJson;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class StateFieldsTest {
    private record Account(long balance, Object extra) {}

    private static StateFields read(Object value, String... ignored) {
        return FieldReader.readPlain(value, Set.of(ignored));
    }

    private static List<String> differences(Object expected, Object actual) {
        return read(expected).differences(read(actual)).stream()
                .map(FieldDifference::describe)
                .toList();
    }

    @Test
    void namesPathAndFieldOfDifference() {
        assertThat(read(Map.of("alice", new Account(5, null))).differences(read(Map.of("alice", new Account(3, null)))))
                .containsExactly(new FieldDifference(
                        "[alice].balance", "Account.balance", List.of("Account.balance"), "5", "3"));
    }

    @Test
    void ignoresNestedFieldOnlyAtItsPath() {
        record Pair(Account own, Account extra) {}
        Pair expected = new Pair(new Account(1, null), new Account(3, null));
        Pair actual = new Pair(new Account(2, null), new Account(4, null));
        assertThat(read(expected).differences(read(actual)))
                .extracting(FieldDifference::field)
                .containsExactly("extra.balance", "own.balance");
        assertThat(read(expected, "extra.balance").differences(read(actual, "extra.balance")))
                .extracting(FieldDifference::path)
                .containsExactly("own.balance");
    }

    @Test
    void namesAFieldThatSeveralPathsReachOnceAndNarrowly() {
        record Owner(Account current, Account closed) {}
        record Registry(Owner owner, List<Owner> all) {}
        IntFunction<Registry> registry = balance -> {
            Owner owner = new Owner(new Account(balance, null), new Account(balance * 10L, null));
            return new Registry(owner, List.of(owner));
        };
        assertThat(read(registry.apply(1)).differences(read(registry.apply(2))))
                .extracting(FieldDifference::field)
                .containsExactly("Owner.closed.balance", "Owner.current.balance");
        assertThat(read(registry.apply(1), "Owner.closed.balance")
                        .differences(read(registry.apply(2), "Owner.closed.balance")))
                .extracting(FieldDifference::field)
                .containsExactly("Owner.current.balance");
    }

    @Test
    void readsFieldsThatSubclassAddsToCollection() {
        @SuppressWarnings("serial")
        class Table extends HashMap<String, String> {
            long nextId;
        }
        Table used = new Table();
        used.nextId++;
        assertThat(differences(used, new Table())).containsExactly("nextId is 0 instead of 1");
    }

    @Test
    void comparesOrderOfListsButNotOfSets() {
        assertThat(differences(List.of(1, 2), List.of(2, 1))).containsExactly("[0] is 2 instead of 1");
        assertThat(differences(new LinkedHashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1))))
                .isEmpty();
    }

    @Test
    void takesNullForEmptyCollectionButNotForMissingKey() {
        assertThat(differences(new Account(1, null), new Account(1, List.of()))).isEmpty();
        assertThat(differences(Map.of("alice", List.of()), Map.of()))
                .containsExactly("[alice] is absent instead of empty");
    }

    @Test
    void leavesOutMachineryButReadsAtomics() {
        assertThat(differences(
                        new Account(1, new ReentrantLock()),
                        new Account(1, Path.of("").toAbsolutePath())))
                .isEmpty();
        assertThat(differences(new AtomicReference<>(new AtomicLong(1)), new AtomicReference<>(new AtomicLong(2))))
                .containsExactly("the state is 2 instead of 1");
    }

    @Test
    void countsMembersThatDifferOnlyInIgnoredField() {
        StateFields two = read(Set.of(new Account(1, "a"), new Account(1, "b")), "extra");
        assertThat(two)
                .isEqualTo(read(Set.of(new Account(1, "c"), new Account(1, "d")), "Account.extra"))
                .isNotEqualTo(read(Set.of(new Account(1, "a")), "extra"));
    }

    @Test
    void readsCycleAndSurvivesJson() {
        List<Object> owners = new ArrayList<>();
        owners.add(new Account(1, owners));
        StateFields state = read(owners);
        assertThat(StateFields.fromJson(OperationJson.readValue(OperationJson.text(state.toJson()))))
                .isEqualTo(state);
    }

    @Test
    void showsWhereLongValuesDifferWithoutControlCharacters() {
        String common = "x".repeat(1_000);
        assertThat(differences(common + "a", common + "\033b").get(0))
                .hasSizeLessThan(200)
                .contains("x?b", "xa");
    }
}
