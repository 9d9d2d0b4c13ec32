package io.schism.docker.internal;

import java.util.List;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** A job of Schism's in a Compose project, which prepares a volume at {@code /to} before a service starts. */
final class VolumeJob {
    private final ObjectNode services;
    private final String name;
    private final ObjectNode job;

    /** Adds the job, or replaces one of that name. The script for bash gets the arguments as positional parameters. */
    VolumeJob(ObjectNode project, String name, String image, String volume, String script, List<String> arguments) {
        this.services = project.withObjectProperty("services");
        this.name = name;
        this.job = services.putObject(name);
        job.put("image", image).put("network_mode", "none").putArray("cap_drop").add("MKNOD");
        var command = job.putArray("entrypoint").add("bash").add("-ec");
        command.add(script.replace("$", "$$")).add(name); // Compose would substitute variables
        arguments.forEach(command::add);
        mount("volume", volume, "/to");
    }

    /** Shows a volume or, with the type {@code bind}, a directory at {@code /from}. */
    VolumeJob from(String type, String source) {
        mount(type, source, "/from").put("read_only", true);
        return this;
    }

    VolumeJob after(String other) {
        await(job, other);
        return this;
    }

    void before(String service) {
        await(services.withObjectProperty(service), name);
    }

    private ObjectNode mount(String type, String source, String target) {
        return job.withArrayProperty("volumes")
                .addObject()
                .put("type", type)
                .put("source", source)
                .put("target", target);
    }

    private static void await(ObjectNode service, String job) {
        service.withObjectProperty("depends_on").putObject(job).put("condition", "service_completed_successfully");
    }
}
