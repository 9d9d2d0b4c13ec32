package io.schism.ratis.internal.standalone;

import io.schism.api.application.Application;
import io.schism.api.application.StandaloneReplica.NeedsServerException;
import io.schism.ratis.spi.node.RatisConfiguration;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * What a state machine can ask of its server when there is none: identity, properties, role, term, members and storage
 * directories. The interfaces are proxied, because their other methods differ between Ratis releases. Thread-safe.
 */
final class EmulatedServer {
    private static final int MEMBERS = 3;

    private final RaftPeerId id;
    private final RaftGroup group;
    private final RaftProperties properties = new RaftProperties();
    private final StateMachine stateMachine;
    private final File root;
    private volatile long term;
    private volatile long appliedIndex = -1;
    private volatile @Nullable RaftPeerId leader;
    private volatile @Nullable NeedsServerException unsupportedCall;

    EmulatedServer(Application<?> application, int node, Path directory, StateMachine stateMachine) throws IOException {
        this.stateMachine = stateMachine;
        id = RaftPeerId.valueOf(application.nodeId(node));
        group = RaftGroup.valueOf(
                RatisConfiguration.GROUP,
                IntStream.rangeClosed(1, Math.max(node, MEMBERS))
                        .mapToObj(member -> RaftPeer.newBuilder()
                                .setId(application.nodeId(member))
                                .setAddress("127.0.0.1:" + member)
                                .build())
                        .toList());
        root = directory.resolve(group.getGroupId().getUuid().toString()).toFile();
        application.settings().forEach(properties::set);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        Files.createDirectories(directories().getCurrentDir().toPath());
        Files.createDirectories(directories().getStateMachineDir().toPath());
    }

    RaftGroupMemberId member() {
        return RaftGroupMemberId.valueOf(id, group.getGroupId());
    }

    RaftGroup group() {
        return group;
    }

    RaftProperties properties() {
        return properties;
    }

    boolean leads() {
        return id.equals(leader);
    }

    RaftPeerRole role() {
        return leads() ? RaftPeerRole.LEADER : RaftPeerRole.FOLLOWER;
    }

    long term() {
        return term;
    }

    void enterTerm(long newTerm, RaftPeerId newLeader) {
        term = newTerm;
        leader = newLeader;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    void setAppliedIndex(long index) {
        appliedIndex = index;
    }

    /** Throws if the state machine has called a method that is not emulated, even if it caught the exception. */
    void requireEmulated() {
        NeedsServerException call = unsupportedCall;
        if (call != null) {
            throw call;
        }
    }

    RaftServer server() {
        return emulate(
                RaftServer.class,
                Map.of(
                        "getId", () -> id,
                        "getPeer", () -> group.getPeer(id),
                        "getGroupIds", () -> List.of(group.getGroupId()),
                        "getGroups", () -> List.of(group),
                        "getDivision", this::division,
                        "getProperties", this::properties,
                        "getLifeCycleState", () -> LifeCycle.State.RUNNING));
    }

    private RaftServer.Division division() {
        return emulate(
                RaftServer.Division.class,
                Map.of(
                        "getMemberId", this::member,
                        "getPeer", () -> group.getPeer(id),
                        "getGroup", this::group,
                        "getInfo", this::info,
                        "getRaftServer", this::server,
                        "getRaftStorage", this::storage,
                        "getStateMachine", () -> stateMachine));
    }

    private DivisionInfo info() {
        return emulate(
                DivisionInfo.class,
                Map.of(
                        "getCurrentRole", this::role,
                        "isLeaderReady", this::leads,
                        "getLeaderId", () -> leader,
                        "getCurrentTerm", this::term,
                        "getLastAppliedIndex", this::appliedIndex,
                        "getLifeCycleState", () -> LifeCycle.State.RUNNING));
    }

    RaftStorage storage() {
        return emulate(RaftStorage.class, Map.of("getStorageDir", this::directories));
    }

    RaftStorageDirectory directories() {
        return emulate(RaftStorageDirectory.class, Map.of("getRoot", () -> root, "isHealthy", () -> true));
    }

    private interface Getter {
        @Nullable Object get();
    }

    private <T> T emulate(Class<T> type, Map<String, Getter> getters) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Getter getter = getters.get(method.getName());
            if (getter != null) {
                return getter.get();
            } else if (method.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            } else if (method.getDeclaringClass() == Object.class) {
                return method.invoke(id, arguments);
            }
            NeedsServerException call = new NeedsServerException(type.getSimpleName() + "." + method.getName());
            unsupportedCall = call;
            throw call;
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
