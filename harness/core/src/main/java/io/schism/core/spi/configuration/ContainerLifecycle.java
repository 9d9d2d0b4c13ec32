package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.at;
import static io.schism.core.spi.configuration.Documents.items;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names what a deployment runs around a server: scripts, hooks, probes and other containers. A test starts only the
 * server. No name holds an argument, which may be a secret.
 */
final class ContainerLifecycle {
    /** The keys of a container, a service or a chart's values that {@link #of} names. */
    static final Pattern KEYS = Pattern.compile(
            "\\w+Probe|lifecycle(?:Hooks)?|healthcheck|post_start|pre_stop|initContainers|sidecars|extra\\w*Containers");

    private ContainerLifecycle() {}

    /** Returns what a key among the {@link #KEYS} runs. */
    static Stream<String> of(String key, @Nullable Object value) {
        if (key.endsWith("Containers") || key.equals("sidecars")) {
            String what = key.matches("(?i).*init.*") ? "init container " : "container ";
            return value instanceof String template && !template.isBlank()
                    ? Stream.of(key)
                    : items(value).map(container -> (what + text(container, "name")).strip());
        }
        if (key.startsWith("lifecycle")) {
            return at(value).keySet().stream().map(hook -> key + "." + hook);
        }
        boolean off = value == null
                || value.equals(Map.of())
                || text(value, "enabled").equals("false")
                || text(value, "disable").equals("true")
                || text(value, "test").matches("\\[?NONE]?");
        return off ? Stream.empty() : Stream.of(key);
    }

    /** Returns the other containers of a pod. */
    static Stream<String> beside(Map<?, ?> container, Map<?, ?> pod) {
        return Stream.concat(
                of("initContainers", pod.get("initContainers")),
                of(
                        "sidecars",
                        items(pod.get("containers"))
                                .filter(other -> !other.equals(container))
                                .toList()));
    }

    /** Returns what starts a container; empty if that is the program itself. */
    static Optional<String> start(List<String> command, String program) {
        if (command.isEmpty() || command.getFirst().startsWith("-")) {
            return Optional.of("any entry point of the image");
        }
        if (command.getFirst().matches("(?:\\S*/)?" + program)) {
            return Optional.empty();
        }
        return Optional.of(command.stream()
                .takeWhile(word -> !word.matches("--.*"))
                .filter(word -> word.matches("[\\w./-]+\\.sh"))
                .findFirst()
                .map(script -> "the start script " + script)
                .orElse("the start script"));
    }
}
