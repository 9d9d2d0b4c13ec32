package io.schism.kraft.internal.binding;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Calls the public accessors that cannot be linked with every release: those that were added or renamed, and those of
 * the record classes, which have moved to another package.
 */
final class Accessors {
    private static final ClassValue<Map<String, Method>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.getParameterCount() == 0)
                    .collect(Collectors.toMap(Method::getName, method -> method, (first, bridge) -> first));
        }
    };

    private Accessors() {}

    /** Returns the value of the first of the accessors that the object has. Empty if it has none, or that is null. */
    static <T> Optional<T> find(Object target, Class<T> type, String... names) {
        Map<String, Method> methods = METHODS.get(target.getClass());
        return Stream.of(names)
                .flatMap(name -> Stream.ofNullable(methods.get(name)))
                .findFirst()
                .map(method -> {
                    try {
                        return type.cast(method.invoke(target));
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalStateException(method.getName() + " failed", e);
                    }
                });
    }

    /** Like {@link #find}, for a value that every release has. */
    static <T> T get(Object target, Class<T> type, String... names) {
        return find(target, type, names)
                .orElseThrow(
                        () -> new IllegalStateException(target.getClass().getSimpleName() + " has no " + names[0]));
    }
}
