package io.schism.core.spi.configuration;

import io.schism.api.spi.image.ImageStore.Defaults;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.storage.Storage;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The container in which a Compose file or a pod runs a server.
 *
 * @param entrypoint what replaces that of the image; empty if nothing does
 * @param arguments what replaces the image's command; empty if nothing does
 * @param workingDirectory empty if the image decides it
 */
record DeployedContainer(Mounts mounts, List<String> entrypoint, List<String> arguments, String workingDirectory) {
    /** Stands for a server that runs in no container, or in one whose mounts are not read. */
    static final DeployedContainer UNKNOWN = new DeployedContainer(Mounts.UNKNOWN, List.of(), List.of(), "");

    private static final Pattern BRANCH_OR_SCRIPT =
            Pattern.compile("\\b(if|case|test|source)\\s|\\[\\s|\\|\\||\\.sh\\b");

    /**
     * Returns where the server keeps its data. Where the directory is known only in part, or not at all, that is the
     * most durable place that it can have.
     *
     * @param program the name of the system's executable
     * @param image what the image adds; empty if that or the server's keys are not known in full
     */
    Storage storage(Server server, ConfigurationImport system, String program, Optional<Defaults> image) {
        // A start script may choose any directory.
        boolean direct = image.flatMap(this::executable)
                .filter(executable -> executable.matches("(.*/)?" + program))
                .isPresent();
        Stream<Assignment> inherited = image.filter(_ -> direct).stream()
                .flatMap(defaults -> defaults.variables().entrySet().stream())
                .map(variable -> new Assignment(variable.getKey(), variable.getValue(), Syntax.VARIABLE, true));
        Server complete = new Server(
                Stream.concat(inherited, server.keys().stream()).toList(), server.reader(), server.deployment());
        String directory = system.dataDirectory(complete, direct)
                .flatMap(path -> absolute(path, image.filter(_ -> direct)))
                .orElse("");
        Matcher variable = Section.PLACEHOLDER.matcher(directory);
        String known =
                variable.find() ? directory.substring(0, directory.lastIndexOf('/', variable.start()) + 1) : directory;
        Medium medium = mounts.withImageVolumes(image.map(Defaults::volumes).orElse(List.of()))
                .mostDurableIn(known);
        return new Storage(medium, directory);
    }

    /**
     * Returns whether a script starts the server that may treat an empty data directory specially, as by joining the
     * cluster anew. A script in the file itself cannot, unless it branches or runs another.
     */
    boolean mayPrepareData(String program, Optional<Defaults> image) {
        List<String> start =
                entrypoint.isEmpty() ? image.map(Defaults::entrypoint).orElse(List.of()) : entrypoint;
        List<String> rest = arguments.isEmpty() && entrypoint.isEmpty()
                ? image.map(Defaults::command).orElse(List.of())
                : arguments;
        String line =
                String.join(" ", Stream.concat(start.stream(), rest.stream()).toList());
        if (line.isEmpty() || line.startsWith("-") || line.matches("(?s)(\\S*/)?" + program + "(\\s.*)?")) {
            return false;
        }
        return !line.matches("(?s)(\\S*/)?\\w*sh\\s+(-\\w+\\s+)*-\\w*c\\w*\\s.*\\b" + program + "\\b.*")
                || BRANCH_OR_SCRIPT.matcher(line).find();
    }

    private Optional<String> executable(Defaults image) {
        return Stream.of(entrypoint, image.entrypoint(), arguments, image.command())
                .flatMap(List::stream)
                .findFirst();
    }

    private Optional<String> absolute(String path, Optional<Defaults> image) {
        if (path.contains("\0") || Section.PLACEHOLDER.matcher(path).lookingAt()) {
            return Optional.empty();
        }
        Optional<String> base = path.startsWith("/")
                ? Optional.of("/")
                : image.map(defaults -> workingDirectory.isEmpty() ? defaults.workingDirectory() : workingDirectory);
        return base.map(directory -> Mounts.target(directory + "/" + path).toString());
    }
}
