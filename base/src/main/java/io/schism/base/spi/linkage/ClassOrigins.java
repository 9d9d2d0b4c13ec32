package io.schism.base.spi.linkage;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the jars that supply a loader's classes. It reads class files as resources, and loads no class. */
record ClassOrigins(ClassLoader loader) {
    // The tags of the constant pool, from section 4.4 of the JVM specification.
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD = 9;
    private static final int NAME_AND_TYPE = 12;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;
    private static final int MODULE = 19;
    private static final int PACKAGE = 20;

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

    /** Returns the other classes of which a class uses a field with this name. Java 17 omits that from its error. */
    List<String> fieldOwners(String className, String field) {
        try (InputStream in = loader.getResourceAsStream(file(className))) {
            return in == null
                    ? List.of()
                    : fieldOwners(new DataInputStream(new BufferedInputStream(in)), field).stream()
                            .filter(owner -> !owner.equals(className))
                            .toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    private static List<String> fieldOwners(DataInputStream in, String field) throws IOException {
        record FieldReference(int owner, int nameAndType) {}

        Map<Integer, String> texts = new HashMap<>();
        Map<Integer, Integer> names = new HashMap<>();
        List<FieldReference> references = new ArrayList<>();
        in.skipNBytes(Long.BYTES); // the magic number and the version
        int count = in.readUnsignedShort();
        for (int index = 1; index < count; index++) {
            switch (in.readUnsignedByte()) {
                case UTF8 -> texts.put(index, in.readUTF());
                case CLASS -> names.put(index, in.readUnsignedShort());
                case NAME_AND_TYPE -> {
                    names.put(index, in.readUnsignedShort());
                    in.skipNBytes(Short.BYTES);
                }
                case FIELD -> references.add(new FieldReference(in.readUnsignedShort(), in.readUnsignedShort()));
                case LONG, DOUBLE -> {
                    in.skipNBytes(Long.BYTES);
                    index++; // takes two entries
                }
                case STRING, METHOD_TYPE, MODULE, PACKAGE -> in.skipNBytes(Short.BYTES);
                case METHOD_HANDLE -> in.skipNBytes(Byte.BYTES + Short.BYTES);
                default -> in.skipNBytes(Integer.BYTES);
            }
        }
        return references.stream()
                .filter(reference -> field.equals(texts.get(names.get(reference.nameAndType()))))
                .flatMap(reference -> Optional.ofNullable(texts.get(names.get(reference.owner()))).stream())
                .map(owner -> owner.replace('/', '.'))
                .toList();
    }

    private static String file(String className) {
        return className.replace('.', '/') + ".class";
    }
}
