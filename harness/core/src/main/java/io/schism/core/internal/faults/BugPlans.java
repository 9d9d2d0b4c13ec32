package io.schism.core.internal.faults;

import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spec.TestSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Finds built-in fault plans ({@code --plan builtin:NAME}), for bugs that random faults rarely trigger. Any module or
 * plug-in can ship one as {@code META-INF/schism/plans/NAME.jsonl}.
 */
public final class BugPlans {

    private BugPlans() {}

    /**
     * Returns the lines of a built-in plan, in the format of {@code faults.jsonl}.
     *
     * @param plan the value of {@code --plan}
     * @return empty if the value names a file
     * @throws IllegalArgumentException if there is no such built-in plan
     */
    public static Optional<List<String>> lines(Plugins plugins, String plan) {
        if (!plan.startsWith(TestSpec.BUILTIN)) {
            return Optional.empty();
        }
        String name = plan.substring(TestSpec.BUILTIN.length());
        try (InputStream found =
                plugins.classLoader().getResourceAsStream("META-INF/schism/plans/" + name + ".jsonl")) {
            if (found == null) {
                throw new IllegalArgumentException(
                        plan + " does not exist; add the --plugin that has it, or see schism replay --list");
            }
            return Optional.of(new String(found.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
