package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.core.spi.configuration.Configuration;
import io.schism.core.spi.configuration.Configuration.Form;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The timeouts that the user's cluster runs with, and how that is known.
 *
 * @param assumed whether they are only a default, from which no change may be advised
 * @param source where they come from, such as {@code as logged}
 * @param form where and how the user writes them
 */
record CurrentSetting(Timeouts timeouts, DeploymentProfile deployment, boolean assumed, String source, Form form) {
    private CurrentSetting(Timeouts timeouts, DeploymentProfile deployment, boolean assumed, String source) {
        this(timeouts, deployment, assumed, source, Form.UNKNOWN);
    }

    /**
     * Takes the setting from {@code --current}, the logs, a configuration file among them, or the defaults, in that
     * order.
     *
     * @param given the value of {@code --current}
     * @param origin the option or the file that has that value
     * @param known the deployment that the user or the logs name
     */
    static CurrentSetting find(
            Optional<Configuration> given,
            String origin,
            Optional<DeploymentProfile> known,
            Observations observed,
            TimeoutModel model) {
        List<CurrentSetting> bundled = bundled(observed, model, known);
        CurrentSetting found = select(given, origin, known, observed, model, bundled);
        // A file that omits the timeouts, or repeats the logged ones, still is where a change goes.
        Form form = given.map(Configuration::form)
                .filter(own -> !own.equals(Form.UNKNOWN))
                .or(() -> bundled.stream()
                        .filter(each -> each.timeouts.equals(found.timeouts))
                        .map(CurrentSetting::form)
                        .findFirst())
                .orElse(Form.UNKNOWN);
        return new CurrentSetting(found.timeouts, found.deployment, found.assumed, found.source, form);
    }

    private static CurrentSetting select(
            Optional<Configuration> given,
            String origin,
            Optional<DeploymentProfile> known,
            Observations observed,
            TimeoutModel model,
            List<CurrentSetting> bundled) {
        DeploymentProfile plain = model.deployments().get(0);
        DeploymentProfile deployment =
                known.or(() -> given.map(Configuration::deployment)).orElse(plain);
        if (given.isPresent() && given.get().stated()) {
            return of(given.get(), deployment, origin);
        }
        Optional<ClusterLogs.Setting> logged = observed.settings().stream().findFirst();
        if (logged.isPresent() && logged.get().complete()) {
            return new CurrentSetting(logged.get().timeouts(), deployment, false, "as logged");
        }
        if (bundled.stream().map(CurrentSetting::timeouts).distinct().count() == 1) {
            return bundled.get(0);
        }
        if (logged.isPresent()
                && !logged.get()
                        .timeouts()
                        .heartbeat()
                        .equals(deployment.defaults().heartbeat())) {
            return new CurrentSetting(
                    deployment.nearest(logged.get().timeouts()),
                    deployment,
                    true,
                    "assumed from the logged heartbeat; see --current");
        }
        String name = deployment.equals(plain) ? model.displayName() : deployment.id();
        if (given.isPresent() && !given.get().assumed()) {
            return new CurrentSetting(deployment.defaults(), deployment, false, "the default of " + name);
        }
        return new CurrentSetting(
                deployment.defaults(), deployment, true, "the default of " + name + " was assumed; see --current");
    }

    private static CurrentSetting of(Configuration stated, DeploymentProfile deployment, String origin) {
        return new CurrentSetting(
                stated.timeouts(),
                deployment,
                stated.assumed(),
                "from " + origin + (stated.assumed() ? "; the timeout that it omits was assumed" : ""),
                stated.form());
    }

    /** Returns this setting, which is no longer a guess if the user asks to check the same timeouts. */
    CurrentSetting namedBy(Optional<Timeouts> checked) {
        return assumed && checked.equals(Optional.of(timeouts))
                ? new CurrentSetting(timeouts, deployment, false, "from --check", form)
                : this;
    }

    /**
     * Returns the settings in the configuration files that came with the logs; none if one is ambiguous or malformed.
     */
    private static List<CurrentSetting> bundled(
            Observations observed, TimeoutModel model, Optional<DeploymentProfile> known) {
        List<CurrentSetting> found = new ArrayList<>();
        try {
            observed.logs()
                    .ifPresent(logs -> logs.others().configurations().forEach((file, text) -> {
                        Configuration read = Configuration.read(file, text, model, known);
                        if (read.stated()) {
                            found.add(of(read.inFile(file), read.deployment(), file));
                        }
                    }));
        } catch (InputException unusable) {
            return List.of();
        }
        return List.copyOf(found);
    }
}
