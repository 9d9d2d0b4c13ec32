package io.schism.cli;

import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.owned.OwnedResources.Resource;
import java.util.List;
import java.util.Optional;

/** Finds the containers, networks and volumes of a run by the lowercase name of its directory. */
final class RunResources {
    private RunResources() {}

    static List<Resource> of(String run) {
        return new OwnedResources(DockerEngine.connect().client()).list(Optional.of(run));
    }

    /** Returns the name with its tag, as the resources of a run in progress have it. */
    static String id(String run) {
        return of(run).get(0).label(OwnedResources.RUN_LABEL).orElseThrow();
    }

    /** Returns the name of the agent's container. */
    static String agent(String run) {
        return "schism-" + id(run) + "-1-agent";
    }
}
