package io.schism.core.internal.options;

import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.schedule.Intensity;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.Target;
import io.schism.workloads.Workload;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.Collectors;

/**
 * The values that {@code --help} and shell completion list for the {@link RunOptions}. They come from the installed
 * plug-ins only, so that the help does not depend on {@code --plugin}.
 */
public final class OptionValues {
    private OptionValues() {}

    public static final class Systems implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Plugins.installed().systems().stream()
                    .map(DatabaseProvider::name)
                    .iterator();
        }
    }

    public static final class Environments implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Plugins.installed().environments().stream()
                    .map(EnvironmentProvider::name)
                    .iterator();
        }
    }

    public static final class Workloads implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Plugins.installed().systems().stream()
                    .flatMap(type -> SystemWorkloads.of(type).workloads().stream())
                    .filter(workload -> !workload.description().lesson())
                    .map(Workload::name)
                    .distinct()
                    .iterator();
        }
    }

    public static final class Faults implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Plugins.installed().faults().families().stream()
                    .map(FaultFamily::name)
                    .iterator();
        }
    }

    public static final class Intensities implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Intensity.values())
                    .map(profile -> profile.id() + " (a fault every "
                            + profile.interval().toSeconds() + " s)")
                    .iterator();
        }
    }

    public static final class Targets implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Target.values()).map(Target::id).iterator();
        }
    }

    public static final class Settings implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Plugins.installed().systems().stream().map(Settings::of).iterator();
        }

        private static String of(DatabaseProvider system) {
            return "for " + system.name() + " "
                    + system.parameters().stream().map(Parameter::name).collect(Collectors.joining(", "));
        }
    }
}
