package io.schism.core.spi.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.Subprocess;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the import of whole files: that no key gets lost, and that etcd itself reads a file in the same way. */
@Timeout(120)
class FromSamplesIT {
    private static final long SEED = 20_270_110;
    private static final Path OWN = Path.of("src/test/resources/from");
    private static final Path OF_TUNE = Path.of("../tools/tune/src/test/resources/tuning/configurations");
    private static final Path OF_KAFKA = Path.of("src/test/resources/kraft/secured.properties");
    private static final String LOOPBACK = "http://127.0.0.1:0";
    private static final Pattern IDENTITY =
            Pattern.compile("(?i)(etcd_)?(name|data.dir|initial.cluster|[\\w-]+urls)[:=].*");

    @TempDir
    Path directory;

    /** Returns the samples that describe one cluster. */
    static List<Path> samples() throws IOException {
        try (Stream<Path> own = Files.list(OWN);
                Stream<Path> others = Files.list(OF_TUNE)) {
            return Stream.concat(Stream.concat(own, others), Stream.of(OF_KAFKA))
                    .filter(file -> !file.endsWith("compose-members-differ.yaml"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("samples")
    void anUnknownKeyIsInTheAccountOrStopsTheImport(Path sample) throws IOException {
        Random random = new Random(SEED + sample.getFileName().toString().hashCode());
        Map<String, String> variants = UnknownKeys.addTo(sample, random);
        assertThat(variants).isNotEmpty();

        variants.forEach((key, text) ->
                assertThat(account(sample, text)).as("seed %d:%n%s", SEED, text).contains(key));
    }

    /** Returns the account that a run prints, or the refusal of a flag that etcd rejects. */
    private String account(Path sample, String text) {
        try {
            Path file = Files.writeString(directory.resolve(sample.getFileName()), text);
            TestSpec test = TestSpec.EMPTY.with(TestKey.FROM, file.toString());
            if (!text.contains("ratis") && !sample.equals(OF_KAFKA)) {
                test = test.with(TestKey.BINARY, NeedsEtcd.program("3.7"));
            }
            List<String> printed = new ArrayList<>();
            var _ = FromFile.read(test, Plugins.installed(), printed::add);
            return printed.toString();
        } catch (UsageException refusal) {
            return String.valueOf(refusal.getMessage());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    static Stream<Arguments> readByEtcd() throws IOException {
        return samples().stream()
                .filter(file -> file.startsWith(OWN) || file.toString().endsWith(".env"))
                .flatMap(file -> Stream.of(5, 6, 7).map(minor -> Arguments.of(file, minor)));
    }

    @ParameterizedTest
    @MethodSource("readByEtcd")
    void etcdLogsTheSameSettingsForAFileAndForItsImport(Path sample, int minor) throws IOException {
        String program = NeedsEtcd.program("3." + minor);
        TestSpec test = TestSpec.EMPTY.with(TestKey.FROM, sample.toString()).with(TestKey.BINARY, program);
        Map<String, String> settings =
                FromFile.resolve(test, Plugins.installed(), _ -> {}).get(TestKey.SET);

        Map<String, Object> expected = logged(onSample(program, sample));

        EtcdVersion version = new EtcdVersion(3, minor, String.valueOf(expected.get("etcd-version")));
        ProcessBuilder imported = new ProcessBuilder(new ArrayList<>(List.of(program)));
        identity("imported").forEach((name, value) -> imported.command().add("--" + name + "=" + value));
        imported.command().addAll(EtcdFlags.ofSettings(version, EtcdSettings.of(settings)));
        assertThat(logged(imported)).isEqualTo(expected).containsKey("snapshot-count");
    }

    /** Returns a command that reads a sample whose addresses and directory have been replaced. */
    private ProcessBuilder onSample(String program, Path sample) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(sample));
        lines.removeIf(line -> line.matches("#.*|") || IDENTITY.matcher(line).matches());
        assertThat(lines).noneMatch(line -> line.contains("://"));
        if (sample.toString().endsWith(".yaml")) {
            identity("sample").forEach((name, value) -> lines.add(name + ": " + value));
            return new ProcessBuilder(program, "--config-file=" + Files.write(directory.resolve("etcd.yaml"), lines));
        }
        ProcessBuilder command = new ProcessBuilder(program);
        identity("sample")
                .forEach((name, value) ->
                        lines.add("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_') + "=" + value));
        lines.stream()
                .map(line -> line.replaceAll("\"| +#.*", "").split("=", 2))
                .forEach(sides -> command.environment().put(sides[0], sides[1]));
        return command;
    }

    private Map<String, String> identity(String data) {
        Map<String, String> flags = new LinkedHashMap<>();
        flags.put("name", "a");
        flags.put("data-dir", directory.resolve(data).toString());
        flags.put("initial-cluster", "a=" + LOOPBACK);
        Stream.of("listen-peer", "listen-client", "initial-advertise-peer", "advertise-client")
                .forEach(kind -> flags.put(kind + "-urls", LOOPBACK));
        return flags;
    }

    /** Starts etcd, and stops it as soon as it has logged its settings. */
    private static Map<String, Object> logged(ProcessBuilder command) throws IOException {
        Process etcd = command.redirectErrorStream(true).start();
        StringBuilder earlier = new StringBuilder();
        try (BufferedReader log = etcd.inputReader()) {
            for (String line = log.readLine(); line != null; line = log.readLine()) {
                if (line.contains("starting an etcd server")) {
                    Map<String, Object> fields = new TreeMap<>(Json.object(line));
                    fields.keySet().removeAll(List.of("ts", "data-dir", "member-dir"));
                    if ("0s".equals(fields.get("auto-compaction-retention"))) {
                        fields.remove("auto-compaction-mode");
                    }
                    return fields;
                }
                earlier.append(line).append('\n');
            }
        } finally {
            Subprocess.kill(etcd);
            var _ = etcd.onExit().join();
        }
        throw new AssertionError("etcd did not start:\n" + earlier);
    }
}
