package io.schism.tune.internal.command.simulate;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Configuration;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Parses timeouts in Schism's spelling, in the system's own, or from a configuration file. */
public final class TimeoutArguments {
    private static final String EXAMPLE = "heartbeat=100ms,election-timeout=1s";
    private static final Pattern SESSION = Pattern.compile("(?:^|,)\\s*session-timeout=([^,]*)");
    private static final Pattern OWN_SPELLING = Pattern.compile("(?:^|,)\\s*heartbeat=");
    private static final Pattern PAIR = Pattern.compile("(\\d[\\d.ms]*[ms])/(\\d[\\d.ms]*[ms])");

    private static final Pattern COMPOSE_FILE = Pattern.compile("(?m)^services:");

    private TimeoutArguments() {}

    /**
     * The parsed value of {@code --check}.
     *
     * @param setting the timeouts or the configuration file; empty to check the current setting
     * @param session the session timeout; empty if leases are not checked
     */
    public record Checked(Optional<String> setting, Optional<Duration> session) {}

    /** Parses the value of {@code --check}: timeouts, {@code session-timeout=5s}, both or neither. */
    public static Checked check(String text, TimeoutModel system) {
        Matcher session = SESSION.matcher(text);
        if (!session.find()) {
            return new Checked(Optional.of(text).filter(any -> !text.isBlank()), Optional.empty());
        }
        Duration ttl = duration("--check", text, "session-timeout", session.group(1), system);
        String rest = session.replaceFirst("").replaceFirst("^,", "");
        return new Checked(rest.isBlank() ? Optional.empty() : Optional.of(rest), Optional.of(ttl));
    }

    /**
     * Parses timeouts, or reads them from the file that the text names.
     *
     * @throws UsageException if the text sets no timeout, or sets one that is malformed or misspelled
     */
    public static Timeouts timeouts(String option, String text, TimeoutModel system) {
        Configuration found = configuration(option, text, system, Optional.empty());
        if (!found.stated() || found.assumed()) {
            throw malformed(option, text, system);
        }
        return found.timeouts();
    }

    /** Returns the shortest spelling of a setting that the options accept, such as {@code 100ms/1s}. */
    public static String spell(Timeouts timeouts, TimeoutModel system) {
        return Durations.format(timeouts.heartbeat().multipliedBy(heartbeatsInFirstValue(system))) + "/"
                + Durations.format(timeouts.election());
    }

    private static int heartbeatsInFirstValue(TimeoutModel system) {
        return system.timer() == TimeoutModel.Timer.SLEEPING ? 2 : 1;
    }

    /**
     * Parses timeouts, keys of the system, or the file that the text names. Only a file may set no timeout.
     *
     * @param known the deployment, if the user or the logs name it
     * @throws UsageException if the timeouts cannot be determined from it
     */
    public static Configuration configuration(
            String option, String text, TimeoutModel system, Optional<DeploymentProfile> known) {
        Matcher pair = PAIR.matcher(text);
        if (pair.matches()) {
            Duration first = duration(option, text, "each value", pair.group(1), system);
            Duration second = duration(option, text, "each value", pair.group(2), system);
            return Configuration.of(new Timeouts(first.dividedBy(heartbeatsInFirstValue(system)), second), system);
        }
        if (OWN_SPELLING.matcher(text).find()) {
            return Configuration.of(ownSpelling(option, text, system), system);
        }
        Optional<String> file = read(option, text);
        if (file.isEmpty() && text.matches("[\\d.ms/]*")) {
            throw malformed(option, text, system);
        }
        // In an argument, commas separate keys, and any key about a timeout is probably misspelled.
        String content = file.orElseGet(() -> text.replaceAll(",(?=[\\w.-]+=(?!http))", "\n"));
        Configuration found;
        try {
            found = Configuration.read(text, content, system, known);
        } catch (InputException e) {
            throw new UsageException(
                    option + " (" + text.replace('\n', ' ') + ") " + e.getMessage()
                            + (COMPOSE_FILE.matcher(content).find()
                                    ? "; --compose FILE resolves a Compose file's variables"
                                    : ""),
                    e);
        }
        if (file.isEmpty()
                && (!found.stated()
                        || found.otherKeys().keySet().stream()
                                .anyMatch(key -> key.matches("(?i).*(heartbeat|timeout).*")
                                        && system.settingFor(key).isEmpty()))) {
            throw malformed(option, text, system);
        }
        return file.isPresent() ? found.inFile(text) : found;
    }

    /** Returns the content of the file that the text names, or empty if the text itself is a configuration. */
    private static Optional<String> read(String option, String text) {
        if (new File(text).exists()) {
            return Optional.of(TextFiles.read(Path.of(text)));
        }
        if (text.matches("(?s).*[=\\s<].*|\\d[\\d.ms/]*")) {
            return Optional.empty();
        }
        throw new UsageException(
                option + " (" + text + "): no such file; pass a configuration file, or timeouts such as 100ms/1s");
    }

    private static Timeouts ownSpelling(String option, String text, TimeoutModel system) {
        Map<String, Duration> values = new HashMap<>();
        for (String part : text.split(",")) {
            String[] sides = part.strip().split("=", 2);
            values.put(sides[0], duration(option, text, sides[0], sides.length == 2 ? sides[1] : "", system));
        }
        Duration heartbeat = values.remove("heartbeat");
        Duration election = values.remove("election-timeout");
        if (heartbeat == null || election == null || !values.isEmpty()) {
            throw malformed(option, text, system);
        }
        return new Timeouts(heartbeat, election);
    }

    private static Duration duration(String option, String text, String key, String value, TimeoutModel system) {
        Duration time = Durations.parse(value)
                .filter(each -> each.compareTo(Duration.ZERO) > 0)
                .orElseThrow(() -> malformed(option, text, system));
        if (time.toNanosPart() % 1_000_000 != 0) {
            throw new UsageException(option + " (" + text + "): " + key + " must be whole milliseconds");
        }
        return time;
    }

    private static InputException malformed(String option, String text, TimeoutModel system) {
        String own = system.deployments()
                .get(0)
                .configuration(system.defaults())
                .lines()
                .limit(2)
                .collect(Collectors.joining(","));
        return new UsageException(option + " (" + text + ") must look like " + EXAMPLE + " or '" + own
                + "', or be a file that sets the timeouts");
    }

    /** Parses the value of {@code --try}, whose settings the deployment must be able to express. */
    public static List<Timeouts> choices(
            @Nullable String candidates, TimeoutModel model, DeploymentProfile deployment) {
        List<Timeouts> choices = new ArrayList<>();
        for (String text : candidates == null ? new String[0] : candidates.split(",(?=\\d)", -1)) {
            Timeouts choice = timeouts("--try", text, model);
            if (!deployment.nearest(choice).equals(choice)) {
                throw new UsageException("--try (" + text + ") cannot be configured in " + deployment.id() + "; use "
                        + spell(deployment.nearest(choice), model));
            }
            choices.add(choice);
        }
        return choices;
    }
}
