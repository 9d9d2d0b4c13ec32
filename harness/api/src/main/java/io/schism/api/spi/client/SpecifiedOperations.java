package io.schism.api.spi.client;

import io.schism.checkers.UsageException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Finds the operations of a specification class. A public instance method is either an operation or an error. */
final class SpecifiedOperations {

    private static final Set<Class<?>> PARAMETER_TYPES = Set.of(long.class, int.class, boolean.class, String.class);

    private SpecifiedOperations() {}

    /**
     * Returns the declared and inherited public instance methods, apart from those of {@link Object}, sorted by name.
     *
     * @throws UsageException if there is none, or if one cannot be an operation
     */
    static List<Method> of(Class<?> type) {
        List<Method> candidates = Arrays.stream(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()) && !belongsToObject(method))
                .toList();
        Map<String, Method> operations = new TreeMap<>();
        for (Method method : candidates) {
            if (candidates.stream().anyMatch(target -> isBridgeTo(method, target))) {
                continue;
            }
            String name = type.getSimpleName() + "." + method.getName();
            if (operations.put(method.getName(), method) != null) {
                throw new UsageException(
                        name + " is overloaded; give each operation its own name, which identifies it in the history");
            }
            requireCallable(name, method);
        }
        if (operations.isEmpty()) {
            throw new UsageException(type.getSimpleName() + " has no public instance methods to use as operations");
        }
        return List.copyOf(operations.values());
    }

    private static boolean belongsToObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(own -> own.getName().equals(method.getName())
                        && Arrays.equals(own.getParameterTypes(), method.getParameterTypes()));
    }

    /**
     * Returns whether the compiler generated a method to call one with narrower types. Other bridges must stay: they
     * expose the methods that a public class inherits from a package-private one.
     */
    private static boolean isBridgeTo(Method bridge, Method target) {
        return bridge.isBridge()
                && !bridge.equals(target)
                && bridge.getName().equals(target.getName())
                && bridge.getReturnType().isAssignableFrom(target.getReturnType())
                && bridge.getParameterCount() == target.getParameterCount()
                && IntStream.range(0, bridge.getParameterCount())
                        .allMatch(i -> bridge.getParameterTypes()[i].isAssignableFrom(target.getParameterTypes()[i]));
    }

    private static void requireCallable(String name, Method method) {
        for (Class<?> parameter : method.getParameterTypes()) {
            if (!PARAMETER_TYPES.contains(parameter)) {
                throw new UsageException(name + " takes a " + parameter.getSimpleName()
                        + "; parameters must be long, int, boolean or String");
            }
        }
        if (!method.trySetAccessible()) {
            throw new UsageException(name + " is not accessible; open its package to Schism");
        }
    }
}
