package io.schism.base.spi.file;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/** Computes the digests that identify programs and libraries. Stateless. */
public final class Sha256 {
    private Sha256() {}

    /** Returns the digest of a file in hexadecimal, as {@code sha256sum} prints it. */
    public static String of(Path file) throws IOException {
        return of(List.of(file));
    }

    /** Returns the digest of the concatenated files in hexadecimal. */
    public static String of(List<Path> files) throws IOException {
        try (DigestOutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), newDigest())) {
            for (Path file : files) {
                try (InputStream in = Files.newInputStream(file)) {
                    in.transferTo(out);
                }
            }
            return HexFormat.of().formatHex(out.getMessageDigest().digest());
        }
    }

    /** Returns the first hexadecimal digits of the digest of a text in UTF-8. */
    public static String ofText(String text, int digits) {
        return ofBytes(text.getBytes(StandardCharsets.UTF_8)).substring(0, digits);
    }

    /** Returns the digest of some bytes in hexadecimal. */
    public static String ofBytes(byte[] content) {
        return HexFormat.of().formatHex(newDigest().digest(content));
    }

    /** Returns an empty digest, for content that comes in parts or is not shown in hexadecimal. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK provides SHA-256", e);
        }
    }
}
