package io.schism.results.cluster;

import io.schism.checkers.Amounts;
import io.schism.checkers.history.Operation;
import io.schism.results.figures.RecordedCall;
import io.schism.results.timeline.OperationText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes a call whose response the checker has abbreviated in the evidence. Stateless. */
final class ShortAnswer {
    private ShortAnswer() {}

    /**
     * Describes the call: {@code read → 57 elements, without 14}.
     *
     * @param shown the call as it appears in the evidence
     * @param whole the full response, or null if unknown
     * @param details the evidence's details; {@code element} is the element in question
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
