package io.schism.api.spi.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Computes the digests that identify programs and libraries. Stateless. */
public final class Sha256 {
    private Sha256() {}

    /** Returns the digest of a file in hexadecimal, as {@code sha256sum} prints it. */
    public static String of(Path file) throws IOException {
        return of(List.of(file));
    }

    /** Returns the digest of the concatenated files in hexadecimal. */
    public static String of(List<Path> files) throws IOException {
        try (DigestOutputStream out =
                new DigestOutputStream(OutputStream.nullOutputStream(), MessageDigest.getInstance("SHA-256"))) {
            for (Path file : files) {
                try (InputStream in = Files.newInputStream(file)) {
                    in.transferTo(out);
                }
            }
            return HexFormat.of().formatHex(out.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK provides SHA-256", e);
        }
    }

    /** Returns the digest of a program on this machine; empty if there is no such file, or it cannot be read. */
    public static Optional<String> ofProgram(String program) {
        try {
            Optional<Path> file = SearchPath.resolve(program);
            return file.isPresent() ? Optional.of(of(file.get())) : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
