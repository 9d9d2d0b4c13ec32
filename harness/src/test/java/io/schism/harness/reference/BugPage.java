package io.schism.harness.reference;

import io.schism.harness.bugs.BugLedger;
import io.schism.harness.bugs.KnownBug;
import io.schism.harness.bugs.KnownBug.Expected;
import java.util.stream.Collectors;

/** {@code bugs.md}, written from the {@link BugLedger}. */
final class BugPage {
    private BugPage() {}

    static String text() {
        StringBuilder page = new StringBuilder("""
                # Known bugs

                `./schism bugs NAME` reproduces a known bug in released software. Then it makes the same run without the bug, the healthy twin, which
                must pass. Without a name it tries all bugs. *Shown in* is how often the bug showed when it was last measured, *probability* the
                95 % confidence interval for one run. The machine had two busy cores;
                `./schism bugs NAME --repeat 10` measures again. [Some known bugs of etcd](../how-to/find-bugs-with-store.md) are not here, because no run shows them.

                | bug | software | shown in | probability |
                | --- | --- | --- | --- |
                """);
        for (KnownBug bug : BugLedger.all()) {
            page.append("| [%s](#%s) | %s | %d of %d runs | %s |\n"
                    .formatted(
                            bug.name(),
                            bug.name(),
                            bug.software(),
                            bug.measured().convictions(),
                            bug.measured().runs(),
                            bug.measured().bounds()));
        }
        BugLedger.all().forEach(bug -> page.append(section(bug)));
        page.append("""

                ## etcd-first-event-lacks-previous-value

                etcd 3.5 to 3.7. The first events of a new watch can lack their `prev_kv`. The race is too rare for `./schism bugs`,
                but long runs of `store` meet it. [The report](../found/etcd-first-event-lacks-previous-value.md) has a script that reproduces it.
                """);
        return page.toString();
    }

    private static String section(KnownBug bug) {
        return """

                ## %s

                %s. The promise: **%s**. %s.

                - Fault: %s.
                - Reported: %s.
                - Needs: %s.%s

                ```
                %s
                ```

                The healthy twin:

                ```
                %s
                ```
                """.formatted(
                        bug.name(),
                        bug.software(),
                        bug.promise(),
                        bug.explanation(),
                        bug.fault(),
                        bug.upstream().isEmpty()
                                ? "no"
                                : bug.upstream().stream().map(BugPage::link).collect(Collectors.joining(", ")),
                        bug.needs(),
                        bug.expected() == Expected.HUNTED ? "\n- No run has shown this bug yet." : "",
                        bug.command(bug.guilty()),
                        bug.command(bug.healthy()));
    }

    /** Links {@code owner/repository#number} to GitHub. */
    private static String link(String report) {
        return report.startsWith("https://")
                ? "<" + report + ">"
                : "[" + report + "](https://github.com/" + report.replace("#", "/issues/") + ")";
    }
}
