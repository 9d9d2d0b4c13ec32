package io.schism.nightly.internal.campaign;

import io.schism.core.spi.plugin.Plugins;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The options of {@code nightly} that select what to test. Those of a target apply to the only target of the file, or
 * add one. Immutable.
 *
 * @param file the {@code nightly.yaml}
 */
public record MatrixOptions(
        Optional<Path> file,
        Optional<String> system,
        Optional<String> binary,
        Optional<String> targetName,
        Optional<String> against) {
    /** Returns the options that select a file as it is, or else everything. */
    public static MatrixOptions of(Optional<Path> file) {
        return new MatrixOptions(file, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * Reads the matrix, without running any program that it names.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    Matrix read(Plugins plugins) {
        Matrix matrix = file.map(path -> MatrixFile.read(plugins, path)).orElseGet(() -> Matrix.all(plugins));
        Map<String, String> keys = new LinkedHashMap<>();
        targetName.ifPresent(name -> keys.put("name", name));
        system.ifPresent(name -> keys.put("system", name));
        binary.ifPresent(program -> keys.put("version", program));
        against.ifPresent(program -> keys.put("against", program));
        if (keys.isEmpty()) {
            return matrix;
        }
        if (system.isEmpty() && matrix.targets().isEmpty()) {
            throw new IllegalArgumentException(
                    "--binary, --against and --target-name need a system; add --system with one of "
                            + String.join(", ", plugins.systemNames()));
        }
        return MatrixFile.withTarget(matrix, keys);
    }
}
