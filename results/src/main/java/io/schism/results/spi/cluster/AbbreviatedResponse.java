package io.schism.results.spi.cluster;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Operation;
import io.schism.results.internal.text.OperationText;
import io.schism.results.spi.run.RecordedCall;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes a client call whose long response a checker has abbreviated in its evidence for a violation. Stateless. */
final class AbbreviatedResponse {
    private AbbreviatedResponse() {}

    /**
     * Describes the call: {@code read → 57 elements, without 14}.
     *
     * @param shown the call as it appears in the evidence
     * @param fullResponse the full response, or null if unknown
     * @param subject what the violation is about
     */
    static String describe(RecordedCall shown, @Nullable Operation fullResponse, Evidence.Subject subject) {
        Operation response = shown.completion();
        boolean summarized =
                response != null && response.value() instanceof Map<?, ?> fields && fields.containsKey("elements");
        if (fullResponse == null
                || response == null
                || summarized
                || Objects.equals(fullResponse.value(), response.value())) {
            return shown.describe();
        }
        if (!(fullResponse.value() instanceof List<?> all)
                || !(response.value() instanceof List<?> some)
                || !all.containsAll(some)) {
            return shown.describe() + " (shortened)";
        }
        Object element = subject.element().orElse(null);
        String suffix = !some.isEmpty()
                ? ", with " + OperationText.value(some)
                : element == null ? "" : ", without " + OperationText.value(element);
        Object key = shown.invocation().key();
        return (key == null ? "" : "key " + OperationText.value(key) + ": ")
                + shown.invocation().f() + " → " + Formats.count(all.size(), "element") + suffix;
    }
}
