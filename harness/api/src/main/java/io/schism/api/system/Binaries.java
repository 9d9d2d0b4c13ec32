package io.schism.api.system;

import io.schism.api.environment.DoctorCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A {@link DatabaseProvider} whose binary or version is selected with {@code --binary}. The value reaches the provider
 * as {@link SystemOptions#program}. Without this interface, the option is rejected. Every method is optional.
 */
public interface Binaries {
    /** Returns whether there is no default binary, so that the user must name one; false by default. */
    default boolean needsProgram() {
        return false;
    }

    /**
     * Returns the name and version of the default binary if {@link DatabaseProvider#create} would first download it, so
     * that {@code doctor} need not. Empty by default.
     */
    default Optional<String> pendingDownload() {
        return Optional.empty();
    }

    /**
     * Returns a one-line reason if a value of {@code --binary} is unsupported. Returns empty if it is supported, or if
     * {@link DatabaseProvider#create} will report the problem. Must not run the program.
     */
    default Optional<String> unsupportedReason(String program) {
        return Optional.empty();
    }

    /**
     * Returns the installed binaries, which {@code nightly} tests by default, as values of {@code --binary}. An empty
     * element stands for the default binary.
     */
    default List<Optional<String>> programs() {
        return List.of(Optional.empty());
    }

    /**
     * Returns the value of {@code --binary} that selects the release from which a build derives. A campaign compares
     * the build with it, unless {@code --against} names another reference. A release derives from itself. Empty by
     * default.
     *
     * @param program the value of {@code --binary}; empty for the default binary
     */
    default Optional<String> releaseOf(Optional<String> program) {
        return Optional.empty();
    }

    /**
     * Returns the files of a build, which {@code nightly --on kubernetes} sends to its pods; empty if they must find it
     * in their image. By default, this is the directory, jar or program whose path the value is.
     *
     * @param program the value of {@code --binary} or {@code --against}
     */
    default Optional<BuildFiles> filesOf(String program) {
        return Optional.of(Path.of(program))
                .filter(path -> Files.exists(path)
                        && (program.contains("/") || program.endsWith(".jar") || Files.isDirectory(path)))
                .map(path -> new BuildFiles(path, List.of(path), Optional.empty()));
    }

    /**
     * Returns the commit that a build says it was made from, which campaigns show beside its digest. Empty by default.
     */
    default Optional<String> commitOf(Optional<String> program) {
        return Optional.empty();
    }

    /**
     * Returns additional checks for {@code doctor}, such as those of optional tools. They follow the version of the
     * binary, or replace it if the system {@linkplain #needsProgram has no default binary}.
     */
    default List<DoctorCheck> doctorChecks() {
        return List.of();
    }

    /**
     * Returns what {@code schism doctor --images build} builds ahead of a run. Empty by default.
     *
     * @param programs values of {@code --binary}; empty for all installed binaries
     * @param progress receives a message for each binary that is skipped
     */
    default List<Packaging> packagings(List<String> programs, Consumer<String> progress) {
        return List.of();
    }

    /** Returns the local binaries to copy into the image of Schism itself, keyed by their path in that image. */
    default Map<String, Path> harnessImageBinaries() {
        return Map.of();
    }

    /**
     * Returns the environment variables with which the provider finds its {@link #harnessImageBinaries} in the image.
     */
    default Map<String, String> harnessImageVariables() {
        return Map.of();
    }

    /** Returns the provider's implementation, or one that rejects every value of {@code --binary}. */
    static Binaries of(DatabaseProvider provider) {
        return provider instanceof Binaries binaries
                ? binaries
                : new Binaries() {
                    @Override
                    public Optional<String> unsupportedReason(String program) {
                        return Optional.of(provider.name() + " starts its own binary and would ignore " + program
                                + "; omit the option");
                    }
                };
    }
}
