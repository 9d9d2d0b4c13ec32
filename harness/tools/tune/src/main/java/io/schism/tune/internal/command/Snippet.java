package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.core.spi.configuration.Configuration.Form;
import io.schism.tune.internal.Conditions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Configuration that the user can copy.
 *
 * @param id the name of a deployment, or {@link #OWN}
 */
record Snippet(String id, String title, String text) {
    /** The ID of the snippet in the form of the user's configuration. */
    static final String OWN = "own";

    /** Returns the ways to configure a setting: the user's own, that of their deployment, and the others. */
    static List<Snippet> of(Timeouts setting, CurrentSetting current, Conditions conditions) {
        Form form = current.form();
        List<Snippet> snippets = new ArrayList<>();
        form.spelling()
                .filter(_ -> current.deployment().nearest(setting).equals(setting))
                .ifPresent(spelling -> snippets.add(new Snippet(
                        OWN,
                        form.file()
                                .map(file -> "In " + file + ", for every member")
                                .orElse("For every member"),
                        withoutOwnKeys(spelling.format(setting), conditions))));
        // The file has no key that shows its form, so the deployment's form stands in.
        String target = form.file()
                .filter(_ -> snippets.isEmpty())
                .map(file -> ", for the members of " + file)
                .orElse("");
        Stream.concat(Stream.of(current.deployment()), conditions.timeouts().deployments().stream())
                .distinct()
                .filter(each -> each.nearest(setting).equals(setting))
                .forEach(each -> snippets.add(new Snippet(
                        each.id(),
                        each.title() + (each.equals(current.deployment()) ? target : ""),
                        withoutOwnKeys(each.configuration(setting), conditions))));
        return snippets;
    }

    /** Omits the keys for which the user has a value, because the servers are tested with that one. */
    private static String withoutOwnKeys(String configuration, Conditions conditions) {
        return configuration
                .lines()
                .filter(line -> conditions.settings().keySet().stream().noneMatch(key -> line.startsWith(key + "=")))
                .collect(Collectors.joining("\n"));
    }
}
