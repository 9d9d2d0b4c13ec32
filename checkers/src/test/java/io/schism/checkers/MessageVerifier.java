package io.schism.checkers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a checker's messages are true. Each message pattern is paired with a predicate that verifies the
 * message against the whole history, independently of the checker. A message that matches no pattern fails the test, so
 * every new message needs a pattern and a predicate.
 */
public final class MessageVerifier {
    /** Decides whether a message is true. */
    @FunctionalInterface
    public interface Assertion {
        /**
         * Returns whether the message is true of the whole history.
         *
         * @param match the matched message, with the pattern's capture groups
         */
        boolean holds(CallHistory history, Matcher match);
    }

    private final Map<Pattern, Assertion> assertions = new LinkedHashMap<>();

    /** Registers a message pattern and its predicate. */
    public MessageVerifier add(String pattern, Assertion assertion) {
        assertions.put(Pattern.compile(pattern), assertion);
        return this;
    }

    /** Asserts that the message matches a registered pattern and is true of the history. */
    public void assertTrue(History history, String message) {
        for (Map.Entry<Pattern, Assertion> claim : assertions.entrySet()) {
            Matcher match = claim.getKey().matcher(message);
            if (match.matches()) {
                assertThat(claim.getValue().holds(new CallHistory(history), match))
                        .as("%s\nin %s", message, history.operations())
                        .isTrue();
                return;
            }
        }
        fail("no registered pattern matches this message: " + message);
    }

    /** Asserts that every operation in the evidence occurs unmodified in the history. */
    public static void assertRecorded(History history, Evidence evidence) {
        assertThat(history.operations()).as("%s", evidence).containsAll(evidence.operations());
    }

    /** A client's invocation and its completion, which is null if there was none. */
    public record Call(Operation invocation, @Nullable Operation completion) {
        public boolean ok() {
            return completion != null && completion.type() == Operation.Type.OK;
        }

        public boolean failed() {
            return completion != null && completion.type() == Operation.Type.FAIL;
        }

        /** Returns the index of the completion, or {@code Long.MAX_VALUE} if the call is indeterminate. */
        public long end() {
            return ok() || failed() ? completion().index() : Long.MAX_VALUE;
        }

        public long begin() {
            return invocation.index();
        }

        /** Returns the value of the {@code ok} completion, or null if there is none. */
        public @Nullable Object response() {
            return ok() ? completion().value() : null;
        }

        @Override
        public Operation completion() {
            return completion == null ? invocation : completion;
        }

        boolean is(String f, @Nullable Object value) {
            return invocation.f().equals(f)
                    && String.valueOf(invocation.value()).equals(String.valueOf(value));
        }
    }

    /** A history, as a list of calls. */
    public static final class CallHistory {
        private final List<Call> calls = new ArrayList<>();

        public CallHistory(History history) {
            for (int index = 0; index < history.size(); index++) {
                Operation invocation = history.get(index);
                if (invocation.type() == Operation.Type.INVOKE && invocation.ofClient()) {
                    int pair = history.pairOf(index);
                    calls.add(new Call(invocation, pair == History.NONE ? null : history.get(pair)));
                }
            }
        }

        public List<Call> calls() {
            return calls;
        }

        /** Returns the calls of a function that did not fail. */
        public List<Call> effective(String f) {
            return calls.stream()
                    .filter(call -> call.invocation().f().equals(f) && !call.failed())
                    .toList();
        }

        /** Returns the calls of a function that completed with {@code ok}. */
        public List<Call> ok(String f) {
            return effective(f).stream().filter(Call::ok).toList();
        }
    }
}
