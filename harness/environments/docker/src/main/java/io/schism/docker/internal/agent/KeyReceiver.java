package io.schism.docker.internal.agent;

import io.schism.api.spi.tap.PeerKeys;
import io.schism.api.spi.tap.PeerTls;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Receives the keys of a node from a helper in the agent's network namespace, which no node can reach. */
final class KeyReceiver implements PeerKeys.Source {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final AgentControl.Listeners harness;

    KeyReceiver(AgentControl.Listeners harness) {
        this.harness = harness;
    }

    @Override
    public Optional<PeerKeys> load(Node node) throws IOException {
        try (ServerSocket port = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            port.setSoTimeout(TIMEOUT_MILLIS);
            // The few kilobytes wait in the kernel until the helper is done.
            PeerTls.Setup setup = harness.sendKeys(node, port.getLocalPort());
            if (setup == null) {
                return Optional.empty();
            }
            List<String> paths = setup.paths();
            List<String> lines = paths.stream().allMatch(String::isEmpty) ? List.of() : receive(port, paths.size());
            return Optional.of(
                    PeerKeys.read(setup, path -> Base64.getDecoder().decode(lines.get(paths.indexOf(path)))));
        }
    }

    /** Skips what failed attempts have sent, which has fewer lines. */
    private static List<String> receive(ServerSocket port, int count) throws IOException {
        while (true) {
            try (Socket helper = port.accept()) {
                helper.setSoTimeout(TIMEOUT_MILLIS);
                String text = new String(helper.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
                if (text.endsWith("\n") && text.lines().count() == count) {
                    return text.lines().toList();
                }
            }
        }
    }
}
