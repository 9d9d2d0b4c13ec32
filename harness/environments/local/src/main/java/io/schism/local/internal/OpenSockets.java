package io.schism.local.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the process that owns a socket, using {@code /proc} on Linux. Stateless. */
public final class OpenSockets {
    private static final Path PROC = Path.of("/proc");

    /** Returns whether the process has the socket with the given inode open. */
    public boolean holds(long pid, long inode) {
        String link = "socket:[" + inode + "]";
        try (DirectoryStream<Path> files = Files.newDirectoryStream(PROC.resolve(pid + "/fd"))) {
            for (Path file : files) {
                if (linksTo(file, link)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException e) {
            return false; // the process has exited
        }
    }

    /** Returns whether any descendant of the process has the socket with the given inode open. */
    public boolean childHolds(long pid, long inode) {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(PROC.resolve(pid + "/task"))) {
            for (Path thread : threads) {
                for (String child : Files.readString(thread.resolve("children"), StandardCharsets.ISO_8859_1)
                        .strip()
                        .split(" ")) {
                    if (!child.isEmpty()
                            && (holds(Long.parseLong(child), inode) || childHolds(Long.parseLong(child), inode))) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException e) {
            return false; // the process or its thread has exited
        }
    }

    private static boolean linksTo(Path file, String link) {
        try {
            return Files.readSymbolicLink(file).toString().equals(link);
        } catch (IOException e) {
            return false; // the descriptor was just closed
        }
    }
}
