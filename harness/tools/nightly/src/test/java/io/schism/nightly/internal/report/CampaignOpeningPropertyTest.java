package io.schism.nightly.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders generated campaigns in every format, and reads the same first facts back from each. */
class CampaignOpeningPropertyTest {
    private static final int SEEDS = 25;
    private static final List<String> HOSTILE =
            List.of("<x-evil>", "</header>", "line\nVALID  forged", "[link](x) **bold** | cell", "{{title}} ]]> $1");

    @TempDir
    Path runs;

    @Test
    void everyOutputHasTheSameVerdictFirstFindingAndGaps() {
        Set<Verdict> seen = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            CampaignReport report = generate(new Random(seed * 7919L), runs.resolve("seed-" + seed));
            Opening opening = report.opening();
            seen.add(report.verdict());
            String html = report.html();
            String markdown = CampaignExports.markdown(report);
            String xml = CampaignJunit.of(report);
            String console = String.join("\n", report.consoleLines());

            assertThat(html + xml + markdown.replaceAll("(?s)```.*?```", "")).doesNotContain("<x-evil");
            assertThat(console + markdown).doesNotContain("\nVALID  forged");
            Map<String, String> outputs = Map.of(
                    "page",
                            html.substring(html.indexOf("<header"), html.indexOf("</header>"))
                                    .replaceAll("<[^>]*>", ""),
                    "Markdown", markdown,
                    "JUnit XML", xml,
                    "console", console);
            for (Map.Entry<String, String> output : outputs.entrySet()) {
                String where = output.getKey() + ", seed " + seed;
                String text = letters(output.getValue());
                assertThat(output.getValue())
                        .as(where)
                        .containsPattern("\\b" + report.status().toUpperCase(Locale.ROOT) + "\\b");
                assertThat(text).as(where).contains(letters(opening.title()), letters(opening.reason()));
                opening.finding()
                        .ifPresent(finding -> assertThat(text).as(where).contains(letters(finding)));
                opening.gaps().forEach(gap -> assertThat(text).as(where).contains(letters(gap)));
            }
        }
        assertThat(seen).contains(Verdict.values());
    }

    @Test
    void markdownKeepsTheBackticksOfAReplayCommand() {
        CampaignDirectory campaign = CampaignDirectory.named(runs.resolve("a```b"), "2026-12-17");
        campaign.add(SampleRuns.run(1, "", SampleRuns.LOST));

        assertThat(CampaignExports.markdown(report(campaign))).containsPattern("\n````sh\n.*a```b.*\n````\n");
    }

    /** Drops whatever a format adds to escape or to wrap a text. */
    private static String letters(String text) {
        return text.replaceAll("&#?\\w+;|[^a-zA-Z0-9]", "");
    }

    private static CampaignReport generate(Random random, Path store) {
        CampaignDirectory campaign = CampaignDirectory.named(store, "2026-12-17");
        for (int number = 1 + random.nextInt(3); number > 0; number--) {
            String text = "text " + HOSTILE.get(random.nextInt(HOSTILE.size())) + " " + number;
            Anomaly anomaly = random.nextBoolean() ? Anomaly.LOST_WRITE : Anomaly.STALE_READ;
            campaign.add(
                    switch (random.nextInt(4)) {
                        case 0 -> SampleRuns.run(number, "", new Failure("replay", anomaly, "", 1, text));
                        case 1 -> SampleRuns.run(number, text);
                        default -> SampleRuns.run(number, "");
                    });
        }
        return report(campaign);
    }

    private static CampaignReport report(CampaignDirectory campaign) {
        CampaignScope.LeftOut power = new CampaignScope.LeftOut(SampleRuns.ETCD, List.of("power"), "no <x-evil> disks");
        return new CampaignReport(
                campaign,
                EarlierCampaigns.before(campaign),
                SampleRuns.scope(Optional.empty(), List.of(power)),
                new Gate(Baseline.EMPTY, LocalDate.EPOCH, 5));
    }
}
