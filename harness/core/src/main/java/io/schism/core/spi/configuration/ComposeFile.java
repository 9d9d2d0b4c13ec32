package io.schism.core.spi.configuration;

import static io.schism.core.spi.configuration.Documents.at;
import static io.schism.core.spi.configuration.Documents.hasKey;

import io.schism.checkers.UsageException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies what Compose takes from outside a file, or stops where only Compose can tell. Single use. */
final class ComposeFile {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\$|\\$(\\w++)|\\$\\{(\\w++)(?:(:?[-?+])([^{}]*+))?}");
    private static final Pattern ASSIGNMENT = Pattern.compile(
            "(?m)^[ \\t]*+(?:export ++)?(\\w++) *+[=:] *+(?:'([^']*+)'|\"((?:[^\"\\\\]++|\\\\.)*+)\"|(.*))");

    /** The keys of a service that decide how its server runs. */
    private static final String DECISIVE =
            "image|build|extends|entrypoint|command|environment|env_file|volumes|tmpfs|configs|deploy|scale";

    private final Map<?, ?> file;
    private final ReferencedFiles files;
    private final String program;
    private final Predicate<String> isOwnImage;
    private final Map<String, String> variables = new HashMap<>();
    private final ExpandedText expanded = new ExpandedText();

    ComposeFile(Map<?, ?> file, ReferencedFiles files, String program, Predicate<String> isOwnImage) {
        this.file = file;
        this.files = files;
        this.program = program;
        this.isOwnImage = isOwnImage;
    }

    /**
     * Returns the file with the values of the {@code .env} beside it. Other variables stay as they are.
     *
     * @param allKeys whether all keys matter, and not only the timeouts, which a service can set whatever it extends
     * @throws UsageException if it may take servers or their keys from elsewhere
     */
    Map<?, ?> resolve(boolean allKeys) {
        if (Documents.mappings(file).flatMap(map -> map.values().stream()).anyMatch(ComposeFile::hasVariable)) {
            files.read(".env")
                    .ifPresent(text -> ASSIGNMENT.matcher(text).results().forEach(this::assign));
        }
        Map<?, ?> resolved = variables.isEmpty() ? file : at(interpolate(file));
        if (allKeys) {
            requireWhole(resolved);
        }
        requireNoOverride(at(resolved, "services"));
        return resolved;
    }

    /** Returns the names of the variables that the command of a service takes from the host. */
    static Set<String> variablesInCommand(Map<?, ?> service) {
        return VARIABLE.matcher(service.get("entrypoint") + " " + service.get("command"))
                .results()
                .flatMap(variable -> Stream.of(variable.group(1), variable.group(2)))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static boolean hasVariable(@Nullable Object node) {
        return node instanceof List<?> list
                ? list.stream().anyMatch(ComposeFile::hasVariable)
                : node instanceof String text && text.contains("$");
    }

    private void assign(MatchResult line) {
        String plain =
                Objects.toString(line.group(4), "").split("(?:^| )#", -1)[0].strip();
        variables.put(
                line.group(1),
                line.group(2) != null ? line.group(2) : expand(Objects.requireNonNullElse(line.group(3), plain)));
    }

    private @Nullable Object interpolate(@Nullable Object node) {
        return switch (node) {
            case String text -> expand(text);
            case List<?> list -> list.stream().map(this::interpolate).toList();
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
                map.forEach((key, value) -> copy.put(key, interpolate(value)));
                yield copy;
            }
            case null, default -> node;
        };
    }

    private String expand(String text) {
        return VARIABLE.matcher(text).replaceAll(found -> {
            String value = valueOf(found).orElse(found.group());
            expanded.add(value);
            return Matcher.quoteReplacement(value);
        });
    }

    private Optional<String> valueOf(MatchResult variable) {
        String name = variable.group(1) != null ? variable.group(1) : variable.group(2);
        return Optional.ofNullable(variables.get(name)).map(value -> switch (Objects.toString(variable.group(3), "")) {
            case ":-" -> value.isEmpty() ? variable.group(4) : value;
            case ":+" -> value.isEmpty() ? "" : variable.group(4);
            case "+" -> variable.group(4);
            default -> value;
        });
    }

    private void requireWhole(Map<?, ?> resolved) {
        Map<?, ?> services = at(resolved, "services");
        boolean hasServer = services.keySet().stream().anyMatch(name -> isServer(name, services));
        for (Map.Entry<?, ?> each : services.entrySet()) {
            Map<?, ?> service = at(each.getValue());
            if (service.containsKey("extends")
                    && (isServer(each.getKey(), services) || (!hasServer && !service.containsKey("image")))) {
                throw askCompose("has extends");
            }
        }
        if (resolved.containsKey("include") && !hasServer) {
            throw askCompose("has include");
        }
    }

    private void requireNoOverride(Map<?, ?> services) {
        for (String name : files.overridesOfCompose()) {
            Map<?, ?> amended = at(
                    files.read(name).stream()
                            .flatMap(text -> Documents.load(text).stream())
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(Map.of()),
                    "services");
            if (amended.entrySet().stream()
                    .anyMatch(each -> hasKey(at(each.getValue()), DECISIVE)
                            && (isServer(each.getKey(), services) || isServer(each.getKey(), amended)))) {
                throw askCompose("is amended by " + name);
            }
        }
    }

    /** Without an image, the names of the service and of what it extends are all that tells. */
    private boolean isServer(Object name, Map<?, ?> services) {
        Map<?, ?> service = at(services.get(name));
        if (service.get("image") instanceof String image) {
            return isOwnImage.test(image);
        }
        Object base = service.get("extends");
        Object local = base instanceof Map<?, ?> map && !map.containsKey("file") ? map.get("service") : base;
        Map<?, ?> extended = local instanceof String ? at(services.get(local)) : Map.of();
        return services.containsKey(name)
                && Stream.of(name, base, service.get("build"), extended.get("image"), extended.get("extends"))
                        .anyMatch(text -> String.valueOf(text).contains(program));
    }

    private static UsageException askCompose(String what) {
        return new UsageException(what + ", which only Compose resolves; pass what docker compose config prints");
    }
}
