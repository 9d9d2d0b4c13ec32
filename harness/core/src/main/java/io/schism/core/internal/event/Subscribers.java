package io.schism.core.internal.event;

import io.schism.api.spi.event.EventStream.Subscription;
import io.schism.api.spi.event.RunEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Subscribers in the order of their subscription, indexed by the classes of event that they receive. Thread-safe. */
final class Subscribers {
    private final List<Subscriber<?>> all = new ArrayList<>();
    private final Map<Class<?>, Subscriber<?>[]> byEvent = new ConcurrentHashMap<>();

    /** @param required whether the run cannot be valid if it throws */
    record Subscriber<E extends RunEvent>(Class<E> type, Consumer<? super E> consumer, boolean required) {
        /** Delivers an event, and returns the subscriber's failure, if any. Allocates nothing. */
        @Nullable Throwable attempt(RunEvent event) {
            return failureOf(consumer, type.cast(event));
        }

        @Override
        public String toString() {
            return "a subscriber to " + type.getSimpleName();
        }
    }

    /** Calls a subscriber, and returns a failure that leaves the JVM usable, if any. */
    static <T> @Nullable Throwable failureOf(Consumer<? super T> subscriber, T argument) {
        try {
            subscriber.accept(argument);
            return null;
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError thrown) {
            return thrown;
        }
    }

    synchronized Subscription add(Subscriber<?> subscriber) {
        all.add(subscriber);
        byEvent.clear();
        return () -> remove(subscriber);
    }

    synchronized void remove(Subscriber<?> subscriber) {
        all.remove(subscriber);
        byEvent.clear();
    }

    /** Returns the subscribers to an event. The caller must not change the array. */
    Subscriber<?>[] to(RunEvent event) {
        Subscriber<?>[] known = byEvent.get(event.getClass());
        return known != null ? known : index(event.getClass());
    }

    private synchronized Subscriber<?>[] index(Class<?> type) {
        Subscriber<?>[] matching = all.stream()
                .filter(subscriber -> subscriber.type.isAssignableFrom(type))
                .toArray(Subscriber<?>[]::new);
        byEvent.put(type, matching);
        return matching;
    }
}
