package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.linux.Requires;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.web.LoopbackServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Reads two real campaigns in a browser: one that passed, and a failing one whose {@code --keep} has pruned it. */
@Timeout(600)
class CampaignPageIT {
    private static final String PRUNED = "removed by --keep";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @SuppressWarnings("NullAway.Init")
    private static Browser browser;

    @TempDir
    static Path directory;

    @BeforeAll
    @Timeout(900)
    static void runCampaigns() throws Exception {
        Requires.etcd();
        browser = new Browser();
        browser.setViewport(1280, false);
        nightly("passed", "time-limit: 3s, faults: [kill@one]", "20GB", 0);
        nightly("failed", "time-limit: 30s, faults: [partition@one], set: {read: serializable}", "1KB", 1);
    }

    @AfterAll
    static void closeBrowser() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void followsEveryLinkOnTheDisk() throws Exception {
        Set<URI> pages = new HashSet<>();

        follow(page("passed"), pages);
        follow(page("failed"), pages);

        assertThat(pages).anyMatch(page -> page.getPath().endsWith("/report.html"));
        browser.open(page("passed"));
        assertThat(text("main")).contains(PRUNED);
    }

    @Test
    void followsEveryLinkFromTheListOfServe() throws Exception {
        try (LoopbackServer server = LoopbackServer.ofRuns(RunStore.at(runs()), 0)) {
            Set<URI> pages = new HashSet<>();

            follow(server.address(), pages);

            assertThat(pages)
                    .extracting(URI::getPath)
                    .contains("/runs/campaigns/passed/campaign.html", "/runs/campaigns/failed/campaign.html")
                    .anyMatch(path -> path.endsWith("/report.html"));
            browser.open(server.address());
            assertThat(text("table.runs .chip")).containsIgnoringCase("invalid");
        }
    }

    @Test
    void namesTheActiveFaultsOnTheCardAndInTheIssueOfItsRun() {
        browser.open(page("failed"));
        String card = text(".failure-card");

        browser.open(URI.create(browser.evaluate("document.querySelector('a[href$=\"/report.html\"]').href")
                .asString()));

        assertThat(text(".active-faults")).contains("at the violation");
        assertThat(card).contains(text(".active-faults"));
        assertThat(text("#issue")).contains("at the violation");
    }

    private static void nightly(String name, String matrix, String keep, int exit) throws IOException {
        Path file = Files.writeString(
                directory.resolve(name + ".yaml"),
                "{system: etcd, nodes: 3, against: none, workloads: [register], " + matrix + "}");
        CommandRun run = CommandRun.of(
                "nightly",
                "--matrix=" + file,
                "--name=" + name,
                "--keep=" + keep,
                "--max-runs=1",
                "--budget=2m",
                "--runs=" + runs());
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
    }

    /** Opens a page and all that it leads to. Every link must have a target, and every page draw without errors. */
    private static void follow(URI page, Set<URI> seen) throws IOException, InterruptedException {
        if (!seen.add(page)) {
            return;
        }
        browser.open(page);
        assertThat(browser.consoleErrors()).as("errors of " + page).isEmpty();
        List<URI> links = browser.evaluate("[...document.querySelectorAll('a[href]')].map(link => link.href)")
                .valueStream()
                .map(JsonNode::asString)
                .map(URI::create)
                .filter(link -> link.resolve("/").equals(page.resolve("/")))
                .distinct()
                .toList();
        for (URI link : links) {
            assertThat(exists(link)).as(link + " on " + page).isTrue();
        }
        for (URI link : links) {
            if (link.getPath().endsWith(".html")) {
                follow(withoutFragment(link), seen);
            }
        }
        for (URI link :
                links.stream().filter(link -> link.getFragment() != null).toList()) {
            browser.open(link);
            assertThat(browser.evaluate("document.getElementById(linkParameters().get('at'))?.checkVisibility()")
                            .asBoolean(false))
                    .as(link + " on " + page)
                    .isTrue();
        }
    }

    private static boolean exists(URI link) throws IOException, InterruptedException {
        URI target = withoutFragment(link);
        return target.getScheme().equals("file")
                ? Files.exists(Path.of(target))
                : HTTP.send(HttpRequest.newBuilder(target).build(), BodyHandlers.discarding())
                                .statusCode()
                        == 200;
    }

    private static URI withoutFragment(URI link) {
        return URI.create(link.toString().split("#", 2)[0]);
    }

    private static Path runs() {
        return directory.resolve("runs");
    }

    private static URI page(String campaign) {
        return runs().resolve("campaigns")
                .resolve(campaign)
                .resolve("campaign.html")
                .toUri();
    }

    private static String text(String selector) {
        return browser.evaluate(
                        "[...document.querySelectorAll('" + selector + "')].map(each => each.textContent).join()")
                .asString();
    }
}
