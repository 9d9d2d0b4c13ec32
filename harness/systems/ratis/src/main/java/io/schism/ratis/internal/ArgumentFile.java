package io.schism.ratis.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.ratis.spi.node.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the arguments that may be long or secret off the command lines of a cluster's nodes. Thread-safe. */
final class ArgumentFile {
    private @Nullable Path file;

    /**
     * Returns the launch of a node whose application and properties are in a file. They must be the same for all nodes.
     */
    synchronized LaunchSpec launch(List<String> java, NodeOptions options, Map<String, String> environment) {
        List<String> command = new ArrayList<>(java);
        List<String> hidden = new ArrayList<>();
        for (String argument : options.arguments()) {
            (argument.startsWith("application=") || argument.startsWith("property.") ? hidden : command).add(argument);
        }
        try {
            if (file == null) {
                file = Files.write(ScratchFiles.fileUntilExit("ratis", ".arguments"), hidden);
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot write a temporary file (" + e + "); check java.io.tmpdir", e);
        }
        command.add(NodeOptions.INCLUDE + file);
        return new LaunchSpec(command, environment, List.of(file));
    }
}
