package io.schism.base.spi.linkage;

import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Finds the jars that supply a loader's classes. It reads class files as resources, and loads no class. */
record ClassOrigins(ClassLoader loader) {
    boolean has(String className) {
        return loader.getResource(file(className)) != null;
    }

    /** Returns a phrase such as {@code lib.Util in lib-1.jar (also in lib-2.jar)}, or the name if no jar has it. */
    String describe(String className) {
        String file = file(className);
        URL supplied = loader.getResource(file);
        if (supplied == null) {
            return className;
        }
        List<String> entries = Stream.concat(Stream.of(supplied), loader.resources(file))
                .map(url -> entry(url, file))
                .distinct()
                .map(entry -> entry.endsWith(".jar") ? entry.substring(entry.lastIndexOf('/') + 1) : entry)
                .toList();
        List<String> hidden = entries.subList(1, entries.size());
        return className + " in " + entries.get(0)
                + (hidden.isEmpty() ? "" : " (also in " + String.join(", ", hidden) + ")");
    }

    /** Returns the path of the jar or directory that holds a class file. */
    private static String entry(URL url, String file) {
        if (url.getProtocol().equals("jrt")) {
            return "the JDK";
        }
        String path = URLDecoder.decode(url.getPath().replace("+", "%2B"), StandardCharsets.UTF_8);
        int end = path.contains("!/") ? path.lastIndexOf("!/") : path.lastIndexOf("/" + file);
        return (end < 0 ? path : path.substring(0, end)).replaceFirst("^file:", "");
    }

    private static String file(String className) {
        return className.replace('.', '/') + ".class";
    }
}
