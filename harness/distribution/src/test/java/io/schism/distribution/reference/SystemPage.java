package io.schism.distribution.reference;

import io.schism.api.spi.system.Documented;
import io.schism.api.system.DatabaseProvider;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.nemesis.plan.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Generates {@code systems.md}, which describes the built-in systems. */
final class SystemPage {
    /** Matches the words of a range that its values or the introduction already say. */
    private static final Pattern IMPLIED =
            Pattern.compile("^(one of|a duration from|a number from) | in whole milliseconds$");

    private SystemPage() {}

    /** Returns the systems that the reference describes, which excludes those of the tests. */
    static List<DatabaseProvider> documented() {
        return Plugins.installed().systems().stream()
                .filter(Documented.class::isInstance)
                .toList();
    }

    static String text() {
        StringBuilder page = new StringBuilder(
                """
                # Systems

                `--system NAME` selects the system under test; %s is the default. `--set KEY=VALUE` changes a setting, and may be repeated.
                Durations are whole milliseconds.
                Unsafe settings are real options of the software, not seeded bugs.
                """.formatted(Plugins.installed().defaultSystem().name()));
        for (DatabaseProvider system : documented()) {
            Documented documented = (Documented) system;
            page.append("\n## ").append(system.name()).append("\n\n");
            page.append(documented.summary()).append("\n\n");
            page.append("| `--set` and default | values | meaning |\n| --- | --- | --- |\n");
            List<Parameter<?>> settings = new ArrayList<>(system.parameters());
            LockStepService.installed().ifPresent(lockStep -> settings.addAll(lockStep.parameters(system)));
            for (Parameter<?> setting : settings) {
                page.append("| `%s=%s` | %s | "
                        .formatted(
                                setting.name(),
                                setting.defaultValue(),
                                IMPLIED.matcher(setting.range()).replaceAll("")));
                page.append(setting.description()).append(" |\n");
            }
            if (!documented.notes().isEmpty()) {
                page.append('\n').append(documented.notes());
            }
        }
        return page.toString();
    }
}
