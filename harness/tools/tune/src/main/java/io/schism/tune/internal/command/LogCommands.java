package io.schism.tune.internal.command;

import io.schism.core.spi.configuration.Platform;
import io.schism.results.spi.report.CommandLine;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.util.List;
import java.util.Optional;

/** Chooses the shell commands that collect a week of logs from the user's members. */
final class LogCommands {
    private LogCommands() {}

    /** Returns those for the platform that the configuration or else the logs show, or all of the deployment. */
    static List<String> of(CurrentSetting current, Observations observed) {
        List<String> usual = current.deployment().logCommands();
        Optional<Platform> configured = current.form().platform();
        String file = current.form()
                .file()
                .filter(_ -> configured.isPresent())
                .map(name -> CommandLine.of(List.of("-f", name)) + " ")
                .orElse("");
        return configured
                .or(() -> observed.logs().flatMap(ClusterLogs::platform))
                .map(platform -> switch (platform) {
                    case COMPOSE ->
                        List.of("docker compose " + file + "logs --no-color --since 168h SERVICE >logs/SERVICE.log");
                    case DOCKER -> List.of("docker logs --since 168h CONTAINER >logs/CONTAINER.log 2>&1");
                    case SYSTEMD ->
                        usual.stream().filter(LogCommands::readsJournal).toList();
                    case KUBERNETES ->
                        usual.stream().filter(command -> !readsJournal(command)).toList();
                })
                .filter(commands -> !commands.isEmpty())
                .orElse(usual);
    }

    private static boolean readsJournal(String command) {
        return command.contains("journalctl");
    }
}
