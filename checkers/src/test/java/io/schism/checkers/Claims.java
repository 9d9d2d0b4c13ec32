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
 * Verifies that a checker's messages are true. Each message pattern is paired with a simple, independent predicate on
 * the whole history. A message that matches no pattern fails the test, so every new message needs a pattern and a
 * predicate.
 */
public final class Claims {
    /** Decides whether a message is true. */
    @FunctionalInterface
    public interface Truth {
        /**
         * Returns whether the message is true of the whole history.
         *
         * @param said the matched message, with the pattern's capture groups
         */
        boolean holds(Facts history, Matcher said);
    }

    private final Map<Pattern, Truth> truths = new LinkedHashMap<>();

    /** Registers a message pattern and its predicate. */
    public Claims add(String pattern, Truth truth) {
        truths.put(Pattern.compile(pattern), truth);
        return this;
    }

    /** Asserts that the message matches a registered pattern and is true of the history. */
    public void demand(History history, String sentence) {
        for (Map.Entry<Pattern, Truth> claim : truths.entrySet()) {
            Matcher said = claim.getKey().matcher(sentence);
            if (said.matches()) {
                assertThat(claim.getValue().holds(new Facts(history), said))
                        .as("%s\nin %s", sentence, history.operations())
                        .isTrue();
                return;
            }
        }
        fail("no registered pattern matches this message: " + sentence);
    }

    /** Asserts that every operation in the evidence occurs unmodified in the history. */
    public static void demandRecorded(History history, Evidence evidence) {
        assertThat(history.operations()).as("%s", evidence).containsAll(evidence.operations());
    }

    /** A client's invocation and its completion, which is null if there was none. */
    public record Call(Operation begun, @Nullable Operation ended) {
        public boolean ok() {
            return ended != null && ended.type() == Operation.Type.OK;
        }

        public boolean failed() {
            return ended != null && ended.type() == Operation.Type.FAIL;
        }

        /** Returns the index of the completion, or {@code Long.MAX_VALUE} if the call is indeterminate. */
        public long end() {
            return ok() || failed() ? ended().index() : Long.MAX_VALUE;
        }

        public long begin() {
            return begun.index();
        }

        /** Returns the value of the {@code ok} completion, or null if there is none. */
        public @Nullable Object answer() {
            return ok() ? ended().value() : null;
        }

        @Override
        public Operation ended() {
            return ended == null ? begun : ended;
        }

        boolean is(String f, @Nullable Object value) {
            return begun.f().equals(f) && String.valueOf(begun.value()).equals(String.valueOf(value));
        }
    }

    /** A history, as a list of calls. */
    public static final class Facts {
        private final List<Call> calls = new ArrayList<>();

        public Facts(History history) {
            for (int position = 0; position < history.size(); position++) {
                Operation begun = history.get(position);
                if (begun.type() == Operation.Type.INVOKE && begun.ofClient()) {
                    int pair = history.pairOf(position);
                    calls.add(new Call(begun, pair == History.NONE ? null : history.get(pair)));
                }
            }
        }

        public List<Call> calls() {
            return calls;
        }

        /** Returns the calls of a function that did not fail. */
        public List<Call> effective(String f) {
            return calls.stream()
                    .filter(call -> call.begun().f().equals(f) && !call.failed())
                    .toList();
        }

        /** Returns the calls of a function that completed with {@code ok}. */
        public List<Call> ok(String f) {
            return effective(f).stream().filter(Call::ok).toList();
        }
    }
}
