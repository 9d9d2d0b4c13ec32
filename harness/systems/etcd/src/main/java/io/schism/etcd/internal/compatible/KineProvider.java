package io.schism.etcd.internal.compatible;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.Violation;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.bugs.EtcdMatchers;
import io.schism.etcd.internal.release.KineReleases;
import io.schism.etcd.spi.client.OptionalApi;
import io.schism.nemesis.plan.Parameter;
import io.schism.workloads.client.Leases;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;

/** Provides {@code --system kine}: kine on SQLite, which k3s uses in place of etcd. */
public final class KineProvider extends CompatibleProvider implements KnownBugs {
    private static final Parameter<Synchronous> SYNCHRONOUS = Parameter.choice(
            "synchronous",
            Synchronous.NORMAL,
            "SQLite's `synchronous` setting. With kine's default, `normal`, writes are acknowledged before they are on disk.");
    private static final Parameter<String> FLAG =
            Parameter.text("flag", "", "Extra flags, separated by spaces: `--set flag=--compact-min-retain=100`.");

    /** The parameters that kine uses if it is given no endpoint, except for {@link #SYNCHRONOUS}. */
    private static final String SQLITE_PARAMETERS =
            "_journal_mode=WAL&_busy_timeout=30000&_txlock=immediate&_stmt_cache_size=20&cache=shared";

    private enum Synchronous {
        NORMAL,
        FULL
    }

    @Override
    public String name() {
        return KineReleases.PROGRAM;
    }

    @Override
    public String summary() {
        return "[kine](https://github.com/k3s-io/kine) on SQLite, which k3s uses in place of etcd. See"
                + " [Test servers that speak etcd's API](../how-to/test-etcd.md#test-compatible-servers).";
    }

    @Override
    public String notes() {
        return """
                ### Which version is tested

                - `--binary` takes a path, a name on the PATH, or a version. The default is `kine` on the PATH, or else the
                  newest version in `~/.cache/schism/kine`.
                - `schism fetch kine 0.17.8` builds that version from its Go module, without cgo, and installs it there.
                - kine runs as one local node. Tested with 0.17.8.
                """;
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(SYNCHRONOUS, FLAG);
    }

    @Override
    public Set<Class<?>> defaultCapabilities() {
        Set<Class<?>> capabilities = OptionalApi.without(Set.of(OptionalApi.LEASES), super.defaultCapabilities());
        capabilities.remove(Leases.class);
        return capabilities;
    }

    @Override
    public Database create(SystemOptions options) {
        Settings settings = Settings.of(parameters(), options.settings());
        KineReleases releases = new KineReleases();
        String program = releases.program(options.program());
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", name());
        description.put("version", KineReleases.version(program));
        description.put("binary", program);
        description.put(KnownBugs.BUILD, releases.isFetched(program) ? KnownBugs.RELEASE : KnownBugs.CUSTOM);
        description.putAll(settings.all());
        return new CompatibleServer(description, (node, all) -> command(program, settings, node, all.size()));
    }

    @Override
    String versionIn(ContainerImages images, String image) {
        Matcher version = KineReleases.VERSION.matcher(images.run(image, List.of(KineReleases.PROGRAM, "--version")));
        return version.find() ? version.group(1) : "";
    }

    @Override
    Optional<String> officialImage(String version) {
        return Optional.of("rancher/kine:v" + version);
    }

    @Override
    public Map<String, Predicate<Violation>> matchers() {
        return EtcdMatchers.OF_KINE;
    }

    private static List<String> command(String program, Settings settings, NodeConfig node, int nodes) {
        if (nodes > 1) {
            throw new UsageException("--nodes (" + nodes + ") must be 1 for kine, because SQLite is not replicated");
        }
        List<String> command = new ArrayList<>(List.of(
                program,
                "--listen-address=" + node.listenHost() + ":" + node.clientPort(),
                "--metrics-bind-address=0",
                "--endpoint=sqlite://" + node.dataDirectory() + "/state.db?" + SQLITE_PARAMETERS + "&_synchronous="
                        + settings.get(SYNCHRONOUS).name()));
        if (!settings.get(FLAG).isBlank()) {
            command.addAll(List.of(settings.get(FLAG).strip().split("\\s+")));
        }
        return command;
    }
}
