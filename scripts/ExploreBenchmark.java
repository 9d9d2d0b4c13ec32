import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.LockStep;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ScheduleFile;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.RandomSearch;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Records and replays episodes for {@code benchmark-explore}. It also runs on builds back to b447ce692, so
 * it calls the methods that have changed by reflection.
 *
 * <p>Arguments: {@code record|play SYSTEM BINARY DIRECTORY EPISODES SEED any|on}, of which the last selects the disks.
 */
final class ExploreBenchmark {
    private static final double TICKS_PER_SECOND = 100;

    public static void main(String[] arguments) throws Exception {
        LockStep system = (LockStep) ServiceLoader.load(DatabaseProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.name().equals(arguments[1]))
                .findFirst()
                .orElseThrow();
        Path directory = Path.of(arguments[3]);
        int episodes = Integer.parseInt(arguments[4]);
        try (EpisodePool pool = new EpisodePool(system, Optional.of(arguments[2]), 1)) {
            LockStep.Servers servers = pool.servers(Map.of());
            boolean takesFiles = method(pool, "open").toGenericString().contains("Pattern");
            call(pool, "open", Optional.of(takesFiles ? servers.raftDecoder().files() : servers));
            if (arguments[0].equals("play")) {
                play(pool, directory, episodes);
                return;
            }
            AtomicInteger recorded = new AtomicInteger();
            InvocationHandler handler = (proxy, examine, parameters) -> {
                Episode episode = (Episode) parameters[0];
                if (episode.shape().disks() || arguments[6].equals("any")) {
                    ScheduleFile schedule = new ScheduleFile(arguments[1], episode.shape(), episode.lines());
                    Files.writeString(
                            directory.resolve(recorded.getAndIncrement() + ".schedule"),
                            schedule.format(List.of(outcome(episode))));
                }
                return Optional.empty();
            };
            BooleanSupplier proceed = () -> recorded.get() < episodes;
            RandomSearch search = new RandomSearch(pool, Long.parseLong(arguments[5]));
            Class<?> examiner = method(search, "explore").getParameterTypes()[2];
            Object recorder = Proxy.newProxyInstance(Episode.class.getClassLoader(), new Class<?>[] {examiner}, handler);
            call(search, "explore", OptionalInt.of(3), call(system, "lockStepSettings", Map.of()), recorder, proceed);
        }
    }

    /** The first half of the episodes warms up the JVM, and does not count for the speed. */
    private static void play(EpisodePool pool, Path directory, int episodes) throws Exception {
        int sameOutcome = 0;
        int sameLines = 0;
        long steps = 0;
        double start = 0;
        for (int i = 0; i < episodes; i++) {
            if (i == episodes / 2) {
                steps = 0;
                start = cpuSeconds();
            }
            String text = Files.readString(directory.resolve(i + ".schedule"));
            ScheduleFile schedule = ScheduleFile.parse(text);
            Stepper.Script script = Stepper.Script.of(
                    schedule.lines().stream().map(ScheduleFile.Line::step).toList());
            Object result = call(pool, "run", schedule.shape(), script, (BooleanSupplier) () -> true);
            Episode episode = (Episode) (result instanceof Optional<?> optional ? optional.orElseThrow() : result);
            steps += episode.counts().steps().values().stream().mapToLong(Long::longValue).sum();
            sameOutcome += text.startsWith("# " + outcome(episode)) ? 1 : 0;
            sameLines += episode.lines().equals(schedule.lines()) ? 1 : 0;
        }
        System.out.printf(
                "%.0f steps per CPU second; of %d replays, %d had the same verdict and anomalies, and %d the same recording%n",
                steps / (cpuSeconds() - start), episodes, sameOutcome, sameLines);
    }

    private static String outcome(Episode episode) {
        return episode.result().verdict() + " "
                + episode.failures().stream()
                        .map(failure -> failure.anomaly().toString())
                        .sorted()
                        .toList();
    }

    /** Includes the disk server and the nodes, whether or not they have ended. */
    private static double cpuSeconds() {
        ProcessHandle self = ProcessHandle.current();
        long ticks = 0;
        for (ProcessHandle process : Stream.concat(self.descendants(), Stream.of(self)).toList()) {
            try {
                String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
                String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
                ticks += Arrays.stream(afterName, 11, 15).mapToLong(Long::parseLong).sum(); // utime to cstime
            } catch (IOException ended) {
                // Its parent has its time now.
            }
        }
        return ticks / TICKS_PER_SECOND;
    }

    private static Method method(Object target, String name) {
        return Stream.of(target.getClass().getMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Leaves out the trailing arguments that an older build does not take. */
    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = method(target, name);
        return method.invoke(target, Arrays.copyOf(arguments, method.getParameterCount()));
    }
}
