package io.schism.distribution.reference;

import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Expected;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.campaign.BugCatalog;
import io.schism.results.spec.TestSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Generates {@code bugs.md} from the {@link BugCatalog}. */
final class BugPage {
    private static final BugCatalog BUGS = BugCatalog.of(Plugins.installed());

    private BugPage() {}

    static String text() {
        StringBuilder page = new StringBuilder("""
                # Known bugs

                `./schism replay builtin:NAME` reproduces a known bug in released software. It then performs a control run, which lacks only the cause of the
                bug and must pass. `./schism replay --list` lists the bugs. As for any replay, the exit code is 1 if the bug was reproduced.

                The reproduction rates were measured on two busy cores; `--repeat 10` measures them on your machine.
                An entry links to its upstream report if there is one.
                [Some known etcd bugs](../measurements/bug-detection.md#etcd-bugs-without-an-entry) are not listed, because they need rare conditions.
                A plug-in can describe further bugs, as the examples for [SOFAJRaft](../../examples/sofajraft/README.md) and [jgroups-raft](../../examples/jgroups-raft/README.md) do. `./schism --plugin PATH replay --list` shows them.
                """);
        BUGS.all().stream().filter(bug -> !bug.documented()).forEach(bug -> page.append(section("##", bug)));
        page.append("""

                ## etcd-renewed-while-running-out

                A leader with a slow disk acknowledges a keep-alive for a lease that expired while the request waited, and then revokes the lease.
                The race is too rare for `./schism replay`. See [the report](../found/etcd-renewed-while-running-out.md).

                ## etcd-first-event-lacks-previous-value

                etcd 3.5 to 3.7. The first events of a new watch can lack their `prev_kv`. The race is too rare for `./schism replay`,
                but it occurs in long runs of `store`. [The report](../found/etcd-first-event-lacks-previous-value.md) has a script that reproduces it.

                ## etcd-resurrected-entries

                etcd 3.4 to 3.7. Truncated log entries can return after a restart. [The report](../found/etcd-resurrected-entries.md) has a schedule that reproduces it.

                ## etcd-rejected-update-applied

                etcd 3.7. A member update that was rejected takes effect on each member at its restart. See [the report](../found/etcd-rejected-update-applied.md).

                ## etcd-learner-limits-diverge

                etcd 3.6 and 3.7. Members with different values of `--max-learners` disagree on who is a member. See [the report](../found/etcd-learner-limits-diverge.md).

                ## etcd-false-corruption-alarm

                The periodic check raises `CORRUPT` while a store without keys is compacted. See [the report](../found/etcd-false-corruption-alarm.md).

                ## etcd-lease-ends-early-in-retune

                While the election timeouts of members differ, a lease can end before its granted TTL. See [the report](../found/etcd-lease-ends-early-in-retune.md).

                ## etcd-sorted-stream

                etcd 3.7. `RangeStream` with a sort target but no order drops and repeats keys. See [the report](../found/etcd-sorted-stream.md).

                ## etcd-unpinned-stream

                etcd 3.7. `RangeStream` with a negative revision mixes revisions. See [the report](../found/etcd-unpinned-stream.md).

                ## etcd-negative-revision-in-txn

                A transaction rejects a negative revision as compacted. See [the report](../found/etcd-negative-revision-in-txn.md).

                ## kine-panic

                kine 0.17.8 on SQLite. The server exits with a nil pointer dereference. [The report](../found/kine-panic.md) withholds the trigger.

                ## etcd-panic

                etcd 3.5 to 3.7. A member exits with a nil pointer dereference. [The report](../found/etcd-panic.md) withholds the trigger.

                ## ratis-unwritten-acks

                Apache Ratis 3.3.0. After a truncation, a follower acknowledges entries that it has not written. [The report](../found/ratis-unwritten-acks.md) has a reproduction.
                Like the next two bugs, it is found by the [protocol check](../concepts/protocol.md), and fails a run only with `--protocol strict`.

                ## ratis-early-read-index

                Apache Ratis 3.3.0. A new leader returns a read index below its commit index. See [the report](../found/ratis-early-read-index.md).

                ## ratis-unsynced-term

                Apache Ratis 3.3.0. A candidate responds to leaders with its new term before syncing it. No harm is known.

                ## ratis-ignored-configuration

                Apache Ratis 3.3.0. A server ignores a configuration that arrives in an append which truncates its log, and can then lead without a quorum. See [the report](../found/ratis-ignored-configuration.md).

                ## ratis-reverted-configuration

                Apache Ratis 3.3.0. A late message makes a server return to an earlier configuration. See [the report](../found/ratis-reverted-configuration.md).

                ## ratis-append-after-vote

                Apache Ratis 3.3.0. A former candidate acknowledges an entry after it has voted in a later term. See [the report](../found/ratis-append-after-vote.md).

                ## ratis-stale-entries-after-snapshot

                Apache Ratis 3.3.0. A server keeps conflicting entries when it installs a snapshot. See [the report](../found/ratis-stale-entries-after-snapshot.md).

                ## ratis-skipped-joint-consensus

                Apache Ratis 3.3.0. A new leader leaves a joint configuration that is not committed. See [the report](../found/ratis-skipped-joint-consensus.md).

                ## ratis-forgotten-vote

                Apache Ratis 3.3.0. A server renames `raft-meta` into place without syncing its directory, so a power failure can undo its term and vote, and a term can get two leaders.
                `term-decreased`, `vote-changed` and `two-leaders` count as this bug only if the server that gave the later of the two responses lost power between them.

                ## ratis-composed-appends

                Apache Ratis 3.3.0, with `--set append=composed`. A follower acknowledges an entry that it never writes. See [the report](../found/ratis-lost-writes.md).

                ## ratis-unsynced-snapshot

                Apache Ratis 3.3.0. A server cannot start because its snapshot file is empty. See [the report](../found/ratis-unsynced-snapshot.md).
                A stuck server counts as this bug only if its newest snapshot lost data.

                ## ratis-stuck-after-snapshot

                Apache Ratis 3.3.0. A follower installs a snapshot and never applies another entry. [The report](../found/ratis-stuck-after-snapshot.md) withholds the reproduction.
                The nodes work around it, so a stuck server counts as this bug only with `--set snapshot-install=plain`.

                ## ratis-closed-after-snapshot

                Apache Ratis 3.3.0. A follower closes its division despite that workaround. Only `explore` recognizes it. See [the report](../found/ratis-stuck-after-snapshot.md).

                ## ratis-idle-leader

                Apache Ratis 3.3.0. A new leader never accepts a write. Only `explore` recognizes it. [The report](../found/ratis-idle-leader.md) withholds the reproduction.

                ## ratis-ignored-listener

                Apache Ratis 3.3.0. A leader stops replicating to a listener. Only `explore` recognizes it. See [the report](../found/ratis-ignored-listener.md).

                ## ratis-failed-takeover

                Apache Ratis 3.3.0. The winner of an election fails to start leading. Only `explore` recognizes it. See [the report](../found/ratis-leaderless-groups.md).

                ## ratis-refused-votes

                Apache Ratis 3.3.0. A member whose vote is needed refuses every candidate. Only `explore` recognizes it. See [the report](../found/ratis-leaderless-groups.md).

                ## ratis-stuck-first-leader

                Apache Ratis 3.3.0. The first leader of a group never catches up with its successors. [The report](../found/ratis-stuck-first-leader.md) withholds the reproduction.
                """);
        page.append("""

                ## Documented behavior

                The following are not bugs: a setting or a way of using the system gives up a guarantee that Schism checks.
                `./schism replay builtin:NAME` reproduces them too. `builtin:known-bugs` does not accept them, but [your baseline can](../how-to/gate-ci-on-a-campaign.md#accept-a-setting-with-a-weaker-guarantee).
                """);
        BUGS.all().stream().filter(KnownBug::documented).forEach(entry -> page.append(section("###", entry)));
        page.append("""

                ### ratis-leader-lease

                With `read=lease`, a lease replaces the heartbeats that confirm a read index. That fails a run only with `--protocol strict`.
                """);
        return page.toString();
    }

