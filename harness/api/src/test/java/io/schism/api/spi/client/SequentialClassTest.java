package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SequentialClassTest {

    static class Readable {
        long value;

        public long get() {
            return value;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Readable that && value == that.value;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(value);
        }
    }

    interface Addable {
        void add(long amount);

        default void increment() {
            add(1);
        }
    }

    static class Counter extends Readable implements Addable {
        @Override
        public void add(long amount) {
            value += amount;
        }
    }

    public static class PublicCounter extends Counter {}

    static class Formatter extends Readable implements Function<String, String> {
        @Override
        public String apply(String prefix) {
            return prefix + value;
        }
    }

    interface Labeled<T> {
        T label(T prefix);
    }

    static class Label extends Readable implements Labeled<String> {
        @Override
        public String label(String prefix) {
            return prefix + value;
        }

        public String toString(boolean hex) {
            return Long.toString(value, hex ? 16 : 10);
        }
    }

    static class Overloaded extends Counter {
        public void add() {
            add(1);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Counter.class, PublicCounter.class})
    void includesInheritedAndDefaultMethods(Class<?> type) {
        assertThat(new SequentialClass(type).methods())
                .extracting(Method::getName)
                .containsExactly("add", "get", "increment");
    }

    @ParameterizedTest
    @CsvSource({"1, VALID", "-1, INVALID"})
    void checksTheResultOfAnInheritedMethod(long read, Verdict expected) {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Operation.Type.INVOKE, "increment", null, List.of(), null),
                new Operation(1, 1, 0, Operation.Type.OK, "increment", null, null, null),
                new Operation(2, 2, 0, Operation.Type.INVOKE, "get", null, List.of(), null),
                new Operation(3, 3, 0, Operation.Type.OK, "get", null, read, null)));

        CheckResult result = Linearizable.of(new SequentialClass(Counter.class)).check(history, Budget.ofDefaults());

        assertThat(result.verdict()).isEqualTo(expected);
    }

    @Test
    void omitsOnlyBridgesAndTheMethodsOfObject() {
        assertThat(new SequentialClass(Label.class).methods())
                .extracting(Method::getName)
                .containsExactly("get", "label", "toString");
    }

    @Test
    void rejectsOverloads() {
        assertThatThrownBy(() -> new SequentialClass(Overloaded.class))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("Overloaded.add is overloaded");
    }

    @Test
    void rejectsAnInheritedMethodThatCannotBeCalled() {
        assertThatThrownBy(() -> new SequentialClass(Formatter.class))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("takes a Function");
    }
}
