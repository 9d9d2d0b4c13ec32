package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.checkers.UsageException;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.command.simulate.TimeoutArguments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys of the user's configuration besides the timeouts.
 *
 * @param conditions the conditions with every key that the servers under test accept
 * @param ignored the other keys
 */
record ServerConfiguration(Conditions conditions, List<String> ignored) {
    /** A key and its value in flags, variables, properties, YAML or XML. */
    private static final Pattern ENTRY = Pattern.compile(
            "(?<![^\\s,\"'>])(?:--(?=\\S++( )[^-]))?-*+(?<key>[A-Za-z][\\w.-]*+)(?:\\1|</name>\\s*<value>|[\"']?(?: *=|: ) *)[\"']?(?<value>[^\\s\"',<]+)");

    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*#.*|(?s:<!--.*?-->)");

    /** The keys that {@link TimeoutArguments} reads itself. */
    private static final Pattern ALREADY_READ =
            Pattern.compile("(?i)heartbeat|(election|session)-timeout|.*pre[-_]vote");

    /** Reads configurations, of which later ones take precedence. Values from {@code --set} override them all. */
    static ServerConfiguration read(List<String> texts, Conditions requested, DeploymentProfile profile) {
        Map<String, String> entries = new LinkedHashMap<>();
        for (String text : texts) {
            Matcher entry = ENTRY.matcher(COMMENT.matcher(text).replaceAll(""));
            while (entry.find()) {
                entries.put(entry.group("key"), entry.group("value"));
            }
        }
        Conditions conditions = requested;
        List<String> ignored = new ArrayList<>();
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            if (ALREADY_READ.matcher(entry.getKey()).matches() || setsTimeout(profile, entry)) {
                continue;
            }
            Optional<String> setting = requested
                    .timeouts()
                    .settingFor(entry.getKey())
                    .filter(name -> !requested.settings().containsKey(name)
                            && isAccepted(requested.with(name, entry.getValue())));
            if (setting.isPresent()) {
                conditions = conditions.with(setting.get(), entry.getValue());
            } else {
                ignored.add(entry.getKey());
            }
        }
        return new ServerConfiguration(conditions, ignored);
    }

    private static boolean setsTimeout(DeploymentProfile profile, Map.Entry<String, String> entry) {
        try {
            return profile.parse(entry.getKey() + ": " + entry.getValue()).isPresent();
        } catch (UsageException contradictsTheOtherDefault) {
            return true;
        }
    }

    private static boolean isAccepted(Conditions conditions) {
        try {
            var unused = conditions.create(conditions.defaultTimeouts());
            return true;
        } catch (UsageException rejected) {
            return false;
        }
    }
}
