package io.schism.tune.internal.command.simulate;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.cli.spi.console.UsageException;
import io.schism.nemesis.plan.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses timeouts in Schism's spelling, in the system's own, or from a configuration file. */
public final class TimeoutArguments {
    private static final String EXAMPLE = "heartbeat=100ms,election-timeout=1s";
    private static final Pattern SESSION = Pattern.compile("(?:^|,)\\s*session-timeout=([^,]*)");
    private static final Pattern OWN_SPELLING = Pattern.compile("(?:^|,)\\s*heartbeat=");
    private static final Pattern NO_PRE_VOTE = Pattern.compile("(?i)pre[-_]vote\\W+(?:false|off)");
    private static final long MAX_FILE_BYTES = 1 << 20;

    private TimeoutArguments() {}

    /**
     * The parsed value of {@code --check}.
     *
     * @param timeouts empty if only a session timeout is given
     * @param session the session timeout; if present, it is checked instead of the heartbeat and election timeout
     */
    public record Checked(Optional<Timeouts> timeouts, Optional<Duration> session) {}

    /** Parses the value of {@code --check}: timeouts, {@code session-timeout=5s}, or both. */
    public static Checked check(String text, TimeoutModel system) {
        Matcher session = SESSION.matcher(text);
        if (!session.find()) {
            return new Checked(Optional.of(timeouts("--check", text, system)), Optional.empty());
        }
        Duration ttl = duration("--check", text, "session-timeout", session.group(1), system);
        String rest = session.replaceFirst("").replaceFirst("^,", "");
        return new Checked(
                rest.isBlank() ? Optional.empty() : Optional.of(timeouts("--check", rest, system)), Optional.of(ttl));
    }

    /**
     * Parses timeouts, or reads them from the file that the text names.
     *
     * @throws UsageException if the text sets no timeout, or sets one that is malformed or misspelled
     */
    public static Timeouts timeouts(String option, String text, TimeoutModel system) {
        return parse(option, text, read(option, text), system).orElseThrow(() -> malformed(option, text, system));
    }

    /** Parses the value of {@code --current}. A file that sets no timeout means the defaults, and prints a note. */
    public static Timeouts current(String text, TimeoutModel system, PrintWriter notes) {
        Optional<String> file = read("--current", text);
        return parse("--current", text, file, system).orElseGet(() -> {
            if (file.isEmpty()) {
                throw malformed("--current", text, system);
            }
            notes.println("note: " + text + " sets no timeout, so the default applies: "
                    + system.describe(system.defaults()));
            notes.flush();
            return system.defaults();
        });
    }

    private static Optional<Timeouts> parse(String option, String text, Optional<String> file, TimeoutModel system) {
        String configuration = file.orElse(text);
        if (NO_PRE_VOTE.matcher(configuration).find()) {
            throw new UsageException(option + " (" + text + ") disables pre-vote, which tune assumes; enable it first");
        }
        if (file.isEmpty() && OWN_SPELLING.matcher(text).find()) {
            return Optional.of(ownSpelling(option, text, system));
        }
        try {
            // In a file, other timeouts are ignored. In an argument, they are probably misspelled.
            for (String word : file.isPresent() ? new String[0] : text.split("[,\\s]+")) {
                if (word.matches("(?i).*(heartbeat|timeout).*=.*")
                        && system.parse(word.replaceFirst("=.*", "=200")).isEmpty()) {
                    throw malformed(option, text, system);
                }
            }
            return system.parse(configuration);
        } catch (IllegalArgumentException e) {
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
        String own = system.configuration(system.defaults())
                .get(0)
                .text()
                .lines()
                .limit(2)
                .collect(Collectors.joining(","));
        return new UsageException(option + " (" + text + ") must look like " + EXAMPLE + " or '" + own
                + "', or be a file that sets the timeouts");
    }
}
