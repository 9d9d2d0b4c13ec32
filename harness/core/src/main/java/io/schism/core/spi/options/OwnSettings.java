package io.schism.core.spi.options;

import io.schism.api.spi.system.StructuralSettings;
import io.schism.api.system.DatabaseProvider;
import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.plan.Parameter;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The settings that the user has chosen for a cluster, and that a trial can do without. Immutable. */
public final class OwnSettings {
    /**
     * A setting of the user.
     *
     * @param id identifies it among those of its target
     * @param spelling as the user wrote it, without secrets, such as {@code ETCD_UNSAFE_NO_FSYNC=true}
     * @param file the name of the file in which it stands; empty if it was on the command line
     */
    public record Setting(String id, String spelling, String file) {}

    private final Map<String, String> values;
    private final Map<Setting, SettingOrigin> offered = new LinkedHashMap<>();

    /** The ids of the entries of {@code set} that the user has not written. */
    private final List<String> derived;

    private OwnSettings(Map<String, String> values, List<SettingOrigin> origins, DatabaseProvider system) {
        this.values = values;
        derived = origins.stream()
                .filter(origin -> origin.spelling().isEmpty())
                .map(SettingOrigin::id)
                .toList();
        for (SettingOrigin origin : origins) {
            if (!origin.spelling().isEmpty() && (!isOfSet(origin) || isRemovable(origin, system))) {
                String id = origin.id() + (origin.part().isEmpty() ? "" : " " + origin.part());
                offered.put(new Setting(id, origin.spelling(), origin.file()), origin);
            }
        }
    }

    /**
     * Returns the settings of a target. Reads no file.
     *
     * @param target a test without the key {@code from}
     * @param origins an entry of {@code set} that has none comes from the command line
     */
    public static OwnSettings of(TestSpec target, List<SettingOrigin> origins, Plugins plugins) {
        List<SettingOrigin> all = new ArrayList<>(origins);
        target.get(TestKey.SET).forEach((name, value) -> {
            if (origins.stream().noneMatch(origin -> origin.isOf(name))) {
                all.add(SettingOrigin.given(name, value, ""));
            }
        });
        DatabaseProvider system = new RunOptions().with(target).selectedSystem(plugins);
        return new OwnSettings(target.get(TestKey.SET), all, system);
    }

    private static boolean isOfSet(SettingOrigin origin) {
        return origin.id().startsWith(TestSpec.SETTING);
    }

    private static String nameOf(SettingOrigin origin) {
        return origin.id().substring(TestSpec.SETTING.length());
    }

    private boolean isRemovable(SettingOrigin origin, DatabaseProvider system) {
        String name = nameOf(origin);
        String value = origin.part().isEmpty() ? values.getOrDefault(name, "") : origin.part();
        return values.containsKey(name)
                && !StructuralSettings.include(name, value)
                && system.parameters().stream()
                        .filter(parameter -> parameter.matches(name) && !namesProgram(parameter, name, value))
                        .anyMatch(parameter -> !parameter
                                .canonical(value)
                                .equals(parameter.canonical(
                                        origin.otherwise().isEmpty() ? parameter.defaultValue() : origin.otherwise())));
    }

    /** Free text names a program, a class or a version, unless it is made of flags or assignments. */
    private static boolean namesProgram(Parameter<?> parameter, String name, String value) {
        return parameter.name().equals(name) && parameter.accepts("any text") && !value.matches("(?s)-.*|[\\w.-]+=.*");
    }

    /**
     * Returns them in order. The {@linkplain StructuralSettings structural} ones are not among them, nor those that are
     * known to repeat a default.
     */
    public List<Setting> all() {
        return List.copyOf(offered.keySet());
    }

    /**
     * Returns a test, or the overrides of a replay, without some of these settings. The system may reject
     * the rest, as when a heartbeat interval no longer fits the election timeout.
     */
    public TestSpec without(TestSpec test, Set<Setting> removed) {
        Map<String, String> settings = new LinkedHashMap<>(test.get(TestKey.SET));
        Set<String> dropped = new LinkedHashSet<>(test.get(TestKey.WITHOUT));
        offered.forEach((setting, origin) -> {
            if (!removed.contains(setting)) {
                return;
            }
            if (!isOfSet(origin)) {
                dropped.add(origin.id());
                dropped.addAll(derived); // the run derives them again, from what remains of the Compose file
                return;
            }
            String name = nameOf(origin);
            String rest = origin.part().isEmpty()
                    ? origin.otherwise()
                    : (" " + settings.getOrDefault(name, values.getOrDefault(name, "")) + " ")
                            .replace(" " + origin.part() + " ", " ")
                            .strip();
            settings.put(name, rest);
            if (rest.isEmpty()) {
                dropped.add(origin.id());
            }
        });
        settings.keySet().removeIf(name -> dropped.contains(TestSpec.SETTING + name));
        return test.with(TestKey.SET, settings).with(TestKey.WITHOUT, List.copyOf(dropped));
    }
}
