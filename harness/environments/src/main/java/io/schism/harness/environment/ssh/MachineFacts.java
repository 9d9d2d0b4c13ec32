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

/** What a machine said about itself before anything was changed there. Immutable. */
final class MachineFacts {
    private static final String FOLDER = "/var/lib/schism";

    private final String host;
    private final Map<String, List<String>> facts = new HashMap<>();

    /** {@code lines} are what {@code facts} of {@code machine.sh} prints. */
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

    /** The address at which it was reached, as it sees it. */
    String address() {
        return String.join("", all("address"));
    }

    /** The same for two names of one machine. */
    String identity() {
        return String.join("", all("identity"));
    }

    /** The run that uses it now. */
    Optional<String> user() {
        return all("taken").stream().findFirst();
    }

    /** The dead run that has left something there; none when it is clean. */
    List<String> leftovers() {
        return all("left");
    }

    /** What it is, in words. */
    String description() {
        return address() + ", " + String.join("", all("system"));
    }

    /** Why no node can live there, each with its mend; none when one can. */
    List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        if (identity().equals(identityOfThisMachine())) {
            refusals.add("the harness runs on this machine; name only others, or take --env local");
        }
        if (all("consent").isEmpty()) {
            refusals.add("nobody has said that it may be broken; if it may: ssh " + host + " 'sudo mkdir -p " + FOLDER
                    + " && sudo touch " + FOLDER + "/may-break'");
        }
        user().ifPresent(run -> refusals.add("run " + run + " uses it; wait for its end"));
        if (!all("lacks").isEmpty()) {
            refusals.add("it has no " + String.join(", ", all("lacks"))
                    + "; install it (Debian: apt-get install nftables util-linux coreutils tar)");
        }
        all("busy").forEach(port -> refusals.add("another program uses port " + port + "; end it"));
        if (!address().matches("[0-9.]+")) {
            refusals.add("it was reached at " + (address().isEmpty() ? "an unknown address" : address())
                    + ", and nodes need IPv4; set AddressFamily inet for it in ~/.ssh/config");
        }
        String processor = String.join("", all("processor"));
        if (!processor.equals(processorOfThisMachine())) {
            refusals.add("its processor is " + processor + ", and the programs of this machine are for "
                    + processorOfThisMachine() + "; start the harness on a machine of the same kind");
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
