package io.schism.lockstep.spi.engine.pool;

import io.schism.api.system.SystemOptions;
import io.schism.base.spi.file.KnownDigests;
import io.schism.checkers.UsageException;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The servers of one build, by the settings of episodes. Thread-safe. */
final class ServerCache {
    private static final int MAX_CACHED_SERVERS = 256;

    private final LockStep system;
    private final Optional<String> program;
    private final Map<String, String> overrides;
    private final Map<Map<String, String>, LockStep.Servers> servers = new ConcurrentHashMap<>();
    private final Map<String, Optional<String>> digests = new ConcurrentHashMap<>();
    private volatile Optional<ApiServers> apiSource = Optional.empty();

    ServerCache(LockStep system, Optional<String> program, Map<String, String> overrides) {
        this.system = system;
        this.program = program;
        this.overrides = overrides;
    }

    void useApiOf(ApiServers reference) {
        apiSource = Optional.of(reference);
        servers.clear();
    }

    LockStep.Servers servers(Map<String, String> settings) {
        if (servers.size() > MAX_CACHED_SERVERS) {
            servers.clear();
        }
        return servers.computeIfAbsent(settings, first -> {
            LockStep.Servers selected = system.lockStep(SystemOptions.local(overridden(settings), program));
            Optional<String> unsupported = SteppedProcess.unsupportedReason();
            if (unsupported.isPresent() && !(selected instanceof EmbeddedServers)) {
                throw new UsageException(unsupported.get() + "; choose a Java system, or run this one in real time");
            }
            return selected instanceof ApiServers own
                    ? apiSource.map(own::withApiOf).orElse(own)
                    : selected;
        });
    }

    Map<String, String> describe(Map<String, String> settings) {
        Map<String, String> description = new LinkedHashMap<>(servers(settings).description());
        Optional.ofNullable(description.get("binary"))
                .flatMap(binary -> digests.computeIfAbsent(binary, KnownDigests::ofProgram))
                .ifPresent(digest -> description.put("sha256", digest));
        return description;
    }

    boolean intact() {
        return digests.entrySet().stream()
                .allMatch(program -> KnownDigests.ofProgram(program.getKey()).equals(program.getValue()));
    }

    Map<String, String> overridden(Map<String, String> settings) {
        Map<String, String> merged = new HashMap<>(settings);
        merged.putAll(overrides);
        return merged;
    }
}
