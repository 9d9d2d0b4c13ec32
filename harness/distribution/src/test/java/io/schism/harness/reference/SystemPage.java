package io.schism.harness.reference;

import io.schism.harness.system.SystemType;
import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.schedule.Parameter;

/** Generates {@code systems.md}, which describes the built-in systems. */
final class SystemPage {
    private SystemPage() {}

    static String text() {
        StringBuilder page =
                new StringBuilder("""
                # Systems

                `--system NAME` selects the system under test; %s is the default. `--set KEY=VALUE` changes a setting, and may be repeated.
                Unsafe settings are real options of the software, not seeded bugs.
                """.formatted(Systems.builtIn().get(0).name()));
        for (SystemType system : Systems.builtIn()) {
            page.append("\n## ").append(system.name()).append("\n\n");
            page.append(system.summary()).append("\n\n");
            page.append("| `--set` | values | default | meaning |\n| --- | --- | --- | --- |\n");
            for (Parameter<?> setting : system.settings()) {
                String defaultValue = setting.defaultValue().isEmpty() ? "none" : "`" + setting.defaultValue() + "`";
                page.append("| `").append(setting.name()).append("` | ").append(setting.range());
                page.append(" | ").append(defaultValue).append(" | ");
                page.append(setting.description()).append(" |\n");
            }
            if (!system.notes().isEmpty()) {
                page.append('\n').append(system.notes());
            }
        }
        return page.toString();
    }
}
