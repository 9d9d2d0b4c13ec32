package io.schism.docker.internal;

import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Benchmark that prints how long each fault takes to inject and heal on five idle etcd containers. The first injection
 * is reported separately.
 *
 * <p>Run it manually on the harness test class path, after {@code mvn test-compile} and {@code mvn
 * dependency:build-classpath}. Arguments are fault names, such as {@code pause@one}.
 */
final class FaultLatency {
    private static final int ITERATIONS = 10;
    private static final List<String> DEFAULT_FAULTS = List.of(
            "partition:halves",
            "partition:majorities-ring",
            "pause@one",
            "pause@all",
            "freeze@one",
            "kill@one",
            "clock:bump",
            "clock:drift",
            "clock:scramble",
            "packet:loss",
            "packet:delay",
            "packet:corrupt");

    private FaultLatency() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream out = System.out;
        DockerEngine engine = DockerEngine.connect();
        LocalImages images = new LocalImages(engine.client(), out::println);
        Database etcd = Plugins.installed().system("etcd").create();
        DockerOptions options = ContainerRuns.options(
                "latency-" + ProcessHandle.current().pid(),
                5,
                images.buildIfMissing(ImageSpec.of(etcd, Optional.empty())),
                images,
                Files.createTempDirectory("schism-latency-"));
        try (DockerEnvironment cluster = DockerEnvironment.create(engine, options)) {
            cluster.prepare(Set.of(Control.LINKS, Control.PACKETS, Control.CLOCKS));
            cluster.start(etcd);
            Readiness.await(cluster, etcd, Duration.ofSeconds(60));
            Controls controls = Controls.builder(new View(cluster, etcd), cluster.processes(), cluster.network())
                    .add(ClockControl.class, cluster.clocks())
                    .add(FreezeControl.class, cluster.freezer())
                    .build();
            out.printf("%-26s %8s %8s %8s %8s %8s   %s%n", "ms", "first", "min", "p50", "p90", "max", "heal");
            for (String label : arguments.length == 0 ? DEFAULT_FAULTS : List.of(arguments)) {
                measure(label, controls, out);
                Readiness.await(cluster, etcd, Duration.ofSeconds(60));
            }
        }
    }

    private static void measure(String label, Controls controls, PrintStream out) {
        String[] parts = label.split("[:@]");
        double[] injectMillis = new double[ITERATIONS];
        double[] healMillis = new double[ITERATIONS];
        for (int i = 0; i < ITERATIONS; i++) {
            PlannedFault planned =
                    new PlannedFault(i + 1, Duration.ZERO, Duration.ZERO, parts[0], parts[1], i, Map.of());
            Fault fault = FaultCatalog.standard().variant(parts[0], parts[1]).create(planned, controls, new Random(i));
            long injectStart = System.nanoTime();
            ActiveFault healing = fault.inject();
            injectMillis[i] = (System.nanoTime() - injectStart) / 1e6;
            long healStart = System.nanoTime();
            healing.close();
            healMillis[i] = (System.nanoTime() - healStart) / 1e6;
        }
        double first = injectMillis[0];
        double[] later = Arrays.copyOfRange(injectMillis, 1, ITERATIONS);
        Arrays.sort(later);
        Arrays.sort(healMillis);
        out.printf(
                "%-26s %8.1f %8.1f %8.1f %8.1f %8.1f   %.1f%n",
                label,
                first,
                later[0],
                later[later.length / 2],
                later[later.length * 9 / 10],
                later[later.length - 1],
                healMillis[ITERATIONS / 2]);
    }

    private record View(DockerEnvironment cluster, Database system) implements ClusterView {
        @Override
        public List<Node> nodes() {
            return cluster.nodes();
        }

        @Override
        public Optional<Node> leader() {
            return Leadership.of(system).leader(cluster, Duration.ofMillis(700));
        }
    }
}
