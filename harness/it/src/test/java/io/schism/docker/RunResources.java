package io.schism.docker;

import com.github.dockerjava.api.DockerClient;
import io.schism.docker.internal.DockerEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the engine for the containers, networks and volumes of a run, by the lowercase name of its directory. Shares no
 * code with the cleanup, and also finds what has lost its labels but has the run in its name.
 */
public final class RunResources {
    private static final String RUN_LABEL = "io.schism.run";

    private record Resource(String name, @Nullable Map<String, String> labels) {
        String run() {
            return labels == null ? "" : labels.getOrDefault(RUN_LABEL, "");
        }
    }

    private RunResources() {}

    /** Returns the names of all that the engine has of a run. */
    public static List<String> leftovers(String run) {
        return of(run).map(Resource::name).toList();
    }

    /** Returns the name with its tag, as the resources of a run in progress have it. */
    public static String id(String run) {
        return of(run).map(Resource::run)
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the name of the agent's container. */
    public static String agent(String run) {
        return "schism-" + id(run) + "-1-agent";
    }

    private static Stream<Resource> of(String run) {
        DockerClient client = DockerEngine.connect().client();
        List<Resource> all = new ArrayList<>();
        client.listContainersCmd()
                .withShowAll(true)
                .exec()
                .forEach(it -> all.add(new Resource(String.join(",", it.getNames()), it.getLabels())));
        client.listNetworksCmd().exec().forEach(it -> all.add(new Resource(it.getName(), it.getLabels())));
        Stream.ofNullable(client.listVolumesCmd().exec().getVolumes())
                .flatMap(List::stream)
                .forEach(it -> all.add(new Resource(it.getName(), it.getLabels())));
        return all.stream()
                .filter(it -> it.run().equals(run)
                        || it.run().startsWith(run + "_")
                        || it.name().contains(run + "_"));
    }
}
