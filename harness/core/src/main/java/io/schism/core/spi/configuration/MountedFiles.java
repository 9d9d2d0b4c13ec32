package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.at;
import static io.schism.core.spi.configuration.Documents.items;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files that a container gets from outside its image. All keys are paths in the container.
 *
 * @param texts the files that the configuration itself holds
 * @param sources the mounts of other files and directories, each with its path on the host; that is empty for a volume
 */
record MountedFiles(Map<String, String> texts, Map<String, String> sources) {
    static final MountedFiles NONE = new MountedFiles(Map.of(), Map.of());

    /** Returns the files of a container in a pod. An emptyDir has none. */
    static MountedFiles ofPod(Map<?, ?> container, Map<?, ?> pod, String namespace, ConfigMaps configMaps) {
        Map<String, String> texts = new LinkedHashMap<>();
        Map<String, String> sources = new LinkedHashMap<>();
        items(container.get("volumeMounts")).forEach(mount -> {
            String target = normalized(text(mount, "mountPath"));
            String subPath = normalized(text(mount, "subPath"));
            Map<?, ?> volume = items(pod.get("volumes"))
                    .filter(each -> text(each, "name").equals(text(mount, "name")))
                    .findFirst()
                    .orElse(Map.of());
            if (PodVolumes.isEmptyDir(volume)) {
                return;
            }
            List<Map<?, ?>> parts = volume.containsKey("projected")
                    ? items(at(volume, "projected").get("sources")).toList()
                    : List.of(volume);
            for (Map<?, ?> part : parts) {
                Optional<Map<String, String>> files = Optional.of(at(part, "configMap"))
                        .filter(source -> !source.isEmpty() && !mount.containsKey("subPathExpr"))
                        .flatMap(source -> configMaps
                                .data("ConfigMap", namespace, text(source, "name"))
                                .map(data -> selected(data, source)));
                if (files.isEmpty()) {
                    String host = text(at(volume, "hostPath"), "path");
                    sources.put(target, host.isEmpty() || subPath.isEmpty() ? host : host + "/" + subPath);
                }
                files.orElse(Map.of())
                        .forEach((path, content) ->
                                below(subPath, path).ifPresent(rest -> texts.put(target + rest, content)));
            }
        });
        return new MountedFiles(texts, sources);
    }

    /** Returns the files of a service, from its bind mounts and the {@code configs} of its Compose file. */
    static MountedFiles ofService(Map<?, ?> service, Map<?, ?> file) {
        Map<String, String> texts = new LinkedHashMap<>();
        Map<String, String> sources = new LinkedHashMap<>();
        for (Object volume : service.get("volumes") instanceof List<?> all ? all : List.of()) {
            String[] sides = volume instanceof String line
                    ? line.split(":(?![-?])", -1)
                    : new String[] {text(volume, "source"), text(volume, "target")};
            if (sides.length > 1 && !text(volume, "type").equals("tmpfs")) {
                sources.put(normalized(sides[1]), sides[0].matches("[./~$].*") ? sides[0] : "");
            }
        }
        for (Object use : service.get("configs") instanceof List<?> all ? all : List.of()) {
            String name = use instanceof String whole ? whole : text(use, "source");
            String target = normalized(text(use, "target").isEmpty() ? "/" + name : text(use, "target"));
            Map<?, ?> config = at(file, "configs", name);
            if (config.containsKey("content")) {
                texts.put(target, text(config, "content").replace("$$", "$"));
            } else {
                sources.put(target, text(config, "file"));
            }
        }
        return new MountedFiles(texts, sources);
    }

    /** Returns the content of a file, if the configuration holds it. */
    Optional<String> content(String path) {
        return Optional.ofNullable(texts.get(normalized(path)));
    }

    /** Returns the path on the host of a file in the container; the argument if no bind mount has it. */
    String onHost(String path) {
        return sources.entrySet().stream()
                .filter(mount -> below(mount.getKey(), normalized(path)).isPresent())
                .max(Comparator.comparingInt(mount -> mount.getKey().length()))
                .filter(mount -> !mount.getValue().isEmpty())
                .map(mount -> normalized(mount.getValue())
                        + below(mount.getKey(), normalized(path)).orElseThrow())
                .orElse(path);
    }

    /** Returns the paths of all known files and of all other mounts. */
    Stream<String> paths() {
        return Stream.concat(texts.keySet().stream(), sources.keySet().stream());
    }

    /** Returns the files of a volume by their relative paths. With {@code items}, it has only those. */
    private static Map<String, String> selected(Map<String, String> data, Map<?, ?> source) {
        if (items(source.get("items")).findAny().isEmpty()) {
            return data;
        }
        Map<String, String> files = new LinkedHashMap<>();
        items(source.get("items"))
                .forEach(item -> Optional.ofNullable(data.get(text(item, "key")))
                        .ifPresent(content -> files.put(normalized(text(item, "path")), content)));
        return files;
    }

    /** Returns what follows a directory in a path, with its slash; empty if the path lies elsewhere. */
    private static Optional<String> below(String directory, String path) {
        if (directory.isEmpty()) {
            return Optional.of("/" + path).filter(_ -> !path.startsWith("/"));
        }
        return Optional.of(path)
                .filter(_ -> (path + "/").startsWith(directory + "/"))
                .map(_ -> path.substring(directory.length()));
    }

    private static String normalized(String path) {
        return path.replaceAll("/(?:\\.?/)++", "/").replaceFirst("^\\./", "").replaceFirst("/$", "");
    }
}
