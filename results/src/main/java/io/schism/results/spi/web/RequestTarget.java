package io.schism.results.spi.web;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The decoded path and query of a request. Each path segment is decoded separately and only once, so an encoded slash
 * or dot cannot traverse directories. Immutable.
 */
final class RequestTarget {
    private final List<String> path;
    private final Map<String, String> parameters;

    private RequestTarget(List<String> path, Map<String, String> parameters) {
        this.path = List.copyOf(path);
        this.parameters = parameters;
    }

    /** Parses a URI, ignoring a trailing slash. Returns empty if a segment is not a valid name of a non-hidden file. */
    static Optional<RequestTarget> of(URI uri) {
        return segments(uri.getRawPath()).map(path -> new RequestTarget(path, parameters(uri.getRawQuery())));
    }

    List<String> path() {
        return path;
    }

    /** Returns the parameter's first value, stripped, or an empty string if it is absent. */
    String first(String name) {
        return parameters.getOrDefault(name, "").strip();
    }

    /** Returns the {@code page} parameter, or 1 if it is not a positive number. */
    int page() {
        String page = first("page");
        return page.matches("[1-9][0-9]{0,5}") ? Integer.parseInt(page) : 1;
    }

    private static Optional<List<String>> segments(String rawPath) {
        List<String> segments = new ArrayList<>();
        String path = rawPath.endsWith("/") ? rawPath.substring(0, rawPath.length() - 1) : rawPath;
        if (path.isEmpty()) {
            return Optional.of(List.of());
        }
        if (!path.startsWith("/")) {
            return Optional.empty();
        }
        for (String raw : path.substring(1).split("/", -1)) {
            String segment = decode(raw.replace("+", "%2B"));
            if (!visibleName(segment)) {
                return Optional.empty();
            }
            segments.add(segment);
        }
        return Optional.of(segments);
    }

    private static boolean visibleName(String segment) {
        return !segment.isEmpty()
                && !segment.startsWith(".")
                && segment.chars().allMatch(c -> c >= ' ' && c != '/' && c != '\\' && c != 0x7F);
    }

    private static Map<String, String> parameters(@Nullable String rawQuery) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String part : rawQuery == null ? new String[0] : rawQuery.split("&")) {
            int equals = part.indexOf('=');
            String name = equals < 0 ? part : part.substring(0, equals);
            String value = equals < 0 ? "" : part.substring(equals + 1);
            parameters.putIfAbsent(decode(name), decode(value));
        }
        return parameters;
    }

    /** Decodes percent escapes. Returns an empty string, which matches no name, if an escape is malformed. */
    private static String decode(String raw) {
        try {
            return URLDecoder.decode(raw, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
