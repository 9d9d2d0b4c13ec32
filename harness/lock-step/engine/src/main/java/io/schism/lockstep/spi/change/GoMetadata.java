package io.schism.lockstep.spi.change;

import static io.schism.lockstep.spi.change.GoExecutable.varint;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.process.Subprocess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The blocks of source code that a program built with {@code go build -cover} counts. Go's package {@code
 * internal/coverage} defines the format. Immutable.
 */
final class GoMetadata {
    private static final int MAGIC = 0x6d766300;
    private static final int VERSION = 1;
    private static final int PACKAGE_COUNT_OFFSET = 16;
    private static final int FILE_HEADER_BYTES = 56;
    private static final int MODULE_OFFSET = 12;
    private static final int FUNCTION_COUNT_OFFSET = 40;
    private static final int PACKAGE_HEADER_BYTES = 44;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern MAJOR_VERSION = Pattern.compile("/v\\d+(?=/)");

    private final Map<String, GoFile> files = new TreeMap<>();

    /** Statements without a branch between them, and the index of their counter in their function. */
    record Block(GoCounters.FunctionId function, int counter, UnifiedDiff.Place start, UnifiedDiff.Place end) {}

    /** A source file. Its path starts with the import path of its package, and so with that of its module. */
    record GoFile(String path, String module, List<Block> blocks) {
        /**
         * Returns the innermost block around a place, or else the first that starts on its line, as after {@code case}.
         */
        Optional<Block> blockAt(UnifiedDiff.Place place) {
            return blocks.stream()
                    .filter(block -> block.start().compareTo(place) <= 0 && place.compareTo(block.end()) <= 0)
                    .max(Comparator.comparing(Block::start))
                    .or(() -> blocks.stream()
                            .filter(block -> block.start().line() == place.line())
                            .min(Comparator.comparing(Block::start)));
        }

        /**
         * A path in a repository is that in the module, after the module's directory, which may lack its major version.
         */
        private boolean isAt(String repositoryPath) {
            String suffix = "/" + repositoryPath;
            return path.startsWith(module)
                    && suffix.endsWith(path.substring(module.length()))
                    && unversioned("/" + path).endsWith(unversioned(suffix));
        }
    }

    private GoMetadata(ByteBuffer file) throws IOException {
        if (file.getInt() != MAGIC || file.getInt() != VERSION) {
            throw new IOException("this version of Go has an unknown coverage format");
        }
        int packages = (int) file.getLong(PACKAGE_COUNT_OFFSET);
        for (int i = 0; i < packages; i++) {
            file.position((int) file.getLong(FILE_HEADER_BYTES + i * Long.BYTES));
            readPackage(i, file.slice().order(ByteOrder.LITTLE_ENDIAN));
        }
    }

    /** Runs a program with {@code --version}, and returns the metadata that it writes at its start, if any. */
    static Optional<GoMetadata> of(Path program) throws IOException {
        Path directory = ScratchFiles.directory("coverage");
        try {
            ProcessBuilder builder = new ProcessBuilder(program.toAbsolutePath().toString(), "--version")
                    .directory(directory.toFile())
                    .redirectErrorStream(true);
            builder.environment().put("GOCOVERDIR", directory.toString());
            var _ = Subprocess.run(START_TIMEOUT, builder);
            for (Path file : DirectoryTree.entries(directory)) {
                if (file.getFileName().toString().startsWith("covmeta.")) {
                    return Optional.of(new GoMetadata(
                            ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN)));
                }
            }
            return Optional.empty();
        } finally {
            ScratchFiles.remove(directory);
        }
    }

    /** Returns the file with a path relative to the root of its repository; empty if it has no counters. */
    Optional<GoFile> find(String repositoryPath) {
        return files.values().stream()
                .filter(file -> file.isAt(repositoryPath))
                .min(Comparator.comparingInt(file -> file.path().length()));
    }

    private static String unversioned(String path) {
        return MAJOR_VERSION.matcher(path).replaceAll("");
    }

    private void readPackage(int packageIndex, ByteBuffer data) {
        int functions = data.getInt(FUNCTION_COUNT_OFFSET);
        data.position(PACKAGE_HEADER_BYTES + functions * Integer.BYTES);
        List<String> strings = new ArrayList<>();
        for (int left = varint(data); left > 0; left--) {
            byte[] text = new byte[varint(data)];
            data.get(text);
            strings.add(new String(text, StandardCharsets.UTF_8));
        }
        String module = strings.get(data.getInt(MODULE_OFFSET));
        for (int i = 0; i < functions; i++) {
            data.position(data.getInt(PACKAGE_HEADER_BYTES + i * Integer.BYTES));
            int blocks = varint(data);
            var unusedName = varint(data);
            GoFile file = files.computeIfAbsent(
                    strings.get(varint(data)), path -> new GoFile(path, module, new ArrayList<>()));
            for (int counter = 0; counter < blocks; counter++) {
                file.blocks()
                        .add(new Block(new GoCounters.FunctionId(packageIndex, i), counter, place(data), place(data)));
                var unusedStatements = varint(data);
            }
        }
    }

    private static UnifiedDiff.Place place(ByteBuffer data) {
        return new UnifiedDiff.Place(varint(data), varint(data));
    }
}
