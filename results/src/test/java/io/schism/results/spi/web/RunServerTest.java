package io.schism.results.spi.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.CheckResult;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.page.RunningMark;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class RunServerTest {
    private static final String ID = "register/20261120T153012Z-42";
    private static final String REPORT = Results.html(SampleRuns.valid(500), ID);

    @TempDir
    private Path directory;

    private LoopbackServer server;

    @BeforeEach
    void start() throws IOException {
        RunStore store = RunStore.at(directory.resolve("runs"));
        save(store, SampleRuns.transactions("<svg xmlns='http://www.w3.org/2000/svg'/>"));
        save(store, SampleRuns.valid(500));
        Files.writeString(directory.resolve("secret"), "secret");
        server = LoopbackServer.ofRuns(store, 0);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static void save(RunStore store, RunRecord run) throws IOException {
        RunDirectory stored = store.create(run.info());
        CheckResult result = run.result();
        assertThat(result).isNotNull();
        stored.writeVerdict(Results.of(result), run.notes());
        stored.writeReport(REPORT);
        Files.writeString(
                Files.createDirectories(stored.path().resolve("nodes/n1")).resolve("evil.html"),
                "<script>alert(1)</script>");
    }

    @Test
    void listsCampaignsAndTuningResultsWithVersionAndSettings() throws IOException {
        Path campaign = Files.createDirectories(directory.resolve("runs/campaigns/2026-12-17"));
        String line = """
                {"purpose":%s,"target":"%s","started":"2026-12-17T20:00:00Z","verdict":"%s","failures":[%s],\
                "workload":"set","faults":[],"arguments":[],"test":{},"durationMs":1,"failedFast":false,"directory":"",\
                "metrics":{},"verifiedFaults":[],"reason":"","incomplete":"",\
                "explanation":{"cause":"","bug":"","reason":"","workaround":""}}
                """;
        String planned = "{\"kind\":\"planned\",\"number\":1}";
        String second = planned.replace('1', '2');
        String failure = """
                {"checker":"replay","anomaly":"stale-read","bug":"","count":1,"message":"",\
                "comparison":{"basis":"no-reference"}}""";
        Files.writeString(
                campaign.resolve("campaign.jsonl"),
                line.formatted("{\"kind\":\"canary\"}", "the canary", "invalid", "")
                        + line.formatted(planned, "store 1.2, local, read=stale", "invalid", failure)
                        + line.formatted(second, "store 1.3, local", "unknown", "")
                        + line.formatted(second, "store 1.3, local", "valid", ""));
        for (int day = 1; day <= 6; day++) {
            Files.createDirectories(directory.resolve("runs/tune/2026120" + day));
        }
        Path tuning = directory.resolve("runs/tune/20261206");
        Files.writeString(tuning.resolve("tune.html"), "<h1>Timeouts</h1>");
        Files.writeString(tuning.resolve("tune.json"), """
                {"verdict":"valid","decision":"change","reason":"Change to <300 ms/6 s>.","conditions":"store 1.2, 3 nodes"}""");
        Files.writeString(directory.resolve("runs/tune/20261205/tune.json"), "{\"verdict\":\"val");

        assertThat(get("/"))
                .contains(
                        ">none<",
                        ">2 in all, 1 with failures<",
                        "store 1.2, local, read&#x3D;stale",
                        "replay: stale-read")
                .contains("store 1.2, 3 nodes", "Change to &lt;300 ms/6 s&gt;.", "/runs/tune/20261206/tune.html")
                .contains(">change<", "no result: still running, or interrupted", "/?all=true")
                .doesNotContain("the canary", "20261201");
        String page = "<html>\n<body>\n";
        Files.writeString(campaign.resolve("summary.json"), "{\"verdict\":\"unknown\"}");
        Files.writeString(
                campaign.resolve("campaign.html"),
                RunningMark.add(page, Instant.now().plusSeconds(3600)));
        assertThat(get("/")).contains("chip running\">running<");
        Files.writeString(campaign.resolve("campaign.html"), RunningMark.add(page, Instant.EPOCH));
        assertThat(get("/")).contains("chip unknown\">unknown<").doesNotContain(">running<");
        Files.writeString(campaign.resolve("summary.json"), "{\"verdict\":\"valid\",\"reason\":\"all accepted\"}");
        assertThat(get("/")).contains("chip unknown\">valid<", "all accepted");
        assertThat(get("/?all=true")).contains("20261201");
        assertThat(get("/runs/tune/20261206/tune.html")).contains("text/html");

        String newer = "{\"formatVersion\":99,\"verdict\":\"valid\"}";
        Files.writeString(campaign.resolve("summary.json"), newer);
        Files.writeString(tuning.resolve("tune.json"), newer);
        assertThat(get("/"))
                .contains("summary.json has format version 99", "tune.json has format version 99")
                .doesNotContain(">change<", "all accepted");
        Files.writeString(campaign.resolve("campaign.jsonl"), newer);
        assertThat(get("/")).contains("campaign.jsonl has format version 99");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"health\":{\"status\":\"unhealthy\"},\"reason\":\"Every write fails.\"",
                "\"title\":\"UNHEALTHY\",\"color\":\"unknown\",\"lead\":\"Every write fails.\",\"reason\":\"Keep it.\""
            })
    void listsTheAdviceForAnUnhealthyClusterAsItsPageBegins(String keys) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("runs/tune/1")).resolve("tune.json"),
                "{\"verdict\":\"valid\",\"decision\":\"keep\"," + keys + "}");

        assertThat(get("/"))
                .contains("chip unknown\">unhealthy<", "Every write fails.")
                .doesNotContain("Keep it.");
    }

    @ParameterizedTest
    @CsvSource({"register, 20261120T153012Z-42", "register/20261120T153012Z-42, ."})
    void servesTheDirectoryOfOneWorkloadOrRun(String root, String id) throws IOException {
        server.close();
        server = LoopbackServer.ofRuns(RunStore.at(directory.resolve("runs").resolve(root)), 0);
        Files.writeString(directory.resolve("runs").resolve(ID).resolve("nodes/n1/report.html"), "<h1>n1</h1>");
        String run = "/runs/" + (id.equals(".") ? "" : id + "/");

        assertThat(get("/")).contains("/runs/" + id + "/report.html");
        assertThat(get(run + "report.html")).contains("text/html");
        assertThat(get(run + "nodes/n1/report.html")).contains("text/plain");
    }

    @Test
    void listsRunsAndFiltersThem() throws IOException {
        assertThat(get("/")).contains(" 200 ", ID, "✗ invalid", "✓ valid", "1 to 2 of 2");
        assertThat(get("/?verdict=valid")).contains("✓ valid", "1 to 1 of 1").doesNotContain("✗ invalid");
        assertThat(get("/?text=G-SINGLE")).contains("✗ invalid").doesNotContain("✓ valid");
        assertThat(get("/?workload=set")).contains("No run matches the filter");
        assertThat(get("/?text=%22%3E%3Cscript%3E")).doesNotContain("<script>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"campaigns/2026-12-17", "copied", "artifacts/night"})
    void showsCampaignsAndTheirRuns(String place) throws IOException {
        Path campaign = directory.resolve("runs").resolve(place);
        Path run = Files.createDirectories(campaign.resolve("runs/store/1/nodes"));
        Files.writeString(campaign.resolve("campaign.jsonl"), "");
        Files.writeString(campaign.resolve("campaign.html"), "<h1>Night</h1>");
        Files.writeString(run.resolveSibling("report.html"), "<h1>Run</h1>");
        Files.writeString(run.resolve("report.html"), "<script>alert(1)</script>");
        Files.writeString(
                Files.createDirectories(campaign.resolve("part-1/runs/store/2")).resolve("report.html"),
                "<h1>Part</h1>");

        assertThat(get("/")).contains("/runs/" + place + "/campaign.html");
        assertThat(get("/runs/" + place + "/campaign.html")).contains("text/html");
        assertThat(get("/runs/" + place + "/runs/store/1/report.html")).contains("text/html");
        assertThat(get("/runs/" + place + "/runs/store/1/nodes/report.html")).contains("text/plain");
        assertThat(get("/runs/" + place + "/part-1/runs/store/2/report.html")).contains("text/html");
    }

    @Test
    void listsAnAcceptedViolationWithoutAGreenChip() throws IOException {
        RunRecord run = SampleRuns.invalid(300);
        Finding accepted = Results.finding("bug", Status.ACCEPTED, "", Failure.in(run.result()));
        RunStore.at(directory.resolve("runs"))
                .create(run.info())
                .writeVerdict(Results.of(run.result(), List.of(accepted)), List.of());

        assertThat(get("/")).contains("chip unknown\">! accepted<");
    }

    @Test
    void servesReportsAsPagesAndEverythingElseAsText() throws IOException {
        assertThat(get("/runs/" + ID + "/report.html"))
                .contains("Content-type: text/html", "INVALID".toLowerCase(Locale.ROOT));
        assertThat(get("/runs/register/latest/report.html")).contains("text/html");
        assertThat(get("/runs/" + ID + "/nodes/n1/evil.html")).contains("text/plain", "sandbox", "nosniff");
        assertThat(get("/runs/" + ID + "/")).contains("verdict.json");
        assertThat(get("/runs/" + ID + "/verdict.json")).contains("application/json", "G-single-realtime");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/runs/../secret",
                "/runs/../../secret",
                "/runs/%2e%2e/secret",
                "/runs/..%2fsecret",
                "/runs/%2e%2e%2fsecret",
                "/runs/%252e%252e/secret",
                "/runs/..%5csecret",
                "/runs/register/..;/../secret",
                "/runs//secret",
                "/runs/./secret",
                "/runs/%00",
                "/runs/%zz",
                "/runs/%c0%ae%c0%ae/secret",
                "/runs/out/secret",
                "/runs/out",
                "/runs/file",
                "/runs/register/.hidden",
                "/etc/passwd",
                "//etc/passwd"
            })
    void neverLeavesTheRunsDirectory(String path) throws IOException {
        Path runs = directory.resolve("runs");
        Files.createSymbolicLink(runs.resolve("out"), directory);
        Files.createSymbolicLink(runs.resolve("file"), directory.resolve("secret"));
        Files.writeString(runs.resolve("register/.hidden"), "secret");

        String response = get(path);

        assertThat(response).containsPattern("^HTTP/1.1 40[04] ").doesNotContain("\r\n\r\nsecret");
    }

    @Test
    void refusesForeignHostNamesAndWrites() throws IOException {
        assertThat(text("GET / HTTP/1.0\r\nHost: evil.example:"
                        + server.address().getPort() + "\r\n\r\n"))
                .contains(" 403 ");
        assertThat(text("GET / HTTP/1.0\r\n\r\n")).contains(" 403 ");
        assertThat(text("POST / HTTP/1.0\r\nHost: " + host() + "\r\nContent-Length: 0\r\n\r\n"))
                .contains(" 405 ");
        assertThat(text("HEAD / HTTP/1.0\r\nHost: " + host() + "\r\n\r\n"))
                .contains(" 200 ")
                .doesNotContain("<html");
        assertThat(server.address().getHost()).isEqualTo("127.0.0.1");
    }

    @Test
    void sandboxesStoredReports() throws IOException {
        String response = get("/runs/" + ID + "/report.html");

        assertThat(response.substring(0, response.indexOf("\r\n\r\n")))
                .contains("sandbox allow-scripts; default-src 'none'")
                .doesNotContain("allow-same-origin");
        assertThat(get("/")).as("the filter form needs its origin").doesNotContain("sandbox");
    }

    @Test
    void acceptsLoopbackNamesWithAnyPort() throws IOException {
        assertThat(text("GET / HTTP/1.0\r\nHost: localhost:9999\r\n\r\n")).startsWith("HTTP/1.1 200 ");
        assertThat(text("GET / HTTP/1.0\r\nHost: localhost.evil.example:9999\r\n\r\n"))
                .startsWith("HTTP/1.1 403 ");
    }

    @Test
    void respondsWhileOtherRequestsAreIncomplete() throws IOException {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 16; i++) {
                Socket socket = new Socket("127.0.0.1", server.address().getPort());
                stalled.add(socket);
                socket.getOutputStream().write("GET / HT".getBytes(StandardCharsets.UTF_8));
            }

            assertThat(get("/")).startsWith("HTTP/1.1 200 ");
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void reportsOneLineErrorWhenPortIsInUse() {
        int port = server.address().getPort();

        assertThatThrownBy(() -> LoopbackServer.ofRuns(RunStore.at(directory), port))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("port " + port + " on 127.0.0.1")
                .hasMessageContaining("--port");
    }

    private String host() {
        return "127.0.0.1:" + server.address().getPort();
    }

    private String get(String path) throws IOException {
        return text("GET " + path + " HTTP/1.0\r\nHost: " + host() + "\r\n\r\n");
    }

    private String text(String request) throws IOException {
        return new String(raw(request), StandardCharsets.UTF_8);
    }

    /** Sends a request over a plain socket, because an HTTP client would normalize the path. */
    private byte[] raw(String request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", server.address().getPort()), 5000);
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            socket.getOutputStream().flush();
            return socket.getInputStream().readAllBytes();
        }
    }
}
