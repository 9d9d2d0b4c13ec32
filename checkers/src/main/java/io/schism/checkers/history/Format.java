package io.schism.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** The format of a history file, detected from its first bytes and, if those are ambiguous, from its name. */
enum Format {
    JSON,
    EDN,
    /** Jepsen's {@code history.txt}, or a Jepsen log. */
    TEXT,
    /** JSON with the call and the return of an operation in one object. */
    ROWS,
    /** The text format of PolySI and Plume. */
    PLUME;

    /** Ends the message about a file that may be in none of these formats. */
    static final String READABLE = "; Schism reads only Jepsen's operations (as EDN, JSON, history.txt or a log),"
            + " Porcupine's as JSON, and the text format of PolySI and Plume";

    private static final int PEEK_BYTES = 4096;

    private static final String HINT = "; pass a history file, such as the run's history.edn or history.txt";

    /** The magic bytes, as ISO 8859-1, of file types that users mistake for histories. */
    private static final Map<String, String> UNSUPPORTED_TYPES = Map.of(
            "JEPSEN", "a binary Jepsen test file",
            "PK\\3\\4", "a zip archive",
            "(\\u00b5/\\u00fd", "compressed with zstd",
            "\\u00fd7zXZ", "compressed with xz",
            "BZh", "compressed with bzip2",
            "<", "HTML or XML");

    /** Returns the end of a message about something that is no operation, and would have had this index. */
    static String hintAt(long index) {
        return index == 0 ? READABLE : "";
    }

    /**
     * Detects the format without consuming the stream, which must be UTF-8 and support marks.
     *
     * @throws MalformedHistoryException if the input is not text; the message names its type
     */
    static Format of(String name, InputStream in) throws IOException {
        String head = head(in);
        rejectUnsupportedTypes(name, head);
        String firstLine = head.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .findFirst()
                .orElse("");
        if (firstLine.strip().matches("[rw]\\(.*")) {
            return PLUME;
        }
        int depth = 0;
        for (int i = 0; i < head.length(); i++) {
            char character = head.charAt(i);
            if (character == '[' || character == '{') {
                depth++;
            } else if (character == ';'
                    || character == '#'
                    || character == '('
                    || character == '^'
                    || (depth > 0 && character == ':')) {
                return EDN;
            } else if (character == '"') {
                return RowSource.matchesHead(head) ? ROWS : JSON;
            } else if (character > ' ' && character < 127) {
                break;
            }
        }
        String lower = name.toLowerCase(Locale.ROOT);
        boolean edn = lower.endsWith(".edn") || lower.endsWith(".edn.gz");
        // A leading bracket suggests EDN or JSON, unless it starts a log line such as "[main] INFO …".
        if ((depth > 0 && !firstLine.matches("\\[\\w[^\\[\\]{}]*\\] +\\S.*")) || head.isBlank()) {
            return edn ? EDN : JSON;
        }
        return TEXT;
    }

    /** Returns the first bytes as ISO 8859-1, without consuming the stream. */
    static String head(InputStream in) throws IOException {
        in.mark(PEEK_BYTES);
        String head = new String(in.readNBytes(PEEK_BYTES), StandardCharsets.ISO_8859_1);
        in.reset();
        return head;
    }

    private static boolean isBinary(String head) {
        for (int i = 0; i < head.length(); i++) {
            if (head.charAt(i) < '\b') {
                return true;
            }
        }
        return false;
    }

    private static void rejectUnsupportedTypes(String name, String head) {
        String fileType = UNSUPPORTED_TYPES.entrySet().stream()
                .filter(other -> head.startsWith(other.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
        if (fileType == null && name.endsWith(".fressian")) {
            fileType = UNSUPPORTED_TYPES.get("JEPSEN");
        }
        if (fileType == null && head.startsWith("ustar", 257)) {
            fileType = "a tar archive";
        }
        if (fileType == null && isBinary(head)) {
            fileType = "a binary file, or UTF-16 without a byte order mark (save it as UTF-8)";
        }
        if (fileType != null) {
            throw new MalformedHistoryException(name + " is " + fileType + HINT + READABLE);
        }
    }
}
