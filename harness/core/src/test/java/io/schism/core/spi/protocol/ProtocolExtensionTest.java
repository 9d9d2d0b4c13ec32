package io.schism.core.spi.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.tap.PeerTls;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.Database;
import io.schism.api.system.RaftProtocol;
import io.schism.core.internal.event.EventBus;
import io.schism.core.spi.run.ScriptedRun;
import io.schism.nemesis.control.Node;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtocolExtensionTest {
    private static final List<Node> NODES = List.of(new Node("n1"), new Node("n2"), new Node("n3"));
    private static final byte[] TLS_HANDSHAKE = {22, 3, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0};

    private final List<Tappable.Tap> taps = new ArrayList<>();

    @Test
    void waitsLongerForTheFirstMessageOfNodesThatStartSlowly() {
        assertThat(ProtocolExtension.longestSilence(Duration.ZERO, Optional.empty()))
                .hasSeconds(5);
        assertThat(ProtocolExtension.longestSilence(Duration.ofSeconds(20), Optional.empty()))
                .hasSeconds(25);
        assertThat(ProtocolExtension.longestSilence(Duration.ofSeconds(6), Optional.of(Duration.ofSeconds(2))))
                .hasSeconds(12);
    }

    @Test
    void nodesWithDifferentImagesAreNoRelease() {
        Database release = (Database) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Database.class},
                (proxy, method, arguments) -> Map.of(KnownBugs.BUILD, KnownBugs.RELEASE));
        ProtocolExtension protocol = new ProtocolExtension(
                ScriptedRun.options().build(),
                (Environment) fake(Environment.class, Tappable.class),
                release,
                event -> {});

        protocol.observeImages(List.of("sha256:1"));
        assertThat(protocol.versions()).isEqualTo(Map.of("image-id", "sha256:1"));

        protocol.observeImages(List.of("sha256:1", "sha256:2"));
        assertThat(protocol.versions()).containsEntry(KnownBugs.BUILD, KnownBugs.CUSTOM);
    }

    @Test
    void offersNoMessageFaultsIfAKnownLibraryTurnsOutToUseTls(@TempDir Path directory) {
        Environment environment = (Environment) fake(Environment.class, Tappable.class);
        Database system = (Database) fake(Database.class, RaftProtocol.class);
        ProtocolExtension protocol =
                new ProtocolExtension(ScriptedRun.options().build(), environment, system, event -> {});
        try (EventBus events = new EventBus(Duration.ofMinutes(1))) {
            events.start();
            protocol.attach(new RunExtension.Run(events, environment, system, directory));
            taps.get(0).connecting(NODES.get(0), NODES.get(1)).sent(ByteBuffer.wrap(TLS_HANDSHAKE));
            protocol.detach(); // waits for the decoder
        }

        assertThat(protocol.gate().unsupportedReason()).isEmpty();
        assertThat(protocol.awaitRecognition(Duration.ZERO, line -> {})).isEmpty();
        assertThat(protocol.gate().unsupportedReason()).get().asString().contains("encrypted");
    }

    @Test
    void offersNoMessageFaultsAndSaysWhyIfTheProxyTerminatesOnlySomeTls(@TempDir Path directory) {
        Environment environment = (Environment) fake(Environment.class, Tappable.class);
        Database system = (Database) fake(Database.class, RaftProtocol.class, PeerTls.class);
        ProtocolExtension protocol =
                new ProtocolExtension(ScriptedRun.options().build(), environment, system, event -> {});
        try (EventBus events = new EventBus(Duration.ofMinutes(1))) {
            events.start();
            protocol.attach(new RunExtension.Run(events, environment, system, directory));
            assertThat(protocol.awaitRecognition(Duration.ZERO, line -> {})).isEmpty();
            protocol.detach();
        }

        assertThat(protocol.gate().unsupportedReason()).contains("n2 has an unusable key");
    }

    private Object fake(Class<?>... types) {
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            case "nodes" -> NODES;
            case "description" -> Map.of();
            case "disks" -> Optional.empty();
            case "journal" -> Tappable.Journal.NONE;
            case "tlsPassedThrough" -> Optional.of(new Tappable.Bypass("n2 has an unusable key", true));
            case "tap" -> taps.add((Tappable.Tap) arguments[0]);
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
        return Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);
    }
}
