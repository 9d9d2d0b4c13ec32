package io.schism.distribution.reference;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.spi.spec.KnownBug;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates {@code bugs.md} from the {@link BugCatalog}. */
final class BugPage {
    private static final BugCatalog BUGS = BugCatalog.of(Plugins.installed());

    private BugPage() {}

    static String text() {
        StringBuilder page = new StringBuilder("""
                # Known bugs

                `./schism replay builtin:NAME` reproduces a known bug in released software. If the bug has a control run, that follows: it lacks only the cause of the
                bug, and must pass. `./schism replay --list` lists the bugs, and with `builtin:NAME` shows the commands of one. As for any replay, the exit code is 1 if the bug was reproduced.

                The reproduction rates were measured on two busy cores; `--repeat 10` measures them on your machine.
                Each system lists its bugs in the [format of a baseline](baseline.md). An unfixed bug is [presumed in later versions](baseline.md#affected-versions) too. A bug that crashes or hangs a server has no reproducer. [Further reports](../found/README.md) describe those that only `explore` meets.
                [Some known etcd bugs](../measurements/bug-detection.md#etcd-bugs-without-an-entry) are not listed, because they need rare conditions.
                A plug-in can describe further bugs, as those for [SOFAJRaft](../../harness/systems/sofajraft/README.md) and [jgroups-raft](../../examples/jgroups-raft/README.md) do. `./schism --plugin PATH replay --list` shows them.
                """);
        BUGS.all().stream().filter(bug -> !bug.documented()).forEach(bug -> page.append(section("##", bug)));

        page.append("""

                ## Documented behavior

                The following are not bugs: a setting or a way of using the system gives up a guarantee that Schism checks.
                `./schism replay builtin:NAME` reproduces them too. `builtin:known-bugs` does not accept them, but [your baseline can](../how-to/gate-ci-on-a-campaign.md#accept-a-setting-with-a-weaker-guarantee).
                """);
        BUGS.all().stream().filter(KnownBug::documented).forEach(entry -> page.append(section("###", entry)));

        return page.toString();
    }

    private static String section(String level, KnownBug bug) {
        String report = "../found/" + bug.id() + ".md";
        boolean reproducible = hasReproducer(bug);
        String summary = sentences(
                bug.reason() + " (" + bug.software() + ").",
                bug.description(),
                Files.exists(Path.of("../../docs/reference", report)) ? "See [the report](" + report + ")." : "",
                bug.issue().isEmpty() ? "" : "Upstream: <" + bug.issue() + ">.",
                bug.workaround().isEmpty() ? "" : "To avoid it, " + bug.workaround() + ".",
                bug.matches().isEmpty() ? "A failed run does not name it." : "",
                bug.corrupts() ? "A run with it is at best *unknown*." : "",
                reproducible ? "" : "It has no reproducer.",
                reproducible && bug.control().isEmpty() ? "It has no control run." : "",
                bug.reproduced().isEmpty() ? "" : "Reproduced in " + bug.reproduced() + " runs.");
        return "\n" + level + " " + bug.id() + "\n\n" + summary + "\n";
    }

    static boolean hasReproducer(KnownBug bug) {
        return bug.reproducer().isPresent() || bug.reproducerFile().isPresent();
    }

    private static String sentences(String... all) {
        return Stream.of(all).filter(sentence -> !sentence.isEmpty()).collect(Collectors.joining(" "));
    }
}
