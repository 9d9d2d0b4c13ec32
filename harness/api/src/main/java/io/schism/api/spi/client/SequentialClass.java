package io.schism.api.spi.client;

import io.schism.checkers.UsageException;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Uses a plain Java class as the sequential specification for linearizability checking. Each model state holds its own
 * instance of the class and never changes. The next state is built by replaying all state-changing calls on a new
 * instance.
 */
final class SequentialClass implements Model {

    private final Class<?> type;
    private final Constructor<?> constructor;
    private final List<Method> methods;

    /**
     * Inspects the class.
     *
     * @throws UsageException if the class cannot serve as a specification
     */
    SequentialClass(Class<?> type) {
        this.type = type;
        try {
            this.constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
        } catch (NoSuchMethodException e) {
            throw new UsageException(
                    type.getSimpleName()
                            + " must have a no-argument constructor, and must be static if it is a nested class",
                    e);
        }
        if (inheritsFromObject("equals", Object.class) || inheritsFromObject("hashCode")) {
            throw new UsageException(type.getSimpleName()
                    + " must override equals and hashCode, which the checker uses to compare states");
        }
        this.methods = SpecifiedOperations.of(type);
    }

    /** Checks whether the class inherits the method from {@link Object} without overriding it. */
    private boolean inheritsFromObject(String method, Class<?>... arguments) {
        try {
            return type.getMethod(method, arguments).getDeclaringClass() == Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("Object does not declare " + method, e);
        }
    }

    /** Returns the public methods that serve as the specification's operations, sorted by name. */
    List<Method> methods() {
        return methods;
    }

    @Override
    public String name() {
        return type.getSimpleName();
    }

    @Override
    public Object initial(@Nullable Object value) {
        if (value != null) {
            throw new NotInModelException(
                    name() + " does not accept an initial value; its constructor defines the initial state");
        }
        return new State(List.of(), newInstance());
    }

    @Override
    public Action toAction(Call call) {
        Method method = methods.stream()
                .filter(candidate -> candidate.getName().equals(call.f()))
                .findFirst()
                .orElseThrow(() -> new NotInModelException(name() + " has no method " + call.f()));
        List<?> arguments = call.argument() instanceof List<?> list ? list : List.of();
        return new Step(this, method, List.copyOf(arguments), call.completed(), call.result());
    }

    @Override
    public Object toJson(Object state) {
        return String.valueOf(((State) state).object());
    }

    private Object newInstance() {
        try {
            return constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new UsageException("new " + name() + "() failed: " + reason(e), e);
        }
    }

    private static Throwable reason(ReflectiveOperationException e) {
        return e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e;
    }

    /**
     * A model state: an instance of the specification class and the calls that produced it. Equality considers only the
     * instance.
     */
    private record State(List<Step> changes, Object object) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof State state && object.equals(state.object);
        }

        @Override
        public int hashCode() {
            return object.hashCode();
        }
    }

    /** One call of a method of the specification class. */
    private record Step(
            SequentialClass model,
            Method method,
            List<?> arguments,
            boolean completed,
            @Nullable Object response) implements Action {
        @Override
        public List<Object> after(Object before) {
            State state = (State) before;
            Object next = model.newInstance();
            try {
                for (Step change : state.changes()) {
                    change.applyTo(next);
                }
                Object expected = ClientOutcomes.normalize(applyTo(next));
                if (completed && !Objects.equals(expected, response)) {
                    return List.of();
                }
            } catch (InvocationTargetException thrown) {
                return List.of(); // the call throws in this state, so it cannot have succeeded
            }
            if (next.equals(state.object())) {
                return List.of(state);
            }
            List<Step> changes = new ArrayList<>(state.changes());
            changes.add(this);
            return List.of(new State(List.copyOf(changes), next));
        }

        private @Nullable Object applyTo(Object object) throws InvocationTargetException {
            Object[] values = new Object[arguments.size()];
            for (int i = 0; i < values.length; i++) {
                Object value = arguments.get(i);
                values[i] = value instanceof Long number && method.getParameterTypes()[i] == int.class
                        ? (Object) number.intValue()
                        : value;
            }
            try {
                return method.invoke(object, values);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("cannot access " + method, e);
            }
        }
    }
}
