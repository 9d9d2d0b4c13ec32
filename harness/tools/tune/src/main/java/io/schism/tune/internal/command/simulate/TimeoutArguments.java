package io.schism.tune.internal.command.simulate;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.nemesis.spi.input.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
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
    private static final Pattern NO_PRE_VOTE = Pattern.compile("(?i)pre[-_]vote\\W+(?:false|off)");
    private static final Pattern PAIR = Pattern.compile("(\\d[\\d.ms]*[ms])/(\\d[\\d.ms]*[ms])");
    private static final long MAX_FILE_BYTES = 1 << 20;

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
        return parse(option, text, system, Optional.empty())
                .timeouts()
                .orElseThrow(() -> malformed(option, text, system));
    }

    /**
     * The timeouts that a text sets, if any, and the deployment whose spelling it uses.
     *
     * @param recognized whether the text evidently configures this system, so that the defaults apply if it sets
     *     nothing
     */
    public record Configured(DeploymentProfile deployment, Optional<Timeouts> timeouts, boolean recognized) {
        Configured(DeploymentProfile deployment, Optional<Timeouts> timeouts) {
            this(deployment, timeouts, true);
        }
    }

    /** Parses the value of {@code --current}. Only a file may set no timeout. */
    public static Configured current(String text, TimeoutModel system, Optional<DeploymentProfile> known) {
        return parse("--current", text, system, known);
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
     * Reads a configuration with the keys of the known deployment, or else of those that it or its path names. The keys
     * of the plain system are the fallback.
     *
     * @throws UsageException if a value is malformed, or the text has different settings for several deployments
     */
    public static Configured configured(
            String path, String text, TimeoutModel system, Optional<DeploymentProfile> known) {
        DeploymentProfile plain = system.deployments().get(0);
        List<DeploymentProfile> named = known.map(List::of)
                .orElseGet(() -> system.deployments().stream()
                        .filter(each -> each.isNamedIn(path) || each.isNamedIn(text))
                        .toList());
        List<Configured> found = named.stream()
                .map(each -> new Configured(each, each.parse(text)))
                .filter(each -> each.timeouts.isPresent())
                .toList();
        if (found.stream().map(Configured::timeouts).distinct().count() > 1) {
            throw new UsageException(path + " has several settings; select one with --deployment "
                    + found.stream().map(each -> each.deployment.id()).collect(Collectors.joining("|")));
        }
        boolean recognized = named.stream().anyMatch(each -> each.isNamedIn(path) || each.isNamedIn(text))
                || Pattern.compile("(?i)" + Pattern.quote(system.displayName()) + "[\\s_]")
                        .matcher(text)
                        .find();
        return found.isEmpty()
                ? new Configured(named.isEmpty() ? plain : named.get(0), plain.parse(text), recognized)
                : found.get(0);
    }

    /** Returns the content of the file that an argument names, or else the argument. */
    public static String content(String option, String argument) {
        return read(option, argument).orElse(argument);
    }

    /** Parses the setting of {@code --check}. A file that evidently configures the system may rely on its defaults. */
    public static Configured checked(String text, TimeoutModel system, Optional<DeploymentProfile> known) {
        Configured found = parse("--check", text, system, known);
        if (found.timeouts.isEmpty() && !found.recognized) {
            throw malformed("--check", text, system);
        }
        return found;
    }

    private static Configured parse(
            String option, String text, TimeoutModel system, Optional<DeploymentProfile> known) {
        DeploymentProfile plain = system.deployments().get(0);
        Matcher pair = PAIR.matcher(text);
        if (pair.matches()) {
            Duration first = duration(option, text, "each value", pair.group(1), system);
            Duration second = duration(option, text, "each value", pair.group(2), system);
            return new Configured(
                    plain, Optional.of(new Timeouts(first.dividedBy(heartbeatsInFirstValue(system)), second)));
        }
        Optional<String> file = read(option, text);
        String configuration = file.orElse(text);
        if (NO_PRE_VOTE.matcher(configuration).find()) {
            throw new UsageException(option + " (" + text + ") disables pre-vote, which tune assumes; enable it first");
        }
        if (file.isEmpty() && OWN_SPELLING.matcher(text).find()) {
            return new Configured(plain, Optional.of(ownSpelling(option, text, system)));
        }
        try {
            // In a file, other timeouts are ignored. In an argument, they are probably misspelled.
            for (String word : file.isPresent() ? new String[0] : text.split("[,\\s]+")) {
                if (word.matches("(?i).*(heartbeat|timeout).*=.*")
                        && system.deployments().stream()
                                .allMatch(each -> each.parse(
                                                word.replaceFirst("=.*", word.contains("max") ? "=1h" : "=2"))
                                        .isEmpty())) {
                    throw malformed(option, text, system);
                }
            }
            Configured found = configured(text, configuration, system, known);
            if (file.isEmpty() && found.timeouts.isEmpty()) {
                throw malformed(option, text, system);
            }
            return found;
        } catch (UsageException e) {
            throw new UsageException(option + ": " + e.getMessage());
        }
    }

    private static Optional<String> read(String option, String text) {
        try {
            Path file = Path.of(text);
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            try (InputStream bytes = Files.newInputStream(file)) {
                return Optional.of(new String(bytes.readNBytes((int) MAX_FILE_BYTES), StandardCharsets.UTF_8));
            }
        } catch (InvalidPathException notAPath) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UsageException(option + " (" + text + ") cannot be read; specify a configuration file");
        }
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

    private static UsageException malformed(String option, String text, TimeoutModel system) {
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
