package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.StateMachine;

/**
 * A second server in a member's process, with a directory and settings of its own. A runbook uses it for what would
 * end or damage a member, such as a corrupt log. Its peers are scripted. Not thread-safe.
 */
@SuppressWarnings("NullAway.Init") // start sets the fields
final class StandaloneServer implements AutoCloseable {
    static final RaftPeer SELF = RaftPeer.newBuilder()
            .setId("standalone")
            .setAddress("standalone:1")
            .setPriority(1)
            .build();

    static final int SEGMENT_BYTES = 256;
    static final String COMMAND = "checksummed";

    /** Fills several segments. */
    static final int WRITES = 24;

    private static final Map<String, String> SMALL_SIZES = Map.of(
            "log.appender.buffer.byte-limit", "2KB",
            "log.write.buffer.size", "4KB",
            "log.preallocated.size", "4KB",
            "log.segment.size.max", SEGMENT_BYTES + "B");

    private final Path root;
    private final List<RaftPeer> members;
    private final RaftProperties properties = new RaftProperties();
    private RaftServer server;
    private RaftServer.Division division;
    private ScriptedStateMachine stateMachine;
    private DirectClient client;

    private StandaloneServer(Path root, List<RaftPeer> members, String firstElectionTimeout) throws IOException {
        this.root = root;
        this.members = members;
        DirectoryTree.remove(root);
        set("storage.dir", root.resolve("volume"));
        // A scripted follower rejects the first request of a leader. A long backoff would then stall its appender.
        set("log.appender.wait-time.min", "0ms").set("log.appender.retry.policy", "1ms,10,1s,1000");
        set("log.log-metadata.enabled", false);
        set("rpc.timeout.min", "1min").set("rpc.timeout.max", "2min");
        setFirstElectionTimeout(firstElectionTimeout);
        SMALL_SIZES.forEach(this::set);
    }

    /** Empties a directory for the only member of a group, which leads as soon as it has started. */
    static StandaloneServer leader(Testbed testbed) throws IOException {
        return new StandaloneServer(testbed.directory(), List.of(SELF), "1ms");
    }

    /** Empties a directory for a member that does not campaign. The members, if any, include {@link #SELF}. */
    static StandaloneServer follower(Testbed testbed, RaftPeer... members) throws IOException {
        return new StandaloneServer(testbed.directory(), List.of(members), "1min");
    }

    /** Sets a property for the next start. The key omits {@code raft.server.}. */
    StandaloneServer set(String key, Object value) {
        properties.set(RaftServerConfigKeys.PREFIX + "." + key, value.toString());
        return this;
    }

    /** Returns the properties of the next start. */
    RaftProperties properties() {
        return properties;
    }

    void setFirstElectionTimeout(String timeout) {
        set("rpc.first-election.timeout.min", timeout).set("rpc.first-election.timeout.max", timeout);
    }

    /** Starts or restarts the server, which recovers its storage if it has any. */
    void start() throws IOException {
        start(StartupOption.RECOVER);
    }

    void start(StartupOption option) throws IOException {
        close();
        stateMachine = new ScriptedStateMachine();
        server = build(option, stateMachine);
        server.start();
        division = server.getDivision(RatisConfiguration.GROUP);
        stateMachine.started = true;
        client = new DirectClient(division);
        await(
                () -> members.size() != 1 || division.getInfo().isLeaderReady(),
                "a single voter did not become the leader");
    }

    /** Requires that another server with these settings fails to start, and not with a {@code NullPointerException}. */
    void requireRefusal(StartupOption option, String obstacle) throws IOException {
        boolean started = false;
        NodeLogging.expectError(true);
        try (RaftServer other = build(option, new ScriptedStateMachine())) {
            other.start();
            started = true;
        } catch (IOException | RuntimeException refusal) {
            require(
                    !Expectations.involvesNullPointer(refusal),
                    obstacle + " caused a NullPointerException: " + refusal);
        } finally {
            NodeLogging.expectError(false);
        }
        require(!started, "a server started with " + option + " despite " + obstacle);
    }

    private RaftServer build(StartupOption option, StateMachine machine) throws IOException {
        return RaftServer.newBuilder()
                .setServerId(SELF.getId())
                .setGroup(RaftGroup.valueOf(RatisConfiguration.GROUP, members))
                .setOption(option)
                .setProperties(new RaftProperties(properties))
                .setStateMachineRegistry(
                        group -> group.equals(RatisConfiguration.GROUP) ? machine : new ScriptedStateMachine())
                .build();
    }

    RaftServer server() {
        return server;
    }

    RaftServer.Division division() {
        return division;
    }

    ScriptedStateMachine stateMachine() {
        return stateMachine;
    }

    DirectClient client() {
        return client;
    }

    /** Returns the storage directory of its group. */
    Path directory() {
        return division.getRaftStorage().getStorageDir().getRoot().toPath();
    }

    /** Returns the first log segment whose file name matches a regular expression. */
    Path segment(String name) throws IOException {
        return DirectoryTree.entries(directory().resolve("current")).stream()
                .filter(file -> file.getFileName().toString().matches(name))
                .findFirst()
                .orElseThrow(() -> new Expectations.Violation("no log segment is named " + name));
    }

    /** Commits {@link #WRITES} commands. */
    void fill() throws IOException {
        for (int i = 0; i < WRITES; i++) {
            expectSuccess(write(COMMAND));
        }
    }

    CompletableFuture<RaftClientReply> write(String command) {
        return client.submit(client.request(RaftClientRequest.writeRequestType(), Message.valueOf(command)));
    }

    /** Stops the server, and requires it to close its files. One that has begun to close itself may take a moment. */
    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
            await(() -> !hasOpenFiles(), "a file is still open after its server has closed");
        }
    }

    /** Returns false except on Linux, which lists them. */
    private boolean hasOpenFiles() throws IOException {
        for (Path descriptor : DirectoryTree.entries(Path.of("/proc/self/fd"))) {
            if (descriptor.toFile().getCanonicalFile().toPath().startsWith(root)) {
                return true;
            }
        }
        return false;
    }
}
