package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Configuration;
import io.schism.tune.internal.command.simulate.TimeoutArguments;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of {@code --current} and {@code --check}. Each is read once, because it can be a pipe.
 *
 * @param session the lease TTL to check
 * @param deployment the deployment that the user or the logs name
 */
record GivenSettings(
        Optional<Configuration> current,
        Optional<Configuration> checked,
        Optional<Duration> session,
        Optional<DeploymentProfile> deployment) {
    static final GivenSettings NONE =
            new GivenSettings(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * Reads both options.
     *
     * @param configured what the file of the cluster says, if it stands in for {@code --current}
     * @param check the value of {@code --check}; null without that option, and empty to check the current setting
     * @throws UsageException if a file is declined, or a check would rest on an assumed timeout
     */
    static GivenSettings read(
            @Nullable String current,
            Optional<Configuration> configured,
            @Nullable String check,
            Optional<DeploymentProfile> known,
            TimeoutModel model,
            DeploymentFile keys,
            PrintWriter notes) {
        TimeoutArguments.Checked argument = TimeoutArguments.check(Objects.requireNonNullElse(check, ""), model);
        Optional<Configuration> checked = argument.setting().map(text -> read("--check", text, known, model, notes));
        Optional<Configuration> running = Optional.ofNullable(current)
                .map(text -> keys.interpret("current", () -> read("--current", text, known, model, notes)))
                .or(() -> configured);
        if (check != null
                && checked.or(() -> running).filter(Configuration::assumed).isPresent()) {
            throw new UsageException("--check needs the timeouts that "
                    + argument.setting().orElse(Objects.requireNonNullElse(current, "the file"))
                    + " leaves to its chart, installer or image; pass the configuration that it generates,"
                    + " or the timeouts");
        }
        return new GivenSettings(running, checked, argument.session(), known);
    }

    private static Configuration read(
            String option, String text, Optional<DeploymentProfile> known, TimeoutModel model, PrintWriter notes) {
        Configuration found = TimeoutArguments.configuration(option, text, model, known);
        if (!found.stated()) {
            notes.println("note: " + text + " sets no timeout"
                    + (found.assumed()
                            ? ", and its chart, installer or image may have its own defaults"
                            : ", so the default is " + model.describe(found.timeouts())));
        }
        return found;
    }

    /** Returns the configurations, of which the checked one is the last. */
    List<Configuration> configurations() {
        return Stream.concat(current.stream(), checked.stream()).toList();
    }

    Optional<Integer> members() {
        return checked.flatMap(Configuration::members).or(() -> current.flatMap(Configuration::members));
    }
}
