package io.schism.harness.environment.ssh;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The facts that a host reported about itself before the run changed anything on it. Immutable. */
final class MachineFacts {
    private static final String FOLDER = "/var/lib/schism";

    private final String host;
    private final Map<String, List<String>> facts = new HashMap<>();

    /** Parses the output of the {@code facts} function in {@code machine.sh}. */
    MachineFacts(String host, String lines) {
        this.host = host;
        lines.lines().forEach(line -> {
            String[] words = line.split(" ", 2);
            facts.computeIfAbsent(words[0], name -> new ArrayList<>()).add(words.length < 2 ? "" : words[1]);
        });
    }

    private List<String> all(String name) {
        return facts.getOrDefault(name, List.of());
    }

    /** Returns the host's own address on the SSH connection. */
    String address() {
        return String.join("", all("address"));
    }

    /** Returns an ID that is equal for all aliases of the same host. */
    String identity() {
        return String.join("", all("identity"));
    }

    /** Returns the run that is currently using the host, if any. */
    Optional<String> user() {
        return all("taken").stream().findFirst();
    }

    /** Returns the dead run that left resources on the host, or an empty list if the host is clean. */
    List<String> leftovers() {
        return all("left");
    }

    /** Returns the host's address and operating system, for display. */
    String description() {
        return address() + ", " + String.join("", all("system"));
    }

    /** Returns the reasons why the host cannot run a node, each with a hint. Empty if it can. */
    List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        if (identity().equals(identityOfThisMachine())) {
            refusals.add("the harness itself runs on this host; list only other hosts, or use --env local");
        }
        if (all("consent").isEmpty()) {
            refusals.add("fault injection is not enabled on this host; to enable it, run: ssh " + host
                    + " 'sudo mkdir -p " + FOLDER + " && sudo touch " + FOLDER + "/may-break'");
        }
        user().ifPresent(run -> refusals.add("in use by run " + run + "; wait for it to finish"));
        if (!all("lacks").isEmpty()) {
            refusals.add("missing programs: " + String.join(", ", all("lacks"))
                    + " (Debian: apt-get install nftables util-linux coreutils tar)");
        }
        all("busy")
                .forEach(port ->
                        refusals.add("port " + port + " is already in use; stop the program that listens on it"));
        if (!address().matches("[0-9.]+")) {
            refusals.add("SSH connected to " + (address().isEmpty() ? "an unknown address" : address())
                    + ", but nodes need IPv4; set AddressFamily inet for this host in ~/.ssh/config");
        }
        String processor = String.join("", all("processor"));
        if (!processor.equals(processorOfThisMachine())) {
            refusals.add("the host's architecture is " + processor + ", but the local binaries are built for "
                    + processorOfThisMachine() + "; run the harness on a machine with the same architecture");
        }
        return refusals;
    }

    private static String processorOfThisMachine() {
        String name = System.getProperty("os.arch", "").toLowerCase(Locale.ROOT);
        return name.equals("amd64") ? "x86_64" : name;
    }

    private static String identityOfThisMachine() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip() + " "
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
        } catch (IOException notLinux) {
            return "none";
        }
    }
}
