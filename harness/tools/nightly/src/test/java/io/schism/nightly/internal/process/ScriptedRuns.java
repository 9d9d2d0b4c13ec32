package io.schism.nightly.internal.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A stored failing run, and a script that stands in for {@code schism test}. The run has six faults, one every three
 * seconds. The fifth isolates the leader n2, and a read on n2 is stale during the sixth, which kills n3.
 */
public final class ScriptedRuns {
    /** A line of shell that writes the smallest {@code run.json} into the directory {@code $run}. */
    public static final String WRITE_INFO = """
            echo '{"formatVersion": 1, "workload": "", "system": "", "nodes": ["n1", "n2", "n3"], "concurrency": 0, "seed": 1, "resolved": {},
              "environment": "local", "started": "2020-01-01T00:00:00Z", "ended": null, "versions": {}}' > "$run/run.json"
            """;

    /**
     * Injects the plan, with n1 as the leader. {@code %s} is a shell command that may change {@code $anomaly} and so
     * on.
     */
    private static final String SCRIPT = """
            for runs; do :; done
            test=$(tr '\\n' ' ' < "$2")
            echo "$test" >> "$0.calls"
            call=$(wc -l < "$0.calls")
            plan="$0.plan.$$"
            grep '^  - {' "$2" > "$plan"
            partitions=$(grep -c partition "$plan")
            anomaly= verdict=valid isolated=n1 stopped=false skipped=
            %s
            [ -z "$anomaly" ] || verdict=invalid
            run="$runs/store/$call"; mkdir -p "$run"; cp "$2" "$run/test.yaml"
            """ + WRITE_INFO + """
            echo '{"time":0,"node":"n1","role":"leader","term":1}' > "$run/roles.jsonl"
            sed -E 's/.*[{]id: ([0-9]+),.* fault: ([a-z]+)@([a-z]+).*/\\1 \\2 \\3/' "$plan" | while read -r id fault variant; do
                printf '{"event":"planned","id":%%s,"time":0,"at":1000000000,"hold":1000000000,"fault":"%%s","variant":"%%s","seed":1}\\n' $id $fault $variant
              [ "$fault" = partition ] && node=$isolated || node=n3
              [ "$id" = "$skipped" ] && echo '{"event":"skipped","id":'$id',"time":5,"fault":"'$fault'","variant":"","reason":"no quorum"}' && continue
              for event in begun evidence; do
                printf '{"event":"%%s","id":%%s,"time":5,"fault":"%%s","variant":"","targets":["%%s"],"verified":true}\\n' $event $id $fault $node
              done
            done >> "$run/faults.jsonl"
            printf '{"failedFast":'$stopped',"verdict":"%%s","reason":"","notes":[],"checkers":[{"checker":"replay","verdict":"%%s","reason":"scripted","evidence":[],"parts":[]}],"failures":[%%s]}' \\
              $verdict $verdict "${anomaly:+{\\"checker\\":\\"replay\\",\\"anomaly\\":\\"$anomaly\\",\\"bug\\":\\"\\",\\"count\\":1,\\"message\\":\\"$anomaly\\"\\}}" > "$run/verdict.json"
            printf '{"verdict": "%%s", "reason": "scripted", "directory": "%%s"}' $verdict "$run"
            """;

    private final Path directory;
    public final Path run;

    public ScriptedRuns(Path directory) throws IOException {
        this.directory = directory;
        this.run = Files.createDirectories(directory.resolve("invalid-run"));
        Files.writeString(run.resolve("run.json"), """
                {"workload": "store", "system": "etcd", "environment": "local", "nodes": ["n1", "n2", "n3"], "concurrency": 96,
                 "seed": 0, "started": "2020-01-01T00:00:00Z", "ended": null, "versions": {},
                 "resolved": {"env": "local", "concurrency": 96}}
                """);
        Files.writeString(run.resolve("test.yaml"), """
                {"system": "etcd", "nodes": 3, "workload": "store", "time-limit": "30s",
                 "seed": 7, "binary": "/builds/1/etcd", "set": {"read": "serializable"}}
                """);
        Files.writeString(run.resolve("verdict.json"), """
                {"verdict": "invalid", "reason": "", "notes": [], "checkers": [
                 {"checker": "replay", "verdict": "invalid", "reason": "", "parts": [], "evidence": [
                  {"title": "stale-read", "message": "Stale read", "explanation": "", "operations": [
                    {"index": 1, "time": 18500000000, "process": 1, "type": "ok", "f": "get", "value": 1}]}]}]}
                """);
        Files.writeString(run.resolve("roles.jsonl"), """
                {"time":0,"node":"n2","role":"leader","term":1}
                {"time":17500000000,"node":"n1","role":"leader","term":2}
                """);
        StringBuilder faults = new StringBuilder();
        for (int id = 1; id <= 6; id++) {
            String what = id == 5
                    ? "\"fault\":\"partition\",\"variant\":\"one\",\"targets\":[\"n2\"],\"cut\":[[\"n2\",\"n1\"]]"
                    : "\"fault\":\"kill\",\"variant\":\"one\",\"targets\":[\"n3\"]";
            faults.append("""
                    {"event":"planned","id":%1$d,"time":0,"at":%2$d,"hold":4000000000,"seed":1,%4$s}
                    {"event":"begun","id":%1$d,"time":%2$d,"chosen":[%5$s],%4$s}
                    {"event":"evidence","id":%1$d,"time":%2$d,"verified":true,%4$s}
                    {"event":"healed","id":%1$d,"time":%3$d,%4$s}
                    """.formatted(
                            id,
                            id * 3_000_000_000L,
                            id * 3_000_000_000L + 4_000_000_000L,
                            what,
                            id == 5 ? "\"n2\",\"n3\",\"n1\"" : "\"n3\""));
        }
        Files.writeString(run.resolve("faults.jsonl"), faults);
    }

    /** Returns the command of the script, whose runs behave as a line of shell says. */
    public List<String> schism(String behavior) throws IOException {
        return List.of(
                "sh",
                Files.writeString(directory.resolve("schism"), SCRIPT.formatted(behavior))
                        .toString());
    }

    /** Returns the test file of each call of the script, on one line. */
    public List<String> calls() throws IOException {
        Path calls = directory.resolve("schism.calls");
        return Files.exists(calls) ? Files.readAllLines(calls) : List.of();
    }
}
