package io.schism.results.cluster;

import io.schism.checkers.Amounts;
import io.schism.checkers.history.Operation;
import io.schism.results.figures.RecordedCall;
import io.schism.results.timeline.OperationText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Says what a call answered when its evidence has only the part of the answer that matters. Stateless. */
final class ShortAnswer {
    private ShortAnswer() {}

    /**
     * The call in words: {@code read → 57 elements, without 14}.
     *
     * @param shown as in the evidence
     * @param whole what was really answered, or null when nobody knows
     * @param details of the evidence; {@code element} is what it is about
     */
    static String words(RecordedCall shown, @Nullable Operation whole, Map<String, @Nullable Object> details) {
        Operation answer = shown.completion();
        boolean tells = answer != null && answer.value() instanceof Map<?, ?> told && told.containsKey("elements");
        if (whole == null || answer == null || tells || Objects.equals(whole.value(), answer.value())) {
            return OperationText.withKey(shown);
        }
        if (!(whole.value() instanceof List<?> all)
                || !(answer.value() instanceof List<?> some)
                || !all.containsAll(some)) {
            return OperationText.withKey(shown) + " (shortened)";
        }
        Object element = details.get("element");
        String about = !some.isEmpty()
                ? ", with " + OperationText.value(some)
                : element == null ? "" : ", without " + OperationText.value(element);
        Object key = shown.invocation().key();
        return (key == null ? "" : "key " + OperationText.value(key) + ": ")
                + shown.invocation().f() + " → " + Amounts.count(all.size(), "element") + about;
    }
}
