package io.schism.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.linux.Requires;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays the plans and schedules that ship with Schism. */
@Timeout(600)
class BundledFilesIT {
    private static final Path ROOT = Path.of("../..");

    @TempDir
    Path directory;

    static List<Path> plansAndSchedules() throws IOException {
        try (Stream<Path> files =
                Stream.concat(Files.walk(ROOT.resolve("harness")), Files.list(ROOT.resolve("docs/found")))) {
            // The schedules of other libraries need the example projects.
            return files.filter(file -> file.toString()
                            .matches(".*(/src/main/.*(/plans/.*|\\.schedule)|/found/(etcd|ratis)-.*\\.schedule)"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("plansAndSchedules")
    void readsAFile(Path file) {
        assertThat(open(file).lockStep()).isNotEqualTo(TestFile.hasExtension(file));
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("plansAndSchedules")
    void replaysAFile(Path file) {
        Requires.etcd();
        Requires.fuse();
        String source = TestFile.hasExtension(file)
                ? TestSpec.BUILTIN + file.getFileName().toString().replace(".yaml", "")
                : file.toString();

        CommandRun run = CommandRun.of("replay", source, "--runs=" + directory);

        assertThat(run.exit()).as("%s", run).isIn(0, 1);
    }

    private Replayer.Recording open(Path file) {
        return Replayer.open(file, new Replayer.Options(Plugins.installed(), List.of(), TestSpec.EMPTY, directory));
    }
}
