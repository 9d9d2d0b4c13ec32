package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.results.spi.result.ScopeItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the end of a campaign's output as an operator does, night after night. */
class MorningTest {
    @TempDir(factory = InMemory.class)
    Path directory;

    private SimulatedCampaign campaign = new SimulatedCampaign(Path.of(""));
    private int nights;

    @BeforeEach
    void createShortCampaign() {
        campaign = new SimulatedCampaign(directory);
        campaign.budget = Duration.ofMinutes(10);
    }

    @Test
    void quietMorningIsAtMostTenLinesThatThePageAndTheMarkdownRepeat() throws IOException {
        CampaignReport report = night();

        List<String> lines = report.consoleLines();
        assertThat(lines).hasSizeLessThanOrEqualTo(10);
        assertThat(lines.getFirst()).startsWith("VALID");
        assertThat(lines.getLast()).matches("report +.*campaign.html");
        assertThat(String.join("\n", lines)).doesNotContain("reference", "survey", "NOT SEEN", "Data loss");
        String head = report.html().substring(0, report.html().indexOf("</header>"));
        String markdown = Files.readString(campaign.directory().path().resolve("summary.md"));
        assertThat(List.of(String.join("\n", lines), head, markdown.substring(0, markdown.indexOf("<details>"))))
                .allSatisfy(text -> assertThat(text)
                        .containsSubsequence(
                                "VALID", "This is the first night on etcd", "that no run has shown", "partition"));
    }

    @Test
    void countsTheKnownBugsOnlyOnTheFirstNightAndWhenTheyChange() {
        assertThat(night().consoleLines()).anyMatch(line -> line.startsWith("known bugs"));

        CampaignReport second = night();
        assertThat(second.consoleLines())
                .noneMatch(line -> line.startsWith("known bugs"))
                .contains("changed       No new failure since 2027-01-01.");
        assertThat(second.html()).contains("Known bugs that no run has shown");

        campaign.version = "3.5.12";
        assertThat(night().consoleLines())
                .anyMatch(line -> line.startsWith("known bugs"))
                .anyMatch(line -> line.contains("the build or the settings differ: etcd 3.5.12"));
    }

    @Test
    void namesWhatTheMatrixLeftOutWithoutFailingForIt() throws IOException {
        campaign.matrix = Optional.of(Files.writeString(directory.resolve("nightly.yaml"), "workloads: [register]"));
        campaign.leftOut = Map.of("pause@one", CampaignTarget.NOT_SELECTED);

        CampaignReport report = night();

        assertThat(report.verdict()).isEqualTo(Verdict.VALID);
        assertThat(report.consoleLines())
                .anyMatch(line ->
                        line.endsWith("not selected in nightly.yaml: other workloads, other faults and lock-step."));
        assertThat(report.result().scope().gaps())
                .filteredOn(gap -> gap.omission()
                        .filter(why -> why.detail().equals(CampaignTarget.NOT_SELECTED))
                        .isPresent())
                .extracting(ScopeItem::id)
                .contains("pause", "watch", "lock-step")
                .doesNotContain("register");
    }

    private CampaignReport night() {
        campaign.name = "2027-01-0" + ++nights;
        return campaign.run(_ -> List.of());
    }
}
