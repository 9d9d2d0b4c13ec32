package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.page.RunningMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the pages of a campaign say while it runs, and after it has been pruned. */
class CampaignPagesTest {
    private static final Pattern LINK = Pattern.compile("<a [^>]*href=\"([^\"#]+)");

    /** Has the links of a real report. */
    private static final String REPORT = """
            <a href="#logs">Node logs</a> <a href="history.jsonl">history.jsonl</a> <a href="nodes/">nodes/</a>
            <a href="verdict.json">verdict.json</a> <a href="run.json">run.json</a>""";

    @TempDir
    Path runs;

    @Test
    void saysRunningFromTheFirstRunUntilTheEndAndNotLongAfterAKill() {
        SimulatedCampaign campaign = new SimulatedCampaign(runs);
        Path page = campaign.directory().page();
        List<Boolean> running = new ArrayList<>();
        List<Boolean> anHourLater = new ArrayList<>();

        var _ = campaign.run(_ -> {
            running.add(RunningMark.isCurrent(page, Instant.now()));
            anHourLater.add(RunningMark.isCurrent(page, Instant.now().plus(Duration.ofHours(1))));
            assertThat(page.resolveSibling("summary.json")).content().containsPattern("\"verdict\" ?: \"unknown\"");
            return List.of();
        });

        assertThat(running).containsOnly(true);
        assertThat(anHourLater).containsOnly(false);
        assertThat(RunningMark.isCurrent(page, Instant.now())).isFalse();
    }

    @Test
    void everyLinkOfAPrunedCampaignWorksOrSaysWhyNot() throws IOException {
        CampaignDirectory yesterday = finished("2027-01-04");
        CampaignDirectory tonight = finished("2027-01-05");
        assertThat(follow(yesterday.page())).hasSizeGreaterThan(2);

        Gate gate = new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0);
        DiskBudget.withEarlier(tonight, 0, gate, _ -> {}).enforce();

        assertThat(follow(yesterday.page())).containsExactly(yesterday.page());
        assertThat(yesterday.page()).content().contains(RunLinks.PRUNED);
        assertThat(follow(tonight.page()))
                .filteredOn(file -> file.endsWith(RunLinks.REPORT))
                .hasSameSizeAs(tonight.runs())
                .allSatisfy(report -> assertThat(report)
                        .content()
                        .contains("history.jsonl <span class=\"muted\">(removed by --keep)", "href=\"run.json\""));
    }

    @Test
    void linkToThePrunedRunOfAnotherCampaignSaysWhy() throws IOException {
        CampaignDirectory pruned = finished("2027-01-03");
        SimulatedCampaign yesterday = new SimulatedCampaign(runs);
        yesterday.name = "2027-01-04";
        Path page = yesterday.directory().page();
        CampaignDirectory tonight = finished("2027-01-05");
        Files.createDirectories(page.getParent());
        Files.createFile(page.resolveSibling("campaign.jsonl"));
        Files.writeString(
                page, "<a href=\"../2027-01-03/" + pruned.runs().getFirst().directory() + "/report.html\">run</a>");
        assertThat(follow(page)).hasSizeGreaterThan(1);

        DiskBudget.withEarlier(tonight, 0, new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0), _ -> {})
                .enforce();

        assertThat(follow(page)).containsExactly(page);
        assertThat(page).content().contains(RunLinks.PRUNED);
    }

    /** Runs a campaign, gives its runs reports, and resumes it so that its page links to them. */
    private CampaignDirectory finished(String name) throws IOException {
        SimulatedCampaign campaign = new SimulatedCampaign(runs);
        campaign.name = name;
        campaign.plannedRuns = 2;
        campaign.nodeLog = Optional.of("started");
        var _ = campaign.run(_ -> List.of());
        for (CampaignRun run : campaign.directory().runs()) {
            Files.writeString(
                    campaign.directory().path().resolve(run.directory()).resolve(RunLinks.REPORT), REPORT);
        }
        var _ = campaign.run(_ -> List.of());
        return campaign.directory();
    }

    /** Returns a file and all that its links lead to, each of which must exist. */
    private static List<Path> follow(Path file) throws IOException {
        assertThat(file).exists();
        List<Path> reached = new ArrayList<>(List.of(file));
        if (file.toString().endsWith(".html")) {
            for (var link : LINK.matcher(Files.readString(file)).results().toList()) {
                reached.addAll(follow(file.resolveSibling(link.group(1)).normalize()));
            }
        }
        return reached.stream().distinct().toList();
    }
}
