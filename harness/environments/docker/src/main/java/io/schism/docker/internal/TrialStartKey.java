package io.schism.docker.internal;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Digests everything that the result of a {@link TrialStart} depends on. Stateless. */
final class TrialStartKey {
    private TrialStartKey() {}

    /**
     * Examines what a file refers to. Within a command, the key leaves out the content of mounted directories, which may
     * hold its runs or a growing log.
     *
     * @param model the services that are started
     * @param facts what else the result depends on, such as the images
     * @param credentials see {@link io.schism.api.spi.system.ClusterIdentity#askedWith}
     * @param code a class of each jar that takes part
     */
    static AnswerCache.Key of(
            ComposeModel model, List<String> facts, Map<String, String> credentials, List<Class<?>> code) {
        List<Path> paths = Stream.concat(
                        model.services().stream()
                                .flatMap(name -> Stream.concat(
                                        new ComposeIsolation(model).mountedPaths(model.service(name)).stream(),
                                        model.variableFiles(name).stream())),
                        credentials.values().stream().map(File::new).filter(File::isFile))
                .map(File::toPath)
                .distinct()
                .sorted()
                .toList();
        List<Object> parts = new ArrayList<>(List.of(
                model.file().toAbsolutePath().normalize().toString(),
                model.json(),
                facts,
                new TreeMap<>(credentials),
                grantedVariables(model),
                new ComposeMounts(model).copiedFiles().toString()));
        List<Optional<String>> fingerprints = new ArrayList<>();
        for (Path path : paths) {
            Optional<String> fingerprint = FileFingerprint.of(path);
            fingerprints.add(fingerprint);
            parts.add(Files.isDirectory(path) ? "directory" : fingerprint.orElse(""));
        }
        code.forEach(type -> fingerprints.add(origin(type).flatMap(FileFingerprint::of)));
        String ofCommand = AnswerCache.Key.of(parts).ofCommand();
        return new AnswerCache.Key(
                ofCommand,
                fingerprints.stream().allMatch(Optional::isPresent)
                        ? AnswerCache.Key.of(List.of(ofCommand, fingerprints.toString()))
                                .lasting()
                        : Optional.empty());
    }

    /** Returns the values of the secrets and configs that Compose takes from its environment. */
    private static List<String> grantedVariables(ComposeModel model) {
        return Stream.of("secrets", "configs")
                .flatMap(section -> ComposeModel.textsBelow(model.root().path(section), "environment").stream())
                .map(name -> System.getenv().getOrDefault(name, ""))
                .toList();
    }

    private static Optional<Path> origin(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        try {
            return source == null || source.getLocation() == null
                    ? Optional.empty()
                    : Optional.of(Path.of(source.getLocation().toURI()));
        } catch (URISyntaxException | IllegalArgumentException | FileSystemNotFoundException nested) {
            return Optional.empty();
        }
    }
}
