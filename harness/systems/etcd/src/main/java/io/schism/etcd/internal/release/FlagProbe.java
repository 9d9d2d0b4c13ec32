package io.schism.etcd.internal.release;

import io.schism.api.environment.CommandFailedException;
import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.process.Subprocess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks a release which flags it knows, without starting a member.
 *
 * @param images the engine, which a release in an image needs
 */
public record FlagProbe(EtcdRelease release, Optional<ContainerImages> images) {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Pattern LISTED = Pattern.compile("(?m)^\\s+--([a-z][a-z0-9-]*)");

    /**
     * Returns the names of the flags in its help.
     *
     * @throws EnvironmentException if it prints no help
     */
    public Set<String> documented() {
        return LISTED.matcher(help()).results().map(flag -> flag.group(1)).collect(Collectors.toSet());
    }

    /** Returns {@linkplain FlagValues values to try} for the flags and feature gates in its help. */
    public Map<String, List<String>> values() {
        return FlagValues.in(help());
    }

    private String help() {
        return run(List.of("--help"))
                .orElseThrow(() -> new EnvironmentException(release.program() + " --help fails; is it etcd?"));
    }

    /** Returns the flags whose name or value it rejects. It parses them all before it prints its version. */
    public List<String> rejected(List<String> flags) {
        if (flags.isEmpty()
                || run(Stream.concat(Stream.of("--version"), flags.stream()).toList())
                        .isPresent()) {
            return List.of();
        }
        if (flags.size() == 1) {
            return flags;
        }
        int half = flags.size() / 2;
        return Stream.of(flags.subList(0, half), flags.subList(half, flags.size()))
                .flatMap(part -> rejected(part).stream())
                .toList();
    }

    /** Returns the output, or empty if the program fails. */
    private Optional<String> run(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(release.program()));
        command.addAll(arguments);
        if (release.image().isPresent()) {
            try {
                return Optional.of(images.orElseThrow().run(release.image().get(), command));
            } catch (CommandFailedException _) {
                return Optional.empty();
            }
        }
        try {
            Subprocess.Result result = Subprocess.run(TIMEOUT, command.toArray(String[]::new));
            return Optional.of(result.output()).filter(any -> result.exitCode() == 0);
        } catch (IOException e) {
            throw new EnvironmentException(release.program() + " cannot be run (" + e.getMessage() + ")", e);
        }
    }
}
