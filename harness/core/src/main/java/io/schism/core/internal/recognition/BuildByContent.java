package io.schism.core.internal.recognition;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.ReleasedPrograms;
import io.schism.api.spi.environment.ServerDigests;
import io.schism.base.spi.file.KnownDigests;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether an image is a release, by the programs that its nodes run. Stateless. */
public final class BuildByContent {
    private BuildByContent() {}

    /** Returns what the started nodes add to the system's description, or change in it. */
    public static Map<String, String> of(ReleasedPrograms.Claimed release, ServerDigests nodes) {
        if (release.official()) {
            return nodes.runsForeignServer() ? custom("a node runs a server that is not from its image") : Map.of();
        }
        Set<String> released = release.programs().stream()
                .flatMap(program -> KnownDigests.ofProgram(program.toString()).stream())
                .collect(Collectors.toSet());
        if (released.isEmpty()) {
            return custom(
                    "this machine has no " + release.name() + " to compare it with; run " + release.fetchCommand());
        }
        Set<String> running = nodes.serverDigests();
        if (running.isEmpty()) {
            return custom("the program of a node is mounted, or could not be read");
        }
        return released.containsAll(running)
                ? Map.of(KnownBugs.BUILD, KnownBugs.RELEASE)
                : custom("a node runs a server that differs from this machine's " + release.name());
    }

    private static Map<String, String> custom(String reason) {
        return Map.of(KnownBugs.BUILD, KnownBugs.CUSTOM, ReleasedPrograms.WHY_CUSTOM, reason);
    }
}
