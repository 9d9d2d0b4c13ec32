package io.schism.it.bench;

import io.schism.base.spi.json.Json;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.SplittableRandom;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Writes campaigns of 160 runs, from the records of a stored one. One run in five has the same known bug. */
final class GeneratedCampaigns {
    private static final String STORED =
            "harness/tools/nightly/src/test/resources/io/schism/nightly/internal/format/stored/unversioned";
    private static final int RUNS = 160;

    private final Path stored;
    private final SplittableRandom random;

    GeneratedCampaigns(Path home, long seed) {
        this.stored = home.resolve(STORED);
        this.random = new SplittableRandom(seed);
    }

    /** Writes the campaign of a date into a directory of that name. */
    void write(Path parent, LocalDate date) throws IOException {
        Path campaign = Files.createDirectories(parent.resolve(date.toString()));
        for (String file : List.of("baseline.jsonl", "nightly.yaml", "summary.json", "targets.jsonl")) {
            Files.copy(stored.resolve(file), campaign.resolve(file));
        }
        // Only a shard that has not finished needs no digests.
        ObjectNode shard = parse(Files.readString(stored.resolve("shard.json"))).put("resumable", true);
        shard.putObject("holds").put("runs", RUNS);
        Files.writeString(campaign.resolve("shard.json"), shard + "\n");
        ObjectNode plan = parse(Files.readString(stored.resolve("plan.json")));
        Files.writeString(campaign.resolve("plan.json"), plan.put("name", date.toString()) + "\n");

        List<String> records = Files.readAllLines(stored.resolve("campaign.jsonl"));
        ObjectNode canary = parse(records.get(0));
        ObjectNode failing = parse(records.get(1));
        ObjectNode passing = failing.deepCopy()
                .put("verdict", "valid")
                .put("reason", "no violation")
                .put("failedFast", false);
        passing.putArray("failures");
        passing.withObjectProperty("explanation")
                .put("cause", "")
                .put("bug", "")
                .put("reason", "")
                .put("workaround", "")
                .remove(List.of("cards", "diagnoses"));
        String storedSeed = failing.at("/test/seed").asString();
        try (BufferedWriter out = Files.newBufferedWriter(campaign.resolve("campaign.jsonl"))) {
            for (int number = 0; number < RUNS; number++) {
                ObjectNode run = number == 0 ? canary : number % 5 == 0 ? failing : passing;
                if (number > 0) {
                    run.withObjectProperty("purpose").put("number", number);
                }
                run.put(
                        "started",
                        date.atStartOfDay()
                                .plusMinutes(number)
                                .toInstant(ZoneOffset.UTC)
                                .toString());
                for (JsonNode failure : run.path("failures")) {
                    ((ObjectNode) failure).put("timeNanos", random.nextLong(8_000_000_000L));
                }
                out.write(run.toString().replace(storedSeed, String.valueOf(random.nextInt(100_000, 1_000_000))));
                out.newLine();
            }
        }
    }

    Path matrix() {
        return stored.resolve("nightly.yaml");
    }

    private static ObjectNode parse(String json) throws IOException {
        return (ObjectNode) Json.plainMapper().readTree(json);
    }
}
