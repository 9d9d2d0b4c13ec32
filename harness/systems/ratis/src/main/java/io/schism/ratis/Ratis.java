package io.schism.ratis;

import io.schism.api.application.Application;
import io.schism.checkers.UsageException;
import io.schism.ratis.internal.RatisLibrary;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.statemachine.StateMachine;

/** Creates an {@link Application} from an Apache Ratis {@link StateMachine}. Thread-safe. */
public final class Ratis {
    private Ratis() {}

    /**
     * Returns an application without commands. A command is sent as a write request, and a query as a read-only
     * request. Their generators may also return a Ratis {@code Message}, or a protobuf message or {@code
     * ByteString}.
     */
    public static <S extends StateMachine> Application<S> application(Application.StateMachineFactory<S> factory) {
        return new Application<>(new RatisLibrary<>(), factory);
    }

    /** Returns an application with a copy of your server's properties as its {@linkplain Application#set settings}. */
    public static <S extends StateMachine> Application<S> application(
            Application.StateMachineFactory<S> factory, RaftProperties properties) {
        Application<S> application = application(factory);
        for (String key : keys(properties)) {
            application = application.set(key, properties.get(key));
        }
        return application;
    }

    /** Ratis has no public method that lists the keys. */
    private static List<String> keys(RaftProperties properties) {
        try {
            Field field = RaftProperties.class.getDeclaredField("properties");
            field.setAccessible(true);
            return ((Map<?, ?>) field.get(properties))
                    .keySet().stream().map(Object::toString).sorted().toList();
        } catch (ReflectiveOperationException e) {
            throw new UsageException(
                    "cannot list the properties of this Ratis version; pass each with set(key, value)", e);
        }
    }
}
