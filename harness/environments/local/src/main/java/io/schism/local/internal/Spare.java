package io.schism.local.internal;

import io.schism.api.environment.LaunchSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * A process that waits to become a node; see {@link io.schism.api.system.NodeRequirements#spareCommand}.
 *
 * @param command the beginning of the node's command
 */
record Spare(Process process, List<String> command, Map<String, String> environment) {
    /** Returns whether a command can be split into that of a spare and arguments of one line each. */
    static boolean suits(List<String> command, LaunchSpec launch) {
        List<String> whole = launch.command();
        return !command.isEmpty()
                && launch.stdioHandler().isEmpty()
                && whole.size() > command.size()
                && whole.subList(0, command.size()).equals(command)
                && whole.stream().allMatch(argument -> argument.lines().count() == 1);
    }

    /** Hands the process the rest of a command, and returns whether it took it. */
    boolean become(LaunchSpec launch) {
        if (!process.isAlive() || !suits(command, launch) || !environment.equals(launch.environment())) {
            return false;
        }
        List<String> rest =
                launch.command().subList(command.size(), launch.command().size());
        try (OutputStream in = process.getOutputStream()) {
            in.write((String.join("\n", rest) + "\n").getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (IOException exited) {
            return false;
        }
    }
}