    private static String section(String level, KnownBug bug) {
        return """

                %s %s

                %s. Guarantee: **%s**. %s.%s

                Fault: %s. Requires %s. %s

                %s
                """.formatted(
                level,
                bug.name(),
                bug.software(),
                bug.guarantee(),
                explanation(bug),
                bug.upstream().isEmpty()
                        ? ""
                        : bug.upstream().stream().map(BugPage::link).collect(Collectors.joining(", ", " See ", ".")),
                bug.fault(),
                bug.requirements(),
                rate(bug),
                commands(bug));
    }

    /** Leaves the details to the report in {@code docs/found} that is named after the bug, if there is one. */
    private static String explanation(KnownBug bug) {
        String report = bug.name() + ".md";
        return Files.exists(Path.of("../../docs/found", report))
                ? "[The report](../found/" + report + ") describes it"
                : bug.explanation();
    }

    private static String rate(KnownBug bug) {
        return (bug.expected() == Expected.SUSPECTED ? "Suspected only: reproduced" : "Reproduced")
                + " in %d of %d runs."
                        .formatted(
                                bug.measured().reproductions(), bug.measured().runs());
    }

    /** Shows the reproduction and its control, unless an earlier entry has the same. */
    private static String commands(KnownBug bug) {
        KnownBug first = BUGS.all().stream()
                .filter(other -> other.documented() == bug.documented()
                        && other.reproduction().equals(bug.reproduction())
                        && other.control().equals(bug.control()))
                .findFirst()
                .orElseThrow();
        return first.name().equals(bug.name())
                ? "```\n" + bug.command(bug.reproduction()) + "\n```\n\n" + control(bug)
                : "The commands are those of [%s](#%s).".formatted(first.name(), first.name());
    }

    /** Describes the control run by the options in which it differs, if these are few. */
    private static String control(KnownBug bug) {
        String added = difference(bug.control(), bug.reproduction());
        String omitted = difference(bug.reproduction(), bug.control());
        if (omitted.isEmpty()) {
            return "The control adds `" + added + "`.";
        }
        if (added.isEmpty()) {
            return "The control omits `" + omitted + "`.";
        }
        return omitted.contains(" --")
                ? "The control is `" + bug.command(bug.control()) + "`."
                : "The control replaces `" + omitted + "` with `" + added + "`.";
    }

    /** Returns the options, with their values, that only the first command line has. */
    private static String difference(TestSpec test, TestSpec other) {
        return String.join(" ", test.differenceFrom(other).arguments());
    }

    /** Links {@code owner/repository#number} to GitHub. */
    private static String link(String report) {
        return report.startsWith("https://")
                ? "<" + report + ">"
                : "[" + report + "](https://github.com/" + report.replace("#", "/issues/") + ")";
    }
}
