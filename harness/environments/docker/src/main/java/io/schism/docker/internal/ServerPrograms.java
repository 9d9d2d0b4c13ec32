package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.file.Sha256;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Identifies the programs that accept connections in a running container. Needs no tool in its image. Thread-safe. */
record ServerPrograms(DockerClient client, Helpers helpers) {
    /** Returns their SHA-256 digests; empty unless all are known. */
    Set<String> digests(Sidecar node) {
        try {
            Set<String> digests = new HashSet<>();
            for (String path : paths(node)) {
                if (!path.startsWith("/")) {
                    return Set.of();
                }
                digests.add(digest(node.container(), path));
            }
            return digests;
        } catch (IOException | UncheckedIOException | FaultException | DockerException unknown) {
            return Set.of();
        }
    }

    /** Returns whether one of them is known to be no file of the container's own. */
    boolean hasForeign(Sidecar node) {
        try {
            return paths(node).stream().anyMatch(path -> !path.startsWith("/"));
        } catch (UncheckedIOException | FaultException | DockerException unknown) {
            return false;
        }
    }

    private List<String> paths(Sidecar node) {
        String helper = helpers.tracer(node.node() + "-programs", node.container());
        try (MachineShell shell = helpers.shell(helper, "the reader of programs", () -> {}, "true")) {
            shell.run(ResourceText.read(ServerPrograms.class, "server-programs.sh"));
            return shell.run("server_programs").lines().distinct().toList();
        } finally {
            new OwnedResources(client).removeOwnContainer(helper);
        }
    }

    private String digest(String container, String path) throws IOException {
        try (TarArchiveInputStream archive = new TarArchiveInputStream(
                client.copyArchiveFromContainerCmd(container, path).exec())) {
            TarArchiveEntry file = archive.getNextEntry();
            if (file == null || !file.isFile()) {
                throw new IOException(path + " is not a file");
            }
            return sha256(archive);
        }
    }

    private static String sha256(InputStream content) {
        try (DigestOutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), Sha256.newDigest())) {
            content.transferTo(out);
            return HexFormat.of().formatHex(out.getMessageDigest().digest());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
