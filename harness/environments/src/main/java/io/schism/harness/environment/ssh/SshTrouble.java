package io.schism.harness.environment.ssh;

import java.util.List;
import java.util.Map;

/** Translates SSH login failures into error messages with hints. */
final class SshTrouble {
    private static final Map<String, String> MENDS = Map.of(
            "IDENTIFICATION HAS CHANGED",
            "the host key has changed; if that is expected, remove the old key: ssh-keygen -R %s",
            "Host key verification failed",
            "the host key is unknown; log in once manually to verify it: ssh %s",
            "Permission denied",
            "public key authentication failed; install your key: ssh-copy-id %s",
            "password is required",
            "sudo requires a password; allow passwordless sudo, for example for the sudo group:"
                    + " echo '%%sudo ALL=(ALL) NOPASSWD: ALL' | sudo tee /etc/sudoers.d/schism",
            "sudo: not found",
            "the user is not root and sudo is not installed; log in as root or install sudo",
            "bash: not found",
            "bash is not installed; install it");

    private SshTrouble() {}

    /** Returns a one-line explanation of a failed login, based on the output of ssh. */
    static String explained(String host, List<String> printed, Exception otherwise) {
        String all = String.join("\n", printed);
        // A changed key also prints "Host key verification failed", so check for it first.
        String known = all.contains("IDENTIFICATION HAS CHANGED")
                ? "IDENTIFICATION HAS CHANGED"
                : MENDS.keySet().stream().filter(all::contains).findFirst().orElse("");
        if (!known.isEmpty()) {
            return String.format(MENDS.getOrDefault(known, ""), host);
        }
        return printed.stream()
                .filter(line -> !line.isBlank())
                .reduce((first, last) -> last)
                .map(last -> last.strip() + "; try ssh " + host)
                .orElse(String.valueOf(otherwise.getMessage()));
    }
}
