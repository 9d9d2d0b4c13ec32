package io.schism.harness.campaign;

import io.schism.harness.bugs.KnownBug;
import io.schism.harness.bugs.KnownBug.Requirement;
import java.util.List;
import java.util.Optional;

/**
 * The known bugs of the example plug-ins. They are listed here, rather than in the examples, so that
 * {@code schism bugs} can show them and explain how to build an example before it is installed.
 */
final class ExampleBugs {
    private static final String EXAMPLE = "examples/sofajraft";
    private static final String JRAFT =
            "--system jraft-store --set election-ms=5000 --rate 100 --time-limit 18s --plan builtin:";

    static final List<KnownBug> ALL = List.of(
            entry("jraft-reads-while-replacing", "SOFAJRaft 1.4.1, default reads", "partition, member replacement")
                    .breaks("linearizable reads", """
                            While a member is replaced in a single configuration change, the leader confirms its \
                            leadership with the new configuration only. Two members of the old configuration may \
                            already have elected another leader. The control run does not change the membership""")
                    .reproduction(JRAFT + "replace-during-partition")
                    .control(JRAFT + "partition-new-leader")
                    .reproduced(4, 5, 26),
            entry("jraft-lease-reads", "SOFAJRaft 1.4.1, lease reads", "partition, quick restart")
                    .breaks("linearizable lease reads", """
                            A follower that has just restarted does not know the current leader and grants its vote \
                            immediately, so a new leader is elected before the old leader's lease expires""")
                    .reproduction(JRAFT + "quick-restart --set read=lease")
                    .control(JRAFT + "quick-restart")
                    .reproduced(2, 5, 27));

    private ExampleBugs() {}

    private static KnownBug.Builder entry(String name, String software, String fault) {
        String description =
                "an example plugin: build it as described in %s/README.md, then run schism --plugin %s/target bugs %s"
                        .formatted(EXAMPLE, EXAMPLE, name);
        return KnownBug.entry(name, software, fault)
                .requires(new Requirement(description, List.of(), "", Optional.of(EXAMPLE + "/target")));
    }
}
