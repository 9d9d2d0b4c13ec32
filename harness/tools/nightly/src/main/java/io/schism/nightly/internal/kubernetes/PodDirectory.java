package io.schism.nightly.internal.kubernetes;

import java.nio.file.Path;

/** The working directory of a pod, through which {@link PodAgent} and {@link PodSession} communicate. */
record PodDirectory(Path root) {
    /** The value of {@code --runs} in a pod. */
    static final String RUNS = "runs";

    /** The file to which the probe writes its plan. */
    static final String PROBED_PLAN = "probed-plan.json";

    /** Returns the path of a campaign's directory relative to the working directory. */
    static String campaign(String name) {
        return RUNS + "/campaigns/" + name;
    }

    /** Returns the file with the arguments of the shard's command. Its appearance starts the shard. */
    Path start() {
        return root.resolve("start.json");
    }

    Path output() {
        return root.resolve("output.log");
    }

    /** Returns the file with the exit code of the shard's command. */
    Path exited() {
        return root.resolve("exited");
    }

    /** Returns the file with the pod's exit code, which the caller sends once it has all results. */
    Path released() {
        return root.resolve("released");
    }

    /** Returns the file that records what the caller has stored. */
    Path delivered() {
        return root.resolve("delivered.json");
    }

    /** Returns the file that is touched while a caller is connected. */
    Path heartbeat() {
        return root.resolve("heartbeat");
    }
}
