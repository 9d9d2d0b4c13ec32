package io.schism.ratis.spi.node;

import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.statemachine.StateMachine;

/**
 * Which additions to Ratis' API the loaded build has. Schism is compiled against the newest release, and checks these
 * flags before it calls a method that an older one lacks. Each release is recognized by a public method that it added,
 * because a patched or repackaged build can report any version.
 */
public final class RatisApi {
    /** Whether the build has the API of Ratis 3.0. */
    public static final boolean SINCE_3_0 = has(StateMachine.LeaderEventApi.class, "notifyLeaderReady", 0);

    /** Whether the build has the API of Ratis 3.1. */
    public static final boolean SINCE_3_1 = has(StateMachine.EventApi.class, "notifyServerShutdown", 2);

    /** Whether the build has the API of Ratis 3.2. */
    public static final boolean SINCE_3_2 = has(DivisionInfo.class, "getFollowerMatchIndices", 0);

    /** Whether the build has the API of Ratis 3.3. */
    public static final boolean SINCE_3_3 = has(StateMachine.DataApi.class, "transferTo", 2);

    private RatisApi() {}

    private static boolean has(Class<?> type, String name, int parameterCount) {
        return Stream.of(type.getMethods())
                .anyMatch(method -> method.getName().equals(name) && method.getParameterCount() == parameterCount);
    }
}
