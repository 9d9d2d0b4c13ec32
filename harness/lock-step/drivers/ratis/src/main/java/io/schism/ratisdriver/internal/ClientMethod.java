package io.schism.ratisdriver.internal;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A method of one of the interfaces that {@link RaftClient} returns, as the loaded build declares it. Of several
 * overloads it is the shortest, which calls the others. Immutable.
 *
 * @param api the method of the client that returns the interface
 */
record ClientMethod(Method api, Method method) {
    /** The types for which a node has an argument. A method that takes another, such as a new group, is left out. */
    private static final Set<Class<?>> ARGUMENTS =
            Set.of(Message.class, RaftPeerId.class, RaftGroupId.class, ReplicationLevel.class, long.class);

    private static final Map<String, ClientMethod> ALL = declared();

    /** What a method does. Ratis declares that only by its name, so a method that is new has no role until it fits one. */
    enum Role {
        WRITE("send|streamAsync"),
        /** Is linearizable if the server's reads are. */
        READ("sendReadOnly(Unordered)?"),
        /** Changes neither the data nor the members, and promises less than a {@link #READ}. */
        OTHER("send.*Read.*|watch|list|info|get.*|resume");

        private final String names;

        Role(String names) {
            this.names = names;
        }
    }

    private static Map<String, ClientMethod> declared() {
        Map<String, ClientMethod> all = new TreeMap<>();
        callable(RaftClient.class)
                .filter(api -> api.getReturnType().getSimpleName().endsWith("Api"))
                .flatMap(api -> callable(api.getReturnType()).map(method -> new ClientMethod(api, method)))
                .filter(ClientMethod::returnsReply)
                .forEach(method -> all.putIfAbsent(method.name(), method));
        return all;
    }

    private static Stream<Method> callable(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .filter(method -> ARGUMENTS.containsAll(List.of(method.getParameterTypes())))
                .sorted(Comparator.comparingInt(Method::getParameterCount).thenComparing(Method::toString));
    }

    private boolean returnsReply() {
        return method.getReturnType() == CompletableFuture.class
                || RaftClientReply.class.isAssignableFrom(method.getReturnType());
    }

    /** Returns the sorted names of the methods with a role. */
    static List<String> names(Role role) {
        return ALL.values().stream()
                .filter(method -> method.role().equals(Optional.of(role)))
                .map(ClientMethod::name)
                .toList();
    }

    /** Returns a method, unless this build lacks it. */
    static Optional<ClientMethod> named(String name) {
        return Optional.ofNullable(ALL.get(name));
    }

    /** Returns a name such as {@code blocking-send-stale-read}, for {@code BlockingApi.sendStaleRead}. */
    private String name() {
        return api.getReturnType()
                .getSimpleName()
                .replaceFirst("Api$", "-")
                .concat(method.getName())
                .replaceAll("(?<=[a-z])(?=[A-Z])", "-")
                .toLowerCase(Locale.ROOT);
    }

    private Optional<Role> role() {
        return Stream.of(Role.values())
                .filter(role -> method.getName().matches(role.names))
                .findFirst();
    }

    /** Returns whether the method takes the server to ask, instead of asking the leader. */
    boolean namesServer() {
        return List.of(method.getParameterTypes()).contains(RaftPeerId.class);
    }

    /** Calls the method, which may block, with the argument for each type. */
    CompletableFuture<RaftClientReply> call(RaftClient client, Function<Class<?>, ?> arguments) {
        try {
            Object result = invoke(method, invoke(api, client, arguments), arguments);
            return (result instanceof CompletableFuture<?> later ? later : CompletableFuture.completedFuture(result))
                    .thenApply(RaftClientReply.class::cast);
        } catch (ReflectiveOperationException e) {
            // A crash and a missing class must reach the thread as they would without reflection.
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            return CompletableFuture.failedFuture(e.getCause() == null ? e : e.getCause());
        }
    }

    private static Object invoke(Method method, Object target, Function<Class<?>, ?> arguments)
            throws ReflectiveOperationException {
        return method.invoke(
                target, Stream.of(method.getParameterTypes()).map(arguments).toArray());
    }
}
