package io.schism.api.spi.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the return value or exception of a {@link ClusterClient} to an {@link Outcome}. */
final class ClientOutcomes {
    private ClientOutcomes() {}

    /**
     * Invokes one operation. Only {@link NotAppliedException} is a definite failure; any other exception makes the
     * outcome indeterminate.
     *
     * @param toOutcome maps the normalized response to the outcome
     */
    static Outcome of(
            ClusterClient client,
            String operation,
            List<Object> arguments,
            Function<@Nullable Object, Outcome> toOutcome) {
        UserCalls.useLoaderOf(client); // another thread may have opened it
        try {
            return toOutcome.apply(normalize(client.invoke(operation, arguments)));
        } catch (NotAppliedException e) {
            Linkage.rethrow(e);
            return notApplied(operation, e).causedBy(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Outcome.info(ErrorKind.ABANDONED, "interrupted");
        } catch (Exception e) {
            Outcome outcome = Linkage.caused(e) || (e instanceof StoreException store && !store.definite())
                    ? Outcome.of(e, false)
                    : Outcome.info(UserCalls.kindOf(e), e.toString());
            return outcome.causedBy(e);
        }
    }

    private static Outcome notApplied(String operation, NotAppliedException e) {
        return switch (e.kind()) {
            // An aborted compare-and-set says nothing about the value; only a response of false does.
            case PRECONDITION_FAILED ->
                Outcome.fail(
                        operation.equals("cas") ? ErrorKind.CONFLICT : e.kind(), "the node refused: " + e.getMessage());
            case NOT_LEADER -> Outcome.refused(e.kind(), "not-leader: " + e.getMessage());
            default -> Outcome.refused(e.kind(), "not applied: " + e.getMessage());
        };
    }

    /**
     * Normalizes a response for the history: integers become {@link Long} and collections become lists. Sets are
     * sorted, because equal sets may iterate in different orders.
     */
    static @Nullable Object normalize(@Nullable Object response) {
        if (response instanceof Integer || response instanceof Short || response instanceof Byte) {
            return ((Number) response).longValue();
        }
        if (response instanceof Collection<?> collection) {
            List<@Nullable Object> list = new ArrayList<>(collection);
            for (int i = 0; i < list.size(); i++) {
                if (!(list.get(i) instanceof Long)) {
                    list.set(i, normalize(list.get(i)));
                }
            }
            if (collection instanceof Set) {
                list.sort(Comparator.comparing(String::valueOf));
            }
            return list;
        }
        return response;
    }

    /** Returns a client that treats no operation as read-only: only the user's code can declare a definite failure. */
    static Client client(Function<Operation, Outcome> invoke) {
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                return invoke.apply(invocation);
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return false;
            }
        };
    }
}
