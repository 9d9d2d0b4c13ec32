package io.schism.core.spi.options;

import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.secret.Secrets;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.plan.Parameter;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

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

    private final List<Setting> all;

    private OwnSettings(List<Setting> all) {
        this.all = List.copyOf(all);
    }

    /** Returns the settings of a target. */
    public static OwnSettings of(TestSpec target, Plugins plugins) {
        DatabaseProvider system =
                target.find(TestKey.SYSTEM).map(plugins::system).orElseGet(plugins::defaultSystem);
        List<Setting> all = new ArrayList<>();
        target.get(TestKey.SET).forEach((name, value) -> {
            for (Parameter<?> parameter : system.parameters()) {
                if (parameter.matches(name) && !name.matches(".*(tls|auth|tokens|prefix)")) {
                    all.add(new Setting(TestSpec.SETTING + name, Secrets.anonymize("--set " + name + "=" + value), ""));
                }
            }
        });
        return new OwnSettings(all);
    }

    /** Returns them in the user's order. Those that say which cluster it is, or how to reach it, are not among them. */
    public List<Setting> all() {
        return all;
    }

    /** Returns a test, or the overrides of a replay, without some of these settings. */
    public TestSpec without(TestSpec test, Set<Setting> removed) {
        Map<String, String> settings = new LinkedHashMap<>(test.get(TestKey.SET));
        List<String> ids =
                all.stream().filter(removed::contains).map(Setting::id).toList();
        settings.keySet().removeIf(name -> ids.contains(TestSpec.SETTING + name));
        return test.with(TestKey.SET, settings)
                .with(
                        TestKey.WITHOUT,
                        Stream.concat(test.get(TestKey.WITHOUT).stream(), ids.stream())
                                .distinct()
                                .toList());
    }
}
