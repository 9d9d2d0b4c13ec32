package io.schism.harness.custom;

import io.schism.checkers.history.ErrorKind;
import io.schism.workloads.client.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the return value or exception of a {@link ClusterClient} to an {@link Outcome}. */
final class ClientAnswer {
    private ClientAnswer() {}

    /**
     * Invokes one operation. Only {@link NotAppliedException} is a definite failure; any other exception makes the
     * outcome indeterminate.
     *
     * @param ending maps the normalized response to the outcome
     */
    static Outcome of(
            ClusterClient client,
            String operation,
            List<Object> arguments,
            Function<@Nullable Object, Outcome> ending) {
        try {
            return ending.apply(plain(client.invoke(operation, arguments)));
        } catch (NotAppliedException e) {
            return e.answered()
                    ? Outcome.fail("the node refused: " + e.getMessage())
                    : Outcome.refused(ErrorKind.NOT_APPLIED, "not applied: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Outcome.info(ErrorKind.ABANDONED, "interrupted");
        } catch (Exception e) {
            return Outcome.info(e.toString());
        }
    }

    /**
     * Normalizes a response for the history: integers become {@link Long} and collections become lists. Sets are
     * sorted, because equal sets may iterate in different orders.
     */
    static @Nullable Object plain(@Nullable Object answer) {
        if (answer instanceof Integer || answer instanceof Short || answer instanceof Byte) {
            return ((Number) answer).longValue();
        }
        if (answer instanceof Collection<?> several) {
            List<@Nullable Object> list = new ArrayList<>();
            several.forEach(each -> list.add(plain(each)));
            if (several instanceof Set) {
                list.sort(Comparator.comparing(String::valueOf));
            }
            return list;
        }
        return answer;
    }
}
