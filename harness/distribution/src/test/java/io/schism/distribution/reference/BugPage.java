package io.schism.distribution.reference;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.spi.spec.KnownBug;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates {@code bugs.md} from the {@link BugCatalog}. */
final class BugPage {
    private static final BugCatalog BUGS = BugCatalog.of(Plugins.installed());

    /** Matches the sentence with which a description names a report whose file name is not the bug's id. */
    private static final Pattern SEE_REPORT = Pattern.compile("See \\[the report]\\((\\S+)\\)\\.");

    private BugPage() {}

    static String text() {
        StringBuilder page = new StringBuilder("""
                # Known bugs

                Each entry ends with what Schism can do:

                - **Recognized**: a run that fails with this bug names it.
                - **Reproducer**: `./schism replay builtin:NAME` plays it, and exits with 1 if the bug recurs. The share of runs that failed was measured on two busy cores; `--repeat 10` measures yours. A bug that crashes or hangs a server has none.
                - **Control**: a second run follows, which lacks only the cause of the bug and must pass.

                `./schism replay --list` lists the bugs, including those of a `--plugin`, and with `builtin:NAME` shows the commands of one. An unfixed bug is [presumed in later versions](baseline.md#affected-versions) too. Not listed are [those that only `explore` meets](../found/README.md), and [etcd bugs that need rare conditions](../measurements/bug-detection.md#etcd-bugs-without-an-entry).
                """);
        BUGS.all().stream().filter(bug -> !bug.documented()).forEach(bug -> page.append(section("##", bug)));

        page.append("""

                ## Documented behavior

                The following are not bugs: a setting or a way of using the system gives up a guarantee that Schism checks.
                `builtin:known-bugs` does not accept them, but [your baseline can](../how-to/gate-ci-on-a-campaign.md#accept-a-setting-with-a-weaker-guarantee).
                """);
        BUGS.all().stream().filter(KnownBug::documented).forEach(entry -> page.append(section("###", entry)));

        return page.toString();
    }

    private static String section(String level, KnownBug bug) {
        Matcher named = SEE_REPORT.matcher(bug.description());
        String report = named.find() ? named.group(1) : "../found/" + bug.id() + ".md";
        boolean reported = Files.exists(Path.of("../../docs/reference", report));
        String summary = join(
                " ",
                (reported ? "[" + bug.reason() + "](" + report + ")" : bug.reason()) + " (" + bug.software() + ").",
                named.replaceAll("").strip(),
                bug.issue().isEmpty() ? "" : "Upstream: <" + bug.issue() + ">.",
                bug.workaround().isEmpty() ? "" : "Workaround: " + bug.workaround() + ".",
                bug.corrupts() ? "A run with it is at best *unknown*." : "",
                support(bug));
        return "\n" + level + " " + bug.id() + "\n\n" + summary + "\n";
    }

    private static String support(KnownBug bug) {
        String rate = bug.reproduced().isEmpty() ? "" : " (" + bug.reproduced() + ")";
        String support = join(
                ", ",
                bug.matches().isEmpty() ? "" : "Recognized",
                hasReproducer(bug) ? "Reproducer" + rate : "",
                hasReproducer(bug) && !bug.control().isEmpty() ? "Control" : "");
        return support.isEmpty() ? "" : "*" + support + ".*";
    }

    static boolean hasReproducer(KnownBug bug) {
        return bug.reproducer().isPresent() || bug.reproducerFile().isPresent();
    }

    private static String join(String separator, String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(separator));
    }
}
